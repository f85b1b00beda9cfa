package io.murmuration.consul.internal.check;

import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.call.PortThread;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs HTTP and TCP checks, a bounded number at a time. For the port's thread. */
public final class Prober {

    private static final int AT_ONCE = 256;

    private final EventLoopGroup loop;
    private final PortThread thread;
    private final Targets targets;
    private final Queue<Runnable> late = new ArrayDeque<>();
    private int running;

    /** @param loop whose only thread is that of the port */
    public Prober(EventLoopGroup loop, PortThread thread, Targets targets) {
        this.loop = loop;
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
        ProbeRun run = new ProbeRun(loop, probe);
        Runnable callOff = thread.after(
                probe.timeout(),
                () -> run.fail("no answer within " + probe.timeout().toMillis() + " ms"));
        thread.take(targets.allowed(probe.host(), client))
                .thenAccept(run::connect)
                .exceptionally(failure -> {
                    run.fail(String.valueOf(GroupClient.causeOf(failure).getMessage()));
                    return null;
                });
        return run.outcome.whenComplete((outcome, failure) -> callOff.run());
    }
}
