package io.murmuration.consensus.session;

import io.murmuration.consensus.machine.ChunkReader;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.WorkBudget;
import io.murmuration.consensus.session.SessionTable.Limits;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a {@link SessionTable}, with the sessions in order of their ids. All numbers are
 * big-endian. Version 1 has no owners, and is written until all replicas can read version 2.
 * The flags 4 and 8 are only set in groups at feature level 10 or above.
 *
 * <pre>
 *   head      1 version   4 sessions   4 window   8 session bytes   8 answer bytes   4 ended
 *             4 how many ended, 8 each of these ids   4 how many sessions
 *   session   8 id   8 TTL in ms   1 flags: 1 lease, 2 owner, 4 creation, 8 renewed
 *             8 acknowledged below   0 or 9 owner   0 or 8 creation   0 or 8 log time of renewal
 *             4 how many answers
 *   answer    4 sequence, from the acknowledged   4 length, -1 = done but not kept   bytes
 * </pre>
 */
final class SessionSnapshot {

    static final int CHUNK_BYTES = 256 << 10;
    private static final int VERSION = 2;
    private static final int LEASE = 1;
    private static final int OWNED = 2;
    private static final int CREATED = 4;
    private static final int RENEWED = 8;

    private SessionSnapshot() {}

    /** Writes a snapshot in parts. */
    static final class Writer implements Chunks {

        private final IdMap<Session> sessions;
        private final boolean withOwners;
        private long @Nullable [] ids;
        private int next;
        private byte[] pending;
        private int taken;

        Writer(Limits limits, IdMap<Session> sessions, long[] ended, boolean withOwners) {
            this.withOwners = withOwners;
            this.sessions = sessions;
            ByteBuffer head = ByteBuffer.allocate(37 + 8 * ended.length);
            head.put((byte) (withOwners ? VERSION : 1))
                    .putInt(limits.sessions())
                    .putInt(limits.window());
            head.putLong(limits.sessionBytes()).putLong(limits.answerBytes()).putInt(limits.ended());
            head.putInt(ended.length);
            for (long id : ended) {
                head.putLong(id);
            }
            pending = head.putInt(sessions.size()).array();
        }

        @Override
        public byte @Nullable [] next() {
            long[] order = ids;
            if (order == null) {
                order = sessions.sortedIds();
                ids = order;
            }
            byte[] chunk = new byte[0];
            int size = 0;
            while (size < CHUNK_BYTES) {
                if (taken == pending.length) {
                    Session session = next < order.length ? sessions.get(order[next++]) : null;
                    if (session == null) {
                        break;
                    }
                    pending = encode(session);
                    taken = 0;
                }
                int count = Math.min(pending.length - taken, CHUNK_BYTES - size);
                if (size + count > chunk.length) {
                    chunk = Arrays.copyOf(chunk, Math.min(CHUNK_BYTES, Math.max(size + count, 2 * chunk.length)));
                }
                System.arraycopy(pending, taken, chunk, size, count);
                size += count;
                taken += count;
            }
            return size == 0 ? null : Arrays.copyOf(chunk, size);
        }

        @SuppressWarnings("ReferenceEquality") // DONE is a marker.
        private byte[] encode(Session session) {
            SessionOwner owner = withOwners ? session.owner : null;
            long bytes = 29 + (owner == null ? 0 : SessionOwner.BYTES) + session.answerBytes();
            int numbers = (session.creation == 0 ? 0 : CREATED) | (session.renewedNanos == 0 ? 0 : RENEWED);
            bytes += (long) Long.BYTES * Integer.bitCount(numbers);
            int answers = 0;
            for (long sequence = session.ackedBelow(); sequence < session.endSequence(); sequence++) {
                answers += session.answer(sequence) == null ? 0 : 1;
            }
            ByteBuffer encoded = ByteBuffer.allocate(Math.toIntExact(bytes + 8L * answers));
            encoded.putLong(session.id).putLong(session.ttlMillis);
            encoded.put((byte) ((session.lease ? LEASE : 0) | (owner == null ? 0 : OWNED) | numbers));
            encoded.putLong(session.ackedBelow());
            if (owner != null) {
                owner.write(encoded);
            }
            if (session.creation != 0) {
                encoded.putLong(session.creation);
            }
            if (session.renewedNanos != 0) {
                encoded.putLong(session.renewedNanos);
            }
            encoded.putInt(answers);
            for (long sequence = session.ackedBelow(); sequence < session.endSequence(); sequence++) {
                byte[] answer = session.answer(sequence);
                if (answer != null) {
                    encoded.putInt((int) (sequence - session.ackedBelow()));
                    encoded.putInt(answer == Session.DONE ? -1 : answer.length).put(answer);
                }
            }
            return encoded.array();
        }
    }

    /** Reads a snapshot in parts of any size. */
    static final class Reader implements IncrementalTask<SessionTable> {

        /** The effort for one session, without its answers. */
        private static final long EACH = 16;

        private final ChunkReader content;
        private @Nullable SessionTable table;
        private int sessions;
        private int left;

        Reader(Chunks content) {
            this.content = new ChunkReader(content);
        }

        @Override
        public @Nullable SessionTable next(WorkBudget effort) {
            SessionTable reading = table;
            if (reading == null) {
                reading = begin();
                table = reading;
            }
            while (left > 0) {
                Session session = session(reading.limits());
                reading.adopt(session);
                left--;
                effort.spend(EACH, session.answerBytes());
                if (effort.isSpent()) {
                    return null;
                }
            }
            if (content.hasMore()) {
                throw new IllegalArgumentException("session snapshot has data after its " + sessions + " sessions");
            }
            return reading;
        }

        private SessionTable begin() {
            int version = number(1).get();
            if (version < 1 || version > VERSION) {
                throw new IllegalArgumentException("session snapshot has format " + version
                        + ", this release knows formats up to " + VERSION + ": start the release that wrote it");
            }
            ByteBuffer bounds = number(28);
            Limits limits =
                    new Limits(bounds.getInt(), bounds.getInt(), bounds.getLong(), bounds.getLong(), bounds.getInt());
            SessionTable begun = new SessionTable(limits);
            int ended = count("ended sessions", limits.ended());
            for (int i = 0; i < ended; i++) {
                begun.adoptEnded(number(8).getLong());
            }
            sessions = count("sessions", limits.sessions());
            left = sessions;
            return begun;
        }

        private Session session(Limits limits) {
            ByteBuffer fixed = number(25);
            int flags = fixed.get(2 * Long.BYTES);
            Session session = new Session(fixed.getLong(), fixed.getLong(), (fixed.get() & LEASE) != 0, 0);
            long ackedBelow = fixed.getLong();
            session.owner = (flags & OWNED) == 0 ? null : SessionOwner.read(number(SessionOwner.BYTES));
            session.creation = (flags & CREATED) == 0 ? 0 : number(8).getLong();
            session.renewedNanos = (flags & RENEWED) == 0 ? 0 : number(8).getLong();
            if (session.id == 0 || session.ttlMillis < 1 || ackedBelow < 1) {
                throw new IllegalArgumentException(session + " is invalid: acknowledged below " + ackedBelow);
            }
            session.trim(ackedBelow);
            int answers = count("answers", limits.window());
            long least = 0;
            for (int i = 0; i < answers; i++) {
                int offset = count("sequence", limits.window() - 1);
                int length = number(4).getInt();
                if (offset < least || length < -1 || length > limits.sessionBytes()) {
                    throw new IllegalArgumentException(
                            "answer " + i + " of " + session + " has offset " + offset + ", length " + length);
                }
                least = offset + 1L;
                session.remember(ackedBelow + offset, length < 0 ? Session.DONE : bytes(length));
            }
            return session;
        }

        private int count(String what, int most) {
            int count = number(4).getInt();
            if (count < 0 || count > most) {
                throw new IllegalArgumentException(what + ": " + count + " is out of range (0 to " + most + ")");
            }
            return count;
        }

        private ByteBuffer number(int bytes) {
            return ByteBuffer.wrap(bytes(bytes));
        }

        private byte[] bytes(int count) {
            byte[] bytes = content.read(count);
            if (bytes == null) {
                throw new IllegalArgumentException("session snapshot is truncated");
            }
            return bytes;
        }
    }
}
