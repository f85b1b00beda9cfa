package io.murmuration.lab.faults;

import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.management.internal.node.RunFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Upgrades the nodes of a cluster one by one from an old program to this one, in real processes,
 * while clients of both programs write, lock and watch:
 *
 * <pre>{@code
 * UpgradeRun.Report report = UpgradeRun.run(Program.in("20c41b4", app), 1, moment -> ...);
 * }</pre>
 *
 * <p>Three old nodes bootstrap the cluster. A new node joins through old ones, and an old node
 * through new ones. One node is downgraded and upgraded again, and leadership is transferred
 * between both programs.
 */
public final class UpgradeRun {

    private static final int NODES = 5;
    private static final int INITIAL_VOTERS = 3;
    private static final int THINK_MILLIS = 150;
    private static final int DEADLINE_SECONDS = 10;
    private static final long TIMEOUT_MILLIS = 300_000;

    /**
     * The result of a run.
     *
     * @param operations counts by name, as in {@link FaultReport}
     * @param violations violated guarantees; empty if there are none
     * @param moments the timeline
     * @param millis duration of the run
     * @param folder directory of the nodes' data and logs; empty if it was removed
     */
    public record Report(
            Map<String, Long> operations,
            List<String> violations,
            List<FaultTimeline.Moment> moments,
            long millis,
            String folder) {}

    private final Program old;
    private final Program current;
    private final FaultTimeline timeline;
    private final Voters voters;
    private final WorkingCluster cluster;
    private final MemberViews views = new MemberViews();
    private final Map<Integer, Program> running = new TreeMap<>();

    private UpgradeRun(Program old, long seed, Consumer<FaultTimeline.Moment> audience) throws IOException {
        this.old = old;
        current = Program.ofThisProcess("new");
        timeline = new FaultTimeline(audience);
        Path folder = Files.createTempDirectory("murmuration-upgrade");
        Links links = new Links();
        // Ports must differ between runs, also of the same seed.
        voters = new Voters(NODES, INITIAL_VOTERS, folder, links, new SplittableRandom(System.nanoTime()));
        WorkingCluster.Work work =
                new WorkingCluster.Work(folder, THINK_MILLIS, DEADLINE_SECONDS, List.of(old, current));
        cluster = new WorkingCluster(work, voters, links, timeline, new SplittableRandom(seed));
    }

    /**
     * Makes one run, which takes about a minute.
     *
     * @param old the program of the nodes at the start
     * @param seed seed of the clients' work
     * @param audience is called with each event
     * @throws IOException if a process cannot be started, or a file or port cannot be used
     */
    public static Report run(Program old, long seed, Consumer<FaultTimeline.Moment> audience)
            throws IOException, InterruptedException {
        UpgradeRun run = new UpgradeRun(old, seed, audience);
        try (run.cluster) {
            run.play();
        }
        return run.report();
    }

    private void play() throws IOException, InterruptedException {
        if (!cluster.begin(old)) {
            return;
        }
        for (int node = 0; node < INITIAL_VOTERS; node++) {
            running.put(node, old);
            if (!awaitUp(node)) {
                return;
            }
        }
        if (upgrade()) {
            cluster.end();
        }
        views.breaches().forEach(cluster.historyChecker()::add);
    }

    /** Makes the steps one by one, and stops after the first failure. */
    private boolean upgrade() throws IOException, InterruptedException {
        return change(3, current)
                && change(0, current)
                && change(4, old)
                && lead(0)
                && lead(1)
                && change(0, old)
                && change(0, current)
                && change(1, current)
                && change(2, current)
                && lead(4)
                && change(4, current)
                && reachNewestLevel();
    }

    /** Stops the node normally if it is running, and starts the other program with its data. */
    private boolean change(int node, Program to) throws IOException, InterruptedException {
        String name = voters.name(node);
        Program from = running.remove(node);
        if (from != null) {
            timeline.tell(name, "stops " + from.name());
            views.stopping(name);
            if (!voters.stop(node, TIMEOUT_MILLIS)) {
                return fail(name + " did not end within " + TIMEOUT_MILLIS + " ms of SIGTERM");
            }
        }
        List<Integer> seeds = seeds(to);
        timeline.tell(name, "starts " + to.name() + (from == null ? " for the first time" : ""));
        voters.start(node, to, seeds);
        running.put(node, to);
        if (!awaitUp(node)) {
            return false;
        }
        if (!cluster.clusterStatus().awaitWhole(TIMEOUT_MILLIS)) {
            return fail(name + " has not caught up " + TIMEOUT_MILLIS + " ms after it started " + to.name()
                    + "; the group is " + cluster.clusterStatus().standing());
        }
        return awaitAlive(name + " started " + to.name());
    }

    /** Returns the seeds of a node: nodes of the other program if there are any. */
    private List<Integer> seeds(Program program) {
        boolean mixed = running.values().stream().anyMatch(other -> !other.equals(program));
        return running.entrySet().stream()
                .filter(other -> !mixed || !other.getValue().equals(program))
                .map(other -> voters.gossipPorts().get(other.getKey()))
                .toList();
    }

    private boolean awaitUp(int node) throws IOException, InterruptedException {
        StoreProcess process = voters.process(node);
        timeline.await(TIMEOUT_MILLIS, () -> !process.process().isAlive() || isUp(process));
        Optional<RunFile> up = process.run();
        if (up.isEmpty()) {
            return fail(process.name() + " is not a member " + TIMEOUT_MILLIS + " ms after its start, exit code "
                    + process.process().exitCode() + ": " + process.lastLine());
        }
        views.follow(up.get());
        return true;
    }

    private static boolean isUp(StoreProcess process) {
        try {
            return process.run().isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private boolean awaitAlive(String when) throws IOException, InterruptedException {
        List<String> nodes = running.keySet().stream().map(voters::name).toList();
        List<String> members = Stream.concat(nodes.stream(), cluster.clusterStatus().clients().stream())
                .toList();
        if (timeline.await(TIMEOUT_MILLIS, () -> views.missing(nodes, members).isEmpty())) {
            return true;
        }
        return fail(TIMEOUT_MILLIS + " ms after " + when + ", " + String.join(", ", views.missing(nodes, members)));
    }

    private boolean lead(int node) throws IOException, InterruptedException {
        String name = voters.name(node);
        if (!cluster.clusterStatus().handOver(node, TIMEOUT_MILLIS)) {
            return fail(name + " is not the leader after " + TIMEOUT_MILLIS + " ms of transfers; the group is "
                    + cluster.clusterStatus().standing());
        }
        timeline.tell(name, "leads");
        return true;
    }

    private boolean reachNewestLevel() throws IOException, InterruptedException {
        return cluster.clusterStatus().awaitLevel(FeatureLevel.NEWEST, TIMEOUT_MILLIS)
                || fail("all nodes run the new program, but the group is not at feature level " + FeatureLevel.NEWEST
                        + "; it is " + cluster.clusterStatus().standing());
    }

    /** Adds a violation, with the last warning of each node, which often shows the cause. */
    private boolean fail(String violation) throws IOException {
        timeline.tell("run", violation);
        cluster.historyChecker().add(violation);
        for (Map.Entry<Integer, Program> node : running.entrySet()) {
            String warning = voters.process(node.getKey()).lastWarning();
            if (!warning.isEmpty()) {
                cluster.historyChecker()
                        .add(voters.name(node.getKey()) + ", which runs "
                                + node.getValue().name() + ", warned: " + warning);
            }
        }
        return false;
    }

    private Report report() throws IOException {
        Map<String, Long> operations = new TreeMap<>(cluster.operations());
        operations.put("suspicions", (long) views.suspicions());
        return new Report(
                operations,
                cluster.historyChecker().violations(),
                timeline.moments(),
                timeline.nowMillis(),
                cluster.keptFolder());
    }
}
