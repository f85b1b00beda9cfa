package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** Writes, reads, takes a lock and watches at each of some instances. No call is repeated. */
final class SteadyCalls implements AutoCloseable {

    private static final long WRITE_MILLIS = 40;
    private static final long OTHER_MILLIS = 150;

    private final Map<Instance, Caller> callers = new HashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<String> written = new ConcurrentLinkedQueue<>();
    private final Queue<Long> tokens = new ConcurrentLinkedQueue<>();
    private int begun;
    private long writtenNanos = System.nanoTime();
    private long pauseNanos;
    private long slowestNanos;

    /**
     * How long writes have waited.
     *
     * @param pause the longest time in which no instance acknowledged one
     * @param slowest the longest that one took, but for the first at each instance
     */
    record Waits(Duration pause, Duration slowest) {}

    void begin(List<Instance> instances) {
        instances.forEach(each -> callers.put(each, new Caller(each, "written/" + ++begun + "/")));
        awaitProgress();
    }

    /** Ends the calls at instances that are about to stop, and checks their watches. */
    void end(List<Instance> instances) throws InterruptedException {
        for (Instance each : instances) {
            Objects.requireNonNull(callers.remove(each)).end();
        }
    }

    /** Waits until each instance has acknowledged more writes, and granted the lock again. */
    void awaitProgress() {
        for (Caller each : callers.values()) {
            int writes = each.keys.size() + 5;
            int grants = each.grants.get() + 1;
            Awaitility.await().atMost(Deployment.PATIENCE).untilAsserted(() -> {
                assertThat(each.keys.size() >= writes && each.grants.get() >= grants)
                        .as("%s writes and grants the lock; failed calls: %s", each.instance, failures)
                        .isTrue();
            });
        }
    }

    /** Returns the calls that have failed, and the watches that have ended or missed a write. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the waits since the last call. */
    synchronized Waits takeWaits() {
        Waits waits = new Waits(Duration.ofNanos(pauseNanos), Duration.ofNanos(slowestNanos));
        pauseNanos = 0;
        slowestNanos = 0;
        return waits;
    }

    /** Asserts that the instance has every acknowledged write, and that tokens only rose. */
    void assertNothingIsLost(Instance instance) throws IOException {
        List<String> due = List.copyOf(written);
        Map<String, String> there = new HashMap<>();
        String after = "";
        JsonNode page;
        do {
            page = instance.ask("GET", "/kv?key=written/&prefix&limit=1000" + after);
            for (JsonNode entry : page.path("entries")) {
                there.put(entry.path("key").asText(), entry.path("value").asText());
                after = "&after=" + entry.path("key").asText();
            }
        } while (page.path("more").asBoolean());
        assertThat(due).isNotEmpty();
        assertThat(due.stream().filter(key -> !key.equals(there.get(key))))
                .as("lost writes")
                .isEmpty();
        assertThat(List.copyOf(tokens)).as("tokens").isNotEmpty().isSorted().doesNotHaveDuplicates();
    }

    private synchronized void acknowledged(long tookNanos) {
        long now = System.nanoTime();
        pauseNanos = Math.max(pauseNanos, now - writtenNanos);
        slowestNanos = Math.max(slowestNanos, tookNanos);
        writtenNanos = now;
    }

    @Override
    public void close() {
        callers.values().forEach(each -> each.threads.shutdownNow());
    }

    private interface Call {
        void run() throws IOException;
    }

    /** The calls at one instance. */
    private final class Caller {

        private final Instance instance;
        private final String prefix;
        private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
        private final Queue<String> keys = new ConcurrentLinkedQueue<>();
        private final Queue<String> watched = new ConcurrentLinkedQueue<>();
        private final AtomicInteger numbers = new AtomicInteger();
        private final AtomicInteger grants = new AtomicInteger();
        private volatile String lastKey = "";
        private volatile boolean watches = true;

        Caller(Instance instance, String prefix) {
            this.instance = instance;
            this.prefix = prefix;
            repeat(this::write, WRITE_MILLIS);
            repeat(this::read, OTHER_MILLIS);
            repeat(this::lock, OTHER_MILLIS);
        }

        @SuppressWarnings("FutureReturnValueIgnored") // attempt notes each failure
        private void repeat(Call call, long millis) {
            threads.scheduleWithFixedDelay(() -> attempt(call), 0, millis, TimeUnit.MILLISECONDS);
        }

        private void attempt(Call call) {
            try {
                call.run();
            } catch (IOException | RuntimeException e) {
                failures.add(instance + ": " + e);
            }
        }

        private void write() throws IOException {
            String key = prefix + numbers.incrementAndGet();
            long began = System.nanoTime();
            long revision =
                    instance.ask("PUT", "/kv?key=" + key, key).path("revision").asLong();
            acknowledged(keys.isEmpty() ? 0 : System.nanoTime() - began);
            if (keys.isEmpty()) {
                Thread watcher = new Thread(() -> watch(revision), "watch-" + instance);
                watcher.setDaemon(true);
                watcher.start();
            }
            keys.add(key);
            written.add(key);
            lastKey = key;
        }

        private void read() throws IOException {
            String key = lastKey;
            if (!key.isEmpty()
                    && instance.ask("GET", "/kv?key=" + key).path("entries").isEmpty()) {
                failures.add(instance + " does not read " + key);
            }
        }

        /** Tokens are noted while the lock is held, and so in the order of the grants. */
        private void lock() throws IOException {
            String lease =
                    instance.ask("POST", "/leases?ttl_ms=60000").path("id").asText();
            try {
                long token = instance.ask("POST", "/locks?name=fence&owner=1&lease=" + lease)
                        .path("token")
                        .asLong();
                if (token != 0) {
                    tokens.add(token);
                    grants.incrementAndGet();
                }
            } finally {
                instance.ask("DELETE", "/leases?id=" + lease);
            }
        }

        private void watch(long revision) {
            String last = "";
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                    instance.open("GET", "/kv/watch?prefix&key=" + prefix + "&revision=" + revision, ""),
                    StandardCharsets.UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.startsWith("data:")) {
                        last = line;
                        watched.addAll(Instance.JSON
                                .readTree(line.substring("data:".length()))
                                .findValuesAsText("value"));
                    }
                }
            } catch (IOException e) {
                last = e.toString();
            }
            if (watches) {
                failures.add("the watch at " + instance + " has ended: " + last);
                watches = false;
            }
        }

        void end() throws InterruptedException {
            threads.shutdown();
            assertThat(threads.awaitTermination(Deployment.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            Awaitility.await("the watch at " + instance + " sees " + lastKey)
                    .atMost(Deployment.PATIENCE)
                    .until(() -> !watches || watched.contains(lastKey));
            watches = false;
            if (!new ArrayList<>(watched).equals(new ArrayList<>(keys))) {
                failures.add("the watch at " + instance + " has seen " + watched + " of " + keys);
            }
        }
    }
}
