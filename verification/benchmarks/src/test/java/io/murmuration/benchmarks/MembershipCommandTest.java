package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.murmuration.benchmarks.membership.Contender;
import io.murmuration.benchmarks.membership.Measure;
import io.murmuration.benchmarks.membership.MembershipRounds.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class MembershipCommandTest {

    private static Result result(Contender contender, int nodes, Measure measure, Double... values) {
        return new Result(contender, nodes, Map.of(measure, List.of(values)), true);
    }

    @Test
    void oursIsComparedWithTheBestPeerOfTheSameSize() {
        List<Result> results = List.of(
                result(Contender.OURS, 10, Measure.JOIN, 100.0),
                result(Contender.SERF, 10, Measure.JOIN, 50.0, 500.0, 600.0),
                result(Contender.SCALECUBE, 10, Measure.JOIN, 400.0),
                result(Contender.OURS, 30, Measure.JOIN, 900.0),
                result(Contender.SERF, 30, Measure.JOIN, 600.0));

        assertThat(MembershipCommand.figures(results, false))
                .filteredOn(figure -> figure.bound() != null)
                .extracting(Figure::subject, figure -> figure.spread().median(), Figure::holds)
                .containsExactly(
                        tuple("10 nodes: Murmuration / scalecube", 0.25, true),
                        tuple("30 nodes: Murmuration / serf", 1.5, false));
    }

    @Test
    void aCrashHasItsLimitAmongTenProcesses() {
        List<Result> slow = List.of(result(Contender.OURS, 10, Measure.CRASH, 201.0));

        assertThat(MembershipCommand.figures(slow, true))
                .extracting(Figure::holds)
                .containsExactly(false);
        assertThat(MembershipCommand.figures(slow, false))
                .extracting(Figure::holds)
                .containsExactly(true);
    }

    @Test
    void aLateSuspicionMissesItsLimitAlthoughAPeerIsLater() {
        List<Result> results = List.of(
                result(Contender.OURS, 10, Measure.SUSPICION, 1_501.0),
                result(Contender.SERF, 10, Measure.SUSPICION, 2_000.0));

        assertThat(MembershipCommand.figures(results, false))
                .extracting(Figure::holds)
                .containsExactly(false, true, true);
    }

    @Test
    void aPeerThatFailedDoesNotLetOursWin() {
        List<Result> results = List.of(
                result(Contender.OURS, 10, Measure.JOIN, 100.0), new Result(Contender.SERF, 10, Map.of(), false));

        assertThat(MembershipCommand.figures(results, false))
                .filteredOn(figure -> !figure.holds())
                .extracting(Figure::subject)
                .containsExactly("10 nodes: serf");
    }
}
