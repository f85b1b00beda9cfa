package io.murmuration.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class TurnsTest {

    /** Longer than a test takes. */
    private static final long WINDOW = Duration.ofHours(1).toNanos();

    private static void turn(Turns turns, int waiter, long token) {
        turns.taken(waiter, token);
        turns.givingBack();
    }

    @Test
    void nothingCountsBeforeEveryWaiterHadTheLock() throws InterruptedException {
        Turns turns = new Turns(2, 0, WINDOW);
        turn(turns, 0, 1);
        turn(turns, 0, 3);
        turn(turns, 1, 6);
        turn(turns, 0, 10);
        turn(turns, 1, 15);
        turns.left();
        turns.left();

        Contended contended = turns.await();

        assertThat(contended.window().completed()).isEqualTo(2);
        assertThat(contended.tokens()).isEqualTo(9);
    }

    @Test
    void nothingCountsAfterTheWindow() {
        Turns turns = new Turns(1, 0, 0);
        turn(turns, 0, 1);
        turn(turns, 0, 2);
        turns.left();

        assertThatThrownBy(turns::await)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("nobody");
    }

    @Test
    void failuresAreCounted() throws InterruptedException {
        Turns turns = new Turns(1, 0, WINDOW);
        turn(turns, 0, 1);
        turns.failed(new IllegalStateException("refused"));
        turn(turns, 0, 2);
        turns.left();

        assertThat(turns.await().window().failed()).isEqualTo(1);
        assertThat(turns.isOver()).isTrue();
    }
}
