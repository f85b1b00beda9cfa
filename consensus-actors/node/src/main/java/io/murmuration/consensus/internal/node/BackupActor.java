package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.raft.Role;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes scheduled backups while the store's replica on this node is the leader. A new leader
 * continues the schedule from the newest file in its folder. Runs on a dispatcher for blocking
 * work.
 */
final class BackupActor extends AbstractBehavior<BackupActor.Command> {

    sealed interface Command permits Published, Collected, Wake {}

    /** An event of the store's replica on this node. */
    record Published(GroupEvent event) implements Command {}

    /** The state to write, or why there is none. */
    record Collected(@Nullable Backup backup, @Nullable Throwable failure) implements Command {}

    enum Wake implements Command {
        TICK
    }

    /**
     * Dependencies of the actor.
     *
     * @param timeToStop that a final backup may count on; zero if this node writes none
     * @param backup returns the state of the node's replicas
     * @param replica the actor of the store's replica, with which this one stops
     * @param events receives the result of each backup that was due, on the actor's thread
     */
    record Parts(
            Duration every,
            Duration timeToStop,
            BackupPlace folder,
            Supplier<CompletionStage<Backup>> backup,
            Timing timing,
            ActorRef<RaftActor.Command> replica,
            Consumer<ReplicaHostCommand> events) {}

    private static final Logger LOG = LoggerFactory.getLogger(BackupActor.class);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMinutes(1);

    /** Between two tries of a backup for which all commands wait. */
    private static final Duration OWED_RETRY = Duration.ofSeconds(3);

    static Behavior<Command> create(Parts parts) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new BackupActor(context, timers, parts)));
    }

    private final Parts parts;
    private boolean leads;
    private boolean busy;
    private boolean isDiskFull;

    /** Such a leader cannot name a backup in the record, and so deletes no older one. */
    private boolean hasSavedWithFullDisk;

    /** Whether the last try has failed, and whether the place has been away since. */
    private boolean hasFailed;

    private boolean wasAway;

    /** Before this time, the end of an outage begins no try, as failures may be its cause. */
    private long returnNanos;

    /** Whether {@link #dueNanos} is known. */
    private boolean scheduled;

    private long dueNanos;

    /** When the last try has ended. The record names a backup only a moment later. */
    private long triedNanos;

    /** Before a backup that is awaited. Such backups take at most half of the time. */
    private long leastPauseNanos = TICK.toNanos();

    private BackupActor(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
        super(context);
        this.parts = parts;
        triedNanos = parts.timing().nowNanos() - OWED_RETRY.toNanos();
        returnNanos = triedNanos;
        context.watch(parts.replica());
        timers.startTimerWithFixedDelay(Wake.TICK, TICK);
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Published.class, this::onPublished)
                .onMessage(Collected.class, this::onCollected)
                .onMessageEquals(Wake.TICK, this::onTick)
                .onSignal(Terminated.class, ended -> Behaviors.stopped())
                .build();
    }

    private Behavior<Command> onPublished(Published published) {
        if (published.event() instanceof GroupEvent.LeaderChanged changed) {
            leads = changed.role() == Role.LEADER && changed.ready();
            scheduled &= leads;
            return parts.folder().isOwed() ? onTick() : this;
        } else if (published.event() instanceof GroupEvent.DiskFull) {
            isDiskFull = true;
        } else if (published.event() instanceof GroupEvent.DiskFreed) {
            isDiskFull = false;
            hasSavedWithFullDisk = false;
        }
        return this;
    }

    private Behavior<Command> onTick() {
        if (!leads || busy || hasSavedWithFullDisk) {
            return this;
        }
        if (!scheduled) {
            scheduled = true;
            dueNanos = parts.timing().nowNanos() + untilFirst().toNanos();
        }
        if (parts.folder().isAwaited() && dueNanos - parts.timing().nowNanos() > leastPauseNanos) {
            dueNanos = parts.timing().nowNanos() + leastPauseNanos;
        }
        long now = parts.timing().nowNanos();
        wasAway |= hasFailed && parts.folder().isAway();
        if (wasAway && !parts.folder().isAway() && now - returnNanos >= 0) {
            returnNanos = now + RETRY.toNanos();
            dueNanos = now;
        }
        if (now - dueNanos >= 0 || (parts.folder().isOwed() && now - triedNanos >= OWED_RETRY.toNanos())) {
            busy = true;
            hasFailed = false;
            wasAway = false;
            getContext().pipeToSelf(parts.backup().get(), Collected::new);
        }
        return this;
    }

    /**
     * Returns the delay before the first backup, from the age of the newest file by the wall clock.
     * A file from the future counts as new.
     */
    private Duration untilFirst() {
        try {
            Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
            Duration age = parts.folder()
                    .newest()
                    .map(newest -> Duration.between(newest, now))
                    .orElse(parts.every());
            Duration rest = parts.every().minus(age.isNegative() ? Duration.ZERO : age);
            return rest.isNegative() ? Duration.ZERO : rest;
        } catch (IOException unreadable) {
            // The first backup will report the problem.
            return Duration.ZERO;
        }
    }

    private Behavior<Command> onCollected(Collected collected) {
        busy = false;
        Backup backup = collected.backup();
        if (backup == null) {
            return failed(String.valueOf(collected.failure()));
        }
        Runnable callOff = parts.timing().after(RETRY, BackupActor::warnOfUnfinished);
        try {
            if (parts.folder().has(backup)) {
                dueNanos = parts.timing().nowNanos() + parts.every().toNanos();
                parts.events().accept(new ReplicaHostCommand.BackupIsCurrent());
                return this;
            }
            long beganNanos = parts.timing().nowNanos();
            String file = parts.folder().save(backup);
            hasSavedWithFullDisk = isDiskFull;
            long tookNanos = parts.timing().nowNanos() - beganNanos;
            leastPauseNanos = Math.max(TICK.toNanos(), tookNanos);
            warnIfSlow(Duration.ofNanos(tookNanos));
            LOG.info("backup written: file={} revision={}", file, backup.revision());
            if (!backup.head().missing().isEmpty()) {
                LOG.warn(
                        "the backup lacks groups, or their latest writes: groups={} advice=\"call run on most of the"
                                + " nodes that have their logs\"",
                        backup.head().missing());
            }
            dueNanos = parts.timing().nowNanos() + parts.every().toNanos();
            parts.events().accept(new ReplicaHostCommand.SavedBackup(new CoordinationEvent.BackedUp(file, "")));
        } catch (IOException e) {
            return failed(FileErrors.text(e));
        } catch (RuntimeException e) {
            return failed(e.toString());
        } finally {
            triedNanos = parts.timing().nowNanos();
            callOff.run();
        }
        return this;
    }

    /** A folder that hangs blocks this actor, and reports no error. */
    private static void warnOfUnfinished() {
        LOG.warn(
                "a backup is not finished yet, and no other begins: after={} advice=\"check that the backup folder"
                        + " answers\"",
                RETRY);
    }

    /** The final backup shares the time to stop with the handover, and the store may still grow. */
    private void warnIfSlow(Duration took) {
        if (!parts.timeToStop().isZero() && took.multipliedBy(2).compareTo(parts.timeToStop()) > 0) {
            LOG.warn(
                    "backups are so slow that a final one may not be finished: took={} time-to-stop={} advice=\"let the"
                            + " platform wait three times as long as a backup takes before it kills the process, and"
                            + " set murmuration.consensus.shutdown.timeout to that time\"",
                    took,
                    parts.timeToStop());
        }
    }

    private Behavior<Command> failed(String why) {
        Duration retry = parts.folder().isOwed() ? OWED_RETRY : RETRY;
        Duration wait = parts.every().compareTo(retry) < 0 ? parts.every() : retry;
        hasFailed = true;
        wasAway = parts.folder().isAway();
        triedNanos = parts.timing().nowNanos();
        dueNanos = triedNanos + wait.toNanos();
        leastPauseNanos = wait.toNanos();
        LOG.error("backup failed: next-try-in={} reason={}", wait, why);
        parts.folder().failed();
        parts.events().accept(new ReplicaHostCommand.SavedBackup(new CoordinationEvent.BackedUp("", why)));
        return this;
    }
}
