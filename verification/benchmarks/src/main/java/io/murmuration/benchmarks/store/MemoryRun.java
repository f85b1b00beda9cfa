package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Starts nodes like the launcher does, fills their store, and then writes to it for minutes. */
public final class MemoryRun {

    private static final String CLUSTER = "bench";
    private static final int WRITERS = 4;
    private static final long START_SECONDS = 180;

    private final Home home;
    private final int nodes;
    private final int valueBytes;

    /**
     * The results of one minute. Sizes are those of the node with the highest.
     *
     * @param writes successful writes
     * @param refused writes that were rejected because the store is full or overloaded
     * @param heapMib the lowest heap after a garbage collection
     * @param checks health checks, one a second for each node
     * @param missed checks without a response within five seconds
     */
    public record Minute(
            long writes, long refused, long heapMib, long residentMib, long checks, long missed, long slowestMillis) {}

    /** Prepares a run with this number of nodes and size of values. */
    public MemoryRun(Home home, int nodes, int valueBytes) {
        this.home = home;
        this.nodes = nodes;
        this.valueBytes = valueBytes;
    }

    /**
     * Runs for this number of minutes. If it fails, the nodes' output stays in their folders.
     *
     * @throws IOException if a node ends or runs out of heap
     */
    public List<Minute> run(int minutes) throws IOException, InterruptedException {
        Path folder = Rota.fresh(home.work("memory").resolve(nodes + "-" + valueBytes));
        List<Integer> ports = new FreePorts().take(2 * nodes);
        List<WatchedNode> watched = new ArrayList<>();
        try (Children children = new Children()) {
            for (int i = 0; i < nodes; i++) {
                Path own = folder.resolve("server" + (i + 1));
                Process process = children.start(command(own, i, ports), own, false);
                watched.add(new WatchedNode(process, own, "http://" + Site.HOST + ":" + ports.get(2 * i + 1)));
            }
            List<Minute> course = underLoad(watched, minutes);
            watched.forEach(node -> children.kill(node.process()));
            Rota.remove(folder);
            return course;
        }
    }

    private List<String> command(Path own, int node, List<Integer> ports) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "MURMURATION_JAVA_OPTS=-Xlog:gc:file=" + WatchedNode.COLLECTIONS,
                home.launcher().toString(),
                "node",
                "--name",
                "n" + (node + 1),
                "--cluster",
                CLUSTER));
        command.addAll(List.of("--data", own.resolve("data").toString(), "--expect", Integer.toString(nodes)));
        command.addAll(List.of("--run-dir", own.resolve("run").toString()));
        command.addAll(List.of("--bind", Site.HOST + ":" + ports.get(2 * node)));
        command.addAll(List.of("--http", Site.HOST + ":" + ports.get(2 * node + 1)));
        for (int i = 0; i < nodes; i++) {
            command.addAll(List.of("--seed", Site.HOST + ":" + ports.get(2 * i)));
        }
        return command;
    }

    private List<Minute> underLoad(List<WatchedNode> watched, int minutes) throws IOException, InterruptedException {
        List<String> addresses = watched.stream().map(WatchedNode::address).toList();
        List<Minute> course = new ArrayList<>();
        try (FullStoreWriters writers = new FullStoreWriters(addresses, valueBytes)) {
            writers.awaitReady(START_SECONDS);
            writers.start(WRITERS);
            long begun = System.nanoTime();
            for (int i = 1; i <= minutes; i++) {
                long end = begun + TimeUnit.MINUTES.toNanos(i);
                while (System.nanoTime() - end < 0) {
                    for (WatchedNode node : watched) {
                        node.check();
                    }
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
                course.add(minute(writers, watched));
            }
        }
        return course;
    }

    private static Minute minute(FullStoreWriters writers, List<WatchedNode> watched) throws IOException {
        long heap = 0;
        long resident = 0;
        long checks = 0;
        long missed = 0;
        long slowest = 0;
        for (WatchedNode node : watched) {
            heap = Math.max(heap, node.heapMib());
            resident = Math.max(resident, node.residentMib());
            WatchedNode.Health health = node.health();
            checks += health.checks();
            missed += health.missed();
            slowest = Math.max(slowest, health.slowestMillis());
        }
        return new Minute(writers.takeDone(), writers.takeRefused(), heap, resident, checks, missed, slowest);
    }
}
