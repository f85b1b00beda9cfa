package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.group.ReplicaFacts;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node's arbiter is that of its own store. The evidence is the node's
 * note, the marks of the other members, and what lies beside the record.
 */
final class Ownership {

    static final String LEFTOVER = "it shows a later store that does not run, as the folder under a mount point may:"
            + " mount the volume. If that store is the real one, stop this instance";

    private static final int RANDOM_BITS = 20;

    /** An election takes far less. */
    private static final long STRANDED_NANOS = 30 * RecordCalls.SECOND;

    private final int place;
    private final RecordCalls calls;

    /** The mark of another member that has found a record in the same place; 0 for none. */
    private long othersMark;

    /** Since when this replica has had no leader, and the arbiter of another store; else null. */
    private @Nullable Long strandedNanos;

    /** Of the record that this node has last found, if that is a leftover; else null. */
    private @Nullable String versionOfLeftover;

    /** Whether nodes of milestone 4, which know no record, have founded a cluster since it. */
    boolean isFollowed;

    /** Whether the arbiter has no record, but backups that this cluster does not continue. */
    boolean hasOthersBackups;

    /** @param place a hash of where the arbiter is */
    Ownership(int place, RecordCalls calls) {
        this.place = place;
        this.calls = calls;
    }

    /** Returns the id of a new store. That of a later one is higher. */
    static long storeId(long wallMicros, long random) {
        return (wallMicros / 1_000) << RANDOM_BITS | (random & ((1 << RANDOM_BITS) - 1));
    }

    /**
     * Returns whether a record is taken for that of an empty store, which has begun on a missing
     * mount and shows while the volume is away. That is an outage, so the node keeps its replica,
     * and can hand it over. An earlier store is the real one instead, and so is one that runs.
     */
    boolean findsLeftover(@Nullable GenerationNote note, @Nullable String version, @Nullable ClusterRecord record) {
        boolean isLeftover = note != null
                && note.isRecorded()
                && record != null
                && record.store > note.store()
                && (versionOfLeftover == null || versionOfLeftover.equals(version));
        versionOfLeftover = isLeftover ? version : null;
        return isLeftover;
    }

    /** The node has entered another cluster, or left its own. */
    void forget() {
        othersMark = 0;
        strandedNanos = null;
        versionOfLeftover = null;
    }

    /** Notes what the members of this node's cluster have found in the same place. */
    void learnFrom(Situation seen) {
        for (Fleet.Instance each : seen.fleet().instances()) {
            long mark = each.advertisement().arbiterMark();
            if (each.advertisement().clusterId() == seen.cluster()
                    && ArbiterMark.haveSamePlace(mark, ArbiterMark.of(place))
                    && (othersMark == 0 || ArbiterMark.findsRecord(mark))) {
                othersMark = mark;
            }
        }
    }

    /** A note counts only if it was made at this arbiter. */
    boolean hadRecord(@Nullable GenerationNote note) {
        return (note != null && note.place() == place) || othersMark != 0;
    }

    /** Returns whether the record as last found is of a store that this node has never been in. */
    boolean hasForeignRecord(@Nullable GenerationNote note, long cluster) {
        ClusterRecord record = calls.record();
        return record != null && !record.isOpenFor(cluster) && note == null && !isFollowed;
    }

    /** Returns whether the arbiter belongs to another store, which no waiting changes. */
    boolean isTaken(@Nullable GenerationNote note, long cluster) {
        return calls.isFresh()
                && (calls.record() == null ? hasOthersBackups && !hadRecord(note) : hasForeignRecord(note, cluster));
    }

    /**
     * Returns whether another store has come in the place of this cluster's record. A cluster that
     * has never had one may be an older one beside a store of the same name, and goes on.
     */
    boolean isDisplaced(@Nullable GenerationNote note, long cluster) {
        ClusterRecord record = calls.record();
        if (record == null) {
            return calls.isFresh() && hasOthersBackups && (note != null || othersMark != 0);
        } else if (note != null) {
            return !record.isOpenFor(cluster) && note.store() != record.store;
        }
        return isTaken(null, cluster)
                && !record.isOver(cluster)
                && ArbiterMark.findsRecord(othersMark)
                && !isFoundByOthers();
    }

    /**
     * Returns whether this node must serve nothing, as the other store may be the real one.
     */
    boolean isBesideOtherStore(@Nullable GenerationNote note, Situation seen) {
        return versionOfLeftover != null || mayBeEmpty(note, seen);
    }

    /** A cluster with nodes of milestone 4 has not begun on a missing mount, and goes on. */
    private boolean mayBeEmpty(@Nullable GenerationNote note, Situation seen) {
        return isTaken(note, seen.cluster()) && !isFoundByOthers() && !Grounds.hasOlder(seen.fleet());
    }

    /**
     * Returns whether a replica beside another store has long had no leader. No claim or recovery can
     * continue its cluster, and new instances would join that. A leader only pauses, as it may have
     * the real store, and goes on when a person has deleted the other.
     */
    boolean isStranded(@Nullable GenerationNote note, Situation seen, long now) {
        ReplicaFacts store = seen.store();
        boolean isCutOff = mayBeEmpty(note, seen) && store != null && !store.leads() && !store.hearsLeader();
        strandedNanos = isCutOff ? Objects.requireNonNullElse(strandedNanos, now) : null;
        return strandedNanos != null && now - strandedNanos >= STRANDED_NANOS;
    }

    /** A record of the same store that names another cluster may come from a copy that lags. */
    private boolean isFoundByOthers() {
        ClusterRecord record = calls.record();
        return record != null && ArbiterMark.haveSameRecord(othersMark, ArbiterMark.of(place, record.store));
    }

    /** Returns why a node stops that is displaced or stranded. */
    String whyStopped(long cluster) {
        return "cluster " + Long.toHexString(cluster) + " has stopped at this node, because its arbiter has the "
                + (calls.record() == null ? "backups" : "record") + " of another store. Nothing was deleted. If the"
                + " cluster has begun on a missing mount, stop all its instances, and start new ones with empty data"
                + " directories. If it has the real store, mend the mount or the setting, and start this instance"
                + " again with its files";
    }
}
