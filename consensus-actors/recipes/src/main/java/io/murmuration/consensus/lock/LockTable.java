package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Holding;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All queues of a store. It holds no state that cannot be rebuilt from the store's keys.
 *
 * <p>Each call is one command. Its changes, including grants to others, belong to one revision and
 * change each key at most once. Requests are granted in the order in which they arrived, candidates
 * of an election by priority first. A request for several locks is granted when it is the next one
 * in all their queues. It joined all queues at the same revision, so the oldest waiting request
 * never waits for another waiting one, and waiting requests cannot deadlock. Owners that hold one
 * lock and wait for another can: {@link #deadlocks} finds them.
 *
 * <p>A path of a tree has a queue too, but {@link TreeIndex} decides which of its requests are
 * granted. While the {@linkplain LockKey#whole queue without a name} is closed, no request of its
 * space is granted.
 *
 * <p>Rejected commands throw {@link CoordinationException} and change nothing. The response is kept
 * with the client's session, and its length is part of the state hash, so the messages must be the
 * same in all releases. Those of {@link LockValidation} may change: invalid commands never get into
 * the log.
 */
public final class LockTable {

    /** Maximum number of requests for one name. */
    public static final int MAX_REQUESTS = 100_000;

    /** Maximum number of paths that one owner holds or waits for in one tree. */
    public static final int MAX_PATHS = 1_000;

    private static final int MAX_TIMES = 1_000_000;

    private final KeyStore store;
    private final TreeMap<Bytes, LockQueue> queues = new TreeMap<>();
    private final TreeMap<Long, TreeSet<Bytes>> due = new TreeMap<>();
    private final WaitIndex waits = new WaitIndex();
    private final TreeIndex trees = new TreeIndex();

    /** The log times at which the closed queues of locks open, and the same for elections. */
    private final TreeMap<Long, Integer> closedLocks = new TreeMap<>();

    private final TreeMap<Long, Integer> closedElections = new TreeMap<>();

    /** Restores the queues from their keys. */
    public LockTable(KeyStore store) {
        this.store = store;
        for (LockSpace space : LockKey.SPACES) {
            store.all(KeyRange.prefix(space.prefix())).forEach(this::restore);
        }
    }

    private void restore(KeyValue entry) {
        Bytes queue = LockKey.queueOf(entry.key());
        if (LockKey.isDelay(entry.key())) {
            closed(queue, LockCodec.delay(entry));
        } else {
            track(queue, entry.key(), LockCodec.decode(entry));
        }
    }

    /** Describes a request that is held, of which this is a key. */
    public Holding describe(Bytes key, LockEntry entry) {
        LockQueue found = queues.get(LockKey.queueOf(key));
        LockEntry next = found == null || entry.space() == LockSpace.TREES ? null : found.next();
        LockKey parsed = LockKey.of(key);
        String name = "'" + (parsed == null ? "" : parsed.name()) + "'";
        String what = entry.space() == LockSpace.ELECTIONS
                ? "the leadership of " + name
                : entry.space().word() + " " + name;
        return new Holding(what, entry.node(), entry.token(), next == null ? "" : next.node());
    }

    /** Says whether a lock, shared lock, permit or leadership is held under this token. */
    public boolean holds(Bytes queue, long token) {
        LockQueue found = queues.get(queue);
        return found != null && found.isHeldUnder(token);
    }

    /** Returns a search for circles among the owners, which changes nothing. */
    DeadlockSearch deadlocks() {
        return new DeadlockSearch(waits, trees);
    }

    /** Returns the cost of all searches so far, in the units of the store's effort. */
    public long effort() {
        return waits.effort() + trees.effort();
    }

    /**
     * Grants the request or adds it to the queue. If it does not wait and the lock is not free,
     * nothing changes.
     */
    public Grant acquire(Applied at, Acquire request) {
        LockValidation.check(request);
        if (!store.isLive(request.session())) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.UNKNOWN_SESSION,
                    "session " + Long.toHexString(request.session()) + " has ended or never was: open one, then ask",
                    request.session());
        }
        List<Bytes> wanted = queuesOf(request.space(), request.names());
        LockEntry mine = ownRequest(request, wanted);
        if (mine != null) {
            return acquireAgain(at, request, mine);
        }
        long ticket = store.revision() + 1;
        LockEntry entry = LockEntry.waiting(request, ticket, at);
        if (request.space() == LockSpace.TREES) {
            checkPaths(entry);
            entry = trees.placed(entry);
        }
        boolean free = !isQuiet(request.space());
        for (Bytes queue : wanted) {
            free &= isFree(queue, entry);
        }
        if (!free && !request.waits()) {
            return notGranted(at);
        }
        if (free) {
            entry = entry.granted(ticket, at);
        }
        reserve(wanted, entry);
        for (Bytes queue : wanted) {
            set(queue, entry);
        }
        return new Grant(ticket, ticket, entry.token(), 1, at.logNanos());
    }

    private void checkPaths(LockEntry request) {
        if (trees.ticketsOfOwner(request).size() >= MAX_PATHS) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE,
                    "the owner has asked for " + MAX_PATHS + " paths of this tree: lock a path above them instead");
        }
    }

    /** Returns the owner's existing request for one of these locks; null if there is none. */
    private @Nullable LockEntry ownRequest(Acquire request, List<Bytes> wanted) {
        for (Bytes queue : wanted) {
            LockQueue found = queues.get(queue);
            LockEntry mine = found == null ? null : found.of(request.session(), request.owner());
            if (mine != null) {
                if (!mine.isSameAs(request)) {
                    throw new CoordinationException(
                            Outcome.NOT_DONE,
                            Reason.HELD_OTHERWISE,
                            "the owner already " + (mine.isHeld() ? "has '" : "waits for '")
                                    + String.join("' and '", mine.names())
                                    + "' in another way: give that back first, or ask as another owner",
                            mine.token());
                }
                return mine;
            }
        }
        return null;
    }

    private Grant acquireAgain(Applied at, Acquire request, LockEntry mine) {
        if (!mine.isHeld() && !request.waits()) {
            return notGranted(at);
        }
        LockValidation.require(mine.count() < MAX_TIMES, "the owner has asked " + MAX_TIMES + " times: give some back");
        LockEntry again = at.level() < FeatureLevel.REPEATED_OPTIONS ? mine : withOptions(mine, request);
        setAll(again.withCount(mine.count() + 1));
        return changed(at, mine, mine.count() + 1);
    }

    /** A hold limit cannot change: the owner relies on the first one, and others may too. */
    private LockEntry withOptions(LockEntry mine, Acquire request) {
        if (request.holdNanos() != mine.holdNanos()) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.HELD_OTHERWISE,
                    "the owner has asked for '" + String.join("' and '", mine.names())
                            + "' with another hold limit: give that back first, or ask as another owner",
                    mine.token());
        }
        LockEntry again = mine.withOptionsOf(request);
        if (again.value().size() > mine.value().size()) {
            store.reserve(0, again.value().size() - mine.value().size());
        }
        return again;
    }

    /** Checks that the request can join this queue; says whether it can be granted at once. */
    private boolean isFree(Bytes queue, LockEntry request) {
        LockQueue found = queues.get(queue);
        if (found != null) {
            checkJoins(found, request);
        }
        if (request.space() == LockSpace.TREES) {
            return trees.isFree(request);
        }
        if (found == null) {
            return true;
        }
        return found.next() == null && found.admits(request);
    }

    private static void checkJoins(LockQueue found, LockEntry request) {
        LockEntry other = found.any();
        if (other != null) {
            checkSameKind(request, other);
        }
        if (found.size() >= MAX_REQUESTS) {
            throw CoordinationException.refused(
                    Reason.OVERLOADED, MAX_REQUESTS + " wait for that already: try again later");
        }
    }

    private static void checkSameKind(LockEntry request, LockEntry other) {
        boolean permits = request.mode() == LockMode.PERMITS;
        if (permits != (other.mode() == LockMode.PERMITS)) {
            throw LockValidation.malformed(
                    request.names() + " is in use as a " + (permits ? "lock" : "semaphore") + ": take another name");
        }
        if (request.limit() != other.limit()) {
            throw LockValidation.malformed("the semaphore has " + other.limit() + " permits, not " + request.limit()
                    + ": all who use it must say the same number");
        }
    }

    private void reserve(List<Bytes> wanted, LockEntry entry) {
        Bytes value = LockCodec.encode(entry);
        long bytes = 0;
        for (Bytes queue : wanted) {
            bytes += entry.keyIn(queue).size() + value.size();
        }
        store.reserve(wanted.size(), bytes);
    }

    /** Releases the lock once. The last release grants it to the next request. */
    public Grant release(Applied at, Release request) {
        LockValidation.check(request);
        Bytes queue = LockKey.queue(request.space(), request.name());
        LockEntry mine = mine(queue, request);
        if (mine.count() > 1) {
            setAll(mine.withCount(mine.count() - 1));
            return changed(at, mine, mine.count() - 1);
        }
        TreeSet<Bytes> touched = new TreeSet<>(queuesOf(mine.space(), mine.names()));
        for (Bytes each : touched) {
            clear(each, mine.keyIn(each));
        }
        advance(touched, at);
        return new Grant(store.revision() + 1, 0, 0, 0, at.logNanos());
    }

    /** Changes the value of a candidate or leader. */
    public Grant proclaim(Applied at, Proclaim request) {
        LockValidation.check(request);
        Bytes queue = LockKey.queue(LockSpace.ELECTIONS, request.election());
        LockEntry mine = mine(
                queue,
                new Release(
                        LockSpace.ELECTIONS, request.election(), request.session(), request.owner(), request.token()));
        store.reserve(0, request.value().size() - mine.value().size());
        setAll(mine.withValue(request.value()));
        return changed(at, mine, mine.count());
    }

    /** Returns the owner's request; rejects a client that has none. */
    private LockEntry mine(Bytes queue, Release request) {
        LockQueue found = queues.get(queue);
        LockEntry mine = found == null ? null : found.of(request.session(), request.owner());
        if (mine == null || (request.token() != 0 && mine.token() != request.token())) {
            LockEntry holder = found == null ? null : found.holder();
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.NOT_HOLDER,
                    (request.space() == LockSpace.ELECTIONS
                                    ? "the office of"
                                    : request.space().word()) + " '" + request.name()
                            + "' is not held by who asks"
                            + (request.token() == 0 ? "" : " under token " + request.token())
                            + ": " + (holder == null ? "nobody has it" : holder.holder() + " has it"),
                    holder == null ? 0 : holder.token());
        }
        return mine;
    }

    /** Releases the requests of ended sessions with the delays that they asked for. */
    public void sessionsEnded(Applied at, Collection<Bytes> keys) {
        sessionsEnded(at, keys, session -> 0);
    }

    /**
     * Releases the requests of ended sessions: deletes their keys, closes the queues of holders
     * with a delay, and grants locks to the next requests.
     *
     * @param closedNanos minimum time for which queues held by a session stay closed; 0 = only the
     *     delay that was asked for
     */
    public void sessionsEnded(Applied at, Collection<Bytes> keys, LongUnaryOperator closedNanos) {
        TreeSet<Bytes> touched = new TreeSet<>();
        TreeMap<Bytes, Long> closing = new TreeMap<>();
        for (Bytes key : keys) {
            Bytes queue = LockKey.queueOf(key);
            LockEntry gone = clear(queue, key);
            if (gone != null && gone.isHeld()) {
                long delay = Math.max(gone.delayNanos(), closedNanos.applyAsLong(gone.session()));
                if (delay > 0) {
                    closing.merge(queue, at.logNanos() + delay, Math::max);
                }
            }
            touched.add(queue);
        }
        closing.forEach((queue, until) -> close(queue, until, at));
        advance(touched, at);
    }

    /** Lets a queue grant nothing before this log time. */
    public void close(Bytes queue, long until, Applied at) {
        long before = closedUntil(queue);
        if (until > before) {
            forget(queue, before);
            closed(queue, until);
            store.put(LockKey.delay(queue), LockCodec.delay(until, at.wallMillis()), 0);
        }
    }

    private void closed(Bytes queue, long until) {
        queues.computeIfAbsent(queue, none -> new LockQueue()).close(until);
        schedule(until, LockKey.delay(queue));
        closingsOf(queue).merge(until, 1, Integer::sum);
        String path = LockKey.pathOf(queue);
        if (path != null) {
            trees.close(path);
        }
    }

    private void forget(Bytes queue, long until) {
        unschedule(until, LockKey.delay(queue));
        closingsOf(queue).computeIfPresent(until, (then, count) -> count == 1 ? null : count - 1);
    }

    private NavigableMap<Long, Integer> closingsOf(Bytes queue) {
        return queue.startsWith(LockSpace.ELECTIONS.prefix()) ? closedElections : closedLocks;
    }

    /** Returns the log time before which a queue grants nothing; 0 = it is open. */
    public long closedUntil(Bytes queue) {
        LockQueue found = queues.get(queue);
        return found == null ? 0 : found.closedUntil();
    }

    /** Returns the log time at which all queues of a space but this one are open; 0 = they are. */
    public long lastClosedUntil(LockSpace space, Bytes except) {
        long excepted = except.startsWith(space.prefix()) ? closedUntil(except) : 0;
        for (Map.Entry<Long, Integer> last :
                closingsOf(space.prefix()).descendingMap().entrySet()) {
            if (last.getKey() != excepted || last.getValue() > 1) {
                return last.getKey();
            }
        }
        return 0;
    }

    private boolean isQuiet(LockSpace space) {
        return !closingsOf(space.prefix()).isEmpty() && closedUntil(LockKey.whole(space)) != 0;
    }

    /** Visits the requests below the prefix of a space until the visitor returns false. */
    public void visit(LockSpace space, Predicate<LockEntry> visitor) {
        for (LockQueue queue : queuesIn(space.prefix()).values()) {
            if (!visit(queue.holders(), visitor) || !visit(queue.waiters(), visitor)) {
                return;
            }
        }
    }

    private static boolean visit(Collection<LockEntry> requests, Predicate<LockEntry> visitor) {
        for (LockEntry request : requests) {
            if (!visitor.test(request)) {
                return false;
            }
        }
        return true;
    }

    private SortedMap<Bytes, LockQueue> queuesIn(Bytes prefix) {
        return queues.subMap(
                prefix, Objects.requireNonNull(KeyRange.prefix(prefix).to()));
    }

    /**
     * Returns the log time at which the next hold limit or delay ends; {@link Long#MAX_VALUE} =
     * there is none.
     */
    public long dueNanos() {
        return due.isEmpty() ? Long.MAX_VALUE : due.firstKey();
    }

    /** Releases locks whose hold limit has passed, and opens queues whose delay has passed. */
    public void elapsed(Applied at) {
        TreeSet<Bytes> touched = new TreeSet<>();
        while (dueNanos() <= at.logNanos()) {
            for (Bytes key : new ArrayList<>(due.firstEntry().getValue())) {
                Bytes queue = LockKey.queueOf(key);
                touched.add(queue);
                LockQueue found = queues.get(queue);
                if (LockKey.isDelay(key) && found != null) {
                    open(queue, found, touched);
                } else {
                    clear(queue, key);
                }
            }
        }
        advance(touched, at);
    }

    /** Opens those of these queues that are closed, before their time. */
    public void open(List<Bytes> early, Applied at) {
        TreeSet<Bytes> touched = new TreeSet<>(early);
        for (Bytes queue : early) {
            LockQueue found = queues.get(queue);
            if (found != null && found.isClosed()) {
                open(queue, found, touched);
            }
        }
        advance(touched, at);
    }

    private void open(Bytes queue, LockQueue found, SortedSet<Bytes> touched) {
        if (LockKey.SPACES.stream().anyMatch(space -> LockKey.whole(space).equals(queue))) {
            touched.addAll(queuesIn(queue).keySet());
        }
        forget(queue, found.closedUntil());
        found.open();
        store.delete(LockKey.delay(queue));
        String path = LockKey.pathOf(queue);
        if (path != null) {
            trees.open(path);
        }
    }

    /** Grants all requests of these queues, and of the trees, that can be granted now. */
    private void advance(SortedSet<Bytes> touched, Applied at) {
        long token = store.revision() + 1;
        for (Bytes queue : touched) {
            LockQueue found = queues.get(queue);
            if (found != null) {
                LockEntry next = found.next();
                while (next != null && next.space() != LockSpace.TREES && !isQuiet(next.space()) && isGrantable(next)) {
                    setAll(next.granted(token, at));
                    next = found.next();
                }
                if (found.isIdle()) {
                    queues.remove(queue);
                }
            }
        }
        if (isQuiet(LockSpace.TREES)) {
            return;
        }
        for (LockEntry next = trees.nextFree(); next != null; next = trees.nextFree()) {
            setAll(next.granted(token, at));
        }
    }

    /**
     * Says whether a request is the next one in each of its queues and compatible with their
     * holders.
     */
    private boolean isGrantable(LockEntry request) {
        for (Bytes queue : queuesOf(request.space(), request.names())) {
            LockQueue found = queues.get(queue);
            LockEntry next = found == null ? null : found.next();
            if (found == null || next == null || next.ticket() != request.ticket() || !found.admits(request)) {
                return false;
            }
        }
        return true;
    }

    private static List<Bytes> queuesOf(LockSpace space, List<String> names) {
        List<Bytes> queues = new ArrayList<>(names.size());
        for (String name : names) {
            queues.add(LockKey.queue(space, name));
        }
        return queues;
    }

    private void setAll(LockEntry entry) {
        for (Bytes queue : queuesOf(entry.space(), entry.names())) {
            set(queue, entry);
        }
    }

    private void set(Bytes queue, LockEntry entry) {
        Bytes key = entry.keyIn(queue);
        track(queue, key, entry);
        store.put(key, LockCodec.encode(entry), entry.session());
    }

    private void track(Bytes queue, Bytes key, LockEntry entry) {
        LockQueue found = queues.computeIfAbsent(queue, none -> new LockQueue());
        found.put(key, entry);
        waits.changed(queue, found, key, entry, !entry.isHeld());
        schedule(entry.dueNanos(), key);
        if (entry.space() == LockSpace.TREES) {
            trees.put(entry);
        }
    }

    private @Nullable LockEntry clear(Bytes queue, Bytes key) {
        LockQueue found = queues.get(queue);
        LockEntry gone = found == null ? null : found.remove(key);
        if (found != null && gone != null) {
            waits.changed(queue, found, key, gone, false);
            unschedule(gone.dueNanos(), key);
            if (gone.space() == LockSpace.TREES) {
                trees.remove(gone);
            }
            store.delete(key);
        }
        return gone;
    }

    private void schedule(long dueNanos, Bytes key) {
        if (dueNanos != Long.MAX_VALUE) {
            due.computeIfAbsent(dueNanos, none -> new TreeSet<>()).add(key);
        }
    }

    private void unschedule(long dueNanos, Bytes key) {
        due.computeIfPresent(dueNanos, (then, keys) -> {
            keys.remove(key);
            return keys.isEmpty() ? null : keys;
        });
    }

    private Grant notGranted(Applied at) {
        return new Grant(store.revision(), 0, 0, 0, at.logNanos());
    }

    private Grant changed(Applied at, LockEntry entry, int count) {
        return new Grant(store.revision() + 1, entry.ticket(), entry.token(), count, at.logNanos());
    }
}
