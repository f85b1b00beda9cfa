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

    private final Set<EntityAsk<?>> open = new LinkedHashSet<>();

    /** Whether an answer may be in the mailbox, behind the signal. */
    private boolean hasAsked;

    private boolean hasDeadline;
    private boolean isOverdue;

    /** The actor, while its signal waits here. */
    private @Nullable ActorRef<Object> waiting;

    synchronized void begun(EntityAsk<?> ask) {
        open.add(ask);
        hasAsked = !isOverdue;
    }

    /** The callbacks of an ask have run. */
    synchronized void ended(EntityAsk<?> ask) {
        open.remove(ask);
        if (open.isEmpty() && waiting != null) {
            waiting.tell(StopSignal.SIGNAL);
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
            context.getSelf().tell(StopSignal.SIGNAL);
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
            actor.tell(StopSignal.SIGNAL);
        }
    }
}
