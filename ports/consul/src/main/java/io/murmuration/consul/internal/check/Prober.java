package io.murmuration.consul.internal.check;

import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.call.PortThread;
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

    private static final Duration SLOW = Duration.ofSeconds(1);

    /** Does the work of one run on the network. */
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
        int places = probe.http() != null && probe.http().hasTls() ? TLS_PLACES : 1;
        int slow = isSlow ? places : 0;
        (isSlow ? lateAndSlow : late).add(() -> {
            if (isWanted.getAsBoolean()) {
                running += places;
                runningSlow += slow;
                long begun = thread.nowNanos();
                attempt(probe, client)
                        .thenAcceptAsync(
                                outcome -> {
                                    running -= places;
                                    runningSlow -= slow;
                                    done.accept(outcome, thread.nowNanos() - begun >= SLOW.toNanos());
                                    proceed();
                                },
                                thread);
            }
        });
        proceed();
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

    private CompletionStage<CheckOutcome> attempt(Probe probe, InetAddress client) {
        CompletableFuture<CheckOutcome> outcome = new CompletableFuture<>();
        Consumer<String> fail = why -> outcome.complete(new CheckOutcome(Health.CRITICAL, probe.shown() + ": " + why));
        Runnable callOff = thread.after(
                probe.timeout(),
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
