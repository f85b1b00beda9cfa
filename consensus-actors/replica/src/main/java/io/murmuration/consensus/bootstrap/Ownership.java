package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.GenerationNote.Kind;
import io.murmuration.consensus.group.ReplicaFacts;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node's arbiter is that of its own store. The evidence is the node's
 * note, the marks of the other members, and what lies beside the record.
 */
final class Ownership {

    private static final String STRAYS = ". The writes that only it has then stay in the backups under the mount point";

    private static final String MOUNTS = ": if the volume is away, mount it. If this cluster has begun on a missing"
            + " mount, stop all its instances, and start new ones with empty data directories" + STRAYS;

    private static final String REPLACE = ". If the other store is an old copy that was put back, stop the most"
            + " advanced replica, run `raft recover --data` on its directory, and start it again. Then start the others"
            + " with empty data directories";

    static final String IDLE_STORE = "it has the record of another store" + MOUNTS + REPLACE;

    static final String SHARED = MOUNTS + ". Otherwise give deployments that share an arbiter different cluster names,"
            + " or delete the record and the backups of a store that is over or has moved to another arbiter";

    private static final String MISSING =
            "its record is missing: mount the folder, or restore the tables. To move datasource to another database,"
                    + " replace all instances with ones that have its JDBC URL as arbiter.url, and then once more with"
                    + " datasource. If the record is lost, stop all instances, and start new ones with empty data"
                    + " directories";

    private static final String ALIKE = ". If this instance has another arbiter than the others, choose another path or"
            + " name for it: beside their long host names, the two look alike";

    /** An election takes far less. */
    private static final long STRANDED_NANOS = 30 * RecordCalls.SECOND;

    private final int place;
    private final RecordCalls calls;

    /** The mark of another member that has found a record in the same place; 0 for none. */
    private long othersMark;

    /** Since when this replica has had no leader, and the arbiter of another store; else null. */
    private @Nullable Long strandedNanos;

    /** Of the record that this node has last found, if its store is idle; else null. */
    private @Nullable String versionOfIdle;

    /** The record as it was when it last named the cluster of this process. */
    private @Nullable ClusterRecord lastOwn;

    /** Whether nodes of milestone 4, which know no record, have founded a cluster since it. */
    boolean isFollowed;

    /** Whether the arbiter has no record, but backups that this cluster does not continue. */
    boolean hasOthersBackups;

    /** @param place a hash of where the arbiter is */
    Ownership(int place, RecordCalls calls) {
        this.place = place;
        this.calls = calls;
    }

    /**
     * Returns whether a record is that of another store, which does not run. Nothing shows which of
     * the two is real: a volume may have been mounted late, or have uncovered an empty store as it
     * went away. So this counts as an outage, in which the node keeps its replica for a handover.
     */
    boolean findsIdleStore(@Nullable GenerationNote note, @Nullable String version, @Nullable ClusterRecord record) {
        ClusterRecord before = calls.record();
        lastOwn = note != null && before != null && before.cluster == note.cluster() ? before : lastOwn;
        boolean isIdle = note != null
                && note.isRecorded()
                && record != null
                && isOfOtherStore(record, note)
                && record.cluster != note.cluster()
                && (versionOfIdle == null || versionOfIdle.equals(version));
        versionOfIdle = isIdle ? version : null;
        return isIdle;
    }

    /**
     * A copy of the own store that has gone on without this cluster is another store too. The later
     * of the two then lists its former clusters far enough back, and the other is missing. Or the
     * other has gone on after the version that the later one has replaced.
     */
    private boolean isOfOtherStore(ClusterRecord record, GenerationNote note) {
        if (record.store != note.store() || record.cluster == note.cluster()) {
            return record.store != note.store();
        }
        long ahead = record.generation - note.generation();
        if (!record.isOver(note.cluster())
                && note.formers().stream().noneMatch(each -> each.cluster() == record.cluster)) {
            return Math.abs(ahead) <= (ahead >= 0 ? record.formers : note.formers()).size();
        }
        return record.hasOutrun(note.formers()) || (lastOwn != null && lastOwn.hasOutrun(record.formers));
    }

    /** Returns what an operator has to mend if there is no record; else empty. */
    String whyNoRecord(@Nullable GenerationNote note) {
        if (hasOthersBackups) {
            return "it has the backups of another store" + (hadRecord(note) ? MOUNTS : SHARED);
        }
        boolean mayBeAlike = ArbiterMark.isShort(othersMark) && (note == null || note.place() != place);
        return hadRecord(note) ? MISSING + (mayBeAlike ? ALIKE : "") : "";
    }

    /** The node has entered another cluster, or left its own. */
    void forget() {
        othersMark = 0;
        strandedNanos = null;
        versionOfIdle = null;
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

    /** Returns the note that keeps this through a restart; null if no member has found a record. */
    @Nullable
    GenerationNote heard(long cluster) {
        return othersMark == 0 || cluster == 0
                ? null
                : new GenerationNote(Kind.HEARD, place, othersMark, 0, cluster, "");
    }

    void recall(GenerationNote heard) {
        othersMark = heard.place() == place ? heard.store() : 0;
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

    /** Returns whether another store has come in the place of this cluster's record. */
    boolean isDisplaced(@Nullable GenerationNote note, long cluster, boolean isServing) {
        ClusterRecord record = calls.record();
        if (note == null) {
            return false;
        }
        return record == null
                ? !isServing && calls.isFresh() && hasOthersBackups
                : !record.isOpenFor(cluster) && isOfOtherStore(record, note);
    }

    /** Returns whether this node must serve nothing, as the other store may be the real one. */
    boolean isBesideOtherStore(@Nullable GenerationNote note, Situation seen) {
        boolean findsBackups = calls.record() == null && hasOthersBackups && hadRecord(note);
        return versionOfIdle != null || findsBackups || mayBeEmpty(note, seen);
    }

    /** A cluster with nodes of milestone 4 has not begun on a missing mount, and goes on. */
    private boolean mayBeEmpty(@Nullable GenerationNote note, Situation seen) {
        return isTaken(note, seen.cluster()) && !isFoundByOthers() && !Grounds.hasOlder(seen.fleet());
    }

    /**
     * Returns whether a replica beside another store has long had no leader. No claim or recovery
     * can continue its cluster, and new instances would join that. A leader only pauses, as it may
     * have the real store, and goes on when a person has deleted the other.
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
                + " directories" + STRAYS
                + ". If it has the real store, mend the mount or the setting, and start this instance"
                + " again with its files" + (calls.record() == null ? "" : REPLACE);
    }
}
