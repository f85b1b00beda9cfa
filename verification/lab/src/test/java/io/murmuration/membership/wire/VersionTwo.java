package io.murmuration.membership.wire;

import io.murmuration.membership.swim.SwimMessage;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A version 2 that no node of version 1 can read by accident: each message begins with a field that
 * version 1 does not have, and the bytes of the rest are in reverse order.
 */
public final class VersionTwo extends MessageCodec {

    private static final int FIELD = 0x7eed0002;
    private static final int REMEMBERED = 1_024;

    private VersionTwo(ValueCodec values) {
        super(values);
    }

    /** Returns the codec of a release that understands the versions 1 and 2. */
    public static PacketCodec besideOne() {
        return new PacketCodec(REMEMBERED, 1, List.of(MessageCodec::new, VersionTwo::new));
    }

    /** Returns the codec of a release that understands version 2 only. */
    public static PacketCodec alone() {
        return new PacketCodec(REMEMBERED, 2, List.of(VersionTwo::new));
    }

    @Override
    void write(SwimMessage message, PacketWriter out) {
        PacketWriter first = new PacketWriter(PacketCodec.MAX_BYTES);
        super.write(message, first);
        ByteBuffer bytes = ByteBuffer.allocate(first.size());
        first.copyTo(bytes);
        out.u1(bytes.get(0));
        out.fixed4(FIELD);
        for (int i = first.size() - 1; i > 0; i--) {
            out.u1(bytes.get(i));
        }
    }

    @Override
    @Nullable
    SwimMessage read(int type, PacketReader in) {
        PacketReader.check(in.fixed4() == FIELD, "not version 2");
        byte[] bytes = in.bytes();
        int from = in.position();
        int to = from + in.remaining() - 1;
        for (; from < to; from++, to--) {
            byte swapped = bytes[from];
            bytes[from] = bytes[to];
            bytes[to] = swapped;
        }
        return super.read(type, in);
    }
}
