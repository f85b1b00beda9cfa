package io.murmuration.consensus.internal.worker;

import akka.actor.Dropped;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Adapter;
import io.murmuration.consensus.durable.Trials;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.worker.AppVersion;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.security.internal.BoundedMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** The parts that all regions of one node share, made with the first region. Thread-safe. */
final class WorkerNode {

    private static final String SERIALIZERS = "murmuration.consensus.link-dispatcher";
    private static final long JUST_NANOS = 8_000_000_000L;
    private static final int NODES = 10_000;

    private final ActorSystem<?> system;
    private final Timing timing;
    private final LongSupplier wallMicros;
    private final long startedMillis;
    private final Executor own;
    private final Executor serializers;
    private final Packing packing;
    private final Replies replies;
    private final MemberWatch members;
    private final RemotingQueue remoting;
    private final List<Placement> placements = new CopyOnWriteArrayList<>();
    private final Map<String, Long> answered = BoundedMap.firstInFirstOut(NODES);
    private final AtomicBoolean hurries = new AtomicBoolean();

    /** The number of slots that have used half of their time to stop. */
    final AtomicInteger overdue = new AtomicInteger();

    final Trials trials = new Trials();

    WorkerNode(ActorSystem<?> system, Timing timing) {
        this.system = system;
        this.timing = timing;
        wallMicros = Surroundings.of(system).wallMicros();
        startedMillis = wallMillis();
        own = OwnDispatcher.of(system);
        serializers = system.dispatchers().lookup(DispatcherSelector.fromConfig(SERIALIZERS));
        packing = new Packing(system);
        replies = new Replies(Places.provider(system), packing, system.executionContext());
        members = new MemberWatch(Membership.get(system), () -> placements.forEach(Placement::membersChanged));
        Membership.get(system).listen(members, own);
        remoting = new RemotingQueue(system, timing, members, packing, replies);
        // Akka calls such a subscriber on the thread that has dropped the message.
        ActorRef<Object> drops = Places.register(system, "murmuration-dropped", this::onDropped);
        system.classicSystem().eventStream().subscribe(Adapter.toClassic(drops), Dropped.class);
        // An actor system can end without its coordinated shutdown.
        system.classicSystem().registerOnTermination((Runnable) this::terminated);
    }

    private void terminated() {
        for (LocalRegion<?> region : regions()) {
            if (!region.isClosed()) {
                region.close();
            }
            // No tick reports what was sent after the close.
            region.reports().reportNow();
        }
    }

    private void onDropped(Object event) {
        if (event instanceof Dropped dropped
                && dropped.recipient().path().address().hasGlobalScope()) {
            remoting.onDropped(dropped);
        }
    }

    void add(Placement placement) {
        placements.add(placement);
    }

    List<LocalRegion<?>> regions() {
        return placements.stream().<LocalRegion<?>>map(Placement::region).toList();
    }

    /** An actor that has to stop may be waiting for the answer to a message of any region. */
    void hurry() {
        if (!hurries.getAndSet(true)) {
            own.execute(() -> {
                hurries.set(false);
                regions().forEach(LocalRegion::hurry);
            });
        }
    }

    /** A link to this place has proved that both directions work. */
    void answered(String place) {
        synchronized (answered) {
            answered.put(Places.address(place), nowNanos());
        }
    }

    /** Returns whether any link to the node of a place has done so within some seconds. */
    boolean hasJustAnswered(String place) {
        synchronized (answered) {
            Long last = answered.get(Places.address(place));
            return last != null && nowNanos() - last < JUST_NANOS;
        }
    }

    ActorSystem<?> system() {
        return system;
    }

    String name() {
        return Membership.get(system).self().name();
    }

    Timing timing() {
        return timing;
    }

    long nowNanos() {
        return timing.nowNanos();
    }

    /** Returns the {@link AppVersion#word} of this node. */
    String version() {
        return AppVersion.word(members.version(), startedMillis);
    }

    long wallMillis() {
        return wallMicros.getAsLong() / 1_000;
    }

    /** Returns the toolkit's own threads. */
    Executor own() {
        return own;
    }

    /** Returns the threads for the application's serializers. */
    Executor serializers() {
        return serializers;
    }

    Packing packing() {
        return packing;
    }

    Replies replies() {
        return replies;
    }

    MemberWatch members() {
        return members;
    }

    RemotingQueue remoting() {
        return remoting;
    }
}
