package io.murmuration.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.MurmurationClient;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A client outside of the pods that writes one number after the other. */
final class Writer {

    static final String KEY = "written";

    private final MurmurationClient client;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> writes;

    /** What failed. */
    final List<String> failures = new CopyOnWriteArrayList<>();

    private volatile long acknowledged;
    private volatile long longestNanos;

    Writer(MurmurationClient client) {
        this.client = client;
        writes = thread.scheduleWithFixedDelay(this::write, 0, 5, TimeUnit.MILLISECONDS);
    }

    private void write() {
        long begun = System.nanoTime();
        long next = acknowledged + 1;
        try {
            client.kv().put(KEY, Long.toString(next)).toCompletableFuture().join();
            acknowledged = next;
        } catch (CompletionException e) {
            failures.add(next + ": " + e.getCause());
        }
        longestNanos = Math.max(longestNanos, System.nanoTime() - begun);
    }

    long acknowledged() {
        return acknowledged;
    }

    long longestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    /** Ends the thread after its last write. */
    void end() throws InterruptedException {
        writes.cancel(false);
        thread.shutdown();
        assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }
}
