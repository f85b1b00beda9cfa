package io.murmuration.lab.faults;

import io.murmuration.agent.demo.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** The voters, each behind its proxy. */
final class Voters implements AutoCloseable {

    private final List<StoreProcess> processes = new ArrayList<>();
    private final List<FaultProxy> proxies = new ArrayList<>();
    private final TreeSet<Integer> down = new TreeSet<>();
    private final TreeSet<Integer> joined = new TreeSet<>();
    private final List<Integer> gossip;
    private final int initial;

    Voters(int count, Path folder, Links links, RandomGenerator random) throws IOException {
        this(count, count, folder, links, random);
    }

    /**
     * Describes the nodes. They are started one by one.
     *
     * @param initial how many of them bootstrap the cluster; the others join it later
     */
    Voters(int count, int initial, Path folder, Links links, RandomGenerator random) throws IOException {
        this.initial = initial;
        List<Integer> ports = FreePorts.find(3 * count, random);
        gossip = ports.subList(0, count);
        for (int node = 0; node < count; node++) {
            String name = "n" + (node + 1);
            int front = ports.get(count + node);
            int back = ports.get(2 * count + node);
            Path own = Files.createDirectories(folder.resolve(name));
            Path settings = Files.writeString(own.resolve("node.conf"), settings(front, count));
            List<String> arguments = new ArrayList<>(List.of("--bind", "127.0.0.1:" + gossip.get(node)));
            arguments.addAll(List.of("--raft", "127.0.0.1:" + back, "--expect", Integer.toString(initial)));
            arguments.addAll(List.of("--http", "127.0.0.1:0", "--config", settings.toString()));
            processes.add(new StoreProcess(name, own, arguments));
            proxies.add(new FaultProxy(name, front, back, links));
            down.add(node);
        }
    }

    /** Small limits, so that compaction and transfers happen often, and files soon stop to grow. */
    private static String settings(int advertised, int voters) {
        return String.format(Locale.ROOT, """
                murmuration.consensus {
                  advertise.port = %d
                  autopilot.voters = %d
                  raft {
                    segment-size = 1 MiB
                    snapshot-entries = 2000
                    snapshot-size = 512 KiB
                    kept-entries = 200
                  }
                  store.history = 8 MiB
                }
                murmuration.record.size = 1 MiB
                """, advertised, voters);
    }

    int size() {
        return processes.size();
    }

    int initial() {
        return initial;
    }

    /** Returns how many nodes were started at least once and have a replica. */
    int joined() {
        return joined.size();
    }

    String name(int node) {
        return processes.get(node).name();
    }

    List<String> names() {
        return processes.stream().map(StoreProcess::name).toList();
    }

    StoreProcess process(int node) {
        return processes.get(node);
    }

    String endpoint(int node) {
        return proxies.get(node).endpoint();
    }

    List<Integer> gossipPorts() {
        return gossip;
    }

    /** Starts the node with the class path of this process; all nodes are its seeds. */
    void start(int node) throws IOException {
        start(node, Program.ofThisProcess("this"), gossip);
    }

    /**
     * Starts the node.
     *
     * @param seeds gossip ports of its seeds
     */
    void start(int node, Program program, List<Integer> seeds) throws IOException {
        proxies.get(node).up();
        List<String> further = new ArrayList<>();
        seeds.forEach(port -> further.addAll(List.of("--seed", "127.0.0.1:" + port)));
        processes.get(node).process().start(program, further);
        down.remove(node);
        joined.add(node);
    }

    /** Starts a node of another name with a copy of the node's directory, which may be in use. */
    StoreProcess copy(int node) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--bind", "127.0.0.1:0", "--raft", "127.0.0.1:0"));
        arguments.addAll(List.of("--http", "127.0.0.1:0", "--expect", Integer.toString(initial)));
        gossip.forEach(port -> arguments.addAll(List.of("--seed", "127.0.0.1:" + port)));
        StoreProcess copy = processes.get(node).copy(name(node) + "-copy", arguments);
        copy.process().start();
        return copy;
    }

    /** Stops the node with SIGTERM; returns whether it has ended within that time. */
    boolean stop(int node, long withinMillis) throws InterruptedException {
        down.add(node);
        boolean ended = processes.get(node).process().terminate(withinMillis);
        proxies.get(node).close();
        return ended;
    }

    /** Kills the process. */
    void kill(int node) throws InterruptedException {
        down.add(node);
        processes.get(node).process().kill();
        proxies.get(node).close();
    }

    /** Returns the nodes that have ended unexpectedly, with their exit codes. */
    List<String> ended() {
        List<String> ended = new ArrayList<>();
        for (int node = 0; node < size(); node++) {
            if (!down.contains(node) && !processes.get(node).process().isAlive()) {
                ended.add(name(node) + " with exit code "
                        + processes.get(node).process().exitCode());
            }
        }
        return ended;
    }

    /** Kills all, and waits until they have ended. */
    @Override
    public void close() {
        processes.forEach(each -> each.process().destroy());
        try {
            for (StoreProcess process : processes) {
                process.process().kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        proxies.forEach(FaultProxy::close);
    }
}
