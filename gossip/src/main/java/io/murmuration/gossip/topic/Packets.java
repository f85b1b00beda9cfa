package io.murmuration.gossip.topic;

import io.murmuration.gossip.channel.Channel;
import java.nio.ByteBuffer;

/** The packets of topics. Each begins with its type and a number. Types are never reused. */
final class Packets {

    /** A packet's number, that of the previous packet for this receiver, and notes. */
    static final byte NOTES = 0;

    /** The number of the last packet for this receiver. */
    static final byte LAST = 1;

    /** Asks for a packet again. */
    static final byte RESEND = 2;

    /** The packet cannot be sent again. */
    static final byte GONE = 3;

    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES;

    /** The room for notes in one packet. */
    static final int ROOM = Channel.MAX_BYTES - HEADER_BYTES;

    private Packets() {}

    static ByteBuffer notes(long number, long previous, ByteBuffer notes) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + notes.remaining());
        return out.put(NOTES)
                .putLong(number)
                .putLong(previous)
                .put(notes.duplicate())
                .flip();
    }

    static ByteBuffer of(byte type, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(type).putLong(number).flip();
    }
}
