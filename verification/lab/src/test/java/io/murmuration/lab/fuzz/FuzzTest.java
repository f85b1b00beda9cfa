package io.murmuration.lab.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.rights.RoleCodec;
import io.murmuration.consensus.wire.LinkCodec;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.consensus.wire.PacketCodec;
import io.murmuration.security.Token;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Keys;
import io.murmuration.security.seal.PacketSeal;
import io.murmuration.security.seal.Unsealed;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random changes of what nodes read from others: key files, tokens, roles, packets and frames. Each
 * parser gets changed inputs for {@code murmuration.fuzz.seconds}, by default one. {@code
 * murmuration.fuzz.inputs} sets their number instead, and {@code murmuration.fuzz.seed} the first
 * seed.
 */
@Tag("real-time")
@Tag("simulations")
class FuzzTest {

    private static final int INPUTS = Integer.getInteger("murmuration.fuzz.inputs", 0);
    private static final long SEED = Long.getLong("murmuration.fuzz.seed", 1);
    private static final Duration SHORT = Duration.ofSeconds(Long.getLong("murmuration.fuzz.seconds", 1));
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Authority SHOP = Authority.create("shop", NOON);
    private static final String ALPHA = SHOP.node("alpha", "127.0.0.1:7100", Duration.ofDays(1), NOON);

    /** Passes changed copies of a sample to a parser, which may refuse them. */
    private static void fuzz(byte[] sample, BiConsumer<byte[], SplittableRandom> parser) {
        long end = System.nanoTime() + SHORT.toNanos();
        for (long seed = SEED; INPUTS > 0 ? seed < SEED + INPUTS : System.nanoTime() - end < 0; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] input = changed(sample, random);
            try {
                parser.accept(input, random);
            } catch (RuntimeException e) {
                fail("seed " + seed + ": " + e, e);
            }
        }
    }

    private static byte[] changed(byte[] sample, SplittableRandom random) {
        boolean cut = random.nextInt(4) == 0;
        byte[] input = Arrays.copyOf(sample, cut ? random.nextInt(sample.length + 9) : sample.length);
        for (int changes = random.nextInt(4) + (cut ? 0 : 1); changes > 0 && input.length > 0; changes--) {
            int at = random.nextInt(input.length);
            int length = Math.min(input.length - at, 1 + random.nextInt(random.nextInt(8) == 0 ? 200 : 3));
            for (int i = at; i < at + length; i++) {
                input[i] = (byte) random.nextInt(256);
            }
        }
        return input;
    }

    @Test
    void keyFilesAreReadOrRefusedWithAReason() {
        byte[] file = ALPHA.getBytes(StandardCharsets.ISO_8859_1);
        fuzz(file, (input, random) -> {
            try {
                assertThat(Keys.parse(new String(input, StandardCharsets.ISO_8859_1))
                                .chain())
                        .isNotEmpty();
            } catch (IllegalArgumentException refused) {
                assertThat(refused.getMessage()).isNotBlank();
            }
        });
    }

    @Test
    void noChangedPacketIsAccepted() {
        var keys = Keys.parse(ALPHA).gossipKeys();
        PacketSeal sender = new PacketSeal("shop", keys, new SplittableRandom(1));
        PacketSeal receiver = new PacketSeal("shop", keys, new SplittableRandom(2));
        byte[] packet = new byte[200];
        packet[0] = (byte) 0xB1;
        byte[] sealed = sender.seal(ByteBuffer.wrap(packet), 1, 1);
        fuzz(sealed, (input, random) -> {
            Unsealed result = receiver.open(ByteBuffer.wrap(input), random.nextLong(1_000_000_000));
            if (!Arrays.equals(input, sealed)) {
                assertThat(result).isInstanceOf(Unsealed.Dropped.class);
            }
        });
    }

    @Test
    void noChangedTokenIsValid() {
        Token token = Token.create();
        byte[] text = token.text().getBytes(StandardCharsets.US_ASCII);
        fuzz(
                text,
                (input, random) -> Token.parse(new String(input, StandardCharsets.ISO_8859_1))
                        .filter(read -> !Arrays.equals(input, text))
                        .ifPresent(read -> assertThat(read.id().equals(token.id()) && read.fits(token.hash()))
                                .isFalse()));
    }

    @Test
    void rolesAreReadOrRefused() {
        byte[] role = RoleCodec.encode(List.of(
                        new Permission(KeyRange.ALL, true, false),
                        new Permission(KeyRange.prefix(Bytes.of("/shop/")), true, true)))
                .toArray();
        fuzz(role, (input, random) -> {
            try {
                assertThat(RoleCodec.decode(Bytes.copyOf(input))).hasSizeLessThanOrEqualTo(RoleCodec.MOST);
            } catch (CoordinationException refused) {
                assertThat(refused.getMessage()).isNotBlank();
            }
        });
    }

    @Test
    void packetsOfConsensusAreReadOrRefused() {
        Entry entry = new Entry(4, 8, EntryType.NORMAL, new byte[20]);
        Entry next = new Entry(4, 9, EntryType.NORMAL, new byte[20]);
        Request watch = new Request.OpenWatch(1, WatchSpec.of(KeyRange.ALL));
        List<Packet> samples = List.of(
                new Packet.ToReplica(1, new RaftMessage.AppendEntries(1, 2, 5, 7, 4, List.of(entry, next), 6)),
                new Packet.Ask(1, new Request.Query(1, ReadMode.LINEARIZABLE, new byte[9])),
                new Packet.Ask(1, new Request.KeepAlive(1, new long[] {1, 2, 3})),
                new Packet.Ask(1, new Request.AsUser(Caller.user("ann", "127.0.0.1"), watch)));
        PacketCodec codec = new PacketCodec();
        List<byte[]> encoded = samples.stream()
                .map(packet -> {
                    byte[] bytes = new byte[codec.encodedSize(packet)];
                    codec.encode(packet, ByteBuffer.wrap(bytes));
                    return bytes;
                })
                .toList();
        fuzz(encoded.get(0), (input, random) -> {
            byte[] other = changed(encoded.get(random.nextInt(encoded.size())), random);
            for (byte[] bytes : List.of(input, other)) {
                try {
                    Packet read = codec.decode(ByteBuffer.wrap(bytes));
                    assertThat(read == null || codec.encodedSize(read) <= PacketCodec.MAX_BYTES)
                            .isTrue();
                } catch (IllegalArgumentException refused) {
                    assertThat(refused.getMessage()).isNotBlank();
                }
            }
        });
    }

    @Test
    void greetingsAreReadOrRefused() {
        LinkFrame greeting = new LinkFrame.Greeting(1, 1, 0, "shop", 7, "alpha", "127.0.0.1:7100", false);
        LinkCodec codec = new LinkCodec();
        byte[] bytes = new byte[codec.encodedSize(greeting)];
        codec.encode(greeting, ByteBuffer.wrap(bytes));
        fuzz(bytes, (input, random) -> {
            try {
                LinkFrame read = codec.decode(ByteBuffer.wrap(input));
                assertThat(read == null || codec.encodedSize(read) <= 1 << 20).isTrue();
            } catch (IllegalArgumentException refused) {
                assertThat(refused.getMessage()).isNotBlank();
            }
        });
    }
}
