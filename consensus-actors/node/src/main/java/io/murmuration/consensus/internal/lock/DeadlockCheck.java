package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.lock.Deadlock;
import io.murmuration.consensus.lock.DeadlockQuery;
import io.murmuration.consensus.lock.OwnerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the store whether the owners of this node are in a deadlock. Belongs to the client's thread.
 *
 * <p>A circle closes in two ways: an owner that holds a lock begins to wait, or one that waits is
 * granted another lock. So only an owner that holds and waits asks, and only after these events.
 */
public final class DeadlockCheck {

    private static final Logger LOG = LoggerFactory.getLogger(DeadlockCheck.class);

    /** Most waits end before this, without a query. It is also the pause after a failed query. */
    private static final Duration DELAY = Duration.ofSeconds(1);

    /** A replica of an older release, or a user without rights, would answer the same again. */
    private static final Set<Reason> PASSING =
            Set.of(Reason.NO_QUORUM, Reason.DEADLINE, Reason.OVERLOADED, Reason.NOT_LEADER);

    /** All reads of the leader wait behind the searches that are under way, so these are few. */
    private static final int AT_ONCE = 2;

    /** With so many searches due, one is left out that could only log its deadlock. */
    private static final int MAX_SUBMITTED = 10_000;

    /** @param repeats whether it is tried again after a failure that passes */
    private record Search(DeadlockQuery query, BooleanSupplier isWanted, boolean repeats, Consumer<Deadlock> then) {}

    private final RecipeClient client;
    private final ArrayDeque<Search> due = new ArrayDeque<>();
    private int searching;
    private final Map<OwnerId, Owner> owners = new HashMap<>();

    /** The requests of an owner; kept while it has any. */
    private static final class Owner {

        final Set<LockRequest> held = new LinkedHashSet<>();
        final Set<LockRequest> waiting = new LinkedHashSet<>();

        /** Of its newest request or grant. */
        long revision;

        @Nullable
        Runnable cancelTimer;

        @Nullable
        Deadlock logged;

        boolean holdsAndWaits() {
            return !held.isEmpty() && !waiting.isEmpty();
        }
    }

    DeadlockCheck(RecipeClient client) {
        this.client = client;
    }

    private static boolean isChecked(Acquire request) {
        return request.space() != LockSpace.ELECTIONS && request.mode() != LockMode.PERMITS;
    }

    private static Stream<String> listed(Acquire request) {
        return request.names().stream().map(request.space()::listed);
    }

    /** Called when a request has joined the queue. */
    void waits(LockRequest call) {
        if (!isChecked(call.request())) {
            return;
        }
        Owner owner = owners.computeIfAbsent(call.owner(), none -> new Owner());
        owner.waiting.add(call);
        long ticket = call.acquisition().ticket();
        if (call.failsOnDeadlock() && owner.holdsAndWaits()) {
            ask(query(owner, call, ticket, ticket), () -> owner.waiting.contains(call), found -> act(owner, found));
        }
        checkLater(owner, ticket);
    }

    /** Called when a request was granted. */
    void held(LockRequest call) {
        if (isChecked(call.request())) {
            Owner owner = owners.computeIfAbsent(call.owner(), none -> new Owner());
            owner.held.add(call);
            waitsNoMore(owner, call);
            checkLater(owner, call.token());
        }
    }

    /** Called when a request neither waits nor holds any longer. */
    void forget(LockRequest call) {
        Owner owner = owners.get(call.owner());
        if (owner != null) {
            owner.held.remove(call);
            waitsNoMore(owner, call);
            if (owner.held.isEmpty() && owner.waiting.isEmpty()) {
                owners.remove(call.owner());
            }
        }
    }

    private static void waitsNoMore(Owner owner, LockRequest call) {
        owner.waiting.remove(call);
        Runnable cancel = owner.cancelTimer;
        if (cancel != null && owner.waiting.isEmpty()) {
            owner.cancelTimer = null;
            cancel.run();
        }
    }

    private void checkLater(Owner owner, long revision) {
        owner.revision = Math.max(owner.revision, revision);
        if (owner.holdsAndWaits() && owner.cancelTimer == null) {
            owner.cancelTimer = client.runAfter(DELAY, () -> {
                owner.cancelTimer = null;
                if (owner.holdsAndWaits()) {
                    DeadlockQuery query = query(owner, owner.waiting.iterator().next(), 0, owner.revision);
                    ask(query, owner::holdsAndWaits, found -> act(owner, found));
                }
            });
        }
    }

    /** Logs a deadlock once, and fails the owner's request in it if that is to fail. */
    private void act(Owner owner, Deadlock found) {
        if (!found.equals(owner.logged)) {
            owner.logged = found;
            log(found);
        }
        long ticket = found.steps().isEmpty() ? 0 : found.steps().get(0).ticket();
        for (LockRequest call : List.copyOf(owner.waiting)) {
            if (call.failsOnDeadlock() && call.acquisition().ticket() == ticket) {
                call.withdraw(CoordinationException.refused(
                        Reason.DEADLOCK,
                        call.request().space().word() + " '"
                                + String.join("' and '", call.request().names())
                                + "' was not acquired: release the locks of this owner, then try again; deadlock: "
                                + found.describe()));
                // Its other requests may be in circles of their own.
                checkLater(owner, 0);
            }
        }
    }

    private static void log(Deadlock found) {
        LOG.warn(
                "deadlock: circle={} advice=acquire locks in the same order everywhere, or together:"
                        + " names with Locks.all, paths of a tree with one path above them",
                found.describe());
    }

    /** Checks a request of an application that waits by itself, which has joined the queue. */
    public void submitted(Acquire request, long ticket) {
        if (isChecked(request)) {
            DeadlockQuery query = new DeadlockQuery(
                    request.session(),
                    request.owner(),
                    ticket,
                    ticket,
                    listed(request).toList());
            client.runAfter(DELAY, () -> {
                if (due.size() < MAX_SUBMITTED) {
                    due.add(new Search(query, () -> true, false, DeadlockCheck::log));
                    askNext();
                }
            });
        }
    }

    /** Returns the deadlock that a request waits in; fails if the store does not answer at once. */
    public CompletionStage<Optional<Deadlock>> of(@Nullable LockRequest call) {
        Owner owner = call == null ? null : owners.get(call.owner());
        if (call == null || owner == null || owner.held.isEmpty() || !owner.waiting.contains(call)) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return find(
                client.groupClient().within(HolderSearch.PATIENCE),
                query(owner, call, call.acquisition().ticket(), Long.MAX_VALUE));
    }

    /** Returns a query that shows the owner's own locks, which its user has the right to. */
    private static DeadlockQuery query(Owner owner, LockRequest first, long ticket, long revision) {
        List<String> own = Stream.concat(Stream.of(first), Stream.concat(owner.held.stream(), owner.waiting.stream()))
                .flatMap(call -> listed(call.request()))
                .distinct()
                .limit(DeadlockQuery.MAX_SHOWN)
                .toList();
        return new DeadlockQuery(first.request().session(), first.request().owner(), ticket, revision, own);
    }

    private void ask(DeadlockQuery query, BooleanSupplier isWanted, Consumer<Deadlock> then) {
        due.add(new Search(query, isWanted, true, then));
        askNext();
    }

    private void askNext() {
        while (searching < AT_ONCE && !due.isEmpty()) {
            Search search = due.remove();
            if (search.isWanted().getAsBoolean()) {
                searching++;
                find(client.groupClient(), search.query())
                        .whenComplete((found, failure) -> client.run(() -> ended(search, found, failure)));
            }
        }
    }

    private void ended(Search search, Optional<Deadlock> found, @Nullable Throwable failure) {
        searching--;
        askNext();
        if (failure == null) {
            found.ifPresent(search.then());
        } else if (search.repeats()
                && PASSING.contains(GroupClient.reasonOf(failure).reason())) {
            client.runAfter(DELAY, () -> ask(search.query(), search.isWanted(), search.then()));
        }
    }

    /** Asks again for the names of other locks, if the circle has any. The user may be refused. */
    private static CompletionStage<Optional<Deadlock>> find(GroupClient client, DeadlockQuery query) {
        return first(client, query).thenCompose(found -> {
            if (found.isEmpty() || found.get().steps().size() == found.get().length()) {
                return CompletableFuture.completedStage(found);
            }
            return first(client, query.showingAll()).exceptionally(refused -> found);
        });
    }

    private static CompletionStage<Optional<Deadlock>> first(GroupClient client, DeadlockQuery query) {
        return send(client, query).thenApply(found -> found.deadlocks().stream().findFirst());
    }

    /** Sends a query. Thread-safe. */
    public static CompletionStage<Deadlock.Found> send(GroupClient client, DeadlockQuery query) {
        return client.query(ReadMode.LINEARIZABLE, query::encode, DeadlockQuery::decode);
    }
}
