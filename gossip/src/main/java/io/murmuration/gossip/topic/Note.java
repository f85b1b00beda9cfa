package io.murmuration.gossip.topic;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A message, a query or a response. A packet carries several.
 *
 * @param topic name of the topic; empty in a response
 * @param time Lamport time of the sender; in a response, that of the query
 * @param body the bytes of the application, which nobody changes
 */
public record Note(Kind kind, String topic, long time, ByteBuffer body) {

    /** The limit for the body. */
    public static final int MAX_BYTES = 1_024;

    /** The limit for the name of a topic. */
    public static final int MAX_TOPIC_LENGTH = 128;

    /** The ordinal is the number in packets: new kinds go to the end. */
    public enum Kind {
        MESSAGE,
        QUERY,
        ANSWER,
        /** The handler has failed. The body is a text. */
        ERROR,
        /** The member has no answer, and the query need not wait for it. */
        NO_ANSWER
    }

    private static final Kind[] KINDS = Kind.values();

    public Note {
        if (kind == Kind.MESSAGE || kind == Kind.QUERY) {
            checkTopic(topic);
        }
        if (body.remaining() > MAX_BYTES) {
            throw new IllegalArgumentException("the message takes " + body.remaining() + " bytes, at most " + MAX_BYTES
                    + " are allowed: keep large data elsewhere and send where it is");
        }
    }

    /** Throws {@link IllegalArgumentException} unless {@code name} can name a topic. */
    public static void checkTopic(String name) {
        boolean valid = !name.isEmpty() && name.length() <= MAX_TOPIC_LENGTH;
        for (int i = 0; valid && i < name.length(); i++) {
            valid = name.charAt(i) > ' ' && name.charAt(i) < 0x7f;
        }
        if (!valid) {
            throw new IllegalArgumentException(
                    "the name of a topic must be 1 to " + MAX_TOPIC_LENGTH + " visible ASCII characters");
        }
    }

    /** Returns a copy of the body. */
    public byte[] bytes() {
        byte[] copy = new byte[body.remaining()];
        body.get(body.position(), copy);
        return copy;
    }

    int size() {
        return 1 + 1 + topic.length() + Long.BYTES + Short.BYTES + body.remaining();
    }

    @SuppressWarnings("EnumOrdinal") // A test fixes the bytes.
    void write(ByteBuffer out) {
        out.put((byte) kind.ordinal()).put((byte) topic.length()).put(topic.getBytes(StandardCharsets.US_ASCII));
        out.putLong(time).putShort((short) body.remaining()).put(body.duplicate());
    }

    /** Reads all remaining notes, and skips kinds of later releases. */
    static List<Note> readAll(ByteBuffer in) {
        List<Note> notes = new ArrayList<>();
        while (in.hasRemaining()) {
            int kind = Byte.toUnsignedInt(in.get());
            String topic = new String(read(in, Byte.toUnsignedInt(in.get())), StandardCharsets.US_ASCII);
            long time = in.getLong();
            byte[] body = read(in, Short.toUnsignedInt(in.getShort()));
            if (kind < KINDS.length) {
                notes.add(new Note(KINDS[kind], topic, time, ByteBuffer.wrap(body)));
            }
        }
        return notes;
    }

    private static byte[] read(ByteBuffer in, int length) {
        if (length > in.remaining()) {
            throw new IllegalArgumentException("a note is longer than its packet");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
