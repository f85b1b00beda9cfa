package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The header of every log entry of a group: time, session and sequence. Big-endian.
 *
 * <pre>
 *   1 version, 1   1 kind   8 log time   8 wall time
 *   8 session   8 sequence   8 acknowledged below   body
 * </pre>
 *
 * <p>An entry without payload is the no-op of a new leader. An unknown kind is of a newer release
 * and stops the replica: if it skipped the entry, its state would differ from the others.
 */
final class Envelope {

    /** The body is a command for the state machine. */
    static final byte COMMAND = 1;
    /** Opens the session. Body: 8 TTL in ms, 1 lease, 0 or 9 owner, which older releases skip. */
    static final byte OPEN_SESSION = 2;
    /** Closes the session. */
    static final byte CLOSE_SESSION = 3;
    /** Expires sessions that were not renewed. Body: 8 for each. */
    static final byte EXPIRE_SESSIONS = 4;
    /** The hash of the leader's state at an index. Body: 8 index, 8 hash. */
    static final byte CHECK_HASH = 5;
    /** Raises the feature level, which all replicas support. Body: 4 level. */
    static final byte LEVEL = 6;
    /** Changes the address of a replica. Body: {@link AddressCodec}. */
    static final byte REPLICA_ADDRESS = 7;
    /** Advances log time. No body, or an entry of the {@code RenewalRecord}. */
    static final byte TIME = 8;
    /** Asks all replicas for the hash of their state at this index. No body. */
    static final byte COMPARE_STATES = 9;
    /**
     * The response of a replica. Body: 8 replica, 8 index of the comparison, 8 hash, 1 whether it
     * is the leader.
     */
    static final byte STATE_HASH = 10;
    /** A replica whose state differs from the majority's needs a new snapshot. Body: 8 replica. */
    static final byte SNAPSHOT_WANTED = 11;

    /**
     * An entry of a user. Body: for each of its name, token and host 1 length and UTF-8; 1 kind of
     * the entry, and its body.
     */
    static final byte AS_USER = 12;

    /** Opens a lease unless its id is in use. Body: 8 TTL in ms, 8 creation. From level 10 on. */
    static final byte CREATE_LEASE = 13;

    /** Renews long leases, and advances log time. Body: 8 for each. From level 10 on. */
    static final byte RENEW_LEASES = 14;

    /** As {@link #COMMAND}, unless it has overtaken one of its session. From level 14 on. */
    static final byte COMMAND_IN_ORDER = 15;

    static final int HEADER_BYTES = 42;

    /** The most that the user adds to an entry. */
    static final int CALLER_BYTES = 3 * 256 + 1;

    private static final byte VERSION = 1;
    private static final int LOG_TIME = 2;
    private static final int WALL_TIME = 10;
    private static final int SESSION = 18;
    private static final int SEQUENCE = 26;
    private static final int ACKED_BELOW = 34;

    /**
     * The data of the group was written by a newer release. It is not damaged: the message says to
     * update the node.
     */
    static final class NewerReleaseException extends IllegalArgumentException {

        private static final long serialVersionUID = 1;

        NewerReleaseException(String message) {
            super(message);
        }
    }

    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private int bodyAt = HEADER_BYTES;
    private byte kind;
    private @Nullable Caller caller;

    /** Returns an entry without session, around a copy of the body. */
    static byte[] of(byte kind, long logNanos, long wallMillis, byte[] body) {
        byte[] envelope = new byte[HEADER_BYTES + body.length];
        envelope[0] = VERSION;
        envelope[1] = kind;
        put(envelope, LOG_TIME, logNanos);
        put(envelope, WALL_TIME, wallMillis);
        System.arraycopy(body, 0, envelope, HEADER_BYTES, body.length);
        return envelope;
    }

    /** A buffer around each entry would take a sixth as much heap as a usual entry. */
    private static void put(byte[] envelope, int at, long value) {
        for (int i = 0; i < Long.BYTES; i++) {
            envelope[at + i] = (byte) (value >>> (Long.SIZE - Byte.SIZE * (i + 1)));
        }
    }

    /** Returns an entry of a node as one of this user. */
    static byte[] asUser(Caller caller, byte[] envelope) {
        byte[] name = utf8(caller.name());
        byte[] token = utf8(caller.token());
        byte[] host = utf8(caller.host());
        int more = 4 + name.length + token.length + host.length;
        return ByteBuffer.allocate(envelope.length + more)
                .put(envelope, 0, HEADER_BYTES)
                .put(1, AS_USER)
                .put((byte) name.length)
                .put(name)
                .put((byte) token.length)
                .put(token)
                .put((byte) host.length)
                .put(host)
                .put(envelope[1])
                .put(envelope, HEADER_BYTES, envelope.length - HEADER_BYTES)
                .array();
    }

    private static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= 255 ? bytes : Arrays.copyOf(bytes, 255);
    }

    /** Sets the session and the sequence of an entry that is not shared yet. Returns the entry. */
    static byte[] name(byte[] envelope, long session, long sequence, long ackedBelow) {
        put(envelope, SESSION, session);
        put(envelope, SEQUENCE, sequence);
        put(envelope, ACKED_BELOW, ackedBelow);
        return envelope;
    }

    /**
     * Reads another entry, without copying it.
     *
     * @throws IllegalArgumentException if it is malformed or of a newer release
     */
    void open(byte[] payload) {
        if (payload.length < HEADER_BYTES) {
            throw new IllegalArgumentException("log entry of " + payload.length + " bytes is shorter than its header");
        }
        if (payload[0] != VERSION || payload[1] < COMMAND || payload[1] > COMMAND_IN_ORDER) {
            throw new NewerReleaseException("log entry has format " + payload[0] + ", kind " + payload[1]
                    + ", written by a newer release: update this node");
        }
        bytes = ByteBuffer.wrap(payload);
        bodyAt = HEADER_BYTES;
        kind = payload[1];
        caller = null;
        if (kind == AS_USER) {
            bytes.position(HEADER_BYTES);
            caller = new Caller(text(), text(), text());
            kind = bytes.get();
            bodyAt = bytes.position();
        }
    }

    private String text() {
        byte[] utf8 = new byte[bytes.get() & 0xff];
        bytes.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    /** Returns the user whose rights count; null for a node. */
    @Nullable
    Caller caller() {
        return caller;
    }

    byte kind() {
        return kind;
    }

    long logNanos() {
        return bytes.getLong(LOG_TIME);
    }

    long wallMillis() {
        return bytes.getLong(WALL_TIME);
    }

    long session() {
        return bytes.getLong(SESSION);
    }

    long sequence() {
        return bytes.getLong(SEQUENCE);
    }

    long ackedBelow() {
        return bytes.getLong(ACKED_BELOW);
    }

    /** Returns the body, positioned at its start in each call. */
    ByteBuffer body() {
        return bytes.position(bodyAt);
    }
}
