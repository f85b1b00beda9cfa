package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class StopPatienceTest {

    private static final long SECOND = 1_000_000_000;
    private static final long START = Long.MAX_VALUE - Duration.ofSeconds(9).toNanos();

    /** Returns the second in which the node gives up. */
    private static long end(LongUnaryOperator here, LongUnaryOperator unplaced, LongUnaryOperator messages) {
        StopPatience patience = new StopPatience(START + 7 * SECOND, START + 22 * SECOND);
        long at = 0;
        while (patience.look(
                        here.applyAsLong(at), unplaced.applyAsLong(at), messages.applyAsLong(at), START + at * SECOND)
                > 0) {
            at++;
        }
        return at;
    }

    @Test
    void withoutProgressANodeWaitsTheUsualTime() {
        assertThat(end(second -> second < 2 ? 5 : 0, second -> 5, second -> second))
                .isEqualTo(7);
    }

    @Test
    void itWaitsForABusyEntityAndForSlotsAndMessagesThatStillMove() {
        LongUnaryOperator untilTwelve = second -> Math.max(0, 12 - second);

        assertThat(end(second -> second <= 12 ? 1 : 0, second -> 0, second -> 0))
                .isEqualTo(16);
        assertThat(end(second -> 0, untilTwelve, second -> 0)).isEqualTo(16);
        assertThat(end(second -> 0, second -> 0, untilTwelve)).isEqualTo(16);
    }

    @Test
    void anEntityThatNeverReturnsDoesNotKeepTheNode() {
        assertThat(end(second -> 1, second -> 0, second -> 0)).isEqualTo(22);
    }
}
