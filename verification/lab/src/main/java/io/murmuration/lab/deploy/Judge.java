package io.murmuration.lab.deploy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Checks the {@link Invariant}s. It sees all replicas and all answers, in true time. */
final class Judge {

    /** A transient voter gives up after five seconds without a leader. An election takes two. */
    private static final long CUT_OFF_NANOS = 3 * DeployPlan.SECOND;

    /** A lasting voter counts on its return, so it waits for no heir that a fault has touched. */
    private static final long AFTERMATH_NANOS = 5 * DeployPlan.SECOND;

    private static final long SAMPLE_NANOS = 100 * DeployPlan.MILLI;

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
        boolean sealed;
        boolean ended;

        /** Its writes up to this revision must outlive it. */
        long backedUp;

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

    /** The backup folder says that all others are over (T-8, T-9). */
    private long foundedLast;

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
        if (clusters.putIfAbsent(founding.clusterId(), new Cluster(founding)) == null) {
            foundedLast = founding.clusterId();
        }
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
            if (fewer && before.stream().noneMatch(cutOff::containsKey)) {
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
        for (ReplicaSet voters : List.of(cluster.voters, cluster.configuration.voters())) {
            long there = names(cluster, voters).stream()
                    .filter(name -> counts.test(world.podNamed(name)))
                    .count();
            if (there <= voters.size() / 2) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a cluster has not ended, and a majority of its voters has its disks. */
    boolean lives(long id) {
        return !cluster(id).ended && hasMajority(cluster(id), Pod::exists);
    }

    boolean hasEnded(long id) {
        return cluster(id).ended;
    }

    /** A replica answers a write or a linearizable read. */
    void answers(long id) {
        if (id != foundedLast) {
            world.broke(new Violation(
                    Invariant.ONE_CLUSTER, shown(id) + " answers after " + shown(foundedLast) + " was founded"));
        }
        if (id == current) {
            return;
        }
        Cluster cluster = cluster(id);
        if (cluster.answered || (current != 0 && lives(current))) {
            world.broke(new Violation(Invariant.ONE_CLUSTER, shown(id) + " answers beside " + shown(current)));
        }
        Acceptance.Origin origin = cluster.founding.origin();
        boolean complete = origin != null && origin.isFinal();
        if (!complete) {
            // What the clusters before had not backed up is lost for good.
            writes.removeIf(each -> each.revision() > cluster(each.cluster()).backedUp);
        }
        if (origin != null && !origin.backup().isEmpty()) {
            world.tally().add(complete ? Count.CLUSTERS_FROM_FINAL_BACKUP : Count.CLUSTERS_FROM_OTHER_BACKUP);
        }
        world.tally().add(Count.CLUSTERS);
        cluster.answered = true;
        current = id;
    }

    void backedUp(long id, long revision) {
        if (world.hasBackups()) {
            cluster(id).backedUp = Math.max(cluster(id).backedUp, revision);
        }
    }

    /** The last voter ends its cluster. */
    void sealed(Pod last) {
        cluster(last.known).sealed = true;
        for (Pod heir : last.heirs) {
            Invariant.HANDED_OVER.require(
                    heir.stopping || world.hadFaultSince(heir.startNanos),
                    () -> last + " ends the cluster, although " + heir + " was ready before it was told to stop");
        }
    }

    void ended(long id) {
        cluster(id).ended = true;
    }

    Write begins() {
        return new Write(Bytes.of("w" + keys++), highest);
    }

    void acknowledged(Write write, long cluster, long revision) {
        world.tally().add(Count.WRITES);
        world.simulation().trace().add(revision);
        Invariant.TOKENS_RISE.require(
                revision > write.floor() && tokens.add(revision),
                () -> "cluster " + shown(cluster) + " gave " + revision + " after " + write.floor());
        highest = Math.max(highest, revision);
        writes.add(new Acknowledged(write.key(), cluster, revision, world.nowNanos()));
    }

    void read(long cluster, long beganNanos, List<KeyValue> entries) {
        world.tally().add(Count.READS);
        Set<Bytes> found = new HashSet<>();
        entries.forEach(each -> found.add(each.key()));
        for (Acknowledged each : writes) {
            Invariant.WRITES_KEPT.require(
                    each.atNanos() >= beganNanos || found.contains(each.key()),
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
        Predicate<Pod> reached = other -> other.node != null && world.connects(pod.place, other.place);
        if (pod.known != 0 && !hasMajority(cluster(pod.known), reached)) {
            cutOff.merge(pod.name, SAMPLE_NANOS, Long::sum);
        }
        world.after(SAMPLE_NANOS, () -> sampleAgain(pod));
    }

    private void sampleAgain(Pod pod) {
        if (pod.node != null && !pod.node.stays()) {
            sample(pod);
        } else if (!pod.stopping) {
            cutOff.remove(pod.name);
        }
    }

    /** An instance that stops in order is about to end. */
    void closes(Pod pod) {
        Cluster cluster = clusters.get(pod.known);
        if (cluster == null || cluster.sealed || !lives(pod.known)) {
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
                : world.hadFaultSince(world.nowNanos() - AFTERMATH_NANOS);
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
        long replicas = world.plan().isTransient() ? Math.min(pods.size(), wanted + 2) : pods.size();
        return complete && !now.isJoint() && running == replicas && holders == replicas
                ? ""
                : pods + " have " + holders + " replicas; the group is " + all + ", and " + voters + " vote";
    }
}
