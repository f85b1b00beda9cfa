package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.Answering;
import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.LoadTarget;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's client with one session at one chosen server. A read is {@code getData} alone. Each
 * further command is answered by its first word and the milliseconds that it took:
 *
 * <pre>
 * use SERVER      sends all that follows to this server, 0 to 2
 * fill PARENT N   creates a znode with N children
 * list PARENT N   reads their names
 * arm PARENT N    watches the data of the first N children, in a second session
 * fire PARENT N   changes these children, and waits for all events
 * </pre>
 */
final class OneServerLoad implements LoadTarget {

    private static final int SESSION_MILLIS = 40_000;
    private static final int IN_FLIGHT = 256;
    private static final int CHILD_BYTES = 100;
    private static final long STALL_SECONDS = 30;

    private final List<String> addresses;
    private final Modes modes;
    private final Map<Integer, ZooKeeper> sessions = new HashMap<>();
    private final Map<Integer, ZooKeeper> watchers = new HashMap<>();
    private final byte[] childData = new byte[CHILD_BYTES];
    private int server;
    private CountDownLatch events = new CountDownLatch(0);
    private volatile @Nullable ZooKeeper session;

    private OneServerLoad(List<String> addresses) {
        this.addresses = addresses;
        modes = new Modes(addresses);
    }

    /** Serves as the load's client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, OneServerLoad::new);
    }

    @Override
    public CompletionStage<?> create(int key, byte[] value) {
        return ZooKeeperLoad.create(session(), ZooKeeperLoad.path(key), value);
    }

    @Override
    public CompletionStage<?> write(int key, byte[] value) {
        return ZooKeeperLoad.write(session(), ZooKeeperLoad.path(key), value);
    }

    @Override
    public CompletionStage<Integer> read(int key) {
        return ZooKeeperLoad.read(session(), ZooKeeperLoad.path(key), null);
    }

    @Override
    public String answer(List<String> words) throws InterruptedException, ExecutionException, TimeoutException {
        long begun = System.nanoTime();
        int number = Integer.parseInt(words.get(words.size() - 1));
        switch (words.get(0)) {
            case "use" -> use(number);
            case "fill" -> fill(words.get(1), number);
            case "list" -> list(words.get(1), number);
            case "arm" -> arm(words.get(1), number);
            case "fire" -> fire(words.get(1), number);
            default -> {
                return Answering.unknown(words);
            }
        }
        return words.get(0) + " " + (System.nanoTime() - begun) / 1e6;
    }

    private void use(int chosen) throws InterruptedException, ExecutionException, TimeoutException {
        server = chosen;
        ZooKeeper used = sessions.computeIfAbsent(chosen, this::connect);
        session = used;
        // The session is open, and its server has all earlier writes, before a measurement begins.
        ZooKeeperLoad.sync(used, "/").get(STALL_SECONDS, TimeUnit.SECONDS);
    }

    private void fill(String parent, int children) throws InterruptedException, ExecutionException, TimeoutException {
        all(1, any -> ZooKeeperLoad.create(session(), parent, childData));
        all(children, child -> ZooKeeperLoad.create(session(), child(parent, child), childData));
    }

    private void list(String parent, int children) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        session()
                .getChildren(
                        parent,
                        false,
                        (code, path, context, names) ->
                                ZooKeeperLoad.end(done, code, path, names == null ? 0 : names.size()),
                        null);
        int found = done.get(STALL_SECONDS, TimeUnit.SECONDS);
        if (found != children) {
            throw new IllegalStateException(parent + " has " + found + " children instead of " + children);
        }
    }

    private void arm(String parent, int watches) throws InterruptedException, ExecutionException, TimeoutException {
        CountDownLatch missing = new CountDownLatch(watches);
        events = missing;
        Watcher watcher = event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
                missing.countDown();
            }
        };
        ZooKeeper watching = watchers.computeIfAbsent(server, this::connect);
        all(watches, child -> ZooKeeperLoad.read(watching, child(parent, child), watcher));
    }

    private void fire(String parent, int watches) throws InterruptedException, ExecutionException, TimeoutException {
        all(watches, child -> ZooKeeperLoad.write(session(), child(parent, child), childData));
        await(events);
    }

    /** The names are so short that 100,000 of them fit into the largest answer that the client takes. */
    private static String child(String parent, int number) {
        return parent + "/c" + number;
    }

    /** Runs the operations with the numbers below {@code count}, {@link #IN_FLIGHT} at a time. */
    private static void all(int count, IntFunction<CompletionStage<?>> operation)
            throws InterruptedException, ExecutionException, TimeoutException {
        Batch batch =
                new Batch(count, operation, new AtomicInteger(), new CountDownLatch(count), new CompletableFuture<>());
        for (int i = 0; i < IN_FLIGHT; i++) {
            batch.startNext();
        }
        await(batch.open());
        if (batch.failure().isDone()) {
            throw new ExecutionException(batch.failure().get());
        }
    }

    private record Batch(
            int count,
            IntFunction<CompletionStage<?>> operation,
            AtomicInteger next,
            CountDownLatch open,
            CompletableFuture<Throwable> failure) {

        void startNext() {
            int number = next.getAndIncrement();
            if (number < count) {
                operation.apply(number).whenComplete((done, why) -> {
                    if (why != null) {
                        failure.complete(why);
                    }
                    open.countDown();
                    startNext();
                });
            }
        }
    }

    private static void await(CountDownLatch open) throws InterruptedException, TimeoutException {
        for (long before = open.getCount(); !open.await(STALL_SECONDS, TimeUnit.SECONDS); before = open.getCount()) {
            if (open.getCount() == before) {
                throw new TimeoutException(before + " answers or events have not come in " + STALL_SECONDS + " s");
            }
        }
    }

    private ZooKeeper session() {
        ZooKeeper used = session;
        if (used == null) {
            throw new IllegalStateException("no server is chosen");
        }
        return used;
    }

    private ZooKeeper connect(int to) {
        try {
            return new ZooKeeper(addresses.get(to), SESSION_MILLIS, event -> {});
        } catch (IOException e) {
            throw new IllegalStateException("the client for " + addresses.get(to) + " cannot start", e);
        }
    }

    @Override
    public Role role(int asked) {
        return modes.role(asked);
    }

    @Override
    public void close() {
        ZooKeeperLoad.close(sessions.values());
        ZooKeeperLoad.close(watchers.values());
    }
}
