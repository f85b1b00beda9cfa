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

/** Runs HTTP and TCP checks, a bounded number at a time. For the port's thread. */
public final class Prober {

    private static final int AT_ONCE = 256;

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
    private int running;

    public Prober(Connector connector, PortThread thread, Targets targets) {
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

    /** Runs a check when it is its turn, if it is still wanted then. */
    void run(Probe probe, InetAddress client, BooleanSupplier isWanted, Consumer<CheckOutcome> done) {
        late.add(() -> {
            if (isWanted.getAsBoolean()) {
                running++;
                attempt(probe, client)
                        .thenAcceptAsync(
                                outcome -> {
                                    running--;
                                    done.accept(outcome);
                                    proceed();
                                },
                                thread);
            }
        });
        proceed();
    }

    private void proceed() {
        while (running < AT_ONCE && !late.isEmpty()) {
            late.remove().run();
        }
    }

    /** Returns how many checks wait, because too many run. */
    public int late() {
        return late.size();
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
