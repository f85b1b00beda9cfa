package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.murmuration.membership.MembershipSubscription.PacedUpdate;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes updates to a listener, one at a time on the listener's executor. It acknowledges each
 * update when the listener has returned, so at most {@link SubscriberWindow#LIMIT} updates wait
 * here.
 */
final class ListenerActor extends AbstractBehavior<ListenerActor.Command> {

    /** The messages that the actor accepts. */
    sealed interface Command permits PacedUpdate, Returned, Refused, Retry {}

    enum Returned implements Command {
        INSTANCE
    }

    /** The executor has refused the current update. */
    record Refused(RuntimeException why) implements Command {}

    enum Retry implements Command {
        INSTANCE
    }

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** A listener with its executor. Any thread may close it. */
    static final class Gate {

        private static final Logger LOG = LoggerFactory.getLogger(ListenerActor.class);

        private final MembershipListener listener;
        private final Executor executor;
        private volatile boolean closed;

        Gate(MembershipListener listener, Executor executor) {
            this.listener = listener;
            this.executor = executor;
        }

        void close() {
            closed = true;
        }

        private void submit(MembershipUpdate update, ActorRef<Command> actor) {
            try {
                executor.execute(() -> {
                    try {
                        call(update);
                    } finally {
                        actor.tell(Returned.INSTANCE);
                    }
                });
            } catch (RuntimeException refused) {
                actor.tell(new Refused(refused));
            }
        }

        private void call(MembershipUpdate update) {
            if (closed) {
                return;
            }
            try {
                if (update instanceof MembershipUpdate.Snapshot snapshot) {
                    listener.onSnapshot(snapshot.view());
                } else if (update instanceof MembershipUpdate.Changed changed) {
                    listener.onEvent(changed.event());
                }
            } catch (RuntimeException e) {
                LOG.error("listener failed: listener={} version={}", listener, update.version(), e);
            }
        }
    }

    static Behavior<Command> create(Gate gate) {
        return Behaviors.setup(context -> new ListenerActor(context, gate));
    }

    private final Gate gate;
    private final Queue<PacedUpdate> waiting = new ArrayDeque<>();
    private @Nullable PacedUpdate current;

    private ListenerActor(ActorContext<Command> context, Gate gate) {
        super(context);
        this.gate = gate;
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(PacedUpdate.class, this::onUpdate)
                .onMessageEquals(Returned.INSTANCE, this::onReturned)
                .onMessage(Refused.class, this::onRefused)
                .onMessageEquals(Retry.INSTANCE, this::call)
                .build();
    }

    private Behavior<Command> onUpdate(PacedUpdate update) {
        waiting.add(update);
        return current == null ? next() : this;
    }

    private Behavior<Command> onReturned() {
        if (current != null) {
            current.acknowledge();
        }
        return next();
    }

    private Behavior<Command> next() {
        current = waiting.poll();
        return call();
    }

    private Behavior<Command> call() {
        PacedUpdate next = current;
        if (next == null) {
            return this;
        }
        ActorRef<Command> self = getContext().getSelf();
        // The listener's executor may block, or run the listener on the calling thread.
        OwnDispatcher.callbacks(getContext().getSystem()).execute(() -> gate.submit(next.update(), self));
        return this;
    }

    private Behavior<Command> onRefused(Refused refused) {
        if (gate.closed) {
            return Behaviors.stopped();
        }
        getContext()
                .getLog()
                .warn("listener's executor refuses tasks, tried again soon: listener={}", gate.listener, refused.why());
        getContext().scheduleOnce(RETRY, getContext().getSelf(), Retry.INSTANCE);
        return this;
    }
}
