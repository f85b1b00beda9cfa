package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.consensus.wire.Packet;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a log for which the store has no room from the node that {@linkplain Parking offers} it to
 * one that runs its group. The offer may be taken back meanwhile, so the copy stays apart from the
 * node's logs until the store names its replica. A node that has stopped has left its log in a
 * backup, if it has an arbiter. Only the node's actor uses it.
 */
final class LogHandover {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    /** The parts of a log are freed when nobody has asked for one for so long. */
    private static final Duration KEPT = Duration.ofSeconds(30);

    private static final Duration FIRST_ANSWER = Duration.ofSeconds(2);

    /** A log that this node offers. */
    private final class Own {

        private final String name;
        private final Parking.Log log;
        private @Nullable CompletableFuture<State> reading;
        private boolean isAsked;

        Own(String name, Parking.Log log) {
            this.name = name;
            this.log = log;
        }

        /** Returns the answer for part 0, for which the log is not read. */
        byte[] size() {
            CompletableFuture<State> read = reading;
            return read == null || !read.isDone() || read.isCompletedExceptionally()
                    ? new byte[0]
                    : ByteBuffer.allocate(Long.BYTES)
                            .putLong(read.join().parts().bytes())
                            .array();
        }

        byte[] part(long number) {
            isAsked = true;
            CompletableFuture<State> read = reading;
            if (read == null) {
                CompletionStage<State> begun = groups.withLog(name, () -> logs.read(name, null));
                begun.whenComplete((state, failure) -> freeLater(state));
                read = begun.toCompletableFuture();
                reading = read;
            }
            return read.isDone() ? OfferedLog.answer(read.join(), number) : new byte[0];
        }

        private void freeLater(@Nullable State state) {
            isAsked = false;
            if (state != null) {
                groups.after(KEPT, () -> {
                    if (isAsked) {
                        freeLater(state);
                    } else {
                        state.parts().clear();
                        reading = null;
                    }
                });
            }
        }
    }

    private final ReplicaHost host;
    private final ApplicationGroups groups;
    private final GroupLogs logs;
    private final Executor actor;
    private final BackupSearches searches;

    /** By the ids of their groups. */
    private final Map<Long, Own> offered = new TreeMap<>();

    /** The groups whose logs end with this node, and are neither given nor offered yet. */
    private final Set<String> owed = new TreeSet<>();

    /** Their logs, unless an offer is under way. */
    private final Map<String, State> unoffered = new TreeMap<>();

    /** By the names of the groups: the logs whose nodes have not answered. */
    private final Map<String, Map<Parking.Log, BackupPlace.Wanted>> sought = new TreeMap<>();

    /** By the endpoints of the nodes from which logs are being copied. */
    private final Map<String, OfferedLog.Line> lines = new HashMap<>();

    private record Giving(State state, CompletionStage<Boolean> isDone) {}

    /** By the names of the groups: the attempts to give a log that are under way. */
    private final Map<String, Giving> givings = new HashMap<>();

    /** The line to the store. */
    final PartTurns turns;

    LogHandover(ReplicaHost host, ApplicationGroups groups, GroupLogs logs, Executor actor, Executor aside) {
        this.host = host;
        this.groups = groups;
        this.logs = logs;
        this.actor = actor;
        searches = new BackupSearches(logs, actor, aside);
        turns = new PartTurns(groups::nowNanos);
    }

    /**
     * Offers the log of a replica that acknowledges nothing more.
     *
     * @param isKept whether the caller keeps the parts. Otherwise they are read again when needed
     */
    CompletionStage<ParkedGroup> offer(State state, boolean isKept) {
        String name = state.group();
        Parking.Log log = state.log();
        Parking.Offer offer = new Parking.Offer(host.self(log.replica()).endpoint(), log);
        Own own = new Own(name, log);
        own.reading = isKept ? CompletableFuture.completedFuture(state) : null;
        offered.merge(GroupId.of(name), own, (old, next) -> !isKept && old.log.equals(log) ? old : next);
        // Only an existing key lets the next start fence an offer that is still under way.
        return groups.inStore(name)
                .thenCompose(found -> found.revision() == 0
                        ? found.set(groups.kv(), found.parking())
                        : CompletableFuture.completedStage(found))
                .thenCompose(found ->
                        found.parking().lacks(log) && !found.parking().offers().contains(offer)
                                ? found.set(groups.kv(), found.parking().with(offer))
                                : CompletableFuture.completedStage(found))
                .thenApplyAsync(
                        now -> {
                            if (now.parking().offers().contains(offer)
                                    || now.parking().given().contains(log.replica())) {
                                owed.remove(name);
                            }
                            return now;
                        },
                        actor);
    }

    /** Notes a log of a node that stops, until it is given or offered. */
    CompletableFuture<?> owes(String name, CompletionStage<?> given) {
        owed.add(name);
        return given.thenRunAsync(() -> owed.remove(name), actor).toCompletableFuture();
    }

    /** Gives a log unless the store has it. Completes in the actor, with whether it has it now. */
    CompletionStage<Boolean> give(State state, Function<Throwable, CompletionStage<Boolean>> failed) {
        String name = state.group();
        Kv kv = groups.kv();
        CompletionStage<Boolean> isDone = groups.inStore(name)
                .thenCompose(found -> !found.parking().lacks(state.log())
                        ? CompletableFuture.completedStage(true)
                        : found.give(kv, state, turns).thenApply(LogHandover::given))
                .exceptionallyComposeAsync(failure -> failed.apply(GroupClient.causeOf(failure)), actor)
                .whenCompleteAsync((done, failure) -> givings.remove(name), actor);
        givings.put(name, new Giving(state, isDone));
        return isDone;
    }

    private static boolean given(ParkedGroup now) {
        if (now.parking().isParked()) {
            LOG.info("group parked in the store, until a node runs it: group={}", now.name());
        } else {
            LOG.info("the store keeps this log until most voters have given theirs: group={}", now.name());
        }
        return true;
    }

    boolean isGiving(String name) {
        return givings.containsKey(name);
    }

    /** A node that stops lets an attempt go on, and begins another only if that fails. */
    CompletionStage<Boolean> giveLast(String name, Supplier<CompletionStage<Boolean>> start) {
        Giving begun = givings.get(name);
        if (begun == null) {
            return start.get();
        }
        gives(begun.state());
        return begun.isDone()
                .handleAsync((isDone, failure) -> failure == null && isDone, actor)
                .thenCompose(isDone -> isDone ? CompletableFuture.completedStage(true) : start.get());
    }

    /** Keeps such a log for {@link #offerOwed}, while the store gets it. */
    void gives(State last) {
        unoffered.put(last.group(), last);
    }

    /** The platform may end this node before the store has those logs, and no backup has them. */
    void warnOfOwed() {
        if (!owed.isEmpty()) {
            LOG.error(
                    "groups may end with the files of this node, as the store still lacks their logs: groups={}", owed);
        }
    }

    /** Offers the logs that the store is too slow to take. Returns whether it has all offers. */
    boolean offerOwed() {
        for (String name : List.copyOf(owed)) {
            State last = unoffered.remove(name);
            if (last != null) {
                turns.waitFor(offer(last, true)).whenCompleteAsync((now, failure) -> gives(last), actor);
            }
        }
        return owed.isEmpty();
    }

    Set<String> owed() {
        return owed;
    }

    boolean offers(long group) {
        return !offered.isEmpty() && offered.containsKey(group);
    }

    /** The log is about to be opened. */
    void withdraw(String name) {
        offered.remove(GroupId.of(name));
    }

    /** Answers a request to a group that does not run here. */
    Response answer(Packet.Ask ask) {
        Own own = offered.get(ask.group());
        long id = ask.request().id();
        if (own == null || !(ask.request() instanceof Request.CopyState copy) || copy.index() != own.log.replica()) {
            return new Response.NotLeader(id, 0, "");
        }
        try {
            return new Response.Done(id, 0, 0, copy.offset() == 0 ? own.size() : own.part(copy.offset()));
        } catch (CompletionException | UncheckedIOException | IndexOutOfBoundsException | ArithmeticException e) {
            // The parts are freed and read again, however often the other node asks.
            offered.put(ask.group(), new Own(own.name, own.log));
            String why = e instanceof IndexOutOfBoundsException
                    ? "the log is no longer offered"
                    : String.valueOf(GroupClient.causeOf(e).getMessage());
            return new Response.Failed(id, Outcome.NOT_DONE, Reason.CHANGE_REFUSED, why, 0);
        }
    }

    /**
     * Copies one of the logs from which the group may continue, and asks the store to name the
     * copy. Completes in the actor, with whether there is a copy to {@link #settle}.
     */
    CompletionStage<Boolean> take(ParkedGroup found, BooleanSupplier isNeeded) {
        CompletionStage<Boolean> all = CompletableFuture.completedStage(false);
        sought.computeIfAbsent(found.name(), any -> new HashMap<>())
                .keySet()
                .removeIf(log -> !found.parking().isStopped(log.replica()));
        for (Parking.Offer offer : found.parking().electable()) {
            all = all.thenCompose(hasCopy -> hasCopy || !isNeeded.getAsBoolean()
                    ? CompletableFuture.completedStage(hasCopy)
                    : take(found.name(), offer, isNeeded));
        }
        return all;
    }

    /** The offer of a node that is gone stays in the store, and must not hold up other copies. */
    private CompletionStage<Boolean> take(String name, Parking.Offer offer, BooleanSupplier isNeeded) {
        long offering = offer.log().replica();
        return host.calls(name)
                .within(FIRST_ANSWER)
                .body(
                        (core, deadline, now) -> core.askAt(
                                offer.endpoint(), id -> new Request.CopyState(id, offering, 0), deadline, now),
                        done -> done.body())
                .handleAsync(
                        (first, silence) -> silence == null
                                ? copy(name, offer, first, isNeeded)
                                : copyFromBackup(name, offer.log(), silence),
                        actor)
                .thenCompose(replica -> replica)
                .thenCompose(replica -> elect(name, offer, replica).handle((done, unknown) -> true))
                .handleAsync(
                        (done, failure) -> failure == null
                                || notCopied(name, GroupClient.causeOf(failure).getMessage()),
                        actor);
    }

    /** Returns the replica of the copy, or fails with the silence of the offering node. */
    private CompletionStage<Long> copyFromBackup(String name, Parking.Log log, Throwable silence) {
        BackupPlace backups = host.inArbiter;
        if (backups == null) {
            return CompletableFuture.failedStage(silence);
        }
        BackupPlace.Wanted wanted = sought.computeIfAbsent(name, any -> new HashMap<>())
                .computeIfAbsent(
                        log, any -> new BackupPlace.Wanted(host.clusterId(), name, log, new ConcurrentSkipListSet<>()));
        return searches.find(backups, wanted)
                .thenApply(found -> found.orElseThrow(
                        () -> new IllegalStateException("no backup has it, and its node does not give it: "
                                + GroupClient.causeOf(silence).getMessage())))
                .thenComposeAsync(
                        saved -> {
                            LOG.info("copying an offered log from a backup: group={}", name);
                            return keep(name, saved.end(), saved.parts())
                                    .whenComplete(
                                            (replica, failure) -> saved.parts().clear());
                        },
                        actor);
    }

    /** Returns the replica of the copy. */
    private CompletionStage<Long> copy(String name, Parking.Offer offer, byte[] first, BooleanSupplier isNeeded) {
        Spool parts = new Spool(logs.directory().folder());
        OfferedLog.Line line = lines.computeIfAbsent(offer.endpoint(), at -> new OfferedLog.Line(at, groups::nowNanos));
        line.copies.add(parts);
        return new OfferedLog(host.calls(name), line, offer.log(), actor, isNeeded)
                .copyTo(parts, first, this::heapOfCopies)
                .whenComplete((all, failure) -> {
                    line.copies.remove(parts);
                    lines.values().removeIf(each -> each.copies.isEmpty());
                })
                .thenCompose(all -> keep(name, offer.log(), all))
                .whenComplete((replica, failure) -> parts.clear());
    }

    private long heapOfCopies() {
        return lines.values().stream()
                .flatMap(line -> line.copies.stream())
                .mapToLong(Spool::heapBytes)
                .sum();
    }

    private CompletionStage<Long> keep(String name, Parking.Log end, Spool parts) {
        long cluster = host.clusterId();
        ReplicaAddress self = host.self(host.replicaId());
        return groups.withLog(name, () -> logs.copy(name, end, parts, cluster, self));
    }

    private CompletionStage<ParkedGroup> elect(String name, Parking.Offer offer, long replica) {
        return groups.inStore(name)
                .thenCompose(now -> now.parking().electable().contains(offer)
                        ? now.set(
                                groups.kv(), now.parking().with(offer.log(), 0).takenBy(replica))
                        : CompletableFuture.completedStage(now));
    }

    private boolean notCopied(String name, @Nullable String why) {
        // Numbers would make each attempt a new reason.
        if (groups.isNews(name + " copy " + String.valueOf(why).replaceAll("[0-9]", ""))) {
            LOG.warn("the offered log of a group was not copied: group={} reason={}", name, why);
        }
        return false;
    }

    /**
     * Makes a copy the log of its group if the store names it, and otherwise deletes it. The group
     * must not run here. Completes in the actor.
     */
    CompletionStage<Boolean> settle(String name) {
        long cluster = host.clusterId();
        return groups.withLog(name, () -> {
                    logs.directory().takeBackSound(cluster, name);
                    return logs.directory().copies().contains(name);
                })
                .thenCompose(hasCopy -> !hasCopy
                        ? CompletableFuture.completedStage(false)
                        : groups.inStore(name)
                                // A command that names the copy may be under way. It fails now.
                                .thenCompose(found -> found.set(groups.kv(), found.parking()))
                                .thenComposeAsync(
                                        now -> groups.withLog(name, () -> logs.settleCopy(name, now.parking())),
                                        actor));
    }
}
