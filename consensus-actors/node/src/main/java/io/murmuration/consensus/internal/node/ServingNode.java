package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.membership.Membership;
import io.murmuration.membership.SettingsReader;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node as its ports and its DNS server see it. They ask it whether it may answer now: not
 * before it has restored what it holds, and not while a working majority is far ahead of it. A node
 * without a majority may answer with what it last knew. Thread-safe; a question costs a volatile
 * read.
 */
public final class ServingNode implements Extension {

    /** Fails a read of keys that the store is to have, and has not got yet. */
    @FunctionalInterface
    public interface ReadCheck {
        CompletionStage<Void> require(Kv kv, KeyRange range, ReadMode mode);
    }

    private static final Logger LOG = LoggerFactory.getLogger(ServingNode.class);

    private static final ExtensionId<ServingNode> ID = new ExtensionId<>() {
        @Override
        public ServingNode createExtension(ActorSystem<?> system) {
            return new ServingNode(system);
        }
    };

    private static final String BEHIND = "its replica has fallen ten seconds behind the majority";

    /** An application may set its parts up first, and start the node itself. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration SHORTEST_RETRY = Duration.ofMillis(100);

    private final ActorSystem<?> system;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final CompletableFuture<Long> reached = new CompletableFuture<>();
    private final List<Runnable> whenBehind = new CopyOnWriteArrayList<>();

    /** The registrations that are not back in the catalogue yet. */
    private final Set<String> restoring = new LinkedHashSet<>();

    private volatile boolean hasPort;
    private volatile boolean hasJoined;
    private volatile boolean isBehind;
    private volatile boolean missesWrites;
    private volatile ReadCheck readCheck = (kv, range, mode) -> CompletableFuture.completedStage(null);
    private volatile String whyNotReached = "no leader has answered it since its start";
    private volatile String whyNotRestored = "";
    private volatile String whyNotAnswering = "";

    private ServingNode(ActorSystem<?> system) {
        this.system = system;
    }

    /** Returns that of a node. */
    public static ServingNode get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Returns why this node may not answer from what it holds; empty if it may. It has one of the
     * reasons of the next three methods, which tell a port whether to refuse or to wait.
     */
    public String whyNotAnswering() {
        return whyNotAnswering;
    }

    /** Returns why clients are to turn to other nodes; empty unless this one lags. */
    public String whyBehind() {
        return isBehind ? BEHIND : "";
    }

    /**
     * Returns why balancers are to prefer other nodes. That lasts until the replica has caught up,
     * also while no majority works and the node answers with what it has.
     */
    public String whyOutdated() {
        return missesWrites ? BEHIND : "";
    }

    /** Sets the check of {@link #requireKnown}. The library of linked sites has one. */
    public void checkReadsWith(ReadCheck check) {
        readCheck = check;
    }

    /** Fails if a read of these reserved keys would take what is not copied yet for absent. */
    public CompletionStage<Void> requireKnown(Kv kv, KeyRange range, ReadMode mode) {
        return readCheck.require(kv, range, mode);
    }

    /** Returns which registrations of this node the catalogue still lacks; empty if none. */
    public String whyNotRestored() {
        return whyNotRestored;
    }

    /** Returns why no leader has answered since {@link #start}; empty if one has. */
    public String whyNotReached() {
        return whyNotReached;
    }

    private synchronized void decide() {
        String restoredBut = hasPort && !whyNotReached.isEmpty() ? whyNotReached : whyNotRestored;
        whyNotAnswering = isBehind ? BEHIND : restoredBut;
    }

    /** Calls a listener whenever the node falls behind, on the replica's thread. */
    public void whenBehind(Runnable listener) {
        whenBehind.add(listener);
    }

    /**
     * The replica of the store has fallen behind, or that has ended.
     *
     * @param misses whether it has not caught up since, even if no majority works
     */
    public void lags(boolean now, boolean misses) {
        missesWrites = misses;
        if (now == isBehind) {
            return;
        }
        isBehind = now;
        decide();
        if (now) {
            LOG.warn(
                    "this node sends clients to other nodes: reason={} advice=\"check its disk, its load, and"
                            + " whether large packets of the leader reach it\"",
                    BEHIND);
            whenBehind.forEach(Runnable::run);
        } else {
            LOG.info("this node answers clients again");
        }
    }

    /**
     * Notes registrations that this node had before its start, and that come back by themselves. A
     * node that has joined answers already, and goes on.
     */
    public synchronized void restores(String registrations) {
        if (!hasJoined) {
            restoring.add(registrations);
            restoringChanged();
        }
    }

    /** Notes that these registrations are back, or will not come. */
    public synchronized void restored(String registrations) {
        restoring.remove(registrations);
        restoringChanged();
    }

    private synchronized void restoringChanged() {
        whyNotRestored = restoring.isEmpty() ? "" : "it has not restored " + String.join(" and ", restoring) + " yet";
        decide();
        notifyAll();
    }

    /** Waits at most so long for the registrations, and returns {@link #whyNotRestored}. */
    public synchronized String awaitRestored(Duration most) throws InterruptedException {
        long end = System.nanoTime() + most.toNanos();
        for (long left = most.toNanos(); left > 0 && !restoring.isEmpty(); left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return whyNotRestored;
    }

    /** Notes that the port for the clients of this product opens. */
    public void opens(String product) {
        StartingPorts.get(system).opens(product);
    }

    /** Notes for how long the settings of a port let its clients rely on their sessions. */
    public void allows(QuietTimes times) {
        StartingPorts.get(system).allows(times);
    }

    /** Notes why a port has not begun to serve; empty if it has. */
    public void report(String product, String why) {
        StartingPorts.get(system).report(product, why);
    }

    /** Notes that a port listens. The node starts after a pause, as others may need its vote. */
    public void listens() {
        hasPort = true;
        decide();
        if (knowsHowToJoin(system, Coordination.get(system).settings())) {
            Membership.get(system).joinsByItself();
        }
        if (hasJoined) {
            start();
        } else {
            Timing.of(system).after(PAUSE, this::start);
        }
    }

    /** Returns whether a port is going to start the node. */
    public boolean hasPort() {
        return hasPort;
    }

    /** Returns whether the start of a node includes a join, as its settings say how to. */
    public static boolean knowsHowToJoin(ActorSystem<?> system, CoordinationSettings settings) {
        Config written = system.settings().config().getConfig("murmuration.membership");
        boolean known = Membership.get(system).settings().discovery().looksForOthers()
                || !List.of().equals(written.getValue("seeds").unwrapped())
                || !SettingsReader.of(written).is("discovery.method", "config")
                || settings.founders().expect() == 1;
        return known && settings.contacts().addresses().isEmpty();
    }

    /** Notes what the node tells its listeners. */
    void told(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.Joined) {
            hasJoined = true;
            if (hasPort) {
                start();
            }
        }
    }

    /** Starts a node that nothing else has started, and asks until a leader has answered. */
    public void start() {
        if (isStarted.compareAndSet(false, true)) {
            ask(SHORTEST_RETRY);
        }
    }

    /** Completed with the store's revision, when a leader has answered after {@link #start}. */
    public CompletionStage<Long> reached() {
        return reached;
    }

    private void ask(Duration pause) {
        Timing timing = Timing.of(system);
        long asked = timing.nowNanos();
        Coordination.get(system)
                .kv()
                .within(PATIENCE)
                .find(Op.Range.of(Bytes.EMPTY), ReadMode.LEASE)
                .whenComplete((reading, failure) -> {
                    whyNotReached = failure == null
                            ? ""
                            : String.valueOf(GroupClient.causeOf(failure).getMessage());
                    decide();
                    if (failure == null) {
                        reached.complete(reading.revision());
                        return;
                    }
                    // A node that cannot start, as its address is in use, fails at once.
                    boolean wasQuick = timing.nowNanos() - asked < PATIENCE.toNanos() / 2;
                    Duration longer = pause.compareTo(PAUSE) < 0 ? pause.multipliedBy(2) : pause;
                    Duration next = wasQuick ? longer : SHORTEST_RETRY;
                    timing.again(next, () -> ask(next));
                });
    }

    /** Returns ZooKeeper's tree in the replica of this node. */
    public LocalTree tree() {
        return LocalTree.get(system);
    }
}
