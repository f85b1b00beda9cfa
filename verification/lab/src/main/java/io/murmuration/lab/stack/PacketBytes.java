package io.murmuration.lab.stack;

import io.murmuration.consensus.wire.Packet;
import io.murmuration.consensus.wire.PacketCodec;
import java.nio.ByteBuffer;

/** Encodes and decodes packets with the product's codec. */
final class PacketBytes {

    private final PacketCodec codec = new PacketCodec();

    byte[] encode(Packet packet) {
        ByteBuffer buffer = ByteBuffer.allocate(codec.encodedSize(packet));
        codec.encode(packet, buffer);
        Invariant.SOUND.require(
                !buffer.hasRemaining(), () -> "a packet is shorter than its calculated size: " + packet);
        return buffer.array();
    }

    Packet decode(byte[] frame) {
        Packet packet = codec.decode(ByteBuffer.wrap(frame));
        if (packet == null) {
            throw new IllegalStateException("a packet of this release has an unknown kind");
        }
        return packet;
    }
}
