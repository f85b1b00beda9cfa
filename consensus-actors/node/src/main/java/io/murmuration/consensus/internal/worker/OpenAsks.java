package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The asks of entities that one actor without a stop message has made. Its stop signal waits for
 * their answers, since the actor may owe an answer in turn. Thread-safe.
 */
final class OpenAsks {

    /** The actor has waited for long enough. */
    record Overdue() {}

    private static final Failure MUST_STOP = new Failure(
            Loss.unknown(Reason.UNAVAILABLE, "it has not replied before the actor that asked it had to stop"));

    private final Consumer<Boolean> asking;
    private final Set<EntityAsk<?>> open = new LinkedHashSet<>();

    /** Whether an answer may be in the mailbox, behind the signal. */
    private boolean hasAsked;

    private boolean hasDeadline;
    private boolean isOverdue;

    /** The actor, while its signal waits here. */
    private @Nullable ActorRef<Object> waiting;

    /** @param asking hears when the first ask begins, and when the last one has ended */
    OpenAsks(Consumer<Boolean> asking) {
        this.asking = asking;
    }

    synchronized void begun(EntityAsk<?> ask) {
        if (open.add(ask) && open.size() == 1) {
            asking.accept(true);
        }
        hasAsked = !isOverdue;
    }

    /** The callbacks of an ask have run. */
    synchronized void ended(EntityAsk<?> ask) {
        if (open.remove(ask) && open.isEmpty()) {
            asking.accept(false);
        }
        if (open.isEmpty() && waiting != null) {
            waiting.tell(StopSignal.STOP);
            waiting = null;
        }
    }

    /**
     * Returns whether the stop signal has come too early. The actor then gets it again, behind the
     * answers.
     */
    synchronized boolean postpones(ActorContext<Object> context, Duration deadline) {
        if (!open.isEmpty() && !isOverdue) {
            waiting = context.getSelf();
        } else if (hasAsked) {
            hasAsked = false;
            context.getSelf().tell(StopSignal.STOP);
        } else {
            return false;
        }
        if (!hasDeadline) {
            hasDeadline = true;
            context.scheduleOnce(deadline, context.getSelf(), new Overdue());
        }
        return true;
    }

    /** Fails the asks. The signal follows the failures, and waits for no later ask. */
    void overdue() {
        List<EntityAsk<?>> late;
        ActorRef<Object> actor;
        synchronized (this) {
            isOverdue = true;
            late = List.copyOf(open);
            actor = waiting;
            waiting = null;
        }
        late.forEach(ask -> ask.completeHere(MUST_STOP));
        if (actor != null) {
            actor.tell(StopSignal.STOP);
        }
    }
}
