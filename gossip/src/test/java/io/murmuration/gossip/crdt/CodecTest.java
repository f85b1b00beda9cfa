package io.murmuration.gossip.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.gossip.crdt.Message.Push;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CodecTest {

    private static final Writer WRITER = new Writer(300, 7);
    private static final Entry ENTRY = new Entry(new Dot(WRITER, 2), Replicas.MAP, "k", "é", -1);
    private static final Push PUSH = new Push(WRITER, 0, 2, List.of(ENTRY), List.of());

    private static List<Message> samples() {
        StateCopy replica = new StateCopy(8, name -> {});
        replica.apply(PUSH);
        return List.of(
                new Message.Compare(replica.digest(), true, Standing.UNKNOWN),
                new Push(WRITER, 1, 2, List.of(ENTRY), List.of(new Dot(new Writer(1, 1), 9))),
                new Message.Request(replica.context()),
                replica.deltaFor(new Context(Writer.NONE, 0, new TreeMap<>()), true),
                new Message.Page(5, 1, 3, ByteBuffer.wrap(new byte[] {1, 2})),
                new Message.PageAck(5, 2),
                new Message.Compare(replica.digest(), false, new Standing(true, true, false, 5, 2)),
                new Message.Absent(3),
                new Message.Compare(replica.digest(), false, new Standing(false, false, true, 5, 2)),
                new Message.Abridged(
                        Writer.NONE, WRITER, 9, new Message.Request(new Context(Writer.NONE, 0, new TreeMap<>()))));
    }

    private static byte[] bytes(Message message) {
        ByteBuffer encoded = Codec.encode(message);
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }

    @Test
    void messagesAreReadAsTheyWereWrittenAlsoWithNewBytesAtTheirEnd() {
        for (Message message : samples()) {
            byte[] longer = Arrays.copyOf(bytes(message), bytes(message).length + 3);
            assertThat(Codec.decode(ByteBuffer.wrap(longer))).isEqualTo(message);
        }
    }

    @Test
    void theBytesOfMessagesAndTheDigestStayTheSame() {
        assertThat(samples().stream().map(message -> HexFormat.of().formatHex(bytes(message))))
                .containsExactly(
                        "012412ef942b5382180002080101",
                        "02ad020000000000000007010201000203016e016b02c3a9ffffffffffffffff0102000000000000000109",
                        "0300000000000000000001ad02000000000000000702",
                        "0400000000000000000001ad020000000000000007022412ef942b53821800020801"
                                + "0100020001000203016e016b02c3a9ffffffffffffffff0001",
                        "0500000000000000050103020102",
                        "06000000000000000502",
                        "012412ef942b5382180002080100050302",
                        "0703",
                        "012412ef942b5382180002080100050402",
                        "0800ad020000000000000007000000000000000903010000000000000000000000000000000000");
    }

    @Test
    void damagedMessagesAreRefusedOrCanBeApplied() {
        SplittableRandom random = new SplittableRandom(1);
        List<Message> samples = samples();
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = bytes(samples.get(i % samples.size()));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            Message message;
            try {
                message = Codec.decode(ByteBuffer.wrap(bytes, 0, bytes.length - random.nextInt(8) / 7));
            } catch (IllegalArgumentException | BufferUnderflowException malformed) {
                refused++;
                continue;
            }
            StateCopy replica = new StateCopy(8, name -> {});
            if (message instanceof Push push) {
                replica.apply(push);
            } else if (message instanceof Message.Delta delta) {
                replica.merge(delta);
            }
            assertThat(replica.entries().stream().map(Entry::dot).allMatch(replica.context()::covers))
                    .as("case %d", i)
                    .isTrue();
        }
        assertThat(refused).isBetween(2_000, 18_000);
    }
}
