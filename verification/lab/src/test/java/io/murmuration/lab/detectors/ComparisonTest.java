package io.murmuration.lab.detectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("lab")
class ComparisonTest {

    private static final Comparison.Plan SMALL = new Comparison.Plan(50, 3, 1);

    @ParameterizedTest
    @EnumSource(names = {"LOSS_20", "SPLIT"})
    @Tag("planted-bugs")
    void atEqualDetectionTimeMurmurationHasTheFewestFalseDeaths(Scenario scenario) {
        List<Comparison.Row> rows = Comparison.play(SMALL, scenario);
        Outcome own = rows.get(0).outcome();

        assertThat(rows).filteredOn(Comparison.Row::tuned).hasSize(2).allSatisfy(row -> {
            assertThat(row.outcome().detection()).isBetween(own.detection(), own.detection() + 1);
            assertThat(row.outcome().falseDeaths()).isGreaterThan(own.falseDeaths());
        });
    }

    @ParameterizedTest
    @EnumSource
    void everyScenarioEndsWithCrashesThatAreFound(Scenario scenario) {
        Outcome outcome = new Trial(SMALL, Detector.MEMBERLIST, 4).play(scenario);

        assertThat(outcome.detection()).isBetween(4.0, 12.0);
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBERLIST", "AKKA"})
    void theSameSeedGivesTheSameFigures(Detector model) {
        assertThat(new Trial(SMALL, model, 3).play(Scenario.PAUSES))
                .isEqualTo(new Trial(SMALL, model, 3).play(Scenario.PAUSES));
    }

    @Test
    @Tag("planted-bugs")
    void anIdleNodeSendsTheSameInALargerCluster() {
        int nodes = Math.min(Integer.getInteger("murmuration.nodes", 150), Comparison.MAX_NODES);
        Outcome.Traffic small = Comparison.idle(SMALL, Detector.MURMURATION);
        Outcome.Traffic large = Comparison.idle(new Comparison.Plan(Math.max(nodes, 150), 3, 1), Detector.MURMURATION);

        assertThat(large.packets()).isCloseTo(small.packets(), withinPercentage(20));
        assertThat(large.bytes()).isCloseTo(small.bytes(), withinPercentage(20));
    }
}
