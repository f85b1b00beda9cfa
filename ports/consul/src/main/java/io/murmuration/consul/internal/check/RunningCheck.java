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
    private boolean hasResult;
    private boolean isStopped;
    private boolean isRunning;
    private boolean wasSlow;
    private long ranNanos;

    /** Whether its instance is to be removed, as far as nothing has happened since. */
    private boolean hasFailedForGood;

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
        hasResult = before != null && before.hasResult;
        Probe probe = definition.probe();
        if (probe == null) {
            awaitReport(definition.interval(), false);
        } else {
            run(probe, true);
        }
    }

    /**
     * It was registered again. As in Consul, it keeps its health, and its times begin anew. A probe
     * that has not passed runs as soon as it may.
     */
    public void renew() {
        forgetRemoval();
        Probe probe = definition.probe();
        if (probe == null) {
            callOff.run();
            awaitReport(definition.interval(), false);
        } else if (!isRunning && outcome.health() != Health.PASSING) {
            callOff.run();
            Duration pause = CheckDefinition.SHORTEST_INTERVAL.minusNanos(thread.nowNanos() - ranNanos);
            callOff = thread.after(pause.isNegative() ? Duration.ZERO : pause, () -> run(probe, false));
        }
    }

    public void stop() {
        isStopped = true;
        callOff.run();
        forgetRemoval();
    }

    private void run(Probe probe, boolean isFirst) {
        isRunning = true;
        prober.run(probe, client, wasSlow, () -> !isStopped, (seen, slow) -> {
            isRunning = false;
            wasSlow = slow;
            ranNanos = thread.nowNanos();
            if (!isStopped) {
                // Checks that have started together do not run together again.
                Duration interval = definition.interval();
                long early = isFirst
                        ? Math.floorMod(definition.id().hashCode() * 0x9E3779B97F4A7C15L, interval.toNanos() / 2)
                        : 0;
                callOff = thread.after(interval.minusNanos(early), () -> run(probe, false));
                count(seen);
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
        hasResult = true;
        planRemoval();
        if (!next.equals(before)) {
            owner.changed(this, next.health() != before.health());
        }
    }

    /** Follows each result. A check that is critical for want of one has not failed. */
    private void planRemoval() {
        if (outcome.health() != Health.CRITICAL) {
            forgetRemoval();
        } else if (callOffRemoval == null && !definition.patience().removal().isZero() && !isStopped) {
            callOffRemoval = thread.after(definition.patience().removal(), () -> {
                // The removal may fail for want of a majority.
                callOffRemoval = null;
                planRemoval();
                hasFailedForGood = true;
                owner.failedForGood(this);
            });
        }
    }

    private void forgetRemoval() {
        hasFailedForGood = false;
        if (callOffRemoval != null) {
            callOffRemoval.run();
            callOffRemoval = null;
        }
    }

    /** Says whether it has neither recovered, nor been renewed or stopped since it said so. */
    public boolean hasFailedForGood() {
        return hasFailedForGood;
    }

    /** Says whether it is a probe that has no result yet, as after a restart of the node. */
    public boolean isUndecided() {
        return !hasResult && definition.probe() != null;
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
