package io.murmuration.benchmarks.store;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.exchange.GroupStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Takes three nodes with the launcher's defaults through the life of a large store: it is filled,
 * gets a new replica under load, and is restarted, backed up and restored.
 */
public final class LargeStore {

    /**
     * The size of the store, and its load.
     *
     * @param rate of overwrites a second; 0 for as many as the nodes take
     * @param snapshots for how many of them the bytes that a node writes are counted; may be 0
     */
    public record Shape(int keys, int rate, int snapshots) {}

    private static final int KEY_BYTES = 13;
    private static final int VALUE_BYTES = 500;
    private static final int PUTS = 125;
    private static final int IN_FLIGHT = 256;
    private static final Duration SETTLING = Duration.ofSeconds(30);
    private static final int NODES = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final Shape shape;
    private final Home home;
    private final Consumer<String> progress;
    private final Path folder;
    private final List<Integer> ports;
    private final Children children = new Children();
    private final Map<Integer, Process> nodes = new TreeMap<>();
    private final Map<String, Double> figures = new LinkedHashMap<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private long emptyKib;
    private final AtomicLong slowestNanos = new AtomicLong();

    @FunctionalInterface
    private interface Condition {
        boolean holds() throws IOException;
    }

    public LargeStore(Shape shape, Home home, Consumer<String> progress) throws IOException {
        this.shape = shape;
        this.home = home;
        this.progress = progress;
        folder = home.freshWork("large");
        ports = new FreePorts().take(3 * NODES);
    }

    /** Returns the figures by name, each with its unit after a comma. */
    public Map<String, Double> run() throws IOException, InterruptedException {
        try (children) {
            for (int node = 0; node < 3; node++) {
                start(node, "data");
            }
            Path backup = folder.resolve("large.backup");
            try (var client = client()) {
                underLoad(client.coordination());
                restart(client.coordination());
                long begun = System.nanoTime();
                command("backup", "save", backup.toString(), "--http", address(0, 2));
                note("backup, s", secondsSince(begun));
            }
            restore(backup);
        }
        Rota.fresh(folder);
        return figures;
    }

    private void underLoad(Coordination store) throws IOException, InterruptedException {
        await(() -> haveApplied(store, 1));
        long term = status(store).term();
        emptyKib = residentKib();
        note("resident while empty, MiB", emptyKib / 1024.0);
        long begun = System.nanoTime();
        fill(store);
        note("fill, s", secondsSince(begun));
        noteMemory("resident after the fill");

        Set<String> received = new TreeSet<>();
        begun = System.nanoTime();
        start(3, "data");
        overwriteUntil(store, () -> {
            received.addAll(snapshotsOf(3));
            return haveApplied(store, status(store).commitIndex());
        });
        note("a new replica catches up, s", secondsSince(begun));
        note("it was sent, snapshots", received.size());
        children.kill(Objects.requireNonNull(nodes.remove(3)));
        if (shape.snapshots() > 0) {
            countWrittenBytes(store);
        }
        noteMemory("resident after the overwrites");
        note("slowest overwrite, ms", slowestNanos.get() / 1e6);
        note("failed, writes", (double) failed.get());
        note("elections, terms", (double) (status(store).term() - term));
    }

    private void fill(Coordination store) throws InterruptedException {
        Semaphore room = new Semaphore(8);
        for (int first = 0; first < shape.keys(); first += PUTS) {
            Op[] puts = new Op[Math.min(PUTS, shape.keys() - first)];
            for (int i = 0; i < puts.length; i++) {
                puts[i] = Op.put(key(first + i), value());
            }
            room.acquire();
            count(store.kv().commit(Txn.of(puts)), room);
        }
        room.acquire(8);
    }

    /** A follower sends little, so nearly all that it passes to the system goes to files. */
    private void countWrittenBytes(Coordination store) throws IOException, InterruptedException {
        int follower = own(store, 0).role().equals("leader") ? 1 : 0;
        overwriteUntilSnapshots(store, follower, 1);
        long passed = passedBytes(follower);
        long before = written.get();
        overwriteUntilSnapshots(store, follower, shape.snapshots());
        double ofClients = (double) (written.get() - before) * (KEY_BYTES + VALUE_BYTES);
        note("a follower writes, bytes for one of a client", (passedBytes(follower) - passed) / ofClients);
    }

    private void overwriteUntilSnapshots(Coordination store, int node, int more)
            throws IOException, InterruptedException {
        Set<String> seen = new TreeSet<>(snapshotsOf(node));
        int wanted = seen.size() + more;
        overwriteUntil(store, () -> {
            seen.addAll(snapshotsOf(node));
            return seen.size() >= wanted;
        });
    }

    private void overwriteUntil(Coordination store, Condition done) throws IOException, InterruptedException {
        Thread writer = new Thread(() -> overwrite(store), "overwrites");
        writer.start();
        try {
            await(done);
        } finally {
            writer.interrupt();
            writer.join();
        }
    }

    private void overwrite(Coordination store) {
        Semaphore room = new Semaphore(IN_FLIGHT);
        long dueNanos = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            dueNanos += shape.rate() == 0 ? 0 : 1_000_000_000L / shape.rate();
            LockSupport.parkNanos(dueNanos - System.nanoTime());
            room.acquireUninterruptibly();
            long sent = System.nanoTime();
            Bytes key = key(ThreadLocalRandom.current().nextInt(shape.keys()));
            count(
                    store.kv()
                            .put(key, value())
                            .thenRun(() -> slowestNanos.accumulateAndGet(System.nanoTime() - sent, Math::max)),
                    room);
        }
        room.acquireUninterruptibly(IN_FLIGHT);
    }

    private void count(CompletionStage<?> write, Semaphore room) {
        write.whenComplete((done, failure) -> {
            (failure == null ? written : failed).incrementAndGet();
            room.release();
        });
    }

    private void restart(Coordination store) throws IOException, InterruptedException {
        long index = status(store).commitIndex();
        nodes.values().forEach(children::kill);
        long begun = System.nanoTime();
        for (int node = 0; node < 3; node++) {
            start(node, "data");
        }
        await(() -> haveApplied(store, index + 1));
        note("all three restart, s", secondsSince(begun));
        // Replaying leaves garbage, which the collector frees and gives back while the node works.
        long settledAt = System.nanoTime() + SETTLING.toNanos();
        overwriteUntil(store, () -> System.nanoTime() - settledAt >= 0);
        noteMemory("resident after the restart");
    }

    private void restore(Path backup) throws IOException, InterruptedException {
        nodes.values().forEach(children::kill);
        long begun = System.nanoTime();
        command(
                "backup",
                "restore",
                backup.toString(),
                "--data",
                data(0, "restored").toString());
        note("restore, s", secondsSince(begun));
        begun = System.nanoTime();
        for (int node = 0; node < 3; node++) {
            start(node, "restored");
        }
        try (var client = client()) {
            Coordination store = client.coordination();
            await(() -> haveApplied(store, status(store).commitIndex()));
            note("three nodes have it, s", secondsSince(begun));
            note("missing after the restore, keys", (double) (shape.keys()
                    - store.kv().status().toCompletableFuture().join().keys()));
        }
    }

    private boolean haveApplied(Coordination store, long index) {
        return nodes.keySet().stream().allMatch(node -> own(store, node).appliedIndex() >= index);
    }

    private GroupStatus own(Coordination store, int node) {
        return store.admin()
                .within(Duration.ofSeconds(1))
                .status(address(node, 0))
                .toCompletableFuture()
                .join();
    }

    private static GroupStatus status(Coordination store) {
        return store.admin().status().toCompletableFuture().join();
    }

    private void await(Condition condition) throws IOException {
        long begun = System.nanoTime();
        while (!holds(condition)) {
            if (System.nanoTime() - begun > PATIENCE.toNanos()
                    || !nodes.values().stream().allMatch(Process::isAlive)) {
                throw new IOException("a node has ended, or is stuck: see the logs in " + folder);
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    private static boolean holds(Condition condition) throws IOException {
        try {
            return condition.holds();
        } catch (CompletionException noAnswerYet) {
            return false;
        }
    }

    private io.murmuration.consensus.Murmuration client() {
        return io.murmuration.consensus.Murmuration.start(Map.of(
                "akka.actor.provider", "local",
                "murmuration.consensus.role", "client",
                "murmuration.consensus.client.addresses", List.of(address(0, 0), address(1, 0), address(2, 0))));
    }

    private void start(int node, String data) throws IOException {
        List<String> command = new ArrayList<>(List.of(home.launcher().toString(), "node", "--name", "n" + node));
        command.addAll(List.of("--data", data(node, data).toString()));
        command.addAll(List.of("--raft", address(node, 0), "--bind", address(node, 1), "--http", address(node, 2)));
        command.addAll(List.of(
                "--seed", address(0, 1), "--run-dir", folder.resolve("run").toString()));
        nodes.put(node, children.start(command, folder.resolve("n" + node), false));
    }

    private void command(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(home.launcher().toString()));
        command.addAll(List.of(words));
        if (children.start(command, folder.resolve("command"), false).waitFor() != 0) {
            throw new IOException(command + " has failed: see " + folder.resolve("command"));
        }
    }

    private Path data(int node, String name) {
        return folder.resolve("n" + node).resolve(name);
    }

    private String address(int node, int which) {
        return Site.HOST + ":" + ports.get(3 * node + which);
    }

    private List<String> snapshotsOf(int node) throws IOException {
        Path log = data(node, "data").resolve("groups/store");
        try (Stream<Path> files = Files.isDirectory(log) ? Files.list(log) : Stream.empty()) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith(".snap"))
                    .toList();
        }
    }

    private long passedBytes(int node) throws IOException {
        return Files.readAllLines(Path.of(
                        "/proc",
                        Long.toString(Objects.requireNonNull(nodes.get(node)).pid()),
                        "io"))
                .stream()
                .filter(line -> line.startsWith("wchar"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D+", "")))
                .sum();
    }

    /** The memory of the program itself is no cost of what is stored, and is noted apart. */
    private void noteMemory(String when) {
        long kib = residentKib();
        note(when + ", MiB", kib / 1024.0);
        note(when + ", bytes for a stored one", (kib - emptyKib) * 1024.0 / shape.keys() / (KEY_BYTES + VALUE_BYTES));
    }

    private long residentKib() {
        return nodes.values().stream()
                .mapToLong(node -> ResidentMemory.nowKib(node.pid()).orElse(0))
                .max()
                .orElse(0);
    }

    private void note(String name, double value) {
        figures.put(name, value);
        progress.accept(String.format(Locale.ROOT, "%s: %.2f", name, value));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static Bytes key(int number) {
        return Bytes.of("key/" + Integer.toString(1_000_000_000 + number).substring(1));
    }

    private static Bytes value() {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        return Bytes.wrap(value);
    }
}
