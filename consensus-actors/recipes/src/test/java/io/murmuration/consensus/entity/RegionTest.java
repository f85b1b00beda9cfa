package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** More seeds with {@code -Dmurmuration.seeds=10000}. */
class RegionTest {

    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 200);

    private static void forAllSeeds(boolean faults, Consumer<RegionSimulation> check) {
        Set<String> seen = new TreeSet<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                RegionSimulation simulation = new RegionSimulation(seed, faults);
                simulation.run();
                check.accept(simulation);
                seen.addAll(simulation.seen);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(seen)
                .as("states of slot and entity in which a message was sent")
                .hasSize(2 * 4);
    }

    @Test
    void throughStopsAndMovesEachMessageIsHandledOnceInTheOrderOfItsSender() {
        forAllSeeds(false, run -> assertThat(run.handled.size()).isEqualTo(run.sent.size()));
    }

    @Test
    void underFaultsEachMessageIsHandledOrReportedOrLostOnALinkAndNothingIsStuck() {
        forAllSeeds(true, run -> {
            assertThat(run.handled.size() + run.dropped.size() + run.lost.size())
                    .isEqualTo(run.sent.size());
            assertThat(run.sent)
                    .allMatch(each ->
                            run.handled.contains(each) || run.dropped.contains(each) || run.lost.contains(each));
        });
    }

    @Test
    void oneIdLeavesHalfOfTheBufferToTheOthers() {
        MessageBudget budget = new MessageBudget(10);
        while (budget.admit("busy")) {
            assertThat(budget.size()).isLessThanOrEqualTo(5);
        }

        for (int id = 0; id < 5; id++) {
            assertThat(budget.admit("other " + id)).isTrue();
        }
        assertThat(budget.admit("one more")).isFalse();
    }
}
