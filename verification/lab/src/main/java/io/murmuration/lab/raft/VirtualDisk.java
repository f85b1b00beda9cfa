package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one replica and the thread that writes to it. It takes all waiting writes, writes
 * them, syncs them, and only then confirms them. Writing and syncing are separate events, so that
 * anything can happen between them. A crash may lose what was written but not synced, from any
 * point on. Apart from that, the disk is reliable.
 */
public final class VirtualDisk implements Simulation.Target {

    /** What a crash does to writes that were not synced. */
    public enum Loss {
        /** Nothing is lost: only the process ended. */
        NOTHING,
        /** All are lost: the machine lost power. */
        UNSYNCED,
        /** Some remain, and the next one is torn. */
        TORN
    }

    /** Is notified of durable writes, in the order in which they were submitted. */
    public interface Owner {

        /** This write is durable. */
        void stored(StorageAppend append);

        /** A batch is written, but not synced. */
        default void written() {}

        /** A sync failed: the disk can no longer be trusted. */
        void syncFailed();

        /** Returns the time until which the process is paused. */
        long sleepsUntil();

        /** A snapshot of this replica's state is durable. */
        default void compacted(SnapshotMeta meta) {}
    }

    /**
     * The speed of a disk.
     *
     * @param writeNanos maximum time of a write
     * @param syncNanos maximum time of a sync
     * @param steady whether each write and sync takes the maximum time
     */
    public record Pace(long writeNanos, long syncNanos, boolean steady) {}

    private sealed interface Write {}

    private record Append(StorageAppend append, @Nullable SnapshotContent content) implements Write {}

    private record Compact(SnapshotMeta meta, SnapshotContent content, long to) implements Write {}

    private static final int WRITTEN = 0;
    private static final int SYNCED = 1;

    private final Simulation simulation;
    private final Owner owner;
    private final SplittableRandom random;
    private final DurableLog log = new DurableLog();
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();
    private final List<Write> batch = new ArrayList<>();
    private final List<Write> unsynced = new ArrayList<>();
    private Pace pace;
    private int life;
    private boolean busy;
    private boolean syncing;
    private long stalledUntil;
    private boolean failing;
    private boolean damaged;
    private long syncs;
    private long lost;
    private long torn;
    private long lastEntryOfEarlierBatches;

    public VirtualDisk(Simulation simulation, Owner owner, SplittableRandom random, Pace pace) {
        this.simulation = simulation;
        this.owner = owner;
        this.random = random;
        this.pace = pace;
    }

    public DurableLog log() {
        return log;
    }

    public void append(StorageAppend append, @Nullable SnapshotContent content) {
        submit(new Append(append, content));
    }

    public void compact(SnapshotMeta meta, SnapshotContent content, long to) {
        submit(new Compact(meta, content, to));
    }

    private void submit(Write write) {
        waiting.add(write);
        if (!busy) {
            writeBatch();
        }
    }

    private void writeBatch() {
        busy = !waiting.isEmpty();
        if (busy) {
            batch.addAll(waiting);
            waiting.clear();
            schedule(WRITTEN, draw(pace.writeNanos));
        }
    }

    private long draw(long maxNanos) {
        return pace.steady ? maxNanos : 1 + (long) (random.nextDouble() * maxNanos);
    }

    private void schedule(int kind, long delayNanos) {
        long time = Math.max(simulation.nowNanos() + delayNanos, stalledUntil);
        simulation.at(Math.max(time, owner.sleepsUntil()), this, kind, life);
    }

    @Override
    public void fire(int kind, int ofLife) {
        if (ofLife != life) {
            return;
        }
        long now = simulation.nowNanos();
        if (now < stalledUntil || now < owner.sleepsUntil()) {
            schedule(kind, 0);
        } else if (kind == WRITTEN) {
            written();
        } else {
            synced();
        }
    }

    private void written() {
        unsynced.addAll(batch);
        if (batch.stream().anyMatch(VirtualDisk::needsSync)) {
            syncing = true;
            schedule(SYNCED, draw(pace.syncNanos));
            owner.written();
            return;
        }
        List<Write> done = List.copyOf(batch);
        batch.clear();
        int now = life;
        for (Write write : done) {
            confirm(write, now);
        }
        next(now);
    }

    private static boolean needsSync(Write write) {
        return !(write instanceof Append append) || append.append.mustSync();
    }

    private void synced() {
        simulation.trace().add(log.lastIndex());
        if (failing) {
            owner.syncFailed();
            return;
        }
        syncs++;
        syncing = false;
        lastEntryOfEarlierBatches = log.lastIndex();
        List<Write> durable = List.copyOf(unsynced);
        int confirmed = durable.size() - batch.size();
        unsynced.clear();
        batch.clear();
        int now = life;
        for (int i = 0; i < durable.size(); i++) {
            store(durable.get(i));
            if (i >= confirmed) {
                confirm(durable.get(i), now);
            }
        }
        next(now);
    }

    private void store(Write write) {
        if (write instanceof Append append) {
            log.store(append.append, append.content);
        } else if (write instanceof Compact compact) {
            log.compact(compact.meta, compact.content, compact.to);
        }
    }

    private void confirm(Write write, int inLife) {
        if (write instanceof Append append && life == inLife) {
            owner.stored(append.append);
        } else if (write instanceof Compact compact && life == inLife) {
            owner.compacted(compact.meta);
        }
    }

    private void next(int inLife) {
        if (life == inLife) {
            writeBatch();
        }
    }

    /** Ends the process. Writes that were not passed to the disk yet are lost in any case. */
    public void crash(Loss loss) {
        life++;
        List<Write> unconfirmed = new ArrayList<>(unsynced);
        if (!syncing) {
            unconfirmed.addAll(batch);
        }
        int kept = switch (loss) {
            case NOTHING -> unsynced.size();
            case UNSYNCED -> 0;
            case TORN -> random.nextInt(unconfirmed.size() + 1);
        };
        for (int i = 0; i < kept; i++) {
            store(unconfirmed.get(i));
        }
        lost += unconfirmed.size() - kept;
        if (loss == Loss.TORN && kept < unconfirmed.size()) {
            torn++;
        }
        waiting.clear();
        batch.clear();
        unsynced.clear();
        busy = false;
        syncing = false;
    }

    /** Delays the completion of everything until {@code nanos} at the earliest. */
    public void stall(long nanos) {
        stalledUntil = Math.max(stalledUntil, nanos);
    }

    public void endStall() {
        stalledUntil = simulation.nowNanos();
    }

    /** Sets the speed of the writes and syncs that begin from now on. */
    void pace(Pace changed) {
        pace = changed;
    }

    /** Makes all further syncs fail. */
    void fail() {
        failing = true;
    }

    /**
     * Flips a bit in a batch that is followed by a later synced one. The log detects this when it
     * is next opened.
     *
     * @return whether there is such a batch
     */
    boolean flip() {
        damaged |= syncs > 1 && lastEntryOfEarlierBatches >= log.firstIndex();
        return damaged;
    }

    /** Returns whether the next sync will fail, or the next start will refuse the log. */
    boolean isLost() {
        return failing || damaged;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** Returns how many writes were lost in crashes. */
    public long lost() {
        return lost;
    }

    public long torn() {
        return torn;
    }

    public long syncs() {
        return syncs;
    }
}
