package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.security.internal.Daemons;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.health.Damping;
import io.murmuration.services.health.HealthTracker;
import io.murmuration.services.internal.CheckRunner;
import io.murmuration.services.internal.Probes;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a program in the catalogue of services: renews the lease of its instance, checks it on this
 * machine, and reports what has changed. If the lease has expired, the node has restarted, or
 * somebody has removed the instance, it registers the instance again.
 */
final class ServiceUpkeep implements AutoCloseable {

    /** Hears what happens. */
    interface Listener {

        /** The instance is registered, or its health has changed. */
        void changed(ServiceInstance instance, boolean registered);

        /** The instance cannot be kept in the catalogue now. */
        void problem(String text);
    }

    private static final Damping DAMPING = new Damping(Duration.ofSeconds(10), Duration.ofMinutes(5));
    private static final Duration STEP = Duration.ofMillis(500);

    /** Time between two looks at the other instances while this one is held back. */
    private static final Duration LOOK = Duration.ofSeconds(2);

    /** A busy node may need this long for the first request, which decides if the program runs. */
    private static final Duration AT_START = Duration.ofSeconds(20);

    /**
     * How often, and with which pause, a port is tried before its program counts as running. The
     * program of a command that was killed ends a moment later.
     */
    private static final int ATTEMPTS = 5;

    private static final long ATTEMPT_MILLIS = 200;

    /** The share of the TTL for which a node may be silent before another one is asked. */
    private static final int SILENT = 5;

    private final Supplier<List<NodeClient>> find;
    private final String name;
    private final String registration;
    private final Duration ttl;
    private final Listener listener;
    private final Probes probes = new Probes(Collections.emptyMap(), Runnable::run);
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(2, Daemons.named("service"));
    private List<Check> checks = List.of();
    private HealthTracker tracker = new HealthTracker(List.of(), DAMPING, 0);
    private NodeClient client;

    /** How long a request waits for its answer. */
    private Duration patience;

    private @Nullable ServiceInstance instance;
    private String lease = "";
    private String problem = "";

    /** The id that the instance got from a node that has ended; empty = it was never moved. */
    private String movedId = "";

    /** The node that the instance names. */
    private URI home;

    /** Names and addresses of the members that it saw; empty = unknown. */
    private Set<String> cluster = Set.of();

    private long lookNanos = System.nanoTime();
    private boolean closed;

    /**
     * Does nothing yet.
     *
     * @param find finds the nodes that can keep the instance, also again after one did not answer
     * @param name of the service
     * @param registration the request without lease and health
     */
    ServiceUpkeep(
            Supplier<List<NodeClient>> find, String name, RequestPath registration, Duration ttl, Listener listener) {
        this.find = find;
        client = find.get().get(0);
        home = client.address();
        this.name = name;
        this.registration = registration.toString();
        this.ttl = ttl;
        patience = shortPatience();
        this.listener = listener;
    }

    private Duration shortPatience() {
        Duration share = ttl.dividedBy(SILENT);
        return share.compareTo(RequestTimeout.LEAST) < 0 ? RequestTimeout.LEAST : share;
    }

    private JsonNode ask(String method, String path) {
        return client.within(patience).ask(method, path);
    }

    /**
     * Registers the instance before its program runs: it is critical until {@link #begin}. An
     * instance of a program that no longer runs is replaced. If no majority answers, this one is
     * registered later.
     *
     * @throws CommandFailure if the registration is refused, or the instance belongs to a program
     *     that runs
     */
    void reserve(List<Check> wanted) {
        checks = wanted;
        tracker = new HealthTracker(checks, DAMPING, System.nanoTime());
        try {
            byAnyNode(this::keepAlive);
            settle();
            patience = AT_START;
            JsonNode there = addIfAbsent(Health.CRITICAL);
            if (!isOwn(there)) {
                refuseIfRunning(there);
                there = ask("POST", request(Health.CRITICAL));
            }
            instance = instance(there, Health.CRITICAL);
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCode.FAILED) {
                close();
                throw failure;
            }
            failed(failure);
        } finally {
            patience = shortPatience();
        }
    }

    /** The program runs: keeps its instance registered and checked until this is closed. */
    synchronized void begin() {
        if (closed) {
            return;
        }
        try {
            report(true);
        } catch (CommandFailure failure) {
            failed(failure);
        }
        every(ttl.dividedBy(3), this::renew);
        long[] due = new long[checks.size()];
        Arrays.fill(due, System.nanoTime());
        every(STEP, () -> probe(due));
    }

    private void every(Duration pause, Runnable work) {
        ScheduledFuture<?> repeated =
                scheduler.scheduleWithFixedDelay(work, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
        if (repeated.isCancelled()) {
            throw new IllegalStateException("the instance was deregistered already");
        }
    }

    private String request(Health health) {
        RequestPath moved = new RequestPath("").with("instance", movedId.isEmpty() ? null : movedId);
        return registration + "&lease=" + lease + "&health=" + name(health)
                + moved.toString().replace('?', '&');
    }

    /** Returns the instance that is in the catalogue then: this one, or that of another program. */
    private JsonNode addIfAbsent(Health health) {
        grantLease();
        return ask("POST", request(health) + "&if_absent=true");
    }

    private void grantLease() {
        if (lease.isEmpty()) {
            lease = ask("POST", "/leases?ttl_ms=" + ttl.toMillis()).path("id").asText();
        }
    }

    private boolean isOwn(JsonNode there) {
        return there.path("lease").asText().equals(lease);
    }

    private String taken(JsonNode there) {
        String other = there.path("lease").asText();
        return "'" + there.path("id").asText() + "' of service '" + name + "' is registered already, "
                + (other.isEmpty() ? "without a lease" : "with lease " + other);
    }

    private void refuseIfRunning(JsonNode there) {
        ServiceInstance other = instance(there, Health.PASSING);
        if (other.port() == 0) {
            return; // nothing tells whether its program runs
        }
        Check port = Check.tcp().within(Duration.ofSeconds(1));
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (attempt > 0) {
                pause();
            }
            if (probes.run(port, other).toCompletableFuture().join().health() != Health.PASSING) {
                return;
            }
        }
        throw new CommandFailure(
                ExitCode.FAILED,
                taken(there) + ", and its program accepts connections at " + ServiceCommand.address(there)
                        + ": stop that program first, or choose another --port or --id");
    }

    private void pause() {
        try {
            if (scheduler.awaitTermination(ATTEMPT_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new CommandFailure(ExitCode.FAILED, "interrupted");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }

    /** Its reason is what was reported last, or needs no report. */
    private ServiceInstance instance(JsonNode answer, Health health) {
        return new ServiceInstance(
                name,
                answer.path("id").asText(),
                answer.path("address").asText(),
                answer.path("port").asInt(),
                Collections.emptyMap(),
                "",
                0,
                health,
                tracker.reason());
    }

    static String name(Health health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    private synchronized void renew() {
        if (closed) {
            return;
        }
        try {
            byAnyNode(this::keepAlive);
            move();
            JsonNode there = addIfAbsent(tracker.health());
            if (!isOwn(there)) {
                instance = null;
                throw new CommandFailure(ExitCode.FAILED, taken(there));
            }
            if (instance == null || there.path("succeeded").asBoolean()) {
                instance = instance(there, tracker.health());
                listener.changed(instance, true);
            }
            report(false);
            problem = "";
        } catch (CommandFailure failure) {
            if (failure.reason().equals("unknown_session")) {
                lease = "";
            }
            failed(failure);
        }
    }

    /**
     * Sends a request to the same node as before if it answers, else to another one. After a
     * problem, the node that the instance names comes first.
     */
    private void byAnyNode(Runnable request) {
        NodeClient before = client;
        @Nullable CommandFailure failure = null;
        @Nullable URI silent = null;
        if (problem.isEmpty()) {
            failure = attempt(request);
            if (failure == null) {
                return;
            }
            silent = before.address();
        }
        List<NodeClient> nodes = new ArrayList<>(find.get());
        nodes.sort(Comparator.comparing(node -> !node.address().equals(home)));
        for (NodeClient node : nodes) {
            if (!node.address().equals(silent)) {
                client = node;
                failure = attempt(() -> {
                    checkCluster();
                    request.run();
                });
                if (failure == null) {
                    return;
                }
            }
        }
        if (failure != null) {
            client = before;
            throw failure;
        }
    }

    /** Refuses a node of this machine that belongs to another cluster. */
    private void checkCluster() {
        if (!cluster.isEmpty() && !client.address().equals(home)) {
            Set<String> members = members();
            if (!members.isEmpty() && Collections.disjoint(members, cluster)) {
                throw new CommandFailure(
                        ExitCode.UNREACHABLE, "the node at " + client.address() + " belongs to another cluster");
            }
        }
    }

    private Set<String> members() {
        Set<String> members = new HashSet<>();
        try {
            client.within(patience).each("/members", "members", member -> {
                members.add(member.path("name").asText());
                members.add(member.path("address").asText());
            });
        } catch (CommandFailure failure) {
            // The user of this command may have no right to see them.
            if (failure.exitCode() != ExitCode.FAILED) {
                throw failure;
            }
        }
        return members;
    }

    /** The node that has answered keeps the instance from now on. */
    private void settle() {
        if (cluster.isEmpty() || !client.address().equals(home)) {
            cluster = members();
        }
        home = client.address();
    }

    /** Returns why the node did not answer; null = it did. */
    private static @Nullable CommandFailure attempt(Runnable request) {
        try {
            request.run();
            return null;
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCode.FAILED) {
                throw failure;
            }
            return failure;
        }
    }

    /**
     * Moves the instance to the node that keeps it now, unless it belongs to another program. Its
     * id stays, so there is only one.
     */
    private void move() {
        ServiceInstance known = instance;
        if (known != null && !client.address().equals(home)) {
            movedId = known.id();
            try {
                JsonNode there = addIfAbsent(tracker.health());
                if (isOwn(there)) {
                    ask("POST", request(tracker.health()));
                    instance = known.with(tracker.health(), "");
                    listener.problem("'" + movedId + "' is kept by the node at " + client.address() + " now");
                }
            } catch (CommandFailure failure) {
                // A node that does not know tags could not register the instance again.
                if (!failure.reason().equals("malformed") || registration.contains("&tag=")) {
                    throw failure;
                }
                // A node of an earlier release: it registers the instance under an id of its own.
                movedId = "";
                instance = null;
                RequestPath old =
                        new RequestPath("/services").with("name", name).with("id", known.id());
                ask("DELETE", old.toString());
            }
        }
        settle();
    }

    private void keepAlive() {
        try {
            if (!lease.isEmpty()) {
                ask(
                        "POST",
                        new RequestPath("/leases/keep-alive").with("id", lease).toString());
            }
        } catch (CommandFailure failure) {
            if (!failure.reason().equals("unknown_session")) {
                throw failure;
            }
            lease = "";
        }
        grantLease();
    }

    private void failed(CommandFailure failure) {
        String now = String.valueOf(failure.getMessage());
        if (!now.equals(problem)) {
            listener.problem("not registered now, trying again: " + now);
        }
        problem = now;
    }

    /** Writes the health of the instance if it, or the check that explains it, has changed. */
    private void report(boolean first) {
        ServiceInstance known = instance;
        if (known == null) {
            return;
        }
        boolean changed = known.health() != tracker.health() || !known.reason().equals(tracker.reason());
        if (changed) {
            ask("PUT", ServiceCommand.reported(name, known.id(), name(tracker.health()), tracker.reason()));
            known = known.with(tracker.health(), tracker.reason());
            instance = known;
        }
        if (changed || first) {
            listener.changed(known, first);
        }
    }

    /** Takes back an instance that is held back if no other one of the service is in rotation. */
    private void releaseIfNeeded() {
        ServiceInstance known = instance;
        if (known == null || !tracker.isHeldBack() || System.nanoTime() - lookNanos < 0) {
            return;
        }
        lookNanos = System.nanoTime() + LOOK.toNanos();
        String path = new RequestPath("/services").with("name", name).toString();
        for (JsonNode each : ask("GET", path).path("instances")) {
            if (each.path("in_rotation").asBoolean()
                    && !each.path("id").asText().equals(known.id())) {
                return;
            }
        }
        tracker.release();
    }

    /** Runs the checks that are due, and reports what has changed. */
    private void probe(long[] due) {
        @Nullable ServiceInstance known;
        synchronized (this) {
            known = instance;
        }
        for (int check = 0; check < due.length && known != null; check++) {
            if (System.nanoTime() - due[check] >= 0) {
                CheckRunner.Result result = probes.run(checks.get(check), known)
                        .toCompletableFuture()
                        .join();
                synchronized (this) {
                    tracker.result(check, result.health(), result.reason(), System.nanoTime());
                    // A program that is starting is checked at each step.
                    Duration pause = tracker.isStarting(check)
                            ? Duration.ZERO
                            : checks.get(check).interval();
                    due[check] = System.nanoTime() + pause.toNanos();
                }
            }
        }
        synchronized (this) {
            tracker.tick(System.nanoTime());
            try {
                if (!closed) {
                    releaseIfNeeded();
                    report(false);
                }
            } catch (CommandFailure failure) {
                failed(failure);
            }
        }
    }

    /** Removes the instance. If no node answers, it is removed when its lease expires. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        scheduler.shutdownNow();
        try {
            if (!lease.isEmpty()) {
                String path = new RequestPath("/leases").with("id", lease).toString();
                byAnyNode(() -> ask("DELETE", path));
            }
        } catch (CommandFailure gone) {
            listener.problem("not deregistered: the instance is removed within " + TimeSpan.show(ttl.toMillis()));
        }
    }
}
