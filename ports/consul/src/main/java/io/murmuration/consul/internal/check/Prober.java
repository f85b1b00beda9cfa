package io.murmuration.consul.internal.check;

import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.services.api.Health;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs HTTP and TCP checks, a bounded number at a time. Those whose last run was slow get only half
 * of the places, so that programs that hang do not delay the checks of the others. For the port's
 * thread.
 */
public final class Prober {

    /** A run with TLS takes as much heap as so many others. */
    private static final int TLS_PLACES = 8;

    /** As in Consul, a run fails when it gets so many. */
    private static final int REDIRECTS = 10;

    private static final Duration SLOW = Duration.ofSeconds(1);

    /** Does the work of one connection on the network. */
    @FunctionalInterface
    public interface Connector {

        /** Completes the outcome, and gives up when somebody else has completed it. */
        void run(Probe probe, List<InetAddress> addresses, CompletableFuture<CheckOutcome> outcome);
    }

    private final Connector connector;
    private final PortThread thread;
    private final Targets targets;
    private final Queue<Runnable> late = new ArrayDeque<>();
    private final Queue<Runnable> lateAndSlow = new ArrayDeque<>();
    private final int atOnce;
    private int running;
    private int runningSlow;

    public Prober(Connector connector, PortThread thread, Targets targets, int atOnce) {
        this.atOnce = atOnce;
        this.connector = connector;
        this.thread = thread;
        this.targets = targets;
    }

    /** Fails if a check of this client may not go where it wants to. */
    public CompletionStage<Void> allow(Probe probe, InetAddress client) {
        // Each run checks it again, so a slow look-up need not hold up the registration.
        return thread.within(Duration.ofSeconds(2), targets.allowed(probe.host(), client))
                .thenAccept(inTime -> {});
    }

    /** Learns the result of a run, and whether that was slow. */
    @FunctionalInterface
    interface Done {
        void accept(CheckOutcome outcome, boolean wasSlow);
    }

    /** Runs a check when it is its turn, if it is still wanted then. */
    void run(Probe probe, InetAddress client, boolean isSlow, BooleanSupplier isWanted, Done done) {
        new Run(probe, client, isSlow, isWanted, done).enqueue();
        proceed();
    }

    /**
     * One run of a check. After a redirect it waits for its turn again, as it may need more places,
     * and {@link Targets} decides again. Its requests share the timeout.
     */
    private final class Run {

        private final Probe first;
        private final InetAddress client;
        private final boolean isSlow;
        private final BooleanSupplier isWanted;
        private final Done done;
        private Probe probe;
        private int redirects;
        private Duration spent = Duration.ZERO;

        Run(Probe first, InetAddress client, boolean isSlow, BooleanSupplier isWanted, Done done) {
            this.first = first;
            this.client = client;
            this.isSlow = isSlow;
            this.isWanted = isWanted;
            this.done = done;
            probe = first;
        }

        void enqueue() {
            int places = probe.http() != null && probe.http().hasTls() ? TLS_PLACES : 1;
            int slow = isSlow ? places : 0;
            (isSlow ? lateAndSlow : late).add(() -> {
                if (isWanted.getAsBoolean()) {
                    running += places;
                    runningSlow += slow;
                    long begun = thread.nowNanos();
                    attempt(probe, client, spent)
                            .thenAcceptAsync(
                                    outcome -> {
                                        running -= places;
                                        runningSlow -= slow;
                                        spent = spent.plusNanos(thread.nowNanos() - begun);
                                        take(outcome);
                                        proceed();
                                    },
                                    thread);
                }
            });
        }

        private void take(CheckOutcome outcome) {
            Redirect redirect = outcome.redirect();
            Probe.Http http = probe.http();
            if (redirect == null || http == null) {
                end(outcome.health(), outcome.output());
                return;
            }
            try {
                Refusal.require(http.followsRedirects(), "the check has DisableRedirects");
                Refusal.require(redirects + 1 < REDIRECTS, "the check stops after " + REDIRECTS + " redirects");
                probe = redirect.follow(first, probe);
                redirects++;
                enqueue();
            } catch (Refusal refused) {
                end(Health.CRITICAL, outcome.output() + ", but " + refused.getMessage());
            }
        }

        /** The path of a redirect may be secret, or differ in each run, and is left out. */
        private void end(Health health, String what) {
            Probe.Http http = probe.http();
            String via = redirects == 0 || http == null ? "" : ", redirected to " + http.origin();
            done.accept(new CheckOutcome(health, first.shown() + via + ": " + what), spent.compareTo(SLOW) >= 0);
        }
    }

    private void proceed() {
        while (running < atOnce) {
            Runnable next = runningSlow < atOnce / 2 && !lateAndSlow.isEmpty() ? lateAndSlow.poll() : late.poll();
            if (next == null) {
                return;
            }
            next.run();
        }
    }

    /** Returns how many checks wait, because too many run. */
    public int late() {
        return late.size() + lateAndSlow.size();
    }

    private CompletionStage<CheckOutcome> attempt(Probe probe, InetAddress client, Duration spent) {
        CompletableFuture<CheckOutcome> outcome = new CompletableFuture<>();
        Consumer<String> fail = why -> outcome.complete(new CheckOutcome(Health.CRITICAL, why));
        Runnable callOff = thread.after(
                spent.compareTo(probe.timeout()) < 0 ? probe.timeout().minus(spent) : Duration.ZERO,
                () -> fail.accept("no answer within " + probe.timeout().toMillis() + " ms"));
        thread.take(targets.allowed(probe.host(), client))
                .thenAccept(addresses -> {
                    if (addresses.isEmpty()) {
                        fail.accept("the name " + probe.host() + " is unknown");
                    } else {
                        connector.run(probe, addresses, outcome);
                    }
                })
                .exceptionally(failure -> {
                    fail.accept(String.valueOf(GroupClient.causeOf(failure).getMessage()));
                    return null;
                });
        return outcome.whenComplete((ended, failure) -> callOff.run());
    }
}
