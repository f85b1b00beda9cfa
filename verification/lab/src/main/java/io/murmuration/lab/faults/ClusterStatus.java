package io.murmuration.lab.faults;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Reads the status of the Raft group. */
final class ClusterStatus {

    private static final long ANSWER_MILLIS = 1_500;
    private static final long NEAR_ENTRIES = 500;

    private final Voters voters;
    private final List<ClientNode> clients;
    private final FaultTimeline timeline;

    ClusterStatus(Voters voters, List<ClientNode> clients, FaultTimeline timeline) {
        this.voters = voters;
        this.clients = clients;
        this.timeline = timeline;
    }

    /** Returns the names of all clients. */
    List<String> clients() {
        return Stream.concat(clients.stream().map(ClientNode::name), LockClients.NAMES.stream())
                .toList();
    }

    /** Returns the group as one replica sees it, if it answers. */
    Optional<GroupStatus> status(int node) throws InterruptedException {
        return ask(voters.endpoint(node));
    }

    private Optional<GroupStatus> ask(String endpoint) throws InterruptedException {
        try {
            return Optional.of(clients.get(0)
                    .coordination()
                    .admin()
                    .status(endpoint)
                    .toCompletableFuture()
                    .get(ANSWER_MILLIS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Returns the index of the leader; -1 if it is unknown. */
    int leader() throws InterruptedException {
        Optional<GroupStatus> status = ask("");
        if (status.isPresent()) {
            for (ReplicaStatus replica : status.get().replicas()) {
                if (replica.address().replica() == status.get().leader()) {
                    return voters.names().indexOf(replica.address().node());
                }
            }
        }
        return -1;
    }

    /**
     * Waits until the replicas of all nodes that were ever started are active and near the end of
     * the log, and are voters; if their number is even, one is a learner.
     */
    boolean awaitWhole(long withinMillis) throws InterruptedException {
        long until = timeline.nowMillis() + withinMillis;
        while (!ask("").map(this::isWhole).orElse(false)) {
            if (timeline.nowMillis() > until) {
                return false;
            }
            timeline.pass(200);
        }
        return true;
    }

    private boolean isWhole(GroupStatus status) {
        int joined = voters.joined();
        TreeSet<String> well = new TreeSet<>();
        int learners = 0;
        for (ReplicaStatus replica : status.replicas()) {
            boolean leads = replica.role().equals("leader");
            boolean follows = replica.active() && replica.matchIndex() >= status.commitIndex() - NEAR_ENTRIES;
            if (leads || follows) {
                well.add(replica.address().node());
            }
            learners += replica.role().equals("learner") ? 1 : 0;
        }
        return well.size() == joined && status.replicas().size() == joined && learners == (joined + 1) % 2;
    }

    /** Transfers leadership to a node, with retries; returns whether it leads. */
    boolean handOver(int node, long withinMillis) throws InterruptedException {
        long until = timeline.nowMillis() + withinMillis;
        while (leader() != node) {
            if (timeline.nowMillis() > until) {
                return false;
            }
            for (ReplicaStatus replica : ask("").map(GroupStatus::replicas).orElse(List.of())) {
                if (replica.address().node().equals(voters.name(node))) {
                    // Refused while the replica lags or the configuration changes; then retried.
                    clients.get(0)
                            .coordination()
                            .admin()
                            .transfer(replica.address().replica());
                }
            }
            timeline.pass(200);
        }
        return true;
    }

    /** Waits until the group is at a feature level. */
    boolean awaitLevel(int level, long withinMillis) throws InterruptedException {
        long until = timeline.nowMillis() + withinMillis;
        while (ask("").map(GroupStatus::level).orElse(0) != level) {
            if (timeline.nowMillis() > until) {
                return false;
            }
            timeline.pass(100);
        }
        return true;
    }

    /** Returns the status of the group as text. */
    String standing() throws InterruptedException {
        return ask("").map(status -> "at feature level " + status.level() + ", " + status.replicas())
                .orElse("not answering");
    }

    /** Returns applied index and hash of each node, or that it did not answer. */
    List<String> hashes() throws InterruptedException {
        List<String> hashes = new ArrayList<>();
        for (int node = 0; node < voters.size(); node++) {
            hashes.add(status(node)
                    .map(status -> status.appliedIndex() + ":" + Long.toHexString(status.machineHash()))
                    .orElse("no answer from " + voters.name(node)));
        }
        return hashes;
    }
}
