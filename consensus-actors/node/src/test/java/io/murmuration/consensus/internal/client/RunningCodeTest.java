package io.murmuration.consensus.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.CoordinationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class RunningCodeTest {

    private static final Duration UNDISTURBED = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private final RunningCode code = new RunningCode();
    private final Thread thread = new Thread(() -> {});
    private final List<String> seen = new ArrayList<>();

    /** Timers that the test moves on. */
    private final TreeMap<Duration, Runnable> timers = new TreeMap<>();

    private final Timing timing = new Timing() {
        @Override
        public long nowNanos() {
            return 0;
        }

        @Override
        public Runnable after(Duration delay, Runnable work) {
            timers.put(delay, work);
            return () -> timers.remove(delay);
        }

        @Override
        public Runnable again(Duration most, Runnable work) {
            return after(most, work);
        }
    };

    private CompletionStage<Long> finish() {
        return code.finish(UNDISTURBED, PATIENCE, timing, () -> seen.add("leaders interrupted"));
    }

    private static boolean isDone(CompletionStage<Long> stage) {
        return stage.toCompletableFuture().isDone();
    }

    @Test
    void aNodeWithoutRunningCodeDoesNotWait() {
        code.begin(thread, () -> {}).close();

        assertThat(finish().toCompletableFuture()).isCompletedWithValue(0L);
        assertThat(timers).isEmpty();
    }

    @Test
    void codeThatReturnsIsNotInterrupted() {
        RunningCode.Run run = code.begin(thread, () -> seen.add("interrupted"));
        CompletionStage<Long> finished = finish();
        assertThat(isDone(finished)).isFalse();

        run.close();

        assertThat(finished.toCompletableFuture()).isCompletedWithValue(0L);
        assertThat(timers).isEmpty();
        assertThat(seen).isEmpty();
    }

    @Test
    void lateCodeIsInterruptedAndThenLeftAlone() {
        RunningCode.Run run = code.begin(thread, () -> seen.add("interrupted"));
        CompletionStage<Long> finished = finish();

        timers.remove(UNDISTURBED).run();
        assertThat(seen).containsExactly("leaders interrupted", "interrupted");
        assertThat(run.wasInterrupted()).isTrue();
        assertThat(isDone(finished)).isFalse();

        timers.remove(PATIENCE).run();
        assertThat(finished.toCompletableFuture()).isCompletedWithValue(1L);
    }

    @Test
    void codeThatBeginsLaterIsNotWaitedForSoThatALoopCannotHoldTheNode() {
        RunningCode.Run first = code.begin(thread, () -> {});
        CompletionStage<Long> finished = finish();
        code.begin(thread, () -> seen.add("interrupted"));

        first.close();

        assertThat(isDone(finished)).isTrue();
        code.close();
        assertThatThrownBy(() -> code.begin(thread, () -> {}))
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("this node is shutting down");
        assertThat(isDone(finish())).isFalse();
    }

    @Test
    void aNodeThatStopsBeginsNothingByItself() throws InterruptedException {
        assertThat(code.awaitStopping(Duration.ZERO)).isFalse();
        code.stop();

        assertThat(code.beginUnlessStopping(() -> {})).isNull();
        assertThat(code.awaitStopping(Duration.ofDays(1))).isTrue();
        code.begin(thread, () -> {}).close();
    }

    @Test
    void codeInsideOtherCodeIsInterruptedByThatOnly() {
        RunningCode.Run outer = code.beginUnlessStopping(() -> seen.add("outer interrupted"));
        code.begin(thread, () -> seen.add("inner interrupted"));
        finish();

        timers.remove(UNDISTURBED).run();

        assertThat(outer).isNotNull();
        assertThat(seen).containsExactly("leaders interrupted", "outer interrupted");
    }
}
