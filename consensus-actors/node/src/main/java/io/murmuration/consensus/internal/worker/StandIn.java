package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Election;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leases;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.worker.WorkerLocation;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the places of one worker, or one type of entities, whose actors outlive their node. It is a
 * candidate that runs nothing, and leads next in each election that the node still leads. Its lease
 * ends when the actors have stopped, or when an admin revokes it. Thread-safe.
 */
final class StandIn {

    /**
     * The stand-ins of a node share this plan.
     *
     * @param session under which the node leads
     * @param ttl of the lease
     */
    record Plan(GroupClient store, Session session, Duration ttl) {}

    private enum Phase {
        ENTERING,
        KEEPING,
        LEAVING,
        OVER
    }

    private static final Logger LOG = LoggerFactory.getLogger(StandIn.class);
    private static final long RENEW_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long REPORT_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int THREADS_SHOWN = 3;
    private static final int FRAMES_SHOWN = 8;

    private final Plan plan;
    private final WorkerRuns runs;
    private final String worker;
    private final Leases leases;
    private final long begunNanos;
    private Phase phase = Phase.ENTERING;
    private long lease;
    private boolean entering;
    private boolean renewing;
    private long confirmedNanos;
    private long reportNanos;
    private String problem = "none";

    StandIn(Plan plan, WorkerRuns runs) {
        this.plan = plan;
        this.runs = runs;
        worker = runs.stats().name();
        leases = new Leases(plan.store());
        begunNanos = now();
        reportNanos = begunNanos + 2 * RENEW_NANOS;
    }

    String worker() {
        return worker;
    }

    /** Returns whether the places no longer depend on the session of the node. */
    synchronized boolean hasEntered() {
        return phase != Phase.ENTERING;
    }

    synchronized boolean isOver() {
        return phase == Phase.OVER;
    }

    /** Does what is due. To be called several times a second. */
    synchronized void look() {
        if (phase == Phase.LEAVING || phase == Phase.OVER) {
            return;
        }
        if (!entering && runs.haveEnded()) {
            leave();
            return;
        }
        if (phase == Phase.ENTERING && !entering) {
            entering = true;
            granted().thenCompose(this::enter).whenComplete(this::entered);
        }
        long now = now();
        if (lease != 0 && !renewing && now - confirmedNanos >= RENEW_NANOS) {
            renewing = true;
            leases.keepAlive(lease).whenComplete((done, failure) -> renewed(now, failure));
        }
        if (now - reportNanos >= 0) {
            reportNanos = now + REPORT_NANOS;
            report(runs.busy().threads());
        }
    }

    private CompletionStage<Long> granted() {
        long sentNanos = now();
        return lease != 0
                ? CompletableFuture.completedStage(lease)
                : leases.grant(plan.ttl()).thenApply(id -> granted(id, sentNanos));
    }

    private synchronized long granted(long id, long sentNanos) {
        lease = id;
        confirmedNanos = sentNanos;
        return id;
    }

    /** Returns whether the lease has a place. Can be repeated after a failure. */
    private CompletionStage<Boolean> enter(long id) {
        return queues().thenCompose(queues -> {
                    Set<String> entered = elections(queues, entry -> entry.session() == id);
                    return all(queues.stream()
                            .filter(entry -> isLedByNode(entry) && !entered.contains(election(entry)))
                            .map(holder -> standIn(holder, id)));
                })
                .thenCompose(done -> queues())
                .thenCompose(queues -> withdrawFromEnded(queues, id));
    }

    /** It has the holder's value, since older nodes take it for the worker. */
    private CompletionStage<?> standIn(LockEntry holder, long id) {
        return command(LockMessages.encode(
                Acquire.candidate(election(holder), WorkerLocation.STAND_IN, holder.value(), id, holder.owner())
                        .from(holder.node())));
    }

    /** While its session lives, the node leaves only the elections of actors that have ended. */
    private CompletionStage<Boolean> withdrawFromEnded(List<LockEntry> queues, long id) {
        Set<String> led = elections(queues, this::isLedByNode);
        List<LockEntry> others = queues.stream()
                .filter(entry -> entry.session() == id && !led.contains(election(entry)))
                .toList();
        if (others.isEmpty()) {
            return CompletableFuture.completedStage(!led.isEmpty());
        }
        return leases.keepAlive(plan.session().id())
                .thenCompose(lives -> all(others.stream()
                        .map(entry -> new Release(LockSpace.ELECTIONS, election(entry), id, entry.owner(), 0))
                        .map(release -> command(LockMessages.encode(release)))))
                .thenApply(done -> !led.isEmpty())
                .exceptionallyCompose(failure -> isUnknown(failure)
                        ? CompletableFuture.completedStage(true)
                        : CompletableFuture.failedStage(failure));
    }

    private synchronized void entered(Boolean hasPlace, @Nullable Throwable failure) {
        entering = false;
        if (failure != null) {
            problem = String.valueOf(GroupClient.reasonOf(failure).getMessage());
        } else if (hasPlace) {
            // Without a lease, which has expired meanwhile, it enters again.
            phase = lease == 0 ? Phase.ENTERING : Phase.KEEPING;
            problem = "none";
        } else {
            List<Thread> threads = runs.busy().threads();
            if (!threads.isEmpty()) {
                LOG.error(
                        "an actor outlives this node, which has lost its place, so a successor may run beside it:"
                                + " worker={} threads={}",
                        worker,
                        describe(threads));
            }
            revoke();
        }
    }

    private synchronized void renewed(long sentNanos, @Nullable Throwable failure) {
        renewing = false;
        if (failure == null) {
            confirmedNanos = sentNanos;
            problem = phase == Phase.KEEPING ? "none" : problem;
        } else if (!isUnknown(failure)) {
            problem = String.valueOf(GroupClient.reasonOf(failure).getMessage());
        } else if (phase == Phase.ENTERING) {
            lease = 0;
        } else if (phase == Phase.KEEPING) {
            phase = Phase.OVER;
            LOG.warn(
                    "an actor that outlived this node has lost its place for good, so a successor may run beside it:"
                            + " worker={} lease={} reason={} threads={}",
                    worker,
                    Long.toHexString(lease),
                    now() - confirmedNanos < plan.ttl().toNanos()
                            ? "the lease was revoked"
                            : "the lease has expired or was revoked",
                    describe(runs.busy().threads()));
        }
    }

    private void leave() {
        LOG.info("the actors that outlived this node have ended, and give up their place: worker={}", worker);
        revoke();
    }

    private void revoke() {
        phase = lease == 0 ? Phase.OVER : Phase.LEAVING;
        if (phase == Phase.LEAVING) {
            leases.revoke(lease).whenComplete((done, failure) -> revoked(failure));
        }
    }

    private synchronized void revoked(@Nullable Throwable failure) {
        phase = Phase.OVER;
        if (failure != null && !isUnknown(failure)) {
            LOG.warn(
                    "place not given up, it is free when its lease expires: worker={} reason={}",
                    worker,
                    GroupClient.reasonOf(failure).getMessage());
        }
    }

    private void report(List<Thread> threads) {
        LOG.warn(
                "an actor outlives this node, and keeps its place until its thread returns: worker={} seconds={}"
                        + " problem={} advice=\"end this process{}\" threads={}",
                worker,
                Duration.ofNanos(now() - begunNanos).toSeconds(),
                phase == Phase.ENTERING && problem.equals("none") ? "the store is slow" : problem,
                phase == Phase.KEEPING
                        ? ", or let a successor run beside it: murmuration lease revoke " + Long.toHexString(lease)
                        : "",
                describe(threads));
    }

    private static List<String> describe(List<Thread> threads) {
        return threads.stream()
                .limit(THREADS_SHOWN)
                .map(thread -> thread.getName() + " at "
                        + Arrays.stream(thread.getStackTrace())
                                .limit(FRAMES_SHOWN)
                                .toList())
                .toList();
    }

    private CompletionStage<List<LockEntry>> queues() {
        Kv kv = new Kv(plan.store());
        return ElectionWatch.once(kv, Election.prefix(WorkerNames.singleton(worker)))
                .thenCombine(
                        ElectionWatch.once(kv, LockKey.queue(LockSpace.ELECTIONS, WorkerNames.slots(worker))),
                        (singleton, slots) -> Stream.concat(
                                        singleton.stream(),
                                        slots.stream().filter(slot -> WorkerNames.slotOf(worker, election(slot)) >= 0))
                                .toList());
    }

    /** It needs no session: the queues show what a command that has failed did. */
    private CompletionStage<?> command(byte[] command) {
        return plan.store().ask((core, deadline, now) -> core.command(0, command, deadline, now));
    }

    private boolean isLedByNode(LockEntry entry) {
        return entry.isHeld() && entry.session() == plan.session().id();
    }

    private long now() {
        return plan.store().timing().nowNanos();
    }

    private static Set<String> elections(List<LockEntry> queues, Predicate<LockEntry> wanted) {
        return queues.stream().filter(wanted).map(StandIn::election).collect(Collectors.toSet());
    }

    private static String election(LockEntry entry) {
        return entry.names().get(0);
    }

    private static boolean isUnknown(Throwable failure) {
        return GroupClient.reasonOf(failure).reason() == Reason.UNKNOWN_SESSION;
    }

    private static CompletionStage<Void> all(Stream<CompletionStage<?>> steps) {
        return CompletableFuture.allOf(
                steps.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }
}
