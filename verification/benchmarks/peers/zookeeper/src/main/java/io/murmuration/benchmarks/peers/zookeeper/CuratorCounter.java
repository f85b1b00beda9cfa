package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.LoadTarget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.retry.RetryForever;

/**
 * Curator's {@code DistributedAtomicLong}, which reads the number and sets it if it is unchanged.
 * Each caller has a thread, and tries again after a millisecond until it succeeds.
 */
final class CuratorCounter implements LoadTarget {

    private static final int SESSION_MILLIS = 10_000;
    private static final int CONNECT_MILLIS = 10_000;
    private static final int RECONNECT_MILLIS = 100;

    private final Modes modes;
    private final CuratorFramework session;
    private final DistributedAtomicLong counter;
    private final ExecutorService callers = Executors.newCachedThreadPool();

    private CuratorCounter(List<String> addresses) {
        modes = new Modes(addresses);
        session = CuratorFrameworkFactory.newClient(
                String.join(",", addresses), SESSION_MILLIS, CONNECT_MILLIS, new RetryForever(RECONNECT_MILLIS));
        session.start();
        counter = new DistributedAtomicLong(session, "/counter", new RetryForever(1));
    }

    /** Serves as the load's client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, CuratorCounter::new);
    }

    @Override
    public CompletionStage<?> write(int key, byte[] value) {
        return CompletableFuture.runAsync(this::increment, callers);
    }

    private void increment() {
        try {
            if (!counter.increment().succeeded()) {
                throw new IllegalStateException("the counter was not changed");
            }
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public CompletionStage<Integer> read(int key) {
        throw new UnsupportedOperationException("reads of a counter are not measured");
    }

    @Override
    public Role role(int server) {
        return modes.role(server);
    }

    @Override
    public void close() {
        callers.shutdownNow();
        session.close();
    }
}
