package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.Fleet.Instance;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Certainty;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Deals with clusters that use another record than this node. Nothing shows which of two has
 * the real arbiter, so each disputes the other, and a newcomer sides with the record that it reads.
 *
 * <p>A node obeys only a dispute. A mark alone proves nothing, as a node that hangs keeps its last.
 */
final class Rivals {

    /** A member that is suspected, dead or gone may only pause or restart. */
    private static final long RETURN_NANOS = 30 * RecordCalls.SECOND;

    /** The first member that answers may be a replaced one. The other seeds get this long. */
    private static final long SEEDS_NANOS = 2 * RecordCalls.SECOND;

    private final int place;
    private final RecordCalls calls;

    /** The cluster that this node's record does not explain, and since when; 0 for none. */
    private long suspected;

    private long suspectedNanos;

    /** The suspected cluster if a later renewal of the record proves it a rival; else 0. */
    private long disputed;

    /** The cluster that disputes this node's, and that the seeds have listed since; 0 for none. */
    private long obeyed;

    private List<Instance> disputing = List.of();

    /** The clusters before its own, as the record had them when it was last there. */
    private List<Long> replaced = List.of();

    /** The mark by which a member has shown that the store is in another arbiter; 0 for none. */
    private long elsewhere;

    /** The version of the record beside which that was seen; null if there was no record. */
    private @Nullable String elsewhereVersion;

    /** The version of a closed record beside which it has seen an unknown cluster; else null. */
    private @Nullable String doubtedVersion;

    /** The mark that says so; 0 for none. */
    private long doubt;

    /** When this node has first seen a cluster without having a record; null before that. */
    private @Nullable Long metNanos;

    private boolean awaitsSeeds = true;

    /** The last member that has kept this node from founding a cluster, and when. */
    private @Nullable Instance inWay;

    private long inWayNanos;

    /** @param place a hash of where the arbiter is */
    Rivals(int place, RecordCalls calls) {
        this.place = place;
        this.calls = calls;
    }

    /** Notes what an outage or the end of a member would hide. */
    void remember(Situation seen, long now) {
        ClusterRecord record = calls.record();
        if (record != null) {
            replaced = record.cluster == seen.cluster() ? record.formerClusters() : List.of();
            rememberMoveBack(record, seen);
            rememberUnknown(record, seen);
            return;
        }
        doubt = 0;
        elsewhereVersion = null;
        List<Instance> live = liveOthers(seen.fleet());
        if (live.stream().anyMatch(each -> clusterOf(each) != 0)) {
            metNanos = Objects.requireNonNullElse(metNanos, now);
            awaitsSeeds = now - metNanos < SEEDS_NANOS;
        }
        if (replaced.isEmpty() && seen.cluster() != 0 && succeeds(seen.cluster(), live)) {
            // An heir in an outage has no record, and its own heir must make the same choice.
            replaced = live.stream()
                    .map(Rivals::clusterOf)
                    .filter(cluster -> cluster != 0 && cluster != seen.cluster())
                    .distinct()
                    .toList();
        }
        for (Instance each : live) {
            long mark = each.advertisement().arbiterMark();
            // A member that waits for a record here knows of one in a place that it does not name.
            long shown = mark == ArbiterMark.FREE ? mark : ArbiterMark.placeOf(mark);
            elsewhere = shown != 0 && !isHere(shown) && !ArbiterMark.isDoubting(mark) ? shown : elsewhere;
        }
    }

    /**
     * A move begins a record of another store, and leaves the old one behind. A claim of that
     * without a log must not take its backup for the newest if the cluster has gone on elsewhere.
     */
    private void rememberMoveBack(ClusterRecord record, Situation seen) {
        // A cluster that has closed its record has not moved.
        boolean needsBackup =
                record.isOpenFor(record.cluster) && (seen.lastIndex() == 0 || record.cluster != seen.cluster());
        elsewhere = needsBackup && Objects.equals(elsewhereVersion, calls.version()) ? elsewhere : 0;
        elsewhereVersion = calls.version();
        if (!needsBackup) {
            return;
        }
        long own = ArbiterMark.of(place, record.store);
        long shown = elsewhere;
        for (Instance each : liveOthers(seen.fleet())) {
            long mark = each.advertisement().arbiterMark();
            long cluster = clusterOf(each);
            boolean findsRecord = ArbiterMark.findsRecord(mark)
                    && cluster != 0
                    && (cluster == record.cluster || cluster == seen.cluster());
            if (findsRecord && ArbiterMark.haveSameStore(mark, own)) {
                return;
            } else if ((findsRecord || ArbiterMark.outdates(mark, own))
                    && !isHere(mark)
                    && !ArbiterMark.isDoubting(mark)) {
                shown = ArbiterMark.movedTo(mark, own);
            }
        }
        elsewhere = shown;
    }

    private static List<Instance> liveOthers(Fleet fleet) {
        return fleet.instances().stream()
                .filter(each -> each.member().isLive() && !each.name().equals(fleet.self()))
                .toList();
    }

    /** Returns why the backups of its own record are too old for a claim; else empty. */
    String whyMoved() {
        return elsewhere == 0 || calls.record() == null
                ? ""
                : "this node does not continue from its old backup, as the former instances have gone on in another"
                        + " arbiter: stop all new instances, and start ones with the arbiter that the former ones had."
                        + " To give the later writes up, stop all new instances, and start them again";
    }

    /**
     * Notes a cluster that a closed record does not know. A member that has joined it shows that by
     * its id. One that has only seen it shows a mark, as another node may make the claim.
     */
    private void rememberUnknown(ClusterRecord record, Situation seen) {
        long closed = ArbiterMark.doubting(record.store, record.cluster);
        if (record.isOver(record.cluster)) {
            for (Instance each : seen.fleet().instances()) {
                boolean isUnknown = clusterOf(each) != 0 && !record.isOver(clusterOf(each));
                if (!each.name().equals(seen.fleet().self())
                        && (isUnknown
                                || ArbiterMark.outdates(each.advertisement().arbiterMark(), closed))) {
                    doubtedVersion = calls.version();
                }
            }
        }
        doubt = isDoubted() && seen.cluster() == 0 ? closed : 0;
    }

    private boolean isDoubted() {
        return doubtedVersion != null && doubtedVersion.equals(calls.version());
    }

    /**
     * Returns the record that a claim follows. An unknown cluster may have begun empty by mistake,
     * so a closed record is claimed. It may also have gone on from a copy of the final backup,
     * which then lacks writes. A cluster that has come from this record has changed its version.
     */
    @Nullable
    ClusterRecord former() {
        ClusterRecord record = calls.record();
        if (record == null || !isDoubted()) {
            return record;
        }
        ClusterRecord doubted = record.copy();
        doubted.isWhole = false;
        return doubted;
    }

    /** Adds to the origin of such a claim where the later writes are. */
    String explain(String loss) {
        return loss.isEmpty() || !isDoubted()
                ? loss
                : loss + ", although a cluster has run since with another arbiter or mount, which has its backups";
    }

    /** Returns the mark of a newcomer, by which later ones learn where the store has stayed. */
    long elsewhere() {
        return elsewhere == 0 ? doubt : elsewhere;
    }

    private static boolean succeeds(long cluster, List<Instance> members) {
        return members.stream()
                .filter(each -> clusterOf(each) == cluster && each.member().isLive())
                .anyMatch(each -> each.advertisement().certainty() == Certainty.SUCCEEDING);
    }

    private boolean isHere(long mark) {
        return ArbiterMark.haveSamePlace(mark, ArbiterMark.of(place));
    }

    /** Returns why the cluster of this node must not serve; else empty. */
    String look(Situation seen, @Nullable GenerationNote note, long now) {
        List<Instance> others = note == null ? List.of() : othersOf(seen, note.store());
        disputing =
                others.stream().filter(each -> each.advertisement().disputes()).toList();
        ClusterRecord record = calls.record();
        List<Long> unexplained = others.stream()
                .filter(each -> disputing.contains(each) || record == null || !record.isOver(clusterOf(each)))
                .map(Rivals::clusterOf)
                .toList();
        if (!unexplained.contains(suspected)) {
            suspected = unexplained.isEmpty() ? 0 : unexplained.getFirst();
            suspectedNanos = now;
            disputed = 0;
        }
        if (calls.hasWrittenSince(suspectedNanos) || (record != null && record.rival == suspected)) {
            disputed = suspected;
        }
        for (Instance each : disputing) {
            if (clusterOf(each) == obeyed) {
                return "the store pauses, as " + runs(each) + " on another record than this node, so one of the two"
                        + " uses a copy of the arbiter or an empty mount point: mount the volume where it is away, or"
                        + " stop the instances that lack it";
            }
        }
        obeyed = 0;
        return "";
    }

    /** A rival stays one while its arbiter is away, in which its marks show no record. */
    private List<Instance> othersOf(Situation seen, long store) {
        long own = ArbiterMark.of(place, store);
        return seen.fleet().instances().stream()
                .filter(each -> !each.isFor(seen.cluster())
                        && each.holds(clusterOf(each))
                        && each.member().state() == MemberState.ALIVE
                        && !each.name().equals(seen.fleet().self()))
                .filter(each ->
                        ArbiterMark.haveSameStoreOrPlace(each.advertisement().arbiterMark(), own)
                                || clusterOf(each) == suspected
                                || clusterOf(each) == obeyed)
                .toList();
    }

    /** Returns whether a member disputes this cluster, and the seeds have yet to list its own. */
    boolean needsSeeds() {
        return obeyed == 0 && !disputing.isEmpty();
    }

    /**
     * A trial with a wrong seed stops nothing, also at an address that the seeds once had. A later
     * list may leave out a cluster that pauses.
     */
    void listed(Fleet fleet, List<Address> seeds) {
        for (Instance each : disputing) {
            obeyed = obeyed == 0 && isListed(clusterOf(each), fleet, seeds) ? clusterOf(each) : obeyed;
        }
    }

    private static boolean isListed(long cluster, Fleet fleet, List<Address> seeds) {
        return fleet.listed(seeds).stream().anyMatch(each -> clusterOf(each) == cluster);
    }

    /** Returns a cluster that had found its record before this one has renewed its own; else 0. */
    long disputed() {
        return disputed;
    }

    boolean seesReplaced(Fleet fleet) {
        return replaced.stream().anyMatch(cluster -> isRunning(cluster, fleet));
    }

    /**
     * Returns whether a node without a cluster may join this one. Its own arbiter may be the wrong
     * one, so it joins any cluster of its deployment that has not run beside that of its record.
     */
    boolean mayJoin(long cluster, Fleet fleet, @Nullable List<Address> seeds) {
        ClusterRecord record = calls.record();
        if (record == null) {
            int rank = rankWithoutRecord(cluster, fleet, seeds);
            boolean hasHeardAll = seeds != null && fleet.silent(seeds).isEmpty();
            // Beside an older release, a node that joins no cluster may found one.
            return rank > 0
                    && (hasHeardAll || !awaitsSeeds || Grounds.hasOlder(fleet))
                    && fleet.instances().stream()
                            .map(Rivals::clusterOf)
                            .distinct()
                            .filter(other -> other != 0 && isRunning(other, fleet))
                            .allMatch(other -> rankWithoutRecord(other, fleet, seeds) <= rank);
        } else if (record.isOver(cluster) || record.cluster == cluster) {
            return !record.isOver(cluster);
        }
        return record.rival != cluster
                && (record.isOver(record.cluster) || !isRunning(record.cluster, fleet))
                && mayBeOwn(cluster, fleet, seeds);
    }

    /**
     * Returns 0 for a cluster that it must not join, and more for a better one. The handover in an
     * outage must not depend on complete seeds, or on the end of a trial or a replaced instance.
     */
    private int rankWithoutRecord(long cluster, Fleet fleet, @Nullable List<Address> seeds) {
        boolean isListed = mayBeOwn(cluster, fleet, seeds);
        if (!calls.isKnown() && (calls.problem().isEmpty() || (!isListed && isElsewhere(cluster, fleet)))) {
            return 0;
        }
        return (isListed ? 3 : 1) + (succeeds(cluster, fleet.instances()) ? 1 : 0);
    }

    /**
     * Returns why a node without a cluster founds none beside those that it sees; else empty. One
     * that its seeds do not list may be a trial, but also the real cluster.
     */
    String whyNotFound(Fleet fleet, @Nullable List<Address> seeds, long now) {
        ClusterRecord record = calls.record();
        for (Instance each : fleet.instances()) {
            long cluster = clusterOf(each);
            if (cluster == 0 || !isRunning(cluster, fleet) || (record != null && record.isOver(cluster))) {
                continue;
            }
            if (record == null || mayJoin(cluster, fleet, seeds)) {
                return "this node joins a cluster";
            } else if (each.member().state() == MemberState.ALIVE
                    && (record.rival != cluster || mayBeOwn(cluster, fleet, seeds))) {
                inWay = each;
                inWayNanos = now;
            }
        }
        if (record == null && elsewhere != 0) {
            return "this node founds no empty store, as the former instances have theirs in another arbiter: start an"
                    + " instance with that arbiter, and stop it when this one is ready. To begin with an empty store,"
                    + " stop all new instances, and start them again";
        }
        Instance last = inWay;
        if (last == null || record == null || now - inWayNanos >= RETURN_NANOS || record.isOver(clusterOf(last))) {
            return whyMoved();
        }
        return "this node waits, as " + runs(last) + ", which its record does not name. If that is a trial, or has"
                + " begun without its volume, stop its instances. Otherwise mount the volume of this node"
                + (record.rival == clusterOf(last) ? "" : ", or list those instances in its seeds")
                + ". It goes on 30 s after they have stopped";
    }

    private static boolean mayBeOwn(long cluster, Fleet fleet, @Nullable List<Address> seeds) {
        return seeds != null && (seeds.isEmpty() || isListed(cluster, fleet, seeds));
    }

    /** Returns whether the members of a cluster show only other arbiters than that of this node. */
    private boolean isElsewhere(long cluster, Fleet fleet) {
        List<Long> marks = fleet.instances().stream()
                .filter(each -> clusterOf(each) == cluster && each.member().isLive())
                .map(each -> each.advertisement().arbiterMark())
                .filter(mark -> mark != 0 && mark != ArbiterMark.FREE)
                .toList();
        return !marks.isEmpty() && marks.stream().noneMatch(this::isHere);
    }

    private static boolean isRunning(long cluster, Fleet fleet) {
        return fleet.hasReplicaOf(cluster) && !fleet.hasEnded(cluster);
    }

    private static String runs(Instance member) {
        return member.name() + " runs cluster " + Long.toHexString(clusterOf(member));
    }

    private static long clusterOf(Instance member) {
        return member.advertisement().clusterId();
    }
}
