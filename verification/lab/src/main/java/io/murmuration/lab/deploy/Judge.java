package io.murmuration.lab.deploy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.raft.DurableLog;
import io.murmuration.lab.simulation.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks the {@link Invariant}s. It sees all replicas and all answers, in true time. */
final class Judge {

    /** A transient voter gives up after five seconds without a leader. An election takes two. */
    private static final long CUT_OFF_NANOS = 3 * DeployPlan.SECOND;

    /** A lasting voter counts on its return, so it waits for no heir that a fault has touched. */
    private static final long AFTERMATH_NANOS = 5 * DeployPlan.SECOND;

    private static final long SAMPLE_NANOS = 100 * DeployPlan.MILLI;

    /** A cluster that could serve for so long has renewed its record. */
    private static final long RENEWED_NANOS = 10 * DeployPlan.SECOND;

    /** Without a lease, an instance serves for ten seconds after a call in vain, by its clock. */
    private static final long UNANSWERED_NANOS = 11 * DeployPlan.SECOND;

    /** @param floor the highest token when it began */
    record Write(Bytes key, long floor) {}

    private record Acknowledged(Bytes key, long cluster, long revision, long atNanos) {}

    private static final class Cluster {
        final Acceptance founding;
        final Map<Long, String> nodes = new HashMap<>();

        /** The newest that any replica has applied. */
        Configuration configuration = Configuration.EMPTY;

        /** The newest that is not joint. */
        ReplicaSet voters = ReplicaSet.EMPTY;

        long index;
        boolean answered;
        boolean ended;

        /** Its last voter, once that has stopped to acknowledge. */
        @Nullable
        Pod sealedBy;

        /** A backup has its writes up to this revision. */
        long backedUp;

        int failedBackups;

        /** Whether it continues a replica of a cluster that had yet to write its first backup. */
        boolean hasInheritedDuty;

        /** Its writes after this revision were lost with good reason. */
        long keptUpTo = Long.MAX_VALUE;

        /** When faults have last kept it from serving. */
        long unableNanos;

        /** Its place among those that the record has named; 0 without an arbiter. */
        int generation;

        /** Whether it has answered without a lease while its leader could not reach the record. */
        boolean wasUnguarded;

        /** Whether a lasting voter has stopped during a fault, and counts on its return. */
        boolean awaitsVoter;

        Cluster(Acceptance founding) {
            this.founding = founding;
        }
    }

    private final Deployment world;
    private final Map<Long, Cluster> clusters = new HashMap<>();
    private final List<Acknowledged> writes = new ArrayList<>();
    private final Set<Long> tokens = new HashSet<>();

    /** For how long each instance that leaves has reached no majority. */
    private final Map<String, Long> cutOff = new HashMap<>();

    /** For each cluster that was built: up to which revision backups then had each former one. */
    private final Map<Long, Map<Long, Long>> backedUpBefore = new HashMap<>();

    /** By cluster, the most advanced log of a voter that has stopped with a backup. */
    private final Map<Long, Parking.Log> logsLeft = new HashMap<>();

    /** When the arbiter has last taken a file of each instance. */
    private final Map<String, Long> fileNanos = new HashMap<>();

    /** The writes that a person has given up by a restore. */
    private final Set<Bytes> givenUp = new HashSet<>();

    /** The backups under the mount point, each with the process that has written it. */
    private final Map<String, Series> astray = new HashMap<>();

    private final Set<Long> recoveries = new HashSet<>();

    /** The clusters of surviving replicas, which serve at once even if a backup had more. */
    private final Set<Long> byReplica = new HashSet<>();

    /** The cluster of the record; without an arbiter, the one that was founded last. */
    private long newest;

    private long current;
    private long highest;
    private int keys;
    private long readNanos = -1;

    Judge(Deployment world) {
        this.world = world;
    }

    static String shown(long cluster) {
        return Long.toHexString(cluster & 0xFFFF);
    }

    private Cluster cluster(long id) {
        return Objects.requireNonNull(clusters.get(id));
    }

    void founded(Acceptance founding, SnapshotMeta first) {
        if (!world.plan().hasArbiter() && !clusters.containsKey(founding.clusterId())) {
            newest = founding.clusterId();
        }
        clusters.putIfAbsent(founding.clusterId(), new Cluster(founding));
        configured(founding.clusterId(), first.index(), first.configuration(), founding.replicas());
    }

    void configured(long id, long index, Configuration next, List<ReplicaAddress> addresses) {
        Cluster cluster = cluster(id);
        addresses.forEach(each -> cluster.nodes.put(each.replica(), each.node()));
        if (index <= cluster.index || next.equals(cluster.configuration)) {
            return;
        }
        cluster.index = index;
        cluster.configuration = next;
        if (world.isNoted()) {
            world.note(
                    "cluster " + shown(id),
                    (next.isJoint() ? "is joint, and gets" : "has") + " the voters " + names(cluster, next.voters())
                            + " and learners " + names(cluster, next.learners()));
        }
        if (!next.isJoint()) {
            List<String> before = names(cluster, cluster.voters);
            boolean fewer = next.voters().size()
                    < Math.min(before.size(), world.plan().goal().voters());
            // With an arbiter, two instances drop a dead third voter, and one goes on alone.
            if (fewer && !world.plan().hasArbiter() && before.stream().noneMatch(cutOff::containsKey)) {
                world.broke(new Violation(
                        Invariant.VOTERS_KEPT,
                        before + " became " + names(cluster, next.voters()) + ", and none leaves"));
            }
            cluster.voters = next.voters();
        }
    }

    private static List<String> names(Cluster cluster, ReplicaSet replicas) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < replicas.size(); i++) {
            names.add(cluster.nodes.getOrDefault(replicas.at(i), "?"));
        }
        return names;
    }

    /** Returns whether a majority of the voters is in such pods, before and after a change. */
    private boolean hasMajority(Cluster cluster, Predicate<Pod> counts) {
        return isMajority(cluster, cluster.voters, counts)
                && isMajority(cluster, cluster.configuration.voters(), counts);
    }

    private boolean isMajority(Cluster cluster, ReplicaSet voters, Predicate<Pod> counts) {
        int there = 0;
        for (int i = 0; i < voters.size(); i++) {
            Pod pod = podOf(cluster, voters.at(i));
            there += pod != null && counts.test(pod) ? 1 : 0;
        }
        return there > voters.size() / 2;
    }

    /**
     * Returns whether a voter in such a pod has a majority there by the configuration that it has
     * applied. One that has not heard of the end of a change still needs the former voters.
     */
    private boolean knowsMajority(Cluster cluster, Predicate<Pod> counts) {
        ReplicaSet voters = cluster.configuration.voters();
        for (int i = 0; i < voters.size(); i++) {
            Pod pod = podOf(cluster, voters.at(i));
            if (pod != null && counts.test(pod)) {
                Replica replica = pod.node == null ? null : pod.node.replica;
                if (replica == null
                        || (replica.configuration.isVoter(replica.id())
                                && (!replica.configuration.isJoint()
                                        || isMajority(cluster, replica.configuration.outgoing(), counts)))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the pod of a replica; null if that has given the log up. */
    private @Nullable Pod podOf(Cluster cluster, long replica) {
        Pod pod = world.podNamed(cluster.nodes.getOrDefault(replica, "?"));
        return pod.formers.contains(new Standing.Initialised(cluster.founding.clusterId(), replica)) ? null : pod;
    }

    /**
     * Returns whether one of two voters is in such a pod, and may go on alone: it knows that it is
     * one of two, its log changes no voters, and the record gives the other no term that it lacks.
     */
    private boolean hasSurvivor(Cluster cluster, Predicate<Pod> counts) {
        Configuration now = cluster.configuration;
        ClusterRecord record = world.arbiter.record;
        for (int i = 0;
                i < 2 && record != null && !now.isJoint() && now.voters().size() == 2;
                i++) {
            long id = now.voters().at(i);
            Pod pod = podOf(cluster, id);
            Replica replica = pod == null || pod.node == null ? null : pod.node.replica;
            if (pod != null && replica != null && counts.test(pod) && now.equals(replica.configuration)) {
                DurableLog log = pod.disk.log();
                if (replica.core.raft().configurationsAhead().stream()
                                .allMatch(
                                        each -> !each.isJoint() && each.voters().equals(now.voters()))
                        && record.letsSurvive(GroupSettings.STORE, id, log.term(log.lastIndex()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether a cluster has not ended, and enough of its voters have their disks. */
    boolean lives(long id) {
        Cluster cluster = cluster(id);
        if (cluster.awaitsVoter && !knowsMajority(cluster, Pod::exists)) {
            return false;
        }
        return !cluster.ended && (hasMajority(cluster, Pod::exists) || hasSurvivor(cluster, Pod::exists));
    }

    /** Returns whether the record names this cluster, and it cannot go on without a lease. */
    boolean needsPerson(long id) {
        return id != 0 && id == newest && !hasEnded(id) && !isForming() && !lives(id);
    }

    boolean isForming() {
        return world.arbiter.record != null && world.arbiter.record.state() == ClusterRecord.State.FORMING;
    }

    boolean hasEnded(long id) {
        return cluster(id).ended;
    }

    boolean isVoter(Pod pod) {
        return newest != 0 && names(cluster(newest), cluster(newest).voters).contains(pod.name);
    }

    /** Returns whether the record names this cluster, and no fault keeps it from serving now. */
    boolean isAble(long id) {
        if (id != newest || cluster(id).sealedBy != null) {
            return false;
        }
        Cluster cluster = cluster(id);
        List<Pod> running = names(cluster, cluster.configuration.voters()).stream()
                .map(world::podNamed)
                .filter(pod -> pod.node != null && !pod.node.isPaused())
                .toList();
        // Any of them may lead, and a leader stays one without its arbiter.
        if (world.troubles.isArbiterShaky() || running.stream().anyMatch(this::missesArbiter)) {
            return false;
        }
        return hasSurvivor(cluster, running::contains)
                || running.stream()
                        .anyMatch(one -> hasMajority(
                                cluster,
                                pod -> running.contains(pod) && world.troubles.connects(one.place, pod.place)));
    }

    private boolean missesArbiter(Pod pod) {
        return !world.troubles.reachesArbiter(pod.place)
                || (pod.node != null && pod.node.wasHeldUpSince(world.nowNanos()));
    }

    private void sampleAbility() {
        if (!isAble(newest)) {
            cluster(newest).unableNanos = world.nowNanos();
        }
        world.after(5 * SAMPLE_NANOS, this::sampleAbility);
    }

    /** A node begins to build a cluster. That of a person is built again for its claim. */
    void builds(long id, boolean isByPerson, boolean hasReplica) {
        if (hasReplica) {
            byReplica.add(id);
        }
        Map<Long, Long> revisions = new HashMap<>();
        clusters.forEach((former, each) -> revisions.put(former, each.backedUp));
        backedUpBefore.putIfAbsent(id, revisions);
        if (isByPerson) {
            recoveries.add(id);
        }
    }

    /** A person restores the backup with this revision, as all instances have stopped. */
    void restores(long revision) {
        clusters.values().forEach(each -> each.ended = true);
        writes.stream().filter(each -> each.revision() > revision).forEach(each -> givenUp.add(each.key()));
        writes.removeIf(each -> each.revision() > revision);
    }

    void leftLog(long id, Parking.Log end) {
        logsLeft.merge(id, end, (known, next) -> next.isAheadOf(known) ? next : known);
    }

    Map<Long, Parking.Log> logsLeft() {
        return Map.copyOf(logsLeft);
    }

    /** @param left what {@link #logsLeft} had before the node has read the backups */
    static void continuesFrom(@Nullable Saved backup, @Nullable ClusterRecord former, Map<Long, Parking.Log> left) {
        if (backup != null && former != null && backup.cluster() == former.cluster()) {
            Parking.Log log = left.getOrDefault(former.cluster(), Parking.Log.NONE);
            Invariant.LOG_KEPT.require(
                    !log.isAheadOf(new Parking.Log(0, backup.term(), backup.index(), List.of())),
                    () -> backup + " has less than " + log);
        }
    }

    /** A swap has landed. */
    void recorded(ClusterRecord record) {
        long id = record.cluster();
        cluster(id).ended |= record.state() == ClusterRecord.State.CLOSED;
        Saved named = record.backup();
        Invariant.BACKUP_FOUND.require(
                named == null
                        || !astray.containsKey(named.file())
                        || !world.arbiter.list(named.file()).isEmpty(),
                () -> "the record names " + named + ", which lies under the mount point");
        if (id == newest) {
            return;
        }
        world.note("record", "names cluster " + shown(id) + (record.loss().isEmpty() ? "" : ", from " + record.loss()));
        String backup = Objects.requireNonNull(cluster(id).founding.origin()).backup();
        Invariant.ORIGIN_NAMED.require(
                backup.isEmpty()
                        || (named != null && named.file().equals(backup) && (isForming() || byReplica.contains(id))),
                () -> shown(id) + " comes from " + backup + ", and is " + record.state() + " with " + named);
        if (newest == 0) {
            world.after(0, this::sampleAbility);
        } else if (!record.loss().isEmpty() && world.nowNanos() - cluster(newest).unableNanos < RENEWED_NANOS) {
            Map<Long, Long> revisions = Objects.requireNonNull(backedUpBefore.get(id));
            clusters.forEach((former, each) -> each.keptUpTo =
                    Math.min(each.keptUpTo, former == id ? Long.MAX_VALUE : revisions.getOrDefault(former, 0L)));
        }
        world.tally().add(Count.RECOVERIES, recoveries.contains(id) ? 1 : 0);
        world.tally().add(Count.CLUSTERS_FROM_REPLICA, record.state() == ClusterRecord.State.OPEN ? 1 : 0);
        cluster(id).hasInheritedDuty = newest != 0 && byReplica.contains(id) && owesBackup(newest);
        cluster(id).generation = newest == 0 ? 1 : cluster(newest).generation + 1;
        newest = id;
        cluster(id).unableNanos = world.nowNanos();
    }

    /** A replica answers a client outside of the instances. */
    void answers(Node node, long id) {
        Cluster cluster = cluster(id);
        boolean isUnguarded = node.arbiter != null
                && !world.plan().hasLease()
                && node.arbiter.troubleNanos > world.nowNanos() - UNANSWERED_NANOS;
        cluster.wasUnguarded |= isUnguarded;
        if (id != newest && isUnguarded) {
            world.tally().add(Count.ANSWERS_OF_FORMER);
            return;
        } else if (id != newest) {
            world.broke(
                    new Violation(Invariant.ONE_CLUSTER, shown(id) + " answers, and " + shown(newest) + " is current"));
        }
        if (id == current) {
            return;
        }
        if (!world.plan().hasArbiter()) {
            if (cluster.answered || (current != 0 && lives(current))) {
                world.broke(new Violation(Invariant.ONE_CLUSTER, shown(id) + " answers beside " + shown(current)));
            }
            // There are no backups.
            writes.clear();
        }
        Acceptance.Origin origin = cluster.founding.origin();
        if (origin != null && !origin.backup().isEmpty()) {
            world.tally().add(origin.isFinal() ? Count.CLUSTERS_FROM_FINAL_BACKUP : Count.CLUSTERS_FROM_OTHER_BACKUP);
        }
        world.tally().add(Count.CLUSTERS);
        cluster.answered = true;
        current = id;
    }

    /** A client relies on its lock. */
    void holds(Locker one) {
        for (Locker other : world.lockers) {
            if (other != one && one.holds() && other.holds()) {
                boolean isLater = cluster(one.identity).generation > cluster(other.identity).generation;
                long former = isLater ? other.identity : one.identity;
                Invariant.ONE_HOLDER.require(
                        one.identity != other.identity && cluster(former).wasUnguarded,
                        () -> one + " has the lock of " + shown(one.identity) + ", and " + other + " that of "
                                + shown(other.identity));
            }
        }
    }

    /** A backup counts only while the record names its cluster. */
    void backedUp(long id, long revision) {
        if (id == newest) {
            cluster(id).backedUp = Math.max(cluster(id).backedUp, revision);
        }
    }

    /**
     * A process keeps one scheduled backup under the mount point, and one of its stop, beside the
     * one that it writes.
     */
    void wentAstray(String file, Node writer, boolean isOfStop) {
        Series series = new Series(writer, isOfStop);
        long left = world.mountPoint.list("").stream()
                .filter(each -> series.equals(astray.get(each)))
                .count();
        astray.put(file, series);
        Invariant.MOUNT_POINT_LEFT.require(left <= 1, () -> writer + " leaves one backup after the other there");
    }

    private record Series(Node writer, boolean isOfStop) {}

    /** A swap has landed under the mount point. */
    void recordedAstray(ClusterRecord record) {
        world.broke(new Violation(Invariant.MOUNT_POINT_LEFT, "a record there names " + shown(record.cluster())));
    }

    /** A node must not leave the current cluster while its volume is away. */
    void startsOver(Node node) {
        ClusterRecord record = world.arbiter.record;
        if (node.pod.standing instanceof Standing.Initialised own && world.troubles.lacksVolume(node.place)) {
            long id = own.clusterId();
            Invariant.STORE_OUTLASTS_MOUNT.require(
                    record == null || record.cluster() != id || record.isOver(id),
                    () -> node + " gives cluster " + shown(id) + " up");
        }
    }

    void backupFailed(long id) {
        cluster(id).failedBackups++;
    }

    /** Returns whether a person may have chosen the first state of a cluster with an arbiter. */
    private boolean mayBeChosen(long id) {
        Acceptance.Origin origin = cluster(id).founding.origin();
        return world.plan().hasArbiter()
                && (recoveries.contains(id)
                        || (origin != null && !origin.backup().isEmpty() && !origin.isFinal()));
    }

    private boolean owesBackup(long id) {
        Cluster cluster = cluster(id);
        return (mayBeChosen(id) || cluster.hasInheritedDuty) && cluster.backedUp == 0 && cluster.failedBackups < 3;
    }

    void tookFileOf(Pod pod) {
        fileNanos.put(pod.name, world.nowNanos());
    }

    /** An instance that was told to stop at that time leaves neither its files nor a backup. */
    void trustsHeir(Pod pod, long stopNanos) {
        Invariant.HEIR_CAN_SAVE.require(
                fileNanos.entrySet().stream()
                        .anyMatch(each ->
                                each.getValue() >= stopNanos && !each.getKey().equals(pod.name)),
                () -> pod + " leaves, and no other instance has written a file since");
    }

    /** The last voter ends its cluster. */
    void sealed(Pod last, long id) {
        cluster(id).sealedBy = last;
        for (Pod heir : last.heirs) {
            Invariant.HANDED_OVER.require(
                    heir.stopping || world.troubles.wereSince(heir.startNanos),
                    () -> last + " ends the cluster, although " + heir + " was ready before it was told to stop");
        }
    }

    /** The platform has taken all instances of a cluster for lost, and starts others. */
    void givenUp(long id) {
        cluster(id).ended = true;
    }

    /** Returns whether one of these instances has yet to leave a cluster that was given up. */
    boolean lingerIn(long id, List<Pod> pods) {
        for (Pod pod : pods) {
            Invariant.ONE_CLUSTER.require(
                    pod.known != id || !pod.isReady(),
                    () -> pod + " is ready in " + shown(id) + ", and " + shown(newest) + " is current");
        }
        return pods.stream().anyMatch(pod -> pod.known != newest);
    }

    /** An instance deletes its files of this cluster; 0 if it has none. */
    void discards(Pod pod, long id) {
        if (id != 0 && cluster(id).sealedBy == pod) {
            cluster(id).ended = true;
        }
    }

    Write begins() {
        return new Write(Bytes.of("w" + keys++), highest);
    }

    void acknowledged(Write write, long cluster, long revision) {
        world.tally().add(Count.WRITES);
        world.simulation().trace().add(revision);
        if (cluster != newest && cluster(cluster).wasUnguarded) {
            return;
        }
        Invariant.CHOICE_SAVED.require(
                !owesBackup(cluster),
                () -> "cluster " + shown(cluster) + " has acknowledged " + write.key() + " without a backup");
        Invariant.TOKENS_RISE.require(
                revision > write.floor() && tokens.add(revision),
                () -> "cluster " + shown(cluster) + " gave " + revision + " after " + write.floor());
        highest = Math.max(highest, revision);
        writes.add(new Acknowledged(write.key(), cluster, revision, world.nowNanos()));
    }

    void read(long cluster, long beganNanos, List<KeyValue> entries) {
        world.tally().add(Count.READS);
        if (cluster != newest && cluster(cluster).wasUnguarded) {
            return;
        }
        Set<Bytes> found = new HashSet<>();
        entries.forEach(each -> found.add(each.key()));
        Invariant.RESTORE_STANDS.require(
                Collections.disjoint(found, givenUp), () -> "cluster " + shown(cluster) + " has the replaced state");
        for (Acknowledged each : writes) {
            Invariant.WRITES_KEPT.require(
                    each.atNanos() >= beganNanos
                            || each.revision() > cluster(each.cluster()).keptUpTo
                            || found.contains(each.key()),
                    () -> "cluster " + shown(cluster) + " lacks " + each.key() + ", which " + shown(each.cluster())
                            + " acknowledged at " + each.atNanos() / 1e9 + " s");
        }
        readNanos = Math.max(readNanos, beganNanos);
    }

    /** Returns whether a read that began since then was checked. */
    boolean hasReadSince(long nanos) {
        return readNanos >= nanos;
    }

    /** An instance begins a handover. */
    void leaves(Pod pod) {
        if (cutOff.putIfAbsent(pod.name, 0L) == null) {
            sample(pod);
        }
    }

    private void sample(Pod pod) {
        Predicate<Pod> reached = other ->
                other.node != null && !other.node.isPaused() && world.troubles.connects(pod.place, other.place);
        Cluster cluster = clusters.get(pod.known);
        if (cluster != null
                && !(world.plan().hasArbiter()
                        ? isAble(pod.known)
                                && reached.test(pod)
                                && (canElect(cluster, reached) || hasSurvivor(cluster, pod::equals))
                        : canElect(cluster, reached))) {
            cutOff.merge(pod.name, SAMPLE_NANOS, Long::sum);
        }
        world.after(SAMPLE_NANOS, () -> sampleAgain(pod));
    }

    private boolean canElect(Cluster cluster, Predicate<Pod> counts) {
        return hasMajority(cluster, counts) && knowsMajority(cluster, counts);
    }

    private void sampleAgain(Pod pod) {
        if (pod.node != null && (pod.stopping || pod.node.life.state() == NodeLife.State.HANDING_OVER)) {
            sample(pod);
        } else if (!pod.stopping) {
            cutOff.remove(pod.name);
        }
    }

    /** An instance that stops in order is about to end. */
    void closes(Pod pod) {
        Cluster cluster = clusters.get(pod.known);
        if (cluster == null || cluster.sealedBy != null || pod.known != newest || !lives(pod.known)) {
            return;
        }
        if (!names(cluster, cluster.voters).contains(pod.name)
                && !names(cluster, cluster.configuration.voters()).contains(pod.name)) {
            world.tally().add(Count.HANDOVERS);
            return;
        }
        world.tally().add(Count.VOTERS_CUT_OFF);
        boolean excused = world.plan().isTransient()
                ? cutOff.getOrDefault(pod.name, 0L) >= CUT_OFF_NANOS
                : world.troubles.wereSince(world.nowNanos() - AFTERMATH_NANOS);
        cluster.awaitsVoter |= !world.plan().isTransient();
        Invariant.HANDED_OVER.require(excused, () -> pod + " ends as one of " + names(cluster, cluster.voters));
    }

    /** Returns what the cluster of these instances still lacks; empty if nothing. */
    String unsettled(List<Pod> pods) {
        if (current == 0 || pods.stream().anyMatch(pod -> pod.known != current)) {
            return "not all instances are in one cluster that answers";
        }
        Cluster cluster = cluster(current);
        Configuration now = cluster.configuration;
        int wanted = world.plan().goal().voters();
        List<String> voters = names(cluster, now.voters());
        List<String> all = new ArrayList<>(voters);
        all.addAll(names(cluster, now.learners()));
        long running =
                all.stream().filter(name -> world.podNamed(name).exists()).count();
        long holders = pods.stream()
                .filter(pod -> pod.node != null && pod.node.replica != null)
                .count();
        // Fewer instances than voters keep the place of one that has crashed.
        boolean complete = pods.size() < wanted || (voters.size() == wanted && running == all.size());
        complete &= !world.plan().hasArbiter() || pods.size() != 2 || voters.size() >= 2;
        long replicas = world.plan().isTransient() ? Math.min(pods.size(), wanted + 2) : pods.size();
        return complete && !now.isJoint() && running == replicas && holders == replicas
                ? ""
                : pods + " have " + holders + " replicas; the group is " + all + ", and " + voters + " vote";
    }
}
