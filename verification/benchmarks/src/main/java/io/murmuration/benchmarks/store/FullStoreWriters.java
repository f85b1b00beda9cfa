package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Writers that fill a store through the management endpoint, and then overwrite random keys. One
 * write in a hundred has a new key, so that the store stays full.
 */
final class FullStoreWriters implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final int OK = 200;
    private static final int FULL = 507;
    private static final int NEW_KEY_EVERY = 100;

    private final List<String> addresses;
    private final byte[] value;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();

    FullStoreWriters(List<String> addresses, int valueBytes) {
        this.addresses = addresses;
        this.value = new byte[valueBytes];
        new Random(1).nextBytes(value);
    }

    /** Waits until every node accepts a write. */
    void awaitReady(long seconds) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (String address : addresses) {
            while (put(address, "ready") != OK) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("no write through " + address + " within " + seconds + " s");
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            }
        }
    }

    /** Starts the writers. Each has one request at a time. */
    void start(int writers) {
        for (int i = 0; i < writers; i++) {
            int writer = i;
            Thread thread = new Thread(() -> write(writer), "writer-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private void write(int writer) {
        String address = addresses.get(writer % addresses.size());
        Random random = new Random(writer);
        int keys = 0;
        boolean full = false;
        try {
            for (long i = 0; !Thread.currentThread().isInterrupted(); i++) {
                boolean isNew = keys == 0 || !full || i % NEW_KEY_EVERY == 0;
                int status = put(address, writer + "/" + (isNew ? keys : random.nextInt(keys)));
                if (status == OK) {
                    done.incrementAndGet();
                    keys += isNew ? 1 : 0;
                } else {
                    refused.incrementAndGet();
                    full |= status == FULL;
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the status; 0 if there was no response. */
    private int put(String address, String key) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/kv?key=" + key))
                .timeout(PATIENCE)
                .PUT(BodyPublishers.ofByteArray(value))
                .build();
        try {
            return http.send(request, BodyHandlers.discarding()).statusCode();
        } catch (IOException noAnswer) {
            return 0;
        }
    }

    /** Returns the successful writes since the last call. */
    long takeDone() {
        return done.getAndSet(0);
    }

    /** Returns the rejected writes since the last call. */
    long takeRefused() {
        return refused.getAndSet(0);
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
