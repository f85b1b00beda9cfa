package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.security.text.ShownText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the application what happens to one worker or type: its listener, the log and the figures.
 * Losses are collected, and reported together. Thread-safe.
 */
final class WorkerReports {

    private record Cause(String worker, boolean isDropped, Reason reason) {}

    private static final class Count {
        long messages;
        String lastWhy = "";
    }

    private static final Logger LOG = LoggerFactory.getLogger(WorkerReports.class);

    /** What has been due for so long is logged, once in so many ticks. */
    private static final long LATE_MILLIS = 10_000;

    private static final int WARNING_TICKS = 120;

    private final WorkerType<?> type;

    /** The listener is code of the application, so nothing of ours waits for it. */
    private final SerialExecutor listener;

    private Map<Cause, Count> unreported = new LinkedHashMap<>();
    private long dropped;
    private long unknown;
    private int unfinished;
    private String lastUnfinished = "";
    private long setAside;
    private long lateMillis;
    private String lastPostponed = "";
    private int ticksToWarning;
    private volatile EntityStats stats;

    WorkerReports(WorkerType<?> type, Executor application) {
        this.type = type;
        listener = new SerialExecutor(application);
        stats = new EntityStats(type.name(), type.slots(), 0, type.slots(), 0, 0, 0, 0, "");
    }

    void tell(WorkerEvent event) {
        listener.execute(() -> ListenerCalls.tell(type.settings().listener(), event));
    }

    synchronized void lost(int slot, Loss loss) {
        dropped += loss.isDropped() ? 1 : 0;
        unknown += loss.isDropped() ? 0 : 1;
        Count count = unreported.computeIfAbsent(
                new Cause(type.reportedAs(slot), loss.isDropped(), loss.reason()), first -> new Count());
        count.messages++;
        count.lastWhy = loss.why();
    }

    /** An actor that was told to stop has been halted. */
    synchronized void unfinished(ActorRef<?> actor) {
        unfinished++;
        lastUnfinished = HostActor.idOf(actor.path().name());
    }

    /** Takes the figures of a region. The caller has its lock. */
    synchronized void publish(Region<?, ?> region, int slotsHere, String refusal) {
        stats = new EntityStats(
                type.name(),
                type.slots(),
                slotsHere,
                region.unplacedSlots(),
                region.active(),
                region.started(),
                region.waiting(),
                dropped,
                refusal,
                unknown,
                setAside,
                Duration.ofMillis(lateMillis));
    }

    /** @param isTick whether only one tick of a repeated reminder is given up */
    void setAside(String id, String why, boolean isTick) {
        synchronized (this) {
            setAside++;
        }
        LOG.error(
                "{}: entities={} id={} reason={}",
                isTick ? "tick of a reminder left out" : "stored message set aside, see `murmuration entity dead`",
                type.name(),
                ShownText.one(id),
                ShownText.one(why));
        tell(new WorkerEvent.SetAside(type.name(), id, why));
    }

    /** Notes why a reminder or a stored message has to wait. */
    synchronized void postponed(String id, String why) {
        lastPostponed = "entity '" + id + "': " + why;
    }

    /** Takes, with each tick, for how long the oldest of them has been due. */
    synchronized void late(long millis) {
        lateMillis = millis;
        ticksToWarning = Math.max(0, ticksToWarning - 1);
        if (millis < LATE_MILLIS) {
            lastPostponed = millis == 0 ? "" : lastPostponed;
        } else if (ticksToWarning == 0) {
            ticksToWarning = WARNING_TICKS;
            LOG.warn(
                    "reminders or stored messages wait: entities={} for={} s reason={}",
                    type.name(),
                    millis / 1_000,
                    lastPostponed.isEmpty()
                            ? "their entities are slow, or many are due"
                            : ShownText.one(lastPostponed));
        }
    }

    EntityStats stats() {
        return stats;
    }

    /** Reports the losses since the last call. They add up while the listener is busy. */
    void report() {
        if (hasLosses() && listener.isIdle()) {
            listener.execute(this::reportNow);
        }
    }

    private synchronized boolean hasLosses() {
        return unfinished > 0 || !unreported.isEmpty();
    }

    /** Reports them on this thread, as the process may end before another one has. */
    void reportNow() {
        Map<Cause, Count> losses;
        synchronized (this) {
            losses = unreported;
            unreported = new LinkedHashMap<>();
            if (unfinished > 0) {
                LOG.warn(
                        "actors stopped before they had finished, and any messages that they had stashed are lost:"
                                + " {}={} count={} last={}",
                        type.label(),
                        type.name(),
                        unfinished,
                        ShownText.one(lastUnfinished));
                unfinished = 0;
            }
        }
        losses.forEach((cause, count) -> {
            LOG.warn(
                    "{}: {}={} count={} reason={}",
                    cause.isDropped() ? "messages dropped" : "messages may not have been handled",
                    type.label(),
                    cause.worker(),
                    count.messages,
                    ShownText.one(count.lastWhy));
            ListenerCalls.tell(
                    type.settings().listener(),
                    cause.isDropped()
                            ? new WorkerEvent.Dropped(cause.worker(), count.messages, count.lastWhy)
                            : new WorkerEvent.Unknown(cause.worker(), count.messages, count.lastWhy));
        });
    }

    /** Returns how many events the listener has yet to get, with those of losses. */
    int pending() {
        report();
        return listener.pending();
    }
}
