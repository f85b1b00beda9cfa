package io.murmuration.lab.detectors;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that is starved or deaf neither hides a crash nor kills a member. */
@Tag("lab")
@Tag("planted-bugs")
class SickObserversTest {

    private static Outcome play(Scenario scenario) {
        return new Trial(new Comparison.Plan(100, 3, 1), Detector.MURMURATION, Double.NaN).play(scenario);
    }

    @Test
    void starvedNodesDoNotKeepACrashedMemberAlive() {
        Outcome outcome = play(Scenario.STARVED);

        assertThat(outcome.detection()).isLessThan(6);
        assertThat(outcome.knownToAll()).isLessThan(10);
    }

    @Test
    void aNodeThatHearsAgainDeclaresNobodyDead() {
        assertThat(play(Scenario.DEAF).falseDeaths()).isZero();
    }
}
