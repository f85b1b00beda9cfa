package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.PostStop;
import org.junit.jupiter.api.Test;

class BusyThreadsTest {

    private final BusyThreads busy = new BusyThreads();

    @Test
    void anInterruptEndsWithTheCodeThatItWasFor() {
        busy.enter();
        assertThat(busy.wasInterrupted()).isFalse();
        busy.interrupt();
        boolean interrupted = Thread.currentThread().isInterrupted() && busy.wasInterrupted();
        busy.leave();

        assertThat(Thread.interrupted()).isFalse();
        assertThat(interrupted).isTrue();
    }

    @Test
    void theInterruptSparesThePostStopThatItsHaltCauses() {
        busy.halting();
        busy.enter(PostStop.instance());

        assertThat(isInterrupted()).isFalse();
    }

    @Test
    void aPostStopThatRanBeforeIsInterrupted() {
        busy.enter(PostStop.instance());
        busy.halting();

        assertThat(isInterrupted()).isTrue();
    }

    private boolean isInterrupted() {
        busy.interrupt();
        boolean interrupted = Thread.currentThread().isInterrupted();
        busy.leave();
        return interrupted;
    }

    @Test
    void aThreadThatHasLeftIsNotInterrupted() {
        busy.enter();
        busy.leave();
        busy.interrupt();

        assertThat(Thread.interrupted()).isFalse();
    }
}
