package io.murmuration.consensus.transport;

import io.murmuration.consensus.format.FormatList;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The messages between nodes over Artery, byte by byte: identifier, manifest, frame. */
class ArteryFormatsTest {

    private static final String SENDER = "akka://shop@127.0.0.1:25520"; // The same bytes on Pekko.

    private final ArteryFrameSerializer serializer = new ArteryFrameSerializer();

    @TestFactory
    Stream<DynamicTest> framesAreAsReleasedNodesSendThem() {
        FormatList list = FormatList.exchanged("artery");
        for (ArteryFrame.Kind kind : ArteryFrame.Kind.values()) {
            ArteryFrame frame = new ArteryFrame(kind, SENDER, 1, 2, 3, "shop", 0xc1, 4, 5, 6, 20, new byte[] {7, 8});
            list.format(kind.toString(), frame, this::write, this::read);
        }
        return list.tests();
    }

    private byte[] write(ArteryFrame frame) {
        byte[] bytes = serializer.toBinary(frame);
        return ByteBuffer.allocate(5 + bytes.length)
                .putInt(serializer.identifier())
                .put((byte) serializer.manifest(frame).charAt(0))
                .put(bytes)
                .array();
    }

    private ArteryFrame read(byte[] message) throws Exception {
        ByteBuffer bytes = ByteBuffer.wrap(message);
        if (bytes.getInt() != serializer.identifier()) {
            throw new IllegalArgumentException("Akka gives this to another serializer");
        }
        return (ArteryFrame) serializer.fromBinary(bytes.slice(5, message.length - 5), "F");
    }
}
