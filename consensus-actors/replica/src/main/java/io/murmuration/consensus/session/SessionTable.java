package io.murmuration.consensus.session;

import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.SessionView;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group, the same on every replica (Raft thesis, §6.3). The table makes a
 * client's request run once while its session is open (S-1): it keeps the answer until the client
 * has acknowledged it, and a retry gets the same answer.
 *
 * <p>Only log entries change the table, so it uses no clock; the leader expires sessions with a
 * {@link SessionExpiry}. The limits are replicated state and part of the snapshot, because replicas
 * with different limits would return different answers.
 *
 * <p>Single-threaded, except for what {@link #freeze} returns.
 */
public final class SessionTable implements SessionView {

    /**
     * The limits of a table.
     *
     * @param sessions number of open sessions, leases included, from 1
     * @param window sequences of a session, counted from the first that is not acknowledged, 1 to
     *     1,048,576
     * @param sessionBytes size of the answers kept for one session, 0 to 64 MiB. Beyond it, only
     *     the fact that a request was done is kept
     * @param answerBytes size of all answers kept. Beyond it, only the fact that a request was done
     *     is kept
     * @param ended number of ids of recently ended sessions that cannot be opened again, 1 to
     *     1,048,576
     */
    public record Limits(int sessions, int window, long sessionBytes, long answerBytes, int ended) {

        public static final Limits DEFAULT = new Limits(100_000, 4_096, 4 << 20, 256 << 20, 4_096);

        public Limits {
            boolean fit = sessions >= 1
                    && (window >= 1 && window <= 1 << 20)
                    && (sessionBytes >= 0 && sessionBytes <= 64 << 20)
                    && answerBytes >= 0
                    && (ended >= 1 && ended <= 1 << 20);
            if (!fit) {
                throw new IllegalArgumentException("session limits are out of range: " + sessions + ", " + window + ", "
                        + sessionBytes + ", " + answerBytes + ", " + ended);
            }
        }
    }

    /** The result of opening a session. */
    public enum Opening {
        OPENED,
        /** The session was already open, and keeps its TTL: the request was a retry. */
        OPEN_ALREADY,
        /**
         * The session has ended and cannot be opened again: the request arrived late (S-2). Nothing
         * changed.
         */
        ENDED,
        /** The session limit is reached. Nothing changed. */
        FULL,
        /** Another request has opened a session or lease with this id. Nothing changed. */
        IN_USE
    }

    /** What the table knows about a request. */
    public enum Lookup {
        /** Not done yet. Apply it, then {@link #remember} the answer. */
        NEW,
        /** Already done; {@link #answer} returns the answer. */
        REPEATED,
        /** Already done, but the answer is no longer kept. */
        FORGOTTEN,
        /** The session is not open, or is a lease. */
        UNKNOWN_SESSION,
        /** Too far ahead of the acknowledged sequences; it must not be applied. */
        WINDOW_FULL
    }

    /** A lease with a longer TTL than this is a long one. */
    public static final long LONG_TTL_MILLIS = Duration.ofDays(1).toMillis();

    /** The longest TTL of a lease, which is that of etcd. Its nanoseconds fit 63 bits. */
    public static final long MAX_LEASE_TTL_MILLIS = 9_000_000_000_000L;

    /** An entry that renews a long lease also stands for the renewals of so long after it. */
    private static final long RENEWED_AHEAD_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Session NONE = new Session(0, 0, false, 0);

    private Limits limits;
    private IdMap<Session> sessions = new IdMap<>();
    private EndedIds ended;
    private int leases;
    private int longLeases;
    private long answerBytes;
    private long answersDropped;
    private long generation;
    private Session latest = NONE;

    /** Creates an empty table with the default limits. */
    public SessionTable() {
        this(Limits.DEFAULT);
    }

    /** Creates an empty table. The limits must be the same on all replicas. */
    public SessionTable(Limits limits) {
        this.limits = limits;
        ended = new EndedIds(limits.ended());
    }

    public Limits limits() {
        return limits;
    }

    /**
     * Opens a session or a lease.
     *
     * @param id not 0
     * @param lease whether it is a lease, which has no sequences
     */
    public Opening open(long id, long ttlMillis, boolean lease) {
        return open(id, ttlMillis, lease, null);
    }

    /** The same for a session that may have an owner. */
    public Opening open(long id, long ttlMillis, boolean lease, @Nullable SessionOwner owner) {
        return open(id, ttlMillis, lease, owner, 0);
    }

    /**
     * Opens a lease unless its id is in use. The id may be that of one that has ended.
     *
     * @param creation not 0; the same in each retry of the request, and in no other request
     */
    public Opening create(long id, long ttlMillis, long creation) {
        return open(id, ttlMillis, true, null, creation);
    }

    private Opening open(long id, long ttlMillis, boolean lease, @Nullable SessionOwner owner, long creation) {
        if (id == 0 || ttlMillis < 1) {
            throw new IllegalArgumentException(
                    "invalid session: id " + Long.toHexString(id) + ", TTL " + ttlMillis + " ms");
        }
        Session open = sessions.get(id);
        if (open != null) {
            return creation == 0 || creation == open.creation ? Opening.OPEN_ALREADY : Opening.IN_USE;
        }
        if (ended.contains(creation == 0 ? id : creation)) {
            return Opening.ENDED;
        }
        if (sessions.size() >= limits.sessions()) {
            return Opening.FULL;
        }
        Session session = new Session(id, ttlMillis, lease, generation);
        session.owner = owner;
        session.creation = creation;
        sessions.put(id, session);
        leases += lease ? 1 : 0;
        return Opening.OPENED;
    }

    /** Ends a session and discards its answers. Returns whether it was open. */
    public boolean close(long id) {
        Session session = sessions.remove(id);
        if (session == null) {
            return false;
        }
        if (latest.id == id) {
            latest = NONE;
        }
        leases -= session.lease ? 1 : 0;
        answerBytes -= session.answerBytes();
        longLeases -= session.renewedNanos == 0 ? 0 : 1;
        ended.add(session.creation == 0 ? id : session.creation);
        return true;
    }

    /** Notes that a long lease was opened or renewed at this log time. Other ids are ignored. */
    public void renew(long id, long logNanos) {
        Session session = sessions.get(id);
        if (session == null || !session.lease || session.ttlMillis <= LONG_TTL_MILLIS) {
            return;
        }
        longLeases += session.renewedNanos == 0 ? 1 : 0;
        own(session).renewedNanos = logNanos + RENEWED_AHEAD_NANOS;
        latest = NONE; // It is never a lease.
    }

    /** Returns whether this is an open lease whose renewals the table has. */
    public boolean isLong(long id) {
        Session session = sessions.get(id);
        return session != null && session.renewedNanos != 0;
    }

    /** Returns for how long a long lease has certainly not been renewed; 0 for other ids. */
    public long silentNanos(long id, long logNanos) {
        Session session = sessions.get(id);
        return session == null || session.renewedNanos == 0 ? 0 : Math.max(0, logNanos - session.renewedNanos);
    }

    /** Returns the number of open long leases. */
    public int longLeases() {
        return longLeases;
    }

    /** Ends sessions. Returns those that were open, in the given order. */
    public long[] end(long[] ids) {
        long[] open = new long[ids.length];
        int count = 0;
        for (long id : ids) {
            if (close(id)) {
                open[count++] = id;
            }
        }
        return count == ids.length ? open : Arrays.copyOf(open, count);
    }

    @Override
    public boolean isOpen(long id) {
        return sessions.get(id) != null;
    }

    /** Returns the owner of an open session; null if it has none. */
    public @Nullable SessionOwner owner(long id) {
        Session session = sessions.get(id);
        return session == null ? null : session.owner;
    }

    @Override
    public boolean isLease(long id) {
        Session session = sessions.get(id);
        return session != null && session.lease;
    }

    @Override
    public long ttlMillis(long id) {
        Session session = sessions.get(id);
        return session == null ? 0 : session.ttlMillis;
    }

    /** Returns the number of open sessions, leases included. */
    public int size() {
        return sessions.size();
    }

    /** Returns the number of open leases. */
    public int leases() {
        return leases;
    }

    /** Returns the ids of the open sessions in ascending order. They are sorted by each call. */
    public long[] ids() {
        return sessions.sortedIds();
    }

    /**
     * Starts a request from the log: discards the answers that the client has acknowledged, then
     * looks the request up.
     *
     * @param ackedBelow the client has received the answers to smaller sequences; values above
     *     {@code sequence} count as {@code sequence}
     */
    public Lookup begin(long id, long sequence, long ackedBelow) {
        Session session = sequenced(id);
        if (session == null) {
            return Lookup.UNKNOWN_SESSION;
        }
        long below = Math.min(ackedBelow, sequence);
        if (below > session.ackedBelow()) {
            session = own(session);
            answerBytes -= session.answerBytes();
            session.trim(below);
            answerBytes += session.answerBytes();
        }
        return lookUp(session, sequence);
    }

    /**
     * Returns whether a request is new, and not all before it from {@code ackedBelow} on are known
     * to be done. If a later request has acknowledged some of these, the client may have given them
     * up, so they do not count as done.
     */
    public boolean overtakes(long id, long sequence, long ackedBelow) {
        Session session = sequenced(id);
        return session != null
                && sequence >= session.ackedBelow()
                && session.answer(sequence) == null
                && (ackedBelow < session.ackedBelow() || !session.isDoneBetween(ackedBelow, sequence));
    }

    /** Looks a request up without changing anything. */
    public Lookup peek(long id, long sequence) {
        Session session = sequenced(id);
        return session == null ? Lookup.UNKNOWN_SESSION : lookUp(session, sequence);
    }

    /** Returns whether {@link #begin} would return {@link Lookup#WINDOW_FULL}. */
    public boolean isWindowFull(long id, long sequence, long ackedBelow) {
        Session session = sequenced(id);
        return session != null && sequence - Math.max(session.ackedBelow(), ackedBelow) >= limits.window();
    }

    /**
     * Returns the answer to a {@link Lookup#REPEATED} request. The array must not be changed.
     *
     * @throws IllegalStateException if the answer is not kept
     */
    @SuppressWarnings("ReferenceEquality") // DONE is a marker.
    public byte[] answer(long id, long sequence) {
        Session session = sequenced(id);
        byte[] answer = session == null ? null : session.answer(sequence);
        if (answer == null || answer == Session.DONE) {
            throw new IllegalStateException(
                    "no answer is kept for request " + sequence + " of session " + Long.toHexString(id));
        }
        return answer;
    }

    /**
     * Keeps the answer to a {@link Lookup#NEW} request.
     *
     * @param answer is not copied and must not be changed
     * @throws IllegalStateException if the request was not new
     */
    public void remember(long id, long sequence, byte[] answer) {
        Session session = sequenced(id);
        if (session == null) {
            // The request itself ended the session: a retry finds it unknown.
            return;
        }
        if (lookUp(session, sequence) != Lookup.NEW) {
            throw new IllegalStateException("request " + sequence + " of session " + Long.toHexString(id) + " was "
                    + lookUp(session, sequence));
        }
        boolean fits = session.answerBytes() + answer.length <= limits.sessionBytes()
                && answerBytes + answer.length <= limits.answerBytes();
        if (!fits) {
            answersDropped++;
        }
        own(session).remember(sequence, fits ? answer : Session.DONE);
        answerBytes += fits ? answer.length : 0;
    }

    /** Returns the size of all answers kept, in bytes. */
    public long answerBytes() {
        return answerBytes;
    }

    /**
     * Returns the number of answers that were not kept for lack of room since this table was
     * created.
     */
    public long answersDropped() {
        return answersDropped;
    }

    /**
     * Returns a snapshot of the table, which another thread may read while this one continues to
     * change the table. Costs a copy of two arrays, 16 bytes per slot. After that, each session
     * copies its answers once, when it is first changed. The reader sorts the sessions.
     */
    public Chunks freeze() {
        return freeze(false);
    }

    /** The same, with the owners of sessions if all replicas can read them. */
    public Chunks freeze(boolean withOwners) {
        generation++;
        latest = NONE;
        return new SessionSnapshot.Writer(limits, sessions.copy(), ended.oldestFirst(), withOwners);
    }

    /**
     * Starts to restore a table from a snapshot.
     *
     * @param content may be divided into other parts than {@link #freeze} returned
     * @throws IllegalArgumentException if it is damaged or of a newer release; also in each step
     */
    public static IncrementalTask<SessionTable> restoring(Chunks content) {
        return new SessionSnapshot.Reader(content);
    }

    /** Replaces the content by that of another table, which must not be used any more. */
    public void become(SessionTable restored) {
        limits = restored.limits;
        sessions = restored.sessions;
        ended = restored.ended;
        leases = restored.leases;
        longLeases = restored.longLeases;
        answerBytes = restored.answerBytes;
        answersDropped = restored.answersDropped;
        generation = restored.generation;
        latest = NONE;
    }

    /** Adds a session from a snapshot. */
    void adopt(Session session) {
        if (sessions.get(session.id) != null) {
            throw new IllegalArgumentException("session " + Long.toHexString(session.id) + " is listed twice");
        }
        sessions.put(session.id, session);
        leases += session.lease ? 1 : 0;
        longLeases += session.renewedNanos == 0 ? 0 : 1;
        answerBytes += session.answerBytes();
    }

    /** Adds the id of an ended session from a snapshot. */
    void adoptEnded(long id) {
        ended.add(id);
    }

    @SuppressWarnings("ReferenceEquality") // DONE is a marker.
    private Lookup lookUp(Session session, long sequence) {
        if (sequence < session.ackedBelow()) {
            return Lookup.FORGOTTEN;
        }
        if (sequence - session.ackedBelow() >= limits.window()) {
            return Lookup.WINDOW_FULL;
        }
        byte[] answer = session.answer(sequence);
        if (answer == null) {
            return Lookup.NEW;
        }
        return answer == Session.DONE ? Lookup.FORGOTTEN : Lookup.REPEATED;
    }

    /**
     * Returns the session, null if it is unknown or a lease. Keeps the latest one, since each
     * request looks its session up three times, and the next request often has the same session.
     */
    private @Nullable Session sequenced(long id) {
        if (latest.id == id && id != 0) {
            return latest;
        }
        Session session = sessions.get(id);
        if (session == null || session.lease) {
            return null;
        }
        latest = session;
        return session;
    }

    /** Returns the session for a change: a copy if a snapshot still refers to it. */
    private Session own(Session session) {
        if (session.generation == generation) {
            return session;
        }
        Session copy = session.copy(generation);
        sessions.put(copy.id, copy);
        latest = copy;
        return copy;
    }
}
