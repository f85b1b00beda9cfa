package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.worker.ProxyBuffer;
import io.murmuration.consensus.worker.WorkerLocation;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxy of a worker on each node. It sends messages to the node that runs the worker, and
 * buffers some while no node does. It finds that node in the queue of the worker's election.
 */
final class SingletonProxyActor<M> extends AbstractBehavior<Object> {

    /**
     * The worker runs at {@code place}.
     *
     * @param unreachable why this node cannot send there; empty if it can
     */
    record Located<M>(long token, ActorRef<M> place, String unreachable) {}

    /** The worker with this token has stopped, or will soon. */
    record Stopped(long token) {}

    /**
     * The nodes that membership suspects or has declared dead, by the addresses of their actors.
     */
    record Unreachable(Set<String> addresses) {}

    /** A message was lost elsewhere on this node. */
    record Lost(String why) {}

    /** Sets the {@link UndeliveredActor}, which needs to know where this proxy sends messages. */
    record Reports(ActorRef<Object> undelivered) {}

    /** The description of the worker is valid: the proxy may follow its election. */
    record Follow() {}

    /** The description of the worker conflicts with that of other nodes, until {@link Follow}. */
    record Refuse(String why) {}

    /** A resource that closes without exceptions. */
    @FunctionalInterface
    interface Closing extends AutoCloseable {

        @Override
        void close();
    }

    private enum Wake {
        REPORT
    }

    /** Describes the worker. */
    record Plan<M>(String worker, Class<M> type, WorkerSettings<M> settings) {}

    /** A proxy runs on the thread of its sender, so it neither blocks nor calls the application. */
    static final DispatcherSelector DISPATCHER =
            DispatcherSelector.fromConfig("murmuration.consensus.proxy-dispatcher");

    private static final Logger LOG = LoggerFactory.getLogger(SingletonProxyActor.class);
    private static final Duration REPORT = Duration.ofSeconds(1);

    /** Returns a proxy that follows the worker's election once it receives {@link Follow}. */
    static <M> Behavior<Object> create(
            Plan<M> plan, LeaderElector.Context electionContext, String node, Places places) {
        return Behaviors.setup(context -> {
            WorkerLocation workerLocation =
                    new WorkerLocation(node, new LocationSender(context.getSelf()::tell, places));
            Bytes queue = Election.prefix(WorkerNames.singleton(plan.worker()));
            return create(
                    plan, () -> ElectionWatch.of(new Kv(electionContext.store()), queue, workerLocation::look)::close);
        });
    }

    /** Returns a proxy that receives the location of its worker from elsewhere. */
    static <M> Behavior<Object> create(Plan<M> plan) {
        return create(plan, () -> () -> {});
    }

    private static <M> Behavior<Object> create(Plan<M> plan, Supplier<? extends Closing> follow) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new SingletonProxyActor<>(context, timers, plan, follow)));
    }

    private final TimerScheduler<Object> timers;
    private final Plan<M> plan;
    private final ProxyBuffer<M, ActorRef<M>> buffer;
    private final Supplier<? extends Closing> follow;
    private @Nullable Closing watch;
    private @Nullable ActorRef<Object> undelivered;
    private Set<String> unreachable = Set.of();
    private String conflict = "";
    private String outOfReach = "";
    private CompletionStage<Void> told = CompletableFuture.completedStage(null);
    private long lost;
    private String why = "";

    private SingletonProxyActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            Plan<M> plan,
            Supplier<? extends Closing> follow) {
        super(context);
        this.follow = follow;
        this.timers = timers;
        this.plan = plan;
        buffer = new ProxyBuffer<>(plan.settings().bufferMessages());
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Follow.class, begin -> onFollow())
                .onMessage(Stopped.class, this::onStopped)
                .onMessage(Unreachable.class, this::onUnreachable)
                .onMessage(Lost.class, gone -> lose(1, gone.why()))
                .onMessage(Refuse.class, this::onRefuse)
                .onMessage(Reports.class, this::onReports)
                .onMessageEquals(Wake.REPORT, this::onReport)
                .onAnyMessage(this::onMessage)
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    private Behavior<Object> onFollow() {
        conflict = "";
        if (watch == null) {
            watch = follow.get();
        }
        return this;
    }

    private Behavior<Object> onStopped(Stopped stopped) {
        buffer.gone(stopped.token());
        outOfReach = buffer.place() == null ? "" : outOfReach;
        return this;
    }

    private Behavior<Object> onUnreachable(Unreachable nodes) {
        unreachable = nodes.addresses();
        ActorRef<M> place = buffer.place();
        if (place != null) {
            buffer.heard(isUnreachable(place)).forEach(place::tell);
        }
        return this;
    }

    private boolean isUnreachable(ActorRef<M> place) {
        return unreachable.contains(place.path().address().toString());
    }

    private Behavior<Object> onReports(Reports reports) {
        undelivered = reports.undelivered();
        return this;
    }

    private Behavior<Object> onRefuse(Refuse refuse) {
        conflict = refuse.why();
        WorkerEvent refused = new WorkerEvent.Refused(plan.worker(), conflict);
        elsewhere(() -> ListenerCalls.tell(plan.settings().listener(), refused));
        return lose(buffer.clear(), conflict);
    }

    private Behavior<Object> onMessage(Object message) {
        if (message instanceof Located<?> located) {
            ActorRef<M> place = located.place().unsafeUpcast();
            if (undelivered != null) {
                undelivered.tell(new UndeliveredActor.Placed(getContext().getSelf(), place));
            }
            outOfReach = located.token() > buffer.token() ? located.unreachable() : outOfReach;
            lose(outOfReach.isEmpty() ? 0 : buffer.clear(), outOfReach);
            buffer.located(located.token(), place, isUnreachable(place)).forEach(place::tell);
            return this;
        }
        if (!plan.type().isInstance(message)) {
            return lose(1, "they are not of type " + plan.type().getName());
        }
        if (!conflict.isEmpty() || !outOfReach.isEmpty()) {
            return lose(1, conflict.isEmpty() ? outOfReach : conflict);
        }
        M known = plan.type().cast(message);
        long before = buffer.dropped();
        ActorRef<M> place = buffer.route(known);
        if (place != null) {
            place.tell(known);
        } else if (buffer.dropped() > before) {
            return lose(1, "no node runs the worker at the moment, and the buffer is full");
        }
        return this;
    }

    private Behavior<Object> lose(long count, String reason) {
        if (count > 0) {
            if (lost == 0) {
                timers.startSingleTimer(Wake.REPORT, REPORT);
            }
            lost += count;
            why = reason;
        }
        return this;
    }

    private Behavior<Object> onReport() {
        long count = lost;
        String reason = why;
        elsewhere(() -> report(count, reason));
        lost = 0;
        return this;
    }

    private void report(long count, String reason) {
        if (count > 0) {
            LOG.warn("messages dropped: worker={} count={} reason={}", plan.worker(), count, reason);
            ListenerCalls.tell(plan.settings().listener(), new WorkerEvent.Dropped(plan.worker(), count, reason));
        }
    }

    /** Runs work on Akka's default dispatcher, after all that was given before. */
    private void elsewhere(Runnable work) {
        told = told.thenRunAsync(work, getContext().getSystem().executionContext());
    }

    private Behavior<Object> onPostStop() {
        Closing queue = watch;
        if (queue != null) {
            queue.close();
        }
        // Not elsewhere: the process may end before another thread has reported it.
        report(lost, why);
        report(buffer.clear(), "this node has stopped while they waited for the worker");
        return this;
    }

    /** Finds the actor that an entry of the queue names. */
    @FunctionalInterface
    interface Places {

        Located<Object> of(LockEntry entry);
    }

    /** Passes the worker's location to its proxy. */
    record LocationSender(Consumer<Object> proxy, Places places) implements WorkerLocation.Listener {

        @Override
        public void at(LockEntry holder) {
            proxy.accept(places.of(holder));
        }

        @Override
        public void nowhere(long token) {
            proxy.accept(new Stopped(token));
        }
    }
}
