package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.testkit.history.StoreModel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a client between two restarts, and their results. Every call is recorded in the
 * history and must end there exactly once.
 */
final class ClientWorkload {

    private static final int MAX_IN_PROGRESS = 12;

    /** With so many calls of recipes in progress, they begin nothing new. */
    private static final int MAX_OF_RECIPES = 12;

    private static final long LATE_NANOS = 4 * StackPlan.CLIENT_TICK_NANOS;
    private static final long FINISH_SPACING_NANOS = 30 * StackPlan.MILLI;

    /** Lock requests have no deadline: they last as long as their session. */
    private static final long ENDLESS_NANOS = Long.MAX_VALUE / 4;

    /**
     * A call in progress.
     *
     * @param entry index in the history, -1 if not recorded
     * @param sentNanos true time
     * @param deadlineNanos on the client's clock
     */
    private record Call(Kind kind, int entry, long session, long sentNanos, long deadlineNanos) {}

    private enum Kind {
        COMMAND,
        QUERY,
        OPEN,
        KEEP_LEASE,
        LOCK,
        OTHER
    }

    private final StackCluster cluster;
    private final StackClient client;
    private final OperationGenerator operationGenerator;
    private final SplittableRandom random;
    private final Map<Long, Call> calls = new TreeMap<>();
    private final WatchLogs watches;
    private final LockRequests lockRequests;
    private final LockWorkload locks;
    private final WorkerWorkload workers;
    private final ServicesWorkload services;
    private final List<RecipeWorkload> recipes;

    ClientWorkload(StackCluster cluster, StackClient client, SplittableRandom random) {
        this.cluster = cluster;
        this.client = client;
        this.random = random;
        operationGenerator = new OperationGenerator(cluster, this, random);
        watches = new WatchLogs(cluster, client, random);
        lockRequests = new LockRequests(new LockTransport(cluster, this));
        locks = new LockWorkload(cluster, this);
        workers = new WorkerWorkload(cluster, this);
        services = new ServicesWorkload(cluster, this);
        recipes = List.of(
                new QueueWorkload(cluster, this),
                new BarrierWorkload(cluster, this),
                new LatchWorkload(cluster, this),
                new ConfigWorkload(cluster, this),
                services,
                new NumberWorkload(cluster, this));
    }

    /** Drops all calls: the process has ended, and nothing will learn of their results. */
    void end() {
        calls.clear();
        watches.end();
        locks.end();
        workers.end();
    }

    /** Starts further calls; returns the time until the next run. */
    long run(ClientCore core, long now) {
        long ofRecipes =
                calls.values().stream().filter(call -> call.kind == Kind.LOCK).count();
        if (!cluster.workIsDone() && calls.size() - ofRecipes < MAX_IN_PROGRESS) {
            operationGenerator.next(core, now);
        }
        watches.run(core, now);
        locks.run(core, now);
        workers.run();
        if (ofRecipes < MAX_OF_RECIPES) {
            recipes.forEach(RecipeWorkload::run);
        }
        long spacing =
                cluster.isCalm() ? FINISH_SPACING_NANOS : 2 * cluster.plan().spacingNanos();
        return 1 + (long) (random.nextDouble() * spacing);
    }

    /** Checks that no call has exceeded its deadline. */
    void checkDeadlines(long now) {
        for (Map.Entry<Long, Call> each : calls.entrySet()) {
            Invariant.ANSWERED_ONCE.require(
                    now - each.getValue().deadlineNanos <= LATE_NANOS,
                    () -> client + " has no response to call  " + each.getKey() + ", " + each.getValue());
        }
    }

    long deadline(long now) {
        return now + (300 + random.nextInt(3_000)) * StackPlan.MILLI;
    }

    String clientName() {
        return client.name() + "." + client.life();
    }

    StackClient client() {
        return client;
    }

    void command(ClientCore core, Txn txn, long session, long now) {
        byte[] command = StoreCodec.encode(txn);
        int entry = cluster.oracle().sendsCommand(client, new StoreModel.Transact(txn), command);
        long deadline = deadline(now);
        long call = session == 0 ? core.command(command, deadline, now) : core.command(session, command, deadline, now);
        started(call, Kind.COMMAND, entry, 0, deadline);
    }

    void compact(ClientCore core, long revision, long now) {
        long deadline = deadline(now);
        started(core.command(StoreCodec.encodeCompact(revision), deadline, now), Kind.OTHER, -1, 0, deadline);
    }

    void read(ClientCore core, Op.Range range, ReadMode mode, long now) {
        int entry = cluster.oracle().starts(client, new StoreModel.Read(range, inTrueTime(mode)));
        long deadline = deadline(now);
        started(core.query(mode, StoreCodec.encode(range), deadline, now), Kind.QUERY, entry, 0, deadline);
    }

    /** A replica measures the age of its state by its own clock, which may be slow. */
    private ReadMode inTrueTime(ReadMode mode) {
        return mode instanceof ReadMode.Stale stale
                ? new ReadMode.Stale(Duration.ofNanos(
                        (long) (stale.maxAge().toNanos() * (1 + cluster.plan().driftRatio()))))
                : mode;
    }

    long open(ClientCore core, long ttlMillis, boolean lease, long now) {
        long deadline = deadline(now);
        ClientCore.Opening opening =
                lease ? core.grantLease(0, ttlMillis, deadline, now) : core.openSession(ttlMillis, deadline, now);
        if (lease) {
            cluster.tally().add(Count.LEASES_GRANTED);
        }
        started(opening.call(), Kind.OPEN, -1, opening.session(), deadline);
        return opening.session();
    }

    void close(ClientCore core, long session, long now) {
        client.closing(session);
        long deadline = deadline(now);
        started(core.closeSession(session, deadline, now), Kind.OTHER, -1, session, deadline);
    }

    void keepLease(ClientCore core, long lease, long now) {
        long deadline = deadline(now);
        started(core.keepAlive(lease, deadline, now), Kind.KEEP_LEASE, -1, lease, deadline);
    }

    void ask(ClientCore core, LongFunction<Request> request, long now) {
        askAt("", core, request, now);
    }

    void askAt(String endpoint, ClientCore core, LongFunction<Request> request, long now) {
        long deadline = deadline(now);
        started(core.askAt(endpoint, request, deadline, now), Kind.OTHER, -1, 0, deadline);
    }

    /** Opens a session for lock requests; returns its id. */
    long openForLocks(long ttlMillis, boolean endsOnCrash, LockRequests.Reply reply) {
        long now = client.localNanos();
        long deadline = deadline(now);
        SessionOwner owner =
                StackPlan.hasFirewalls(cluster.plan().seed()) ? new SessionOwner(client.process(), endsOnCrash) : null;
        ClientCore.Opening opening = client.core().openSession(ttlMillis, owner, deadline, now);
        if (endsOnCrash) {
            client.endsOnCrash(opening.session());
        }
        started(opening.call(), Kind.LOCK, -1, 0, deadline);
        lockRequests.expect(opening.call(), reply);
        return opening.session();
    }

    /**
     * Sends a command of a lock request; returns the call, whose result {@link LockRequests} gets.
     */
    long lockCommand(long session, byte[] command) {
        long now = client.localNanos();
        long deadline = now + ENDLESS_NANOS;
        long call = client.core().command(session, command, deadline, now);
        started(call, Kind.LOCK, -1, 0, deadline);
        return call;
    }

    /** Reads the key of a lock request. The result is handled as in {@link #lockCommand}. */
    long lockQuery(byte[] question) {
        long now = client.localNanos();
        long deadline = deadline(now);
        long call = client.core().query(ReadMode.LINEARIZABLE, question, deadline, now);
        started(call, Kind.LOCK, -1, 0, deadline);
        return call;
    }

    private void started(long call, Kind kind, int entry, long session, long deadline) {
        Call other = calls.put(call, new Call(kind, entry, session, cluster.nowNanos(), deadline));
        Invariant.ANSWERED_ONCE.require(other == null, () -> client + " used the id of call " + call + " twice");
    }

    private Call ended(long call) {
        Call ended = calls.remove(call);
        if (ended == null) {
            throw new Violation(Invariant.ANSWERED_ONCE, client + " got a second response to call " + call);
        }
        return ended;
    }

    void completed(long number, Response response) {
        Call call = ended(number);
        if (call.kind == Kind.COMMAND || call.kind == Kind.QUERY) {
            answered(call, (Response.Done) response);
        } else if (call.kind == Kind.LOCK) {
            lockRequests.completed(number, response);
        } else if (call.kind == Kind.OPEN) {
            cluster.tally().add(Count.SESSIONS_OPENED);
            operationGenerator.opened(call.session, call.sentNanos);
        } else if (call.kind == Kind.KEEP_LEASE && response instanceof Response.Renewed renewed) {
            operationGenerator.kept(call.session, call.sentNanos, renewed.renewed().length > 0);
        }
    }

    private void answered(Call call, Response.Done done) {
        TxnResult result;
        try {
            result = call.kind == Kind.COMMAND
                    ? StoreCodec.decodeTxnResult(done.body())
                    : found(StoreCodec.decodeRange(done.body()));
        } catch (CoordinationException refused) {
            count(Count.NOT_DONE);
            cluster.oracle().notDone(call.entry, "rejected: " + refused.getMessage());
            return;
        }
        count(Count.ACKNOWLEDGED);
        cluster.acknowledged();
        cluster.oracle().done(call.entry, call.kind == Kind.COMMAND, result);
        operationGenerator.learned(result);
    }

    private static TxnResult found(RangeResult range) {
        return new TxnResult(
                range.revision(), true, List.of(new OpResult.Found(range.entries(), range.count(), range.more())));
    }

    void failed(long number, CoordinationException why) {
        Call call = ended(number);
        count(why.outcome() == Outcome.NOT_DONE ? Count.NOT_DONE : Count.UNKNOWN);
        if (cluster.isNoted()) {
            cluster.note(client.name(), "call " + number + " failed: " + why.outcome() + " " + why.getMessage());
        }
        if (call.kind == Kind.LOCK) {
            lockRequests.failed(number, why);
        }
        if (call.entry < 0) {
            return;
        }
        if (why.outcome() == Outcome.NOT_DONE) {
            cluster.oracle().notDone(call.entry, "call " + number + ": " + why.getMessage());
        } else {
            Invariant.TRUE_OUTCOME.require(
                    why.reason() != Reason.MACHINE, () -> client + " got an error that the store does not have");
            cluster.oracle().unknown(call.entry);
        }
    }

    void session(long session, SessionState state) {
        if (state == SessionState.LOST) {
            operationGenerator.lost(session);
            locks.lost(session);
            workers.lost(session);
            recipes.forEach(recipe -> recipe.lost(session));
        }
    }

    void watched(long watch, List<WatchEvent> events) {
        if (!lockRequests.watched(watch, events)) {
            watches.watched(watch, events);
        }
    }

    LockRequests lockRequests() {
        return lockRequests;
    }

    LockWorkload locks() {
        return locks;
    }

    ServicesWorkload services() {
        return services;
    }

    List<RecipeWorkload> recipes() {
        return recipes;
    }

    WorkerWorkload workers() {
        return workers;
    }

    WatchLogs watches() {
        return watches;
    }

    OperationGenerator operationGenerator() {
        return operationGenerator;
    }

    int inProgress() {
        return calls.size();
    }

    @Nullable
    String oldest() {
        return calls.isEmpty() ? null : calls.values().iterator().next().toString();
    }

    private void count(Count kind) {
        cluster.tally().add(kind);
    }

    /** Returns the latest entry found for this key, or null. */
    static @Nullable KeyValue entry(List<KeyValue> entries, Bytes key) {
        for (KeyValue each : entries) {
            if (each.key().equals(key)) {
                return each;
            }
        }
        return null;
    }
}
