package io.murmuration.lab.actors;

import io.murmuration.consensus.entity.Region;
import io.murmuration.lab.actors.Store.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One process: its clock, its session, its view of gossip, and its stop. */
final class Node {

    private static final long RENEWAL_NANOS = ActorsPlan.TTL_NANOS / 3;
    private static final long SUSPICION_NANOS = 1_500 * ActorsPlan.MILLI;
    private static final long LOOK_NANOS = 20 * ActorsPlan.MILLI;

    final ActorsCluster cluster;
    final Host host;
    final String place;
    final Actors actors;
    final Region<Letter, Life> region;
    final Placement placement;

    /** The number of the last message of this node that was begun, for each id. */
    final long[] lastBegun;

    private final long clockNanos;
    private final Channel toStore;
    private final Channel fromStore;
    private final List<Runnable> paused = new ArrayList<>();
    private @Nullable Session session;
    private boolean opens;

    /** A bit for each host. */
    private int suspected;

    private boolean isLeaving;
    private boolean sends = true;

    Node(ActorsCluster cluster, Host host) {
        this.cluster = cluster;
        this.host = host;
        place = host.name + "." + ++host.starts;
        lastBegun = new long[cluster.plan().ids()];
        // Some clocks overflow during the run.
        clockNanos = Long.MAX_VALUE - cluster.upTo(60 * ActorsPlan.SECOND);
        toStore = new Channel(cluster, cluster::after, host::isCutFromStore);
        fromStore = channelFromStore();
        actors = new Actors(this);
        region = new Region<>(cluster.plan().limits(), place, actors);
        placement = new Placement(this);
    }

    void start() {
        toStore(() -> cluster.store.watch(this));
        renew();
        placement.follow();
        after(cluster.upTo(Region.TICK_NANOS), this::tick);
    }

    boolean isRunning() {
        return host.node == this;
    }

    boolean isLeaving() {
        return isLeaving;
    }

    /** Returns whether its application may send now. */
    boolean sends() {
        return sends && !host.has(Trouble.PAUSE);
    }

    boolean mayRun() {
        return host.number < cluster.plan().candidates() && !isLeaving && !host.has(Trouble.TAG_LOST);
    }

    long nowNanos() {
        return local(cluster.nowNanos());
    }

    long local(long trueNanos) {
        return clockNanos + trueNanos;
    }

    /** Runs a task in this process, unless that has ended by then. */
    void after(long nanos, Runnable task) {
        cluster.simulation().at(cluster.nowNanos() + nanos, (kind, value) -> execute(task), 0, 0);
    }

    private void execute(Runnable task) {
        if (isRunning() && host.has(Trouble.PAUSE)) {
            paused.add(task);
        } else if (isRunning()) {
            task.run();
        }
    }

    /** Its threads go on in any order. */
    void resume() {
        paused.forEach(task -> after(cluster.upTo(5 * ActorsPlan.MILLI), task));
        paused.clear();
    }

    Channel channelFromStore() {
        return new Channel(cluster, this::after, host::isCutFromStore);
    }

    void toStore(Runnable task) {
        toStore.send(cluster.upTo(5 * ActorsPlan.MILLI), task);
    }

    void fromStore(Runnable task) {
        fromStore.send(cluster.upTo((cluster.oneIn(8) ? 100 : 5) * ActorsPlan.MILLI), task);
    }

    @Nullable
    Session session() {
        return session;
    }

    private void renew() {
        after(RENEWAL_NANOS, this::renew);
        if (session != null || !opens) {
            opens = session == null;
            Session renewed = session == null ? new Session(cluster.nextNumber(), this) : session;
            long validUntilNanos = cluster.nowNanos() + ActorsPlan.TTL_NANOS;
            toStore(() -> {
                boolean lives = cluster.store.renew(renewed);
                fromStore(() -> renewed(renewed, lives ? validUntilNanos : 0));
            });
        }
    }

    private void renewed(Session renewed, long validUntilNanos) {
        if (renewed.validUntilNanos == 0) {
            opens = false;
            session = renewed;
        }
        if (session == renewed) {
            renewed.validUntilNanos = Math.max(renewed.validUntilNanos, validUntilNanos);
            placement.candidates().forEach(candidate -> candidate.renewed(renewed));
        }
    }

    private void tick() {
        after(Region.TICK_NANOS, this::tick);
        if (session != null && cluster.nowNanos() >= session.validUntilNanos) {
            session = null;
            cluster.count(Count.SESSIONS_LOST);
            cluster.note(place, "has lost its session");
            placement.sessionLost();
        }
        gossip();
        placement.tick();
    }

    private void gossip() {
        int now = 0;
        for (Host other : cluster.hosts) {
            boolean isSeen = other.silentSinceNanos >= 0
                    && cluster.nowNanos() - other.silentSinceNanos >= SUSPICION_NANOS
                    && !cluster.plan().has(ActorsPlan.Feature.LOST_GOSSIP);
            now |= other != host && (isSeen || other.has(Trouble.WRONG_GOSSIP)) ? 1 << other.number : 0;
        }
        if (now != suspected) {
            suspected = now;
            region.suspicionsChanged();
        }
    }

    /** Gossip knows addresses, not processes. */
    boolean suspects(String other) {
        return suspected != 0 && (suspected & (1 << cluster.nodeAt(other).host.number)) != 0;
    }

    /**
     * Stops in order: leaves all elections, drains the links, ends the session, and drains what was
     * sent meanwhile.
     *
     * @param patienceNanos for each of these waits
     */
    void stop(long patienceNanos, Runnable stopped) {
        cluster.note(place, "stops");
        isLeaving = true;
        placement.follow();
        await(() -> placement.candidates().stream().allMatch(Candidate::isOut), patienceNanos, () -> {
            region.drain(nowNanos());
            await(() -> region.undrained() == 0, patienceNanos, () -> {
                Session last = session;
                if (last != null && placement.candidates().stream().allMatch(Candidate::isOut)) {
                    toStore(() -> cluster.store.end(last));
                }
                after(cluster.upTo(LOOK_NANOS), () -> endLinks(patienceNanos, stopped));
            });
        });
    }

    private void endLinks(long patienceNanos, Runnable stopped) {
        sends = false;
        region.drain(nowNanos());
        await(() -> region.undrained() == 0, patienceNanos, () -> {
            cluster.count(region.undrained() == 0 ? Count.STOPS_DRAINED : Count.STOPS_NOT_DRAINED);
            actors.close();
            cluster.judge.closed(this);
            cluster.end(host, "has stopped");
            stopped.run();
        });
    }

    private void await(BooleanSupplier condition, long nanos, Runnable then) {
        if (condition.getAsBoolean() || nanos <= 0) {
            then.run();
        } else {
            long look = (cluster.oneIn(4) ? 10 : 1) * LOOK_NANOS;
            after(look, () -> await(condition, nanos - look, then));
        }
    }

    @Override
    public String toString() {
        return place;
    }
}
