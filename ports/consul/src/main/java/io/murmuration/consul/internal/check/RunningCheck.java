package io.murmuration.consul.internal.check;

import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.services.api.Health;
import java.net.InetAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A check with its newest result and its timers. For the port's thread. */
public final class RunningCheck {

    /** Learns what follows from a check. */
    public interface Owner {

        /** The check has another health, or only another output. */
        void changed(RunningCheck check, boolean inHealth);

        /** The check has been critical for so long that its instance is to be removed. */
        void failedForGood(RunningCheck check);
    }

    /** A timer that is later than this shows that the node was paused. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final CheckDefinition definition;
    private final InetAddress client;
    private final PortThread thread;
    private final Prober prober;
    private final Owner owner;
    private CheckOutcome outcome;
    private int successes;
    private int failures;
    private boolean isStopped;
    private Runnable callOff = () -> {};
    private @Nullable Runnable callOffRemoval;

    /** @param client that has registered it */
    public RunningCheck(CheckDefinition definition, InetAddress client, PortThread thread, Prober prober, Owner owner) {
        this.definition = definition;
        this.client = client;
        this.thread = thread;
        this.prober = prober;
        this.owner = owner;
        outcome = new CheckOutcome(definition.first(), "");
    }

    /** Starts it, with the result of the check that it replaces, or else with this health. */
    public void start(@Nullable RunningCheck before, Health first) {
        outcome = before == null ? new CheckOutcome(first, "") : before.outcome;
        Probe probe = definition.probe();
        if (probe == null) {
            planRemoval();
            awaitReport(definition.interval(), false);
        } else {
            run(probe, true, false);
        }
    }

    public void stop() {
        isStopped = true;
        callOff.run();
        planRemoval();
    }

    private void run(Probe probe, boolean isFirst, boolean isSlow) {
        prober.run(probe, client, isSlow, () -> !isStopped, (seen, wasSlow) -> {
            if (!isStopped) {
                // Checks that have started together do not run together again.
                Duration interval = definition.interval();
                long early = isFirst
                        ? Math.floorMod(definition.id().hashCode() * 0x9E3779B97F4A7C15L, interval.toNanos() / 2)
                        : 0;
                callOff = thread.after(interval.minusNanos(early), () -> run(probe, false, wasSlow));
                count(seen);
                // Not earlier: a check that has waited for its first run has not failed.
                planRemoval();
            }
        });
    }

    private void count(CheckOutcome seen) {
        CheckDefinition.Patience patience = definition.patience();
        boolean fails = seen.health() == Health.CRITICAL;
        failures = fails ? Math.min(failures, Integer.MAX_VALUE - 1) + 1 : 0;
        successes = fails ? 0 : Math.min(successes, Integer.MAX_VALUE - 1) + 1;
        if (fails ? failures >= patience.failures() : successes >= patience.successes()) {
            take(seen);
        } else if (fails && failures >= patience.warnings() && outcome.health() != Health.CRITICAL) {
            take(new CheckOutcome(Health.WARNING, seen.output()));
        }
    }

    /** The program of a TTL check reports. */
    public void report(CheckOutcome reported) {
        callOff.run();
        awaitReport(definition.interval(), false);
        take(reported);
    }

    /** Reports may wait unread after a pause of this node, so it is no reason to expire at once. */
    private void awaitReport(Duration most, boolean isExtended) {
        long due = thread.nowNanos() + most.toNanos();
        callOff = thread.after(most, () -> {
            if (!isExtended && thread.nowNanos() - due > PAUSE.toNanos()) {
                awaitReport(PAUSE, true);
            } else {
                take(new CheckOutcome(
                        Health.CRITICAL,
                        "TTL expired"
                                + (outcome.output().isEmpty()
                                                || outcome.output().startsWith("TTL expired")
                                        ? ""
                                        : " (last output before timeout follows): " + outcome.output())));
            }
        });
    }

    private void take(CheckOutcome next) {
        CheckOutcome before = outcome;
        outcome = next;
        planRemoval();
        if (!next.equals(before)) {
            owner.changed(this, next.health() != before.health());
        }
    }

    private void planRemoval() {
        boolean isDue = !isStopped
                && outcome.health() == Health.CRITICAL
                && !definition.patience().removal().isZero();
        if (isDue && callOffRemoval == null) {
            callOffRemoval = thread.after(definition.patience().removal(), () -> {
                // The removal may fail for want of a majority.
                callOffRemoval = null;
                planRemoval();
                owner.failedForGood(this);
            });
        } else if (!isDue && callOffRemoval != null) {
            callOffRemoval.run();
            callOffRemoval = null;
        }
    }

    public CheckDefinition definition() {
        return definition;
    }

    public InetAddress client() {
        return client;
    }

    public CheckResult result() {
        return new CheckResult(
                definition.id(),
                definition.name(),
                outcome.health(),
                definition.notes(),
                outcome.output(),
                definition.type());
    }
}
