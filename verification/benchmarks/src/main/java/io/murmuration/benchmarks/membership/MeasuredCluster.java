package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.load.MemberHost.News;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

/**
 * The cluster of one contender: base nodes that stay and observe, and further nodes in processes of
 * their own that join, leave, crash and fall silent. One thread at a time.
 */
final class MeasuredCluster implements AutoCloseable {

    private static final int SEED = 1;

    /** For so long after an event, or until all know of it, no other cluster has one. */
    private static final Duration ALONE = Duration.ofSeconds(1);

    /**
     * Gossip about an event ends within this time. A random part of a probe's interval is added.
     */
    private static final long REST_MILLIS = 2_000;

    /** Nodes of Akka that join together, as a join takes seconds. */
    private static final int AKKA_JOINS = 3;

    private static final long PROBE_MILLIS = 1_000;

    private final Contender contender;
    private final Home home;
    private final Lock turn;
    private final Network network;
    private final List<Integer> base;
    private final Reports reports = new Reports();
    private final List<Host> hosts = new ArrayList<>();
    private final Deque<Host> spare = new ArrayDeque<>();
    private final Map<Measure, List<Double>> measured = new EnumMap<>(Measure.class);
    private final SplittableRandom random = new SplittableRandom();
    private int lastNode;
    private int lastHost;

    @FunctionalInterface
    private interface Event {
        void cause() throws IOException, InterruptedException;
    }

    /** @param turn shared by the clusters that run at the same time */
    MeasuredCluster(Contender contender, int nodes, Home home, Path folder, Lock turn) {
        this.contender = contender;
        this.home = home;
        this.turn = turn;
        network = new Network(folder);
        base = IntStream.rangeClosed(SEED, nodes).boxed().toList();
        lastNode = nodes;
    }

    Contender contender() {
        return contender;
    }

    Map<Measure, List<Double>> measured() {
        return measured;
    }

    /** Starts the base nodes, and waits until each sees all. */
    void form(boolean processes) throws IOException, InterruptedException {
        for (int node : base) {
            if (processes || hosts.isEmpty()) {
                hosts.add(host(!processes));
            }
            Host host = hosts.get(hosts.size() - 1);
            host.create(node, SEED);
            host.awaitDone();
        }
        // Nodes that start take the processors from those that have joined, which then seem dead.
        for (int node : base) {
            Host host = hosts.get(processes ? node - SEED : 0);
            host.join(node);
            host.awaitDone();
            if (contender.isHeavy() && node != SEED && (contender != Contender.AKKA || node % AKKA_JOINS == 0)) {
                // The gossip of many joins at once overloads a small machine, and its time-outs
                // cause more.
                reports.last(News.UP, node, base.subList(0, node - SEED), Reports.PATIENCE);
            }
        }
        for (int node : base) {
            List<Integer> others = base.stream().filter(other -> other != node).toList();
            for (int lagging : reports.await(News.UP, node, others, ALONE)) {
                hosts.get(processes ? lagging - SEED : 0).catchUp(lagging);
            }
            reports.last(News.UP, node, others, Reports.PATIENCE);
        }
    }

    private Host host(boolean many) throws IOException {
        return contender == Contender.SERF
                ? new SerfHost(network, reports)
                : new JvmHost(contender.jvm(home, many), "jvm" + ++lastHost, network, reports);
    }

    /**
     * Starts the processes for so many rounds. In each JVM two nodes join each other and leave, so
     * that the loading of classes is not measured.
     */
    void prepare(int rounds) throws IOException, InterruptedException {
        for (int i = 0; i < 2 * rounds; i++) {
            spare.add(host(false));
        }
        if (contender == Contender.SERF) {
            return;
        }
        int first = lastNode + 1;
        for (Host host : spare) {
            int seed = lastNode + 1;
            for (int i = 0; i < 2; i++) {
                host.create(++lastNode, seed);
                host.join(lastNode);
            }
        }
        for (Host host : spare) {
            host.awaitDone();
            // Akka ignores the call to leave in a node that does not know yet that it has joined.
            reports.last(News.UP, first + 1, List.of(first), Reports.PATIENCE);
            reports.last(News.UP, first, List.of(first + 1), Reports.PATIENCE);
            host.leave(first + 1);
            host.leave(first);
            first += 2;
        }
        for (Host host : spare) {
            host.awaitDone();
        }
    }

    /** Counts the traffic of the base nodes. */
    void idle(Duration time) throws IOException, InterruptedException {
        Optional<Network.Traffic> before = network.traffic();
        long begun = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        Optional<Network.Traffic> after = network.traffic();
        double nodeSeconds = base.size() * (System.nanoTime() - begun) / 1e9;
        if (before.isPresent() && after.isPresent()) {
            note(Measure.BYTES, (after.get().bytes() - before.get().bytes()) / nodeSeconds);
            note(Measure.PACKETS, (after.get().packets() - before.get().packets()) / nodeSeconds);
        }
    }

    /** Three nodes join. One leaves, one is killed, and one is stopped. */
    void round() throws IOException, InterruptedException {
        Host first = spare.remove();
        Host second = spare.remove();
        int leaving = join(first);
        int silent = join(second);
        measure(Measure.LEAVE, News.LEFT, leaving, () -> first.leave(leaving));
        first.awaitDone();
        forget(leaving);

        int crashing = join(first);
        Process killed = first.process(crashing);
        measure(Measure.CRASH, News.FAILED, crashing, killed.toHandle()::destroyForcibly);
        network.kill(killed);
        forget(crashing);

        Process stopped = second.process(silent);
        long cut = measure(Measure.CUT, News.FAILED, silent, () -> Network.signal(stopped, "STOP"));
        reports.first(News.SUSPECTED, silent).ifPresent(at -> note(Measure.SUSPICION, (at - cut) / 1e6));
        network.kill(stopped);
        forget(silent);
    }

    private int join(Host host) throws IOException, InterruptedException {
        int node = ++lastNode;
        turn.lockInterruptibly();
        try {
            host.create(node, SEED);
            host.awaitDone();
        } finally {
            turn.unlock();
        }
        measure(Measure.JOIN, News.UP, node, () -> host.join(node));
        host.awaitDone();
        return node;
    }

    /**
     * Causes an event, and notes how long it takes until all base nodes know. Returns when it
     * began.
     */
    private long measure(Measure measure, News news, int node, Event event) throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(REST_MILLIS + random.nextLong(PROBE_MILLIS));
        long begun;
        turn.lockInterruptibly();
        try {
            reports.clear(node);
            begun = System.nanoTime();
            event.cause();
            reports.await(news, node, base, ALONE);
        } finally {
            turn.unlock();
        }
        long known = reports.last(news, node, base, Reports.PATIENCE);
        if (news != News.FAILED) {
            // The way to the node does not count: for serf it includes the start of a program.
            begun = reports.last(News.CALLS, node, List.of(node), Reports.PATIENCE);
        }
        note(measure, (known - begun) / 1e6);
        return begun;
    }

    private void forget(int node) throws IOException, InterruptedException {
        for (Host host : hosts) {
            host.forget(node);
            host.awaitDone();
        }
    }

    private void note(Measure measure, double value) {
        measured.computeIfAbsent(measure, any -> new ArrayList<>()).add(value);
    }

    @Override
    public void close() {
        network.close();
    }
}
