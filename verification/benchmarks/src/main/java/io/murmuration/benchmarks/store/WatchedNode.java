package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node whose health, heap and size are observed. Not thread-safe. */
final class WatchedNode {

    /** The log of garbage collections, in the node's folder. */
    static final String COLLECTIONS = "collections.log";

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Pattern AFTER = Pattern.compile("->(\\d+)M\\(");

    private final Process process;
    private final Path folder;
    private final String address;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int linesRead;
    private long heapMib;
    private long checks;
    private long missed;
    private long slowestMillis;

    /** The results of the health checks. */
    record Health(long checks, long missed, long slowestMillis) {}

    WatchedNode(Process process, Path folder, String address) {
        this.process = process;
        this.folder = folder;
        this.address = address;
    }

    Process process() {
        return process;
    }

    String address() {
        return address;
    }

    /**
     * Checks the node's health.
     *
     * @throws IOException if its process has ended or ran out of heap
     */
    void check() throws IOException, InterruptedException {
        Path log = folder.resolve(Children.LOG);
        if (Files.readString(log, StandardCharsets.UTF_8).contains("OutOfMemoryError")) {
            throw new IOException("the node ran out of heap: see " + log);
        }
        if (!process.isAlive()) {
            throw new IOException("the node ended with code " + process.exitValue() + ": see " + log);
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/health/live"))
                .timeout(PATIENCE)
                .build();
        long begun = System.nanoTime();
        checks++;
        try {
            if (http.send(request, BodyHandlers.discarding()).statusCode() != 200) {
                missed++;
            }
        } catch (IOException noAnswer) {
            missed++;
        }
        slowestMillis = Math.max(slowestMillis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
    }

    /** Returns the results since the last call. */
    Health health() {
        Health health = new Health(checks, missed, slowestMillis);
        checks = 0;
        missed = 0;
        slowestMillis = 0;
        return health;
    }

    /** Returns the lowest heap after a collection since the last call. */
    long heapMib() throws IOException {
        List<String> lines = Files.readAllLines(folder.resolve(COLLECTIONS), StandardCharsets.UTF_8);
        long least = Long.MAX_VALUE;
        for (String line : lines.subList(linesRead, lines.size())) {
            Matcher after = AFTER.matcher(line);
            if (after.find()) {
                least = Math.min(least, Long.parseLong(after.group(1)));
            }
        }
        linesRead = lines.size();
        heapMib = least == Long.MAX_VALUE ? heapMib : least;
        return heapMib;
    }

    /** Returns the current memory of the process; 0 if the system does not report it. */
    long residentMib() {
        return ResidentMemory.nowKib(process.pid()).orElse(0) >> 10;
    }
}
