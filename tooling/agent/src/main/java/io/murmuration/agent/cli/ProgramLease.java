package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.security.internal.Daemons;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed while a program runs, and that holds the program's lock or leadership; or
 * the claim of the queue's item on which the program works.
 * The program gets a SIGTERM when no renewal has succeeded for four fifths of the TTL, and is
 * killed after nine tenths, before the lease can expire and another process acquires the lock. Both
 * come sooner for {@linkplain Watchdog#marginNanos very many processes}. The lock is released only
 * after the program has ended.
 */
final class ProgramLease implements AutoCloseable {

    private static final Duration STOP = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 100;
    private static final Duration REVOKE_TIMEOUT = Duration.ofMillis(100);

    /**
     * How to renew and end the lease.
     *
     * @param renewal path of the POST that renews it for one TTL
     * @param gone reason of the error if it does not exist any more
     * @param method with which {@code end} is requested
     */
    private record Requests(String renewal, String gone, String method, String end) {}

    /** A time at whose end another may get the lock. */
    private record Term(long beganNanos, long nanos) {

        long untilKill(Watchdog program) {
            return beganNanos + nanos - program.marginNanos(nanos) - System.nanoTime();
        }

        boolean isEnding(Watchdog program) {
            return untilKill(program) <= nanos / 10;
        }
    }

    private final NodeClient client;
    private final String id;
    private final Requests requests;
    private final long ttlNanos;
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(2, Daemons.named("lease"));

    /** Guards the program while that runs. */
    private volatile @Nullable Watchdog running;

    private volatile boolean lost;
    private final AtomicBoolean signalled = new AtomicBoolean();
    private boolean closed;
    private volatile long confirmedNanos;

    /** The program's {@link #limit}; null if it has none. */
    private volatile @Nullable Term limit;

    /** The margins with which the watchdog was told its time. */
    private volatile long toldMarginNanos;

    /** Keeps an older time from reaching the watchdog after a newer one. */
    private final Object telling = new Object();

    private @Nullable ScheduledFuture<?> end;
    private @Nullable String release;

    private ProgramLease(NodeClient client, String id, Requests requests, Duration ttl, long askedNanos) {
        this.client = client;
        this.id = id;
        this.requests = requests;
        ttlNanos = ttl.toNanos();
        confirmedNanos = askedNanos;
    }

    static ProgramLease grant(NodeClient client, Duration ttl) {
        long asked = System.nanoTime();
        JsonNode granted = client.ask("POST", "/leases?ttl_ms=" + ttl.toMillis());
        String id = granted.path("id").asText();
        Requests requests =
                new Requests(path("/leases/keep-alive", id), "unknown_session", "DELETE", path("/leases", id));
        ProgramLease lease = new ProgramLease(client, id, requests, ttl, asked);
        lease.begin(ttl.toMillis());
        return lease;
    }

    /**
     * Returns the claim of a queue's item. When it is closed, the item is ready again.
     *
     * @param id under which the node knows the item
     * @param askedNanos when the item was requested
     */
    static ProgramLease claim(NodeClient client, String id, Duration ttl, long askedNanos) {
        String renewal = new RequestPath("/queues/extend")
                .with("id", id)
                .with("claim_ms", ttl.toMillis())
                .toString();
        Requests requests = new Requests(renewal, "not_holder", "POST", path("/queues/retry", id));
        ProgramLease claim = new ProgramLease(client, id, requests, ttl, askedNanos);
        claim.begin(ttl.toMillis());
        return claim;
    }

    private void begin(long ttlMillis) {
        // The time counts from the request, and a claim may have been waited for.
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - confirmedNanos);
        every(Math.max(0, ttlMillis / 3 - waited), ttlMillis / 3, this::renew);
        every(ttlMillis / 20, this::checkExpiry);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    private void every(long millis, Runnable work) {
        every(millis, millis, work);
    }

    private void every(long firstMillis, long millis, Runnable work) {
        ScheduledFuture<?> repeated =
                scheduler.scheduleWithFixedDelay(work, firstMillis, millis, TimeUnit.MILLISECONDS);
        if (repeated.isCancelled()) {
            lost = true;
        }
    }

    String id() {
        return id;
    }

    private static String path(String path, String id) {
        return new RequestPath(path).with("id", id).toString();
    }

    private void renew() {
        long asked = System.nanoTime();
        try {
            client.ask("POST", requests.renewal());
            confirmedNanos = asked;
            tellWatchdog();
        } catch (CommandFailure failure) {
            if (failure.reason().equals(requests.gone())) {
                lose(true);
            }
        }
    }

    /** The timers of this process stand still while it is paused, but its program does not. */
    private void tellWatchdog() {
        Watchdog program = running;
        if (program != null) {
            tell(program);
        }
    }

    private void tell(Watchdog program) {
        synchronized (telling) {
            toldMarginNanos = margins(program);
            long left = terms().mapToLong(term -> term.untilKill(program)).min().orElseThrow();
            program.killAfter(Duration.ofNanos(left));
        }
    }

    private Stream<Term> terms() {
        return Stream.concat(Stream.of(new Term(confirmedNanos, ttlNanos)), Stream.ofNullable(limit));
    }

    private long margins(Watchdog program) {
        return terms().mapToLong(term -> program.marginNanos(term.nanos())).sum();
    }

    /**
     * Returns whether the lease still exists. Renews it unless that was done lately: it may have
     * expired while no majority answered. Waits for an answer.
     */
    boolean confirm() {
        while (!lost && System.nanoTime() - confirmedNanos > ttlNanos / 2) {
            long before = confirmedNanos;
            renew();
            if (confirmedNanos != before) {
                break;
            }
            pause();
        }
        return !lost;
    }

    /** Waits a moment before a request is repeated. */
    void pause() {
        try {
            scheduler.schedule(() -> {}, RETRY_MILLIS, TimeUnit.MILLISECONDS).get();
        } catch (ExecutionException | RejectedExecutionException closed) {
            lost = true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }

    /**
     * Others may acquire the lock one TTL after the last renewal. Without a program there is
     * nothing to stop.
     */
    private void checkExpiry() {
        Watchdog program = running;
        if (program == null) {
            return;
        }
        if (margins(program) != toldMarginNanos) {
            tellWatchdog();
        }
        if (terms().anyMatch(term -> term.isEnding(program))) {
            lose(terms().anyMatch(term -> term.untilKill(program) <= 0));
        }
    }

    /** Stops the program and its child processes. */
    private void stop(boolean kill) {
        Watchdog program = running;
        if (program != null) {
            program.stop(kill);
        }
    }

    /** Revokes the lease after {@code time}, unless {@link #run} is called before. */
    void endAfter(Duration time) {
        end = scheduler.schedule(this::revoke, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Stops the program before its lock is taken back, {@code hold} after the grant: with SIGTERM
     * after four fifths of that time, with SIGKILL after nine tenths.
     */
    void limit(long grantedNanos, Duration hold) {
        limit = new Term(grantedNanos, hold.toNanos());
        every(Math.max(1, hold.toMillis() / 100), this::checkExpiry);
    }

    static CommandFailure lostBefore(String what) {
        return new CommandFailure(
                ExitCode.FAILED, what + " was granted, but its time ran out before the program could start");
    }

    private void lose(boolean kill) {
        lost = true;
        // Many programs take a second SIGTERM for an order to end at once.
        if (kill || !signalled.getAndSet(true)) {
            stop(kill);
        }
    }

    /** Sets a path that is requested with DELETE before the lease is revoked. */
    void releaseBy(RequestPath path) {
        release = path.toString();
    }

    private void request(String method, String path) {
        try {
            client.ask(method, path);
        } catch (CommandFailure gone) {
            lost = true;
        }
    }

    private void revoke() {
        request(requests.method(), requests.end());
    }

    /**
     * Runs a program while the lease is valid; returns its exit code.
     *
     * @param what names what the lease holds, for messages
     * @param variables further environment variables of the program
     */
    int run(List<String> program, String what, Map<String, String> variables) {
        return run(program, what, variables, null);
    }

    /** @param input the standard input of the program; null = that of this process */
    int run(List<String> program, String what, Map<String, String> variables, byte @Nullable [] input) {
        ScheduledFuture<?> planned = end;
        if (planned != null && !planned.cancel(false)) {
            lost = true;
        }
        ProcessBuilder builder = new ProcessBuilder(program).inheritIO();
        if (input != null) {
            builder.redirectInput(ProcessBuilder.Redirect.PIPE);
        }
        builder.environment().putAll(variables);
        restoreLocale(builder.environment());
        client.tell(builder.environment());
        try (Watchdog watchdog = Watchdog.start()) {
            // The guard knows its time first, since this process may be paused at any moment.
            tell(watchdog);
            if (lost || terms().anyMatch(term -> term.isEnding(watchdog))) {
                throw lostBefore(what);
            }
            Process process = watchdog.run(builder);
            running = watchdog;
            tellWatchdog();
            if (lost) {
                stop(true);
            }
            if (input != null) {
                feed(process, input);
            }
            int exitCode = watchdog.waitFor(process);
            running = null;
            if (lost) {
                throw new CommandFailure(
                        ExitCode.FAILED, what + " was lost while the program ran, so the program was stopped");
            }
            return exitCode;
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot run " + program.get(0) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }

    /** Writes the standard input of a program, which may end before it has read everything. */
    private static void feed(Process process, byte[] input) {
        Daemons.start("program-input", () -> {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input);
            } catch (IOException unread) {
                // The program does not want the rest.
            }
        });
    }

    /** Restores the user's locale, which the launcher may have changed for this process. */
    static void restoreLocale(Map<String, String> environment) {
        String own = environment.remove("MURMURATION_LC_ALL");
        if (own != null && own.isEmpty()) {
            environment.remove("LC_ALL");
        } else if (own != null) {
            environment.put("LC_ALL", own);
        }
    }

    /**
     * Ends the lease by another request than usual.
     *
     * @throws CommandFailure if that fails
     */
    void endBy(String method, RequestPath path) {
        synchronized (this) {
            closed = true;
        }
        scheduler.shutdownNow();
        client.ask(method, path.toString());
    }

    /** Stops the program if it still runs, then releases the lock and revokes the lease. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            Watchdog program = running;
            if (program != null) {
                signalled.set(true);
                program.end(STOP);
            }
            scheduler.shutdownNow();
            String first = release;
            if (first != null) {
                request("DELETE", first);
            }
            revoke();
        }
    }

    /** Revokes the lease with a short time-out. If that fails, the lease expires after its TTL. */
    void abandon() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        scheduler.shutdownNow();
        try {
            RequestTimeout.await(REVOKE_TIMEOUT, "no answer", () -> client.ask(requests.method(), requests.end()));
        } catch (CommandFailure unanswered) {
            lost = true;
        }
    }
}
