package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.worker.LeadershipLifecycle.Phase;
import io.murmuration.security.text.ShownText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the election of one slot: the slot runs in the region while this node leads.
 * Only its owner uses it.
 */
final class SlotElection implements LeaderElector.Work {

    private static final Logger LOG = LoggerFactory.getLogger(SlotElection.class);

    /** Actors that have not ended so long after their deadline are logged. */
    private static final Duration OVERDUE = Duration.ofSeconds(2);

    private final LocalRegion<?> region;
    private final WorkerType<?> type;
    private final int slot;
    private final WorkerNode node;
    private final Executor owner;
    private final SlotCandidate candidate;
    private final long marginNanos;
    private Duration deadline;

    /** The leadership whose start was reported, and whose stop was not. */
    private @Nullable Leadership here;

    /** That of the last run; null for a worker. */
    private @Nullable SlotCourier courier;

    private Runnable cancelWarning = () -> {};

    SlotElection(LocalRegion<?> region, int slot, WorkerNode node, LeaderElector.Context context, Executor owner) {
        this.region = region;
        this.slot = slot;
        this.node = node;
        this.owner = owner;
        type = region.type();
        deadline = Timing.bounded(type.settings().stopDeadline());
        marginNanos =
                type.settings().lifecycleSettings(context.sessions().ttl()).marginNanos();
        var entry = new LeaderElector.Candidate(type.election(slot), 0, node.name(), Bytes.of(region.value(slot)));
        candidate = new SlotCandidate(context, type.settings(), entry, this, task -> owner.execute(() -> run(task)));
    }

    /** A worker that pauses between two runs is not told to stop when its leadership ends. */
    private void run(Runnable task) {
        task.run();
        Phase phase = candidate.elector().phase();
        if (here != null && phase != Phase.WORKING && phase != Phase.RESTING) {
            stop("this node has ceased to lead before the worker started again");
        }
    }

    void begin() {
        candidate.begin();
    }

    void leave(String why, CompletableFuture<Void> left) {
        run(() -> candidate.leave(why, left));
    }

    void resign(LeaderElector.Resign resignation) {
        run(() -> candidate.elector().resign(resignation));
    }

    /** Returns for how long a reminder or a stored message of the slot has been waiting. */
    long tick() {
        return courier == null ? 0 : courier.tick();
    }

    /** This node stops, and interrupts its actors after this time. */
    void cutDeadline(Duration within) {
        deadline = within.compareTo(deadline) < 0 ? within : deadline;
    }

    /** The actors of a run have ended. */
    void stopped(SlotRun ended) {
        cancelWarning.run();
        if (ended.courier != null) {
            ended.courier.ended();
        }
        if (ended.hasHandled && region.hasBacklog(slot)) {
            // One bad message among many must not slow the others down more and more.
            candidate.elector().progressed();
        }
        run(candidate.elector()::ended);
    }

    @Override
    public void start(Leadership leadership) {
        boolean again = here != null;
        here = leadership;
        if (!again) {
            log("worker started: worker={} token={}", type.nameOf(slot), leadership.epoch());
            region.reports().tell(new WorkerEvent.Started(type.nameOf(slot), leadership.epoch()));
        }
        SlotRun run = new SlotRun(region, slot, leadership);
        courier = type.isEntities() ? new SlotCourier(run, node, owner) : null;
        run.courier = courier;
        region.startSlot(run, again);
        if (courier != null) {
            courier.start();
        }
    }

    @Override
    public void stop(String why) {
        Leadership leadership = here;
        if (leadership == null) {
            return;
        }
        here = null;
        if (courier != null) {
            courier.close();
        }
        log("worker stopping: worker={} token={} reason={}", type.nameOf(slot), leadership.epoch(), why);
        region.reports().tell(new WorkerEvent.Stopped(type.nameOf(slot), leadership.epoch(), why));
        long validNanos = Math.max(0, leadership.validUntilNanos() - node.nowNanos());
        Duration within =
                validNanos <= marginNanos && validNanos < deadline.toNanos() ? Duration.ofNanos(validNanos) : deadline;
        region.stopSlot(slot, within);
        cancelWarning.run();
        cancelWarning = node.timing().after(within.plus(OVERDUE), () -> owner.execute(this::warnIfStillRuns));
    }

    private void warnIfStillRuns() {
        List<String> ids = here == null ? region.someIds(slot, 3) : List.of();
        if (!ids.isEmpty()) {
            LOG.warn(
                    "slot cannot move until its actors have stopped: {}={} slot={} ids={}",
                    type.label(),
                    type.name(),
                    slot,
                    ShownText.one(String.join(", ", ids)));
        }
    }

    /** Entities have too many slots for a line each. */
    private void log(String format, Object... values) {
        if (type.isEntities()) {
            LOG.debug(format, values);
        } else {
            LOG.info(format, values);
        }
    }

    @Override
    public void halt() {
        region.haltSlot(slot);
    }

    @Override
    public void left() {
        candidate.left();
    }
}
