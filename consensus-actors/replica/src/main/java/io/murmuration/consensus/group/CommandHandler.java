package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.AsUser;
import io.murmuration.consensus.exchange.Request.CloseSession;
import io.murmuration.consensus.exchange.Request.Command;
import io.murmuration.consensus.exchange.Request.OpenSession;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.Assessment;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.Proposal;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands, all of a turn as one proposal, and returns their answers after they are
 * applied. Commands wait while a new leader is not ready, and while leadership is being
 * transferred.
 *
 * <p>If this replica loses its leadership, waiting clients are told that the command may or may not
 * have been done. They can retry it with the same session and sequence.
 */
final class CommandHandler {

    private static final int PLACES_FOR_SESSIONS = 64;

    private static final int MAX_QUEUED = 65_536;
    private static final int SESSION_BODY_BYTES = 9;
    private static final byte[] NOTHING = {};

    /** Log time is recorded after so long without an entry, if the state machine waits for it. */
    private static final long TIME_RECORDED_NANOS = Duration.ofMinutes(1).toNanos();

    private final ReplicaContext context;
    private final SessionHandler sessions;
    private final WriteAdmission quota;
    private final CommandPermits permits;
    private final Proposals proposals = new Proposals();
    private final List<byte[]> payloads = new ArrayList<>();

    /** The number of a request is the most by which it makes the state grow. */
    private final RequestQueue queue = new RequestQueue(1_024);

    private long queuedBytes;

    /** Index of the last entry that was proposed to advance log time; 0 = none. */
    private long timeIndex;

    CommandHandler(ReplicaContext context, SessionHandler sessions, WriteAdmission quota) {
        this.context = context;
        this.sessions = sessions;
        this.quota = quota;
        permits = new CommandPermits(context);
    }

    void take(long origin, Request request, long arrivedNanos) {
        if (!context.serves()) {
            context.redirectToLeader(origin, request.id());
            return;
        }
        if (!context.isReady() && (request instanceof AsUser || isAboveLevel(request))) {
            // The level may have been raised in an earlier term, by an entry that is not applied
            // yet. The same is true of the rights of users.
            context.redirectToLeader(origin, request.id());
            return;
        }
        // A retry takes over the entry that is already in the log. Otherwise the retries of
        // impatient clients would add to the load of a leader that is slow already.
        if (innerOf(request) instanceof Command again
                && proposals.sendAnswerTo(again.session(), again.sequence(), origin, again.id())) {
            sessions.heard(again.session(), arrivedNanos);
            return;
        }
        Refusal refusal = check(request);
        long bytes = bodyBytes(request);
        if (refusal == null
                && (queue.count() == MAX_QUEUED || (queue.count() > 0 && queuedBytes + bytes > mostQueuedBytes()))) {
            refusal = Refusal.OVERLOADED;
        }
        if (refusal != null) {
            context.refuse(origin, request.id(), refusal);
            return;
        }
        sessions.heard(sessionOf(request), arrivedNanos);
        queue.add(origin, request, 0);
        queuedBytes += bytes;
    }

    static Request innerOf(Request request) {
        return request instanceof AsUser as ? as.request() : request;
    }

    private long mostQueuedBytes() {
        return context.settings.heap().queuedBytes();
    }

    private @Nullable Refusal check(Request whole) {
        Request request = innerOf(whole);
        if (whole instanceof AsUser && context.state.level() < FeatureLevel.RIGHTS) {
            return Refusal.aboveLevel(FeatureLevel.RIGHTS, context.state.level());
        }
        if (request instanceof Command command) {
            if (command.session() != 0 && (command.sequence() < 1 || command.ackedBelow() < 0)) {
                return Refusal.notDone(
                        Reason.MALFORMED,
                        "invalid sequence " + command.sequence() + " (acknowledged below " + command.ackedBelow()
                                + "): the sequences of a session start at 1");
            }
            if (Envelope.HEADER_BYTES + callerBytes(whole) + command.command().length
                    > context.settings.raft().flow().maxEntryBytes()) {
                return Refusal.notDone(
                        Reason.TOO_LARGE,
                        "a command of " + command.command().length + " bytes, at most "
                                + (context.settings.raft().flow().maxEntryBytes() - Envelope.HEADER_BYTES)
                                + " are possible: split it");
            }
            if (context.state.isWindowFull(command.session(), command.sequence(), command.ackedBelow())) {
                // Without an entry in the log: the client repeats it soon.
                return Refusal.WINDOW_FULL;
            }
        }
        if (request instanceof OpenSession open) {
            return checkOpening(open);
        }
        return null;
    }

    private @Nullable Refusal checkOpening(OpenSession open) {
        if (open.session() == 0) {
            return Refusal.notDone(Reason.MALFORMED, "session id 0 is reserved: use another id");
        }
        GroupSettings.Limits limits = context.settings.limits();
        long most = open.lease() ? SessionTable.MAX_LEASE_TTL_MILLIS : limits.maxTtlMillis();
        if (open.ttlMillis() < limits.minTtlMillis() || open.ttlMillis() > most) {
            return Refusal.notDone(
                    Reason.MALFORMED,
                    "TTL of " + open.ttlMillis() + " ms is out of range: it must be " + limits.minTtlMillis() + " to "
                            + most + " ms");
        }
        if (open.lease() && !hasRoomForLease(open.session())) {
            return Refusal.SESSIONS_FULL;
        }
        return isAboveLevel(open) ? Refusal.aboveLevel(FeatureLevel.ETCD, context.state.level()) : null;
    }

    /**
     * Leases leave the last places of the table to sessions, without which a node cannot write. Any
     * request that is under way may take a place, too.
     */
    private boolean hasRoomForLease(long id) {
        SessionTable table = context.state.sessions();
        int most = table.limits().sessions();
        int spared = Math.min(PLACES_FOR_SESSIONS, most / 1_000);
        return spared == 0 || table.isOpen(id) || table.size() + queue.count() + proposals.count() < most - spared;
    }

    private static int callerBytes(Request request) {
        return request instanceof AsUser ? Envelope.CALLER_BYTES : 0;
    }

    private boolean isAboveLevel(Request request) {
        if (innerOf(request) instanceof OpenSession open) {
            boolean isLong = open.lease() && open.ttlMillis() > SessionTable.LONG_TTL_MILLIS;
            return (isLong || open.creation() != 0) && context.state.level() < FeatureLevel.ETCD;
        }
        return innerOf(request) instanceof Command command
                && levelOf(command, context.state.levelOf(ByteBuffer.wrap(command.command()))) > context.state.level();
    }

    /** @param level that the state machine needs for it */
    private static int levelOf(Command command, int level) {
        return command.inOrder() ? Math.max(level, FeatureLevel.IN_ORDER) : level;
    }

    private static int bodyBytes(Request request) {
        return innerOf(request) instanceof Command command ? command.command().length : SESSION_BODY_BYTES;
    }

    private static long sessionOf(Request whole) {
        Request request = innerOf(whole);
        if (request instanceof Command command) {
            return command.session();
        }
        // A request to create a lease does not renew the one that has its id.
        return request instanceof OpenSession open && open.creation() == 0 ? open.session() : 0;
    }

    /** Returns whether commands wait that can be proposed now. */
    boolean hasWork() {
        return queue.count() > permits.waiting() && context.proposes() && proposals.count() < Proposals.MOST - 1;
    }

    /** Proposes the commands of this turn as one batch. Called after all inputs of the turn. */
    void propose() {
        boolean mayWait = context.gate.hasArbiter() || !context.gate.isOpen() || permits.waiting() > 0;
        if (mayWait && context.proposes() && queue.count() > 0) {
            permits.sort(queue);
            countQueuedBytes();
        }
        if (!hasWork()) {
            return;
        }
        // The quota may add one proposal.
        int most = admit(Math.min(queue.count() - permits.waiting(), Proposals.MOST - 1 - proposals.count()));
        for (int i = 0; i < most; i++) {
            payloads.add(encode(queue.request(i)));
        }
        int taken = propose(most);
        quota.afterBatch();
        payloads.clear();
        queue.remove(0, taken);
        permits.proposed();
        countQueuedBytes();
    }

    /** Returns for how long holders may rely on what is applied or proposed. */
    QuietTimes reliance() {
        return permits.reliance();
    }

    private void countQueuedBytes() {
        queuedBytes = 0;
        for (int i = 0; i < queue.count(); i++) {
            queuedBytes += bodyBytes(queue.request(i));
        }
    }

    /**
     * Rejects those of the first {@code most} requests that are not valid or do not fit the heap.
     * Returns how many remain.
     */
    private int admit(int most) {
        long pending = proposals.growth();
        int left = 0;
        for (int i = 0; i < most; i++) {
            Request request = innerOf(queue.request(i));
            long id = queue.request(i).id();
            Growth needed = Growth.NONE;
            if (request instanceof Command command) {
                Assessment assessment =
                        context.state.machine().assess(ByteBuffer.wrap(command.command()), quota.isOverfull());
                Refusal refusal = refusalOf(command, assessment);
                if (refusal != null) {
                    context.refuse(queue.origin(i), id, refusal);
                    continue;
                }
                needed = assessment.growth();
            }
            long growth = quota.growth(request, needed, pending);
            if (growth < 0) {
                context.respond(
                        queue.origin(i), quota.refusal(growth, request, needed).of(id, quota.takenBytes()));
                continue;
            }
            pending += growth;
            queue.copy(i, left++, growth);
        }
        queue.remove(left, most);
        quota.beforeBatch(this, pending);
        return left;
    }

    private @Nullable Refusal refusalOf(Command command, Assessment assessment) {
        String why = assessment.refusal();
        if (why != null) {
            return Refusal.notDone(Reason.MALFORMED, why);
        }
        // A replica of an older release could not apply the command, and would stop.
        int level = levelOf(command, assessment.level());
        return level > context.state.level() ? Refusal.aboveLevel(level, context.state.level()) : null;
    }

    /** Proposes the first {@code most} requests. Returns how many of them leave the queue. */
    private int propose(int most) {
        int from = 0;
        int batch = most;
        while (from < most) {
            batch = Math.min(batch, most - from);
            long index = context.raft().lastIndex();
            Proposal result = context.raft().propose(payloads.subList(from, from + batch));
            if (result == Proposal.ACCEPTED) {
                for (int i = 0; i < batch; i++) {
                    int place = from + i;
                    Request request = queue.request(place);
                    proposals.add(++index, queue.origin(place), request.id(), queue.number(place));
                    if (innerOf(request) instanceof Command command) {
                        proposals.name(command.session(), command.sequence());
                    }
                }
                from += batch;
            } else if (result == Proposal.TOO_MUCH_UNCOMMITTED && batch > 1) {
                // The core accepts a batch whole or not at all, and a part of this one may still
                // fit.
                batch /= 2;
            } else if (result == Proposal.TOO_MUCH_UNCOMMITTED) {
                for (; from < most; from++) {
                    context.refuse(queue.origin(from), queue.request(from).id(), Refusal.OVERLOADED);
                }
            } else {
                // Leadership is being transferred: the requests wait for the outcome.
                return from;
            }
        }
        return from;
    }

    private byte[] encode(Request request) {
        if (request instanceof AsUser as) {
            return Envelope.asUser(as.caller(), encode(as.request()));
        }
        if (request instanceof Command command) {
            return Envelope.name(
                    dated(command.inOrder() ? Envelope.COMMAND_IN_ORDER : Envelope.COMMAND, command.command()),
                    command.session(),
                    command.sequence(),
                    command.ackedBelow());
        }
        if (request instanceof OpenSession open && open.creation() != 0) {
            ByteBuffer body = ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(open.ttlMillis())
                    .putLong(open.creation());
            return Envelope.name(dated(Envelope.CREATE_LEASE, body.array()), open.session(), 0, 0);
        }
        if (request instanceof OpenSession open) {
            SessionOwner owner = open.owner();
            ByteBuffer body = ByteBuffer.allocate(SESSION_BODY_BYTES + (owner == null ? 0 : SessionOwner.BYTES))
                    .putLong(open.ttlMillis())
                    .put((byte) (open.lease() ? 1 : 0));
            if (owner != null) {
                owner.write(body);
            }
            return Envelope.name(dated(Envelope.OPEN_SESSION, body.array()), open.session(), 0, 0);
        }
        if (request instanceof CloseSession close) {
            return Envelope.name(dated(Envelope.CLOSE_SESSION, NOTHING), close.session(), 0, 0);
        }
        throw new IllegalArgumentException("not a command: " + request);
    }

    /**
     * Proposes an entry of the group itself.
     *
     * @param origin the client to answer when the entry is applied, or {@link Proposals#NO_CLIENT}
     * @return whether the entry is in the log
     */
    boolean propose(byte[] envelope, long origin, long id) {
        if (!context.proposes() || proposals.count() >= Proposals.MOST) {
            return false;
        }
        long index = context.raft().lastIndex() + 1;
        if (context.raft().propose(envelope) != Proposal.ACCEPTED) {
            return false;
        }
        proposals.add(index, origin, id);
        return true;
    }

    /**
     * Proposes an entry that advances log time if the state machine waits for it and no other entry
     * does so. Called with every tick.
     */
    void keepTime() {
        if (!context.gate.isOpen()) {
            return;
        }
        long now = context.logNanos();
        long due = context.state.machine().dueNanos();
        // A new leader continues from the last entry, so that one must not be old.
        boolean isOld = due != Long.MAX_VALUE && now - context.state.logNanos() >= TIME_RECORDED_NANOS;
        if (context.state.index() >= timeIndex
                && (due <= now || isOld)
                && propose(dated(Envelope.TIME, NOTHING), Proposals.NO_CLIENT, 0)) {
            timeIndex = context.raft().lastIndex();
        }
    }

    /** Returns an entry without session, with the current time. */
    byte[] dated(byte kind, byte[] body) {
        return Envelope.of(kind, context.logNanos(), context.wallMillis(), body);
    }

    /** An entry was applied: answers the client that waits for it. */
    void applied(Entry entry) {
        if (!proposals.isFirst(entry.index())) {
            return;
        }
        long origin = proposals.firstOrigin();
        long id = proposals.firstId();
        proposals.removeFirst();
        Caller caller = context.state.caller();
        if (caller != null && !caller.isAnonymous()) {
            context.audited(caller, context.state.audit());
        }
        Refusal refusal = context.state.refusal();
        Response answer = refusal != null ? refusal.of(id) : context.answerOf(id, context.state.answer());
        if (context.gate.isOpen() || origin == Proposals.NO_CLIENT || context.state.wasMove()) {
            context.respond(origin, answer);
        } else {
            context.gate.hold(origin, answer);
        }
    }

    /** This replica is no longer the leader: answers all waiting clients. */
    void lostLeadership() {
        timeIndex = 0;
        // The next leader may commit these entries or overwrite them, so their outcome is unknown.
        // Another command may also get the same index, and its answer must not reach these clients.
        endProposals(Refusal.LEADERSHIP_LOST);
        for (int i = 0; i < queue.count(); i++) {
            context.redirectToLeader(queue.origin(i), queue.request(i).id());
        }
        forgetQueue();
    }

    /** Rejects all requests, because this replica stops. */
    void stop() {
        endProposals(context.stoppedDuringRequest());
        for (int i = 0; i < queue.count(); i++) {
            context.refuse(queue.origin(i), queue.request(i).id(), context.stopped());
        }
        forgetQueue();
    }

    private void endProposals(Refusal refusal) {
        while (proposals.count() > 0) {
            context.refuse(proposals.firstOrigin(), proposals.firstId(), refusal);
            proposals.removeFirst();
        }
    }

    private void forgetQueue() {
        queue.clear();
        permits.forgetQueue();
        queuedBytes = 0;
    }
}
