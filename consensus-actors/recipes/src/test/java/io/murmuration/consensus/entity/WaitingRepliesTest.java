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
        while (!waiting.isEmpty() && ++rounds < 100_000) {
            int most = arrived.size() + room;
            waiting.round(reply -> arrived.size() < most && arrived.add(reply), lost::add);
        }
        return rounds;
    }

    @Test
    void aSlowNodeGetsEachReplyOnceAndInOrderHoweverLongThatTakes() {
        assertThat(play(2)).isGreaterThan(WaitingReplies.PATIENCE_ROUNDS);

        assertThat(arrived).isEqualTo(all);
        assertThat(lost).isEmpty();
    }

    @Test
    void aNodeThatTakesNothingIsGivenUpAndLeavesRoomForOthers() {
        assertThat(play(0)).isBetween(WaitingReplies.PATIENCE_ROUNDS, WaitingReplies.PATIENCE_ROUNDS + 2);
        assertThat(lost).isEqualTo(all);

        assertThat(play(1_000)).isLessThan(30);
        assertThat(arrived).isEqualTo(all);
    }
}
