package io.murmuration.lab.faults;

import io.murmuration.agent.demo.FreePorts;
import io.murmuration.management.internal.node.RunFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** A new cluster of processes that answer the protocol of another store, on free ports. */
abstract class PortNodes implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    /** On a busy machine, three JVMs can take more than a minute to start. */
    static final Duration START = Duration.ofMinutes(3);

    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    private final List<StoreProcess> nodes = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();

    /**
     * Describes the nodes, each with a folder of its own in this one.
     *
     * @param option the option of {@code murmuration node} that opens the port
     */
    PortNodes(String option, int count, Path folder) throws IOException {
        List<String> free = addresses(3 * count);
        String seeds = String.join(",", free.subList(0, count));
        for (int node = 0; node < count; node++) {
            endpoints.add(free.get(count + node));
            List<String> arguments = new ArrayList<>(List.of("--bind", free.get(node), "--seed", seeds));
            arguments.addAll(List.of(option, endpoints.get(node), "--raft", free.get(2 * count + node)));
            arguments.addAll(List.of("--http", "127.0.0.1:0", "--expect", Integer.toString(count)));
            String name = "n" + (node + 1);
            nodes.add(new StoreProcess(name, Files.createDirectories(folder.resolve(name)), arguments));
        }
    }

    /** A port is free until its node has started, so another test may find it too. */
    private static List<String> addresses(int count) throws IOException {
        List<String> free = new ArrayList<>();
        while (free.size() < count) {
            int port = FreePorts.find(1, new SplittableRandom()).get(0);
            if (GIVEN.add(port)) {
                free.add("127.0.0.1:" + port);
            }
        }
        return free;
    }

    /** Waits until all nodes are ready for clients. */
    abstract void awaitAll();

    /** Returns whether the node at this address says that it leads; false if it does not answer. */
    abstract boolean leads(String endpoint);

    /** Starts all nodes, and waits until they are ready for clients. */
    void start() throws IOException {
        for (int node = 0; node < nodes.size(); node++) {
            start(node);
        }
        awaitAll();
    }

    /** Starts a node with the heap that the launcher gives it. */
    void start(int node) throws IOException {
        Program own = Program.ofThisProcess("this");
        List<String> options = new ArrayList<>(own.options());
        options.addAll(List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"));
        process(node).start(new Program(own.name(), own.classPath(), options, own.lockClient()), List.of());
    }

    /** Returns the addresses for clients, as host:port. */
    List<String> endpoints() {
        return List.copyOf(endpoints);
    }

    JavaProcess process(int node) {
        return nodes.get(node).process();
    }

    /**
     * Kills and pauses nodes in turn, mostly the leader. Returns how many.
     *
     * @param answered counts the answers to clients, some of which each step waits for
     */
    int disturb(Duration time, SplittableRandom random, IntSupplier answered, String context)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        int faults = 0;
        do {
            awaitMore(answered, 200, context);
            int node = random.nextInt(3) == 0 ? random.nextInt(nodes.size()) : leader();
            if (faults++ % 2 == 0) {
                process(node).pause();
                awaitMore(answered, random.nextInt(50, 300), context);
                process(node).resume();
            } else {
                process(node).kill();
                awaitMore(answered, random.nextInt(50, 300), context);
                start(node);
            }
            awaitAll();
        } while (faults < 2 || System.nanoTime() - end < 0);
        awaitMore(answered, 200, context);
        return faults;
    }

    private static void awaitMore(IntSupplier answered, int more, String context) {
        int goal = answered.getAsInt() + more;
        Awaitility.await("clients get answers, with " + context)
                .atMost(PATIENCE)
                .until(() -> answered.getAsInt() >= goal);
    }

    long pid(int node) throws IOException {
        return run(node).pid();
    }

    RunFile run(int node) throws IOException {
        return nodes.get(node).run().orElseThrow(() -> new IOException("node " + (node + 1) + " is not up"));
    }

    /** Returns how many of the processes are running. */
    long alive() {
        return nodes.stream().filter(node -> node.process().isAlive()).count();
    }

    /** Returns the errors that the nodes have logged. */
    List<String> errors() throws IOException {
        List<String> errors = new ArrayList<>();
        for (StoreProcess node : nodes) {
            errors.addAll(node.logged(" ERROR "));
        }
        return errors;
    }

    /** Waits for a leader, and returns its index. */
    int leader() {
        return Awaitility.await("a node leads")
                .atMost(PATIENCE)
                .until(
                        () -> IntStream.range(0, nodes.size())
                                .filter(node -> leads(endpoints.get(node)))
                                .findFirst(),
                        one -> one.isPresent())
                .getAsInt();
    }

    /** Kills all, and waits until they have ended. */
    @Override
    public void close() {
        nodes.forEach(node -> node.process().destroy());
        try {
            for (StoreProcess node : nodes) {
                node.process().kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
