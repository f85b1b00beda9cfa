package io.murmuration.lab.space;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A group on finite disks and heaps, its network, and the faults that strike them. */
final class SpaceCluster extends PlannedCluster<SpacePlan> {

    private static final Duration RECOVERY = Duration.ofMinutes(2);

    final List<Node> nodes = new ArrayList<>();
    final Judge judge = new Judge(this);

    private final SplittableRandom random = simulation().random("network");
    private final Client client;

    /** The client has the place after the nodes. */
    private final int outside;

    private final long[][] lastArrivalNanos;
    private final long[] lastPartNanos;
    private final List<Fault<Trouble>> partitions = new ArrayList<>();
    private long partNanos;

    SpaceCluster(SpacePlan plan, Timeline timeline) {
        super(plan, timeline);
        outside = plan.replicas();
        for (int place = 0; place < outside; place++) {
            nodes.add(new Node(this, place));
        }
        lastArrivalNanos = new long[outside + 1][outside + 1];
        lastPartNanos = new long[outside];
        client = new Client(this);
    }

    @Override
    protected void run() {
        try {
            found();
            Workload workload = new Workload(this, client);
            // The first leader learns the sizes of all heaps and disks.
            simulation().run(Duration.ofSeconds(3));
            workload.fill();
            long lastNanos = SpacePlan.FAULTS_NANOS;
            for (Fault<Trouble> fault : plan().faults()) {
                after(fault.atNanos(), () -> strike(fault));
                lastNanos = Math.max(lastNanos, fault.atNanos() + fault.lengthNanos());
            }
            simulation().runUntil(nowNanos() + lastNanos);
            nodes.forEach(node -> node.doomedNanos = 0);
            note("all", "faults have ended");
            workload.free();
            Invariant.PROGRESS.require(
                    simulation().runUntil(workload::isDone, RECOVERY), () -> workload + "; " + judge.describe());
            Invariant.CAUGHT_UP.require(await(judge::haveCaughtUp), judge::describe);
            judge.compareStates();
            Invariant.LOG_BOUNDED.require(await(judge::areTidy), judge::describe);
        } finally {
            tally().add(Tally.Common.EVENTS, simulation().events());
        }
    }

    private boolean await(BooleanSupplier condition) {
        for (long end = nowNanos() + RECOVERY.toNanos(); !condition.getAsBoolean(); ) {
            if (nowNanos() > end) {
                return false;
            }
            simulation().runUntil(nowNanos() + SpacePlan.TICK);
        }
        return true;
    }

    private void found() {
        Configuration all = Configuration.of(ids(true), ids(false));
        List<ReplicaAddress> addresses =
                nodes.stream().map(node -> node.settings.self()).toList();
        for (Node node : nodes) {
            Chunks content = GroupReplica.initialSnapshot(addresses, plan().limits());
            node.found(new InitialSnapshot(new SnapshotMeta(1, 1, all), content));
            node.start();
        }
    }

    private ReplicaSet ids(boolean ofVoters) {
        return ReplicaSet.of(nodes.stream()
                .filter(node -> node.votes() == ofVoters)
                .mapToLong(node -> node.place + 1L)
                .toArray());
    }

    private void strike(Fault<Trouble> fault) {
        Node node = nodes.stream()
                .filter(each -> fault.isOfLeader()
                        && each.replica != null
                        && each.replica.core.raft().role() == Role.LEADER)
                .findFirst()
                .orElse(nodes.get(Math.floorMod(fault.choice() >> 1, outside)));
        tally().add(fault.kind());
        note(node.toString(), "gets " + fault);
        long length = fault.lengthNanos();
        switch (fault.kind()) {
            case FILL_PART -> fill(node, (long) (node.disk.freeBytes() * Math.sqrt(fault.strength())), length);
            case FILL -> fill(node, node.disk.capacityBytes, length);
            case FILL_ALL -> nodes.forEach(each -> fill(each, each.disk.freeBytes(), length));
            case CRASH, AWAY -> node.crash(length);
            case CRASH_IN_SNAPSHOT -> node.doomedNanos = length;
            case PARTITION -> {
                partitions.add(fault);
                after(length, () -> partitions.remove(fault));
            }
            case SLOW_LINK -> {
                long more = (long) (300 * SpacePlan.MILLI * fault.strength());
                partNanos += more;
                after(length, () -> partNanos -= more);
            }
        }
    }

    private void fill(Node node, long bytes, long nanos) {
        judge.sawForeignFiles();
        node.disk.addForeign(bytes);
        after(nanos, () -> {
            node.disk.addForeign(-bytes);
            note(node.toString(), "gets " + bytes + " bytes back");
        });
    }

    void after(long nanos, Runnable work) {
        simulation().at(nowNanos() + nanos, (kind, value) -> work.run(), 0, 0);
    }

    /** Messages arrive in order, unless a partition drops them. The client reaches all nodes. */
    private void transmit(int from, int to, Runnable arrival) {
        for (Fault<Trouble> partition : partitions) {
            if (from != outside && to != outside && partition.side(from) != partition.side(to)) {
                return;
            }
        }
        long at = Math.max(lastArrivalNanos[from][to], nowNanos() + random.nextLong(2 * SpacePlan.MILLI));
        lastArrivalNanos[from][to] = at;
        simulation().trace().add(at + to);
        after(at - nowNanos(), arrival);
    }

    void send(Node from, RaftMessage message) {
        Node to = nodes.get((int) message.to() - 1);
        Runnable sending = () -> transmit(from.place, to.place, () -> {
            if (to.replica != null) {
                message(message::toString);
                to.replica.receive(message);
            } else if (from.replica != null) {
                from.replica.input((core, now) -> core.gone(message.to()));
            }
        });
        if (message instanceof SnapshotChunk) {
            lastPartNanos[to.place] = Math.max(lastPartNanos[to.place], nowNanos()) + partNanos;
            after(lastPartNanos[to.place] - nowNanos(), sending);
        } else {
            sending.run();
        }
    }

    void ask(Node to, Request request) {
        transmit(outside, to.place, () -> {
            if (to.replica != null) {
                to.replica.input((core, now) -> core.request(0, request, now));
            } else {
                disconnect(to);
            }
        });
    }

    void answer(Node from, Response response) {
        transmit(from.place, outside, () -> client.answered(from, response));
    }

    void disconnect(Node from) {
        transmit(from.place, outside, () -> client.lost(from));
    }
}
