package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitingRepliesTest {

    private static final int CAPACITY = 5_000;

    private final WaitingReplies<String, Integer> waiting = new WaitingReplies<>(CAPACITY);
    private final List<Integer> arrived = new ArrayList<>();
    private final List<Integer> lost = new ArrayList<>();
    private final List<Integer> all = IntStream.range(0, CAPACITY).boxed().toList();

    /** Returns how many rounds it took, with a queue that takes so many replies in each. */
    private int play(int room) {
        all.forEach(reply -> assertThat(waiting.add("far", reply)).isTrue());
        assertThat(waiting.add("near", -1)).isFalse();
        int rounds = 0;
        while (!waiting.isIdle() && ++rounds < 100_000) {
            List<Integer> round = waiting.nextRound(lost::add);
            int taken = Math.min(room, round.size());
            arrived.addAll(round.subList(0, taken));
            round.subList(taken, round.size()).forEach(reply -> waiting.add("far", reply));
        }
        return rounds;
    }

    @Test
    void aSlowNodeGetsEachReplyOnceHoweverLongThatTakes() {
        assertThat(play(2)).isGreaterThan(WaitingReplies.PATIENCE_ROUNDS);

        assertThat(arrived.stream().sorted().toList()).isEqualTo(all);
        assertThat(lost).isEmpty();
    }

    @Test
    void aNodeThatTakesNothingIsGivenUpAndLeavesRoomForOthers() {
        assertThat(play(0)).isBetween(WaitingReplies.PATIENCE_ROUNDS, WaitingReplies.PATIENCE_ROUNDS + 2);
        assertThat(lost.stream().sorted().toList()).isEqualTo(all);

        assertThat(play(1_000)).isLessThan(30);
        assertThat(arrived).isEqualTo(all);
    }
}
