package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.internal.election.LeaderElector.RunInActor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BusyThreadsTest {

    private final BusyThreads busy = new BusyThreads();
    private final WorkerRuns runs = new WorkerRuns("billing");
    private final TestInbox<Object> parent = TestInbox.create();

    BusyThreadsTest() {
        runs.add(new WorkerRuns.Parent(parent.getRef(), child -> null, () -> {}));
    }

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
        runs.interrupt();

        assertThat(interruptedInPostStop(() -> {})).containsExactly(false);
    }

    @Test
    void aPostStopThatRanBeforeIsInterrupted() {
        assertThat(interruptedInPostStop(runs::interrupt)).containsExactly(true);
    }

    /** The parent's halt ends, and the interrupt follows, while a worker handles its PostStop. */
    private List<Boolean> interruptedInPostStop(Runnable first) {
        List<Boolean> interrupted = new ArrayList<>();
        Behavior<String> worker = Behaviors.receive(String.class)
                .onSignal(PostStop.class, signal -> {
                    first.run();
                    ((RunInActor) parent.receiveMessage()).work().run();
                    interrupted.add(Thread.currentThread().isInterrupted());
                    return Behaviors.same();
                })
                .build();
        BehaviorTestKit.create(LeadershipInterceptor.around(worker, null, runs.busy(), () -> {}))
                .signal(PostStop.instance());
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
