package io.murmuration.lab.faults;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Consoles of one node, and a Prometheus: their requests, without browsers. Each console follows
 * the events, and asks for its view after each event and every five seconds.
 */
final class OpenConsoles implements AutoCloseable {

    private static final List<String> VIEWS = List.of(
            "/members",
            "/raft",
            "/locks",
            "/elections",
            "/services",
            "/config?prefix=",
            "/kv?all=true&limit=200&keys_only=true");

    private final String http;
    private final HttpClient client = HttpClient.newHttpClient();
    private final ScheduledExecutorService timer;
    private final ScheduledFuture<?> scrapes;
    private final List<Thread> followers;
    private final AtomicLong answered = new AtomicLong();
    private volatile boolean closed;

    OpenConsoles(String http, int consoles) {
        this.http = http;
        timer = Executors.newScheduledThreadPool(2);
        scrapes = timer.scheduleAtFixedRate(() -> ask("/metrics"), 0, 1, TimeUnit.SECONDS);
        followers = Stream.iterate(0, number -> number + 1)
                .limit(consoles)
                .map(number -> new Thread(() -> follow(VIEWS.get(number % VIEWS.size())), "console-" + number))
                .toList();
        followers.forEach(Thread::start);
    }

    /** Returns how many requests were answered with status 200. */
    long answered() {
        return answered.get();
    }

    private void follow(String view) {
        Semaphore changes = new Semaphore(1);
        var each = timer.scheduleAtFixedRate(changes::release, 5, 5, TimeUnit.SECONDS);
        Thread asking = new Thread(() -> refresh(view, changes), "view-" + view);
        asking.start();
        while (!closed) {
            try (Stream<String> lines = client.send(request("/console/events"), HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                lines.filter(line -> line.startsWith("event: ")).forEach(event -> changes.release());
            } catch (IOException | RuntimeException e) {
                // The stream has ended; a browser opens it again, too.
            } catch (InterruptedException e) {
                break;
            }
        }
        each.cancel(false);
        asking.interrupt();
    }

    private void refresh(String view, Semaphore changes) {
        try {
            while (!closed) {
                changes.acquire();
                changes.drainPermits();
                ask("/console/now");
                ask(view);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void ask(String path) {
        try {
            if (client.send(request(path), HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    == 200) {
                answered.incrementAndGet();
            }
        } catch (IOException e) {
            // Not answered.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create(http + path))
                .timeout(Duration.ofSeconds(20))
                .build();
    }

    @Override
    public void close() {
        closed = true;
        scrapes.cancel(false);
        timer.shutdownNow();
        followers.forEach(Thread::interrupt);
    }
}
