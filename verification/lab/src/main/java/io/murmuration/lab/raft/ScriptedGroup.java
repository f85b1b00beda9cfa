package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.lab.simulation.Moment;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * A Raft group in virtual time, without faults and requests except those of a scenario. Every
 * {@link Invariant} is checked: a violation ends the run with an exception. Replicas are numbered
 * from 1 and named n1, n2 and so on.
 */
public final class ScriptedGroup {

    /**
     * The setup of a group.
     *
     * @param voters number of replicas, all of which vote
     * @param tick length of a tick of the cores
     * @param electionTicks election timeout
     * @param heartbeatTicks time between heartbeats
     * @param oneWay latency of a message
     * @param sync latency of a disk write
     */
    public record Setup(
            int voters, Duration tick, int electionTicks, int heartbeatTicks, Duration oneWay, Duration sync) {

        /**
         * A data centre: election timeouts of 150 to 315 ms after the leader's last message, round
         * trips of 0.5 ms and syncs of 0.2 ms.
         */
        public static Setup lan(int voters) {
            return new Setup(
                    voters, Duration.ofMillis(15), 11, 2, Duration.ofNanos(250_000), Duration.ofNanos(200_000));
        }
    }

    /** The steps of a replica. It may crash at each of them. */
    public enum Step {
        RECEIVE("receives"),
        CHANGE_ROLE("changes its role to"),
        SEND("is about to send"),
        SENT("has sent"),
        WRITE("is about to write to"),
        WRITTEN("has written to"),
        SYNCED("has synced"),
        APPLY("is about to apply"),
        APPLIED("has applied");

        private final String text;

        Step(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** Is called at every step of every replica, and may crash that replica. */
    @FunctionalInterface
    public interface Watcher {
        void at(int replica, Step step, Object what);
    }

    /** A client's write. */
    public static final class Write {

        private final SimulatedReplica replica;
        private final int life;
        private final long startNanos;
        private long index;
        private long waitedNanos = -1;

        private Write(SimulatedReplica replica, long startNanos) {
            this.replica = replica;
            this.startNanos = startNanos;
            life = replica.life();
        }

        /** Returns its index in the log, 0 if no replica has applied it. */
        public long index() {
            return index;
        }

        /** Returns whether the client was told that it is committed. */
        public boolean isAcknowledged() {
            return waitedNanos >= 0;
        }

        /** Returns how long the client waited for the response. */
        public long waitedNanos() {
            return waitedNanos;
        }
    }

    private final class Script implements Observer {

        @Override
        public void applied(SimulatedReplica replica, Entry entry) {
            int number = Proposals.numberOf(entry);
            if (number == 0) {
                return;
            }
            Write write = writes.get(number - 1);
            write.index = entry.index();
            if (write.replica == replica && write.life == replica.life()) {
                write.waitedNanos = nowNanos() - write.startNanos;
                acknowledged++;
                acknowledgedIndex = Math.max(acknowledgedIndex, write.index);
            }
        }

        @Override
        public void at(SimulatedReplica replica, Step step, Object what) {
            int id = (int) replica.id();
            if (step == Step.CHANGE_ROLE && leads(id) != leaders[id]) {
                note(name(id), leads(id) ? "becomes leader in term " + core(id).term() : "is no longer leader");
                countLeaders();
            }
            watcher.at(id, step, what);
        }

        @Override
        public long delayNanos(RaftMessage message) {
            return delay.applyAsLong(message);
        }
    }

    private static final int MAX_MOMENTS = 200;

    private final RaftCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final long tickNanos;
    private final List<Write> writes = new ArrayList<>();
    private final List<Moment> timeline = new ArrayList<>();
    private final boolean[] leaders;
    private long twoLeadersSince = -1;
    private long longestTwoLeadersNanos;
    private long acknowledged;
    private long acknowledgedIndex;
    private Watcher watcher = (replica, step, what) -> {};
    private ToLongFunction<RaftMessage> delay = message -> 0;

    /** Starts a group with empty logs. */
    public ScriptedGroup(Setup setup, long seed) {
        this(setup, seed, 1);
    }

    /**
     * Starts a group with existing logs.
     *
     * @param committed number of entries that are committed
     * @param terms the terms of the entries of each replica. The first entry is the founding of the
     *     group, in term 1
     */
    public ScriptedGroup(Setup setup, long seed, int committed, int[]... terms) {
        cluster = new RaftCluster(RaftPlan.quiet(setup, seed), Timeline.NONE);
        cluster.observe(new Script());
        simulation = cluster.simulation();
        random = simulation.random("script");
        tickNanos = setup.tick().toNanos();
        leaders = new boolean[setup.voters() + 1];
        int last = Arrays.stream(terms).flatMapToInt(Arrays::stream).max().orElse(0);
        for (int i = 0; i < terms.length; i++) {
            List<Entry> entries = new ArrayList<>();
            for (int at = 1; at < terms[i].length; at++) {
                entries.add(Entry.empty(terms[i][at], at + 1));
            }
            HardState state = new HardState(last, 0, committed);
            cluster.replicas()
                    .get(i)
                    .disk()
                    .log()
                    .store(new StorageAppend(state, entries, null, List.of(), true), null);
        }
        cluster.oracle().founded(cluster.replicas().get(0).disk().log());
        cluster.replicas().forEach(SimulatedReplica::start);
    }

    /** Returns the name of a replica. */
    public static String name(long id) {
        return "n" + id;
    }

    public long nowNanos() {
        return simulation.nowNanos();
    }

    /** Returns the simulation on which all events are scheduled. */
    public Simulation simulation() {
        return simulation;
    }

    private SimulatedReplica replica(int id) {
        return cluster.replicas().get(id - 1);
    }

    public boolean isUp(int id) {
        return replica(id).isRunning();
    }

    /** Returns a running replica's core, for reading. */
    public Raft core(int id) {
        return replica(id).core();
    }

    /** Returns the synced log of a replica, running or not. */
    public LogStore log(int id) {
        return replica(id).disk().log();
    }

    /** Returns the leader of the newest term, or 0. */
    public int leader() {
        SimulatedReplica leader = cluster.leader();
        return leader == null ? 0 : (int) leader.id();
    }

    /** Returns whether a replica is running and considers itself leader. */
    public boolean leads(int id) {
        return replica(id).leads();
    }

    private void countLeaders() {
        int count = 0;
        for (int id = 1; id < leaders.length; id++) {
            leaders[id] = leads(id);
            count += leaders[id] ? 1 : 0;
        }
        longestTwoLeadersNanos = longestTwoLeaders().toNanos();
        twoLeadersSince = count < 2 ? -1 : twoLeadersSince < 0 ? nowNanos() : twoLeadersSince;
    }

    /** Returns the longest time for which two replicas considered themselves leader. */
    public Duration longestTwoLeaders() {
        long present = twoLeadersSince < 0 ? 0 : nowNanos() - twoLeadersSince;
        return Duration.ofNanos(Math.max(longestTwoLeadersNanos, present));
    }

    /** Crashes a replica. Its unsynced writes are lost, or survive nevertheless. */
    public void crash(int id, boolean unsyncedSurvives) {
        replica(id).crash(unsyncedSurvives ? VirtualDisk.Loss.NOTHING : VirtualDisk.Loss.UNSYNCED);
        countLeaders();
        note(name(id), "crashes");
    }

    /** Crashes a replica. Its unsynced writes are lost. */
    public void crash(int id) {
        crash(id, false);
    }

    /** Restarts a replica from its disk. */
    public void restart(int id) {
        if (isUp(id)) {
            throw new IllegalStateException(name(id) + " is running: crash it first");
        }
        replica(id).start();
        note(name(id), "restarts");
    }

    /**
     * Changes the speed of a replica's disk.
     *
     * @param steady whether each sync takes this long, or a random time up to it
     */
    public void syncTakes(int id, Duration sync, boolean steady) {
        replica(id).disk().pace(new VirtualDisk.Pace(0, sync.toNanos(), steady));
    }

    /** Makes a replica start an election now. */
    public void campaign(int id) {
        replica(id).core().campaign(replica(id).localNanos());
        replica(id).processed();
    }

    /** Writes a new value through a replica, which should be the leader. */
    public Write write(int id) {
        Write write = new Write(replica(id), nowNanos());
        writes.add(write);
        replica(id).propose(List.of(cluster.proposals().next(0, random)));
        return write;
    }

    /** Starts a linearizable read at a replica. */
    public void read(int id) {
        replica(id).read(acknowledgedIndex, false);
    }

    /** Returns how many writes were acknowledged. */
    public long acknowledged() {
        return acknowledged;
    }

    /** Returns how many reads got a response. */
    public long reads() {
        return cluster.tally().get(Count.READS);
    }

    /**
     * Writes through the leader, and retries until a write is acknowledged; returns whether one was
     * within {@code limit}.
     */
    public boolean writeWithin(Duration limit) {
        long end = nowNanos() + limit.toNanos();
        while (nowNanos() < end) {
            int leader = leader();
            if (leader != 0) {
                Write write = write(leader);
                long patience = Math.min(end - nowNanos(), 20 * tickNanos);
                if (runUntil(write::isAcknowledged, Duration.ofNanos(patience))) {
                    return true;
                }
            } else {
                run(Duration.ofNanos(tickNanos));
            }
        }
        return false;
    }

    /** Returns whether all running replicas have applied everything that any replica has. */
    public boolean isReplicated() {
        return cluster.replicas().stream()
                .filter(SimulatedReplica::isRunning)
                .allMatch(replica -> replica.machine().index()
                        == cluster.oracle().committed().applied());
    }

    /** Lets time pass. */
    public void run(Duration length) {
        simulation.run(length);
    }

    /** Lets time pass until a condition holds; returns whether it did within {@code limit}. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        return simulation.runUntil(condition, limit);
    }

    /** Loses everything that {@code from} sends to {@code to}, but not the other direction. */
    public void cut(int from, int to) {
        cluster.network().cut(from - 1, to - 1);
    }

    /** Cuts these replicas off from all others. They still reach each other. */
    public void isolate(int... ids) {
        for (int one = 1; one < leaders.length; one++) {
            for (int other = 1; other < leaders.length; other++) {
                int from = one;
                int to = other;
                if (Arrays.stream(ids).anyMatch(id -> id == from)
                        != Arrays.stream(ids).anyMatch(id -> id == to)) {
                    cut(from, to);
                }
            }
        }
    }

    /** Ends all cuts. */
    public void heal() {
        cluster.network().heal();
    }

    /** Delays each message by the result of this function. A negative result loses it. */
    public void delay(ToLongFunction<RaftMessage> nanos) {
        delay = nanos;
    }

    /** Sets the watcher of all further steps. */
    public void watch(Watcher changed) {
        watcher = changed;
    }

    /** Adds an event to the timeline. */
    public void note(String who, String what) {
        if (timeline.size() == MAX_MOMENTS) {
            timeline.remove(MAX_MOMENTS / 2);
        }
        timeline.add(new Moment(Duration.ofNanos(nowNanos()), who, what));
    }

    /**
     * Returns the timeline. If there were more than {@value #MAX_MOMENTS} events, those in the
     * middle are missing.
     */
    public List<Moment> timeline() {
        return List.copyOf(timeline);
    }
}
