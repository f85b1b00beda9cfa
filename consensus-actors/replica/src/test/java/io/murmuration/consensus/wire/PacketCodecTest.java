package io.murmuration.consensus.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.bootstrap.FoundingMessage.ProposeFounding;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PacketCodecTest {

    private final PacketCodec codec = new PacketCodec();

    static LongStream seeds() {
        return LongStream.range(0, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void packetsAreReadAsTheyWereWritten(long seed) {
        for (Packet packet : new RandomPackets(seed).oneOfEach()) {
            byte[] bytes = encode(packet);
            Packet read = codec.decode(ByteBuffer.wrap(bytes));

            // Records with arrays are not equal by content, their bytes and fields are.
            assertThat(read).usingRecursiveComparison().isEqualTo(packet);
            assertThat(encode(read)).isEqualTo(bytes);
        }
    }

    @Test
    void theAwaitedRevisionFollowsWhatOlderNodesReadOfAnAcknowledgement() {
        Packet awaiting = new Packet.Ask(1, new Request.AckWatch(2, 3, 4));

        assertThat(encode(awaiting)).startsWith(encode(new Packet.Ask(1, new Request.AckWatch(2, 3))));
        assertThat(codec.decode(ByteBuffer.wrap(encode(awaiting)))).isEqualTo(awaiting);
    }

    @Test
    void sharedProgressFollowsWhatOlderNodesReadOfAWatch() {
        WatchSpec spec = WatchSpec.of(KeyRange.ALL);
        List<WatchEvent> progress = List.of(new WatchEvent.Progress(9));

        appended(
                new Packet.Ask(1, new Request.OpenWatch(2, spec)),
                new Packet.Ask(1, new Request.OpenWatch(2, spec, null, true)),
                "01");
        appended(
                new Packet.Answer(1, new Response.Watched(2, progress)),
                new Packet.Answer(1, new Response.Watched(2, progress, List.of(4L))),
                "000000010000000000000004");
    }

    @Test
    void everyKindIsAmongTheSamples() {
        List<Packet> packets = new RandomPackets(1).oneOfEach();

        assertThat(packets.stream().map(packet -> encode(packet)[1]).distinct())
                .hasSize(RaftMessage.Kind.values().length
                        - 1
                        + Request.class.getPermittedSubclasses().length
                        + 8
                        + 4
                        + 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void directBuffersAndOffsetsMakeNoDifference(long seed) {
        for (Packet packet : new RandomPackets(seed).oneOfEach()) {
            byte[] bytes = encode(packet);
            ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length + 20).position(7);
            codec.encode(packet, direct);
            assertThat(direct.position()).isEqualTo(7 + bytes.length);

            direct.flip().position(7);

            assertThat(encode(codec.decode(direct))).isEqualTo(bytes);
        }
    }

    @Test
    void aHeartbeatReplyHasWhatHeapAndDiskHoldEvenIfOneIsUnknown() {
        for (long heap : new long[] {0, 20_000_000}) {
            Packet reply = new Packet.ToReplica(1, new RaftMessage.HeartbeatReply(1, 2, 5, 9, heap, 7_000));

            assertThat(codec.decode(ByteBuffer.wrap(encode(reply)))).isEqualTo(reply);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bytesThatANewerReleaseAppendsAreSkipped(long seed) {
        for (Packet packet : new RandomPackets(seed).oneOfEach()) {
            byte[] bytes = encode(packet);

            // A newer release writes the two optional sizes of a heartbeat's reply first.
            boolean hasSizes =
                    packet instanceof Packet.ToReplica to && to.message() instanceof RaftMessage.HeartbeatReply;

            Packet read = codec.decode(ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + (hasSizes ? 25 : 9))));

            assertThat(encode(read)).isEqualTo(bytes);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPacketThatIsCutIsRefused(long seed) {
        for (Packet packet : new RandomPackets(seed).oneOfEach()) {
            byte[] bytes = encode(packet);
            for (int length = 0; length < bytes.length; length++) {
                ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
                assertThatThrownBy(() -> codec.decode(cut))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("at byte");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bytesThatFlipAreReadOrRefusedAndNothingElse(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        for (Packet packet : new RandomPackets(seed).oneOfEach()) {
            byte[] bytes = encode(packet);
            for (int i = 0; i < 50; i++) {
                byte[] flipped = bytes.clone();
                int flips = 1 + chance.nextInt(3);
                for (int j = 0; j < flips; j++) {
                    flipped[chance.nextInt(flipped.length)] = (byte) chance.nextInt(256);
                }
                decodeOrRefuse(flipped);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomBytesAreReadOrRefusedAndNothingElse(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        for (int kind = 0; kind < 256; kind++) {
            byte[] bytes = new byte[chance.nextInt(200)];
            chance.nextBytes(bytes);
            if (bytes.length > 1) {
                bytes[0] = PacketCodec.VERSION;
                bytes[1] = (byte) kind;
            }
            decodeOrRefuse(bytes);
        }
    }

    @Test
    void aCountWithoutBytesBehindItIsRefusedBeforeAnythingIsAllocated() {
        byte[] bytes = encode(new Packet.ToReplica(1, new AppendEntries(1, 2, 3, 4, 3, List.of(), 4)));
        ByteBuffer count = ByteBuffer.wrap(bytes).putInt(bytes.length - 4, Integer.MAX_VALUE);

        assertThatThrownBy(() -> codec.decode(count)).hasMessageContaining("count exceeds the remaining bytes");
    }

    @Test
    void levelsFollowAllFieldsOfTheFirstRelease() {
        List<ReplicaAddress> first =
                List.of(new ReplicaAddress(1, "a", "h:1", 1), new ReplicaAddress(2, "b", "h:2", 1));
        List<ReplicaAddress> mixed = List.of(first.get(0), first.get(1).atLevel(2));

        appended(
                new Packet.Ask(1, new Request.AddReplica(1, first.get(1))),
                new Packet.Ask(1, new Request.AddReplica(1, mixed.get(1))),
                "0002");
        appended(
                new Packet.Founding(new ProposeFounding("a", 1, first)),
                new Packet.Founding(new ProposeFounding("a", 1, mixed)),
                "00010002");
        appended(status(first, 1), status(mixed, 1), "000100010002");
        appended(status(first, 1), status(first, 2), "0002");
    }

    private void appended(Packet ofFirst, Packet newer, String hex) {
        byte[] before = encode(ofFirst);
        byte[] bytes = encode(newer);

        assertThat(Arrays.copyOf(bytes, before.length)).isEqualTo(before);
        assertThat(HexFormat.of().formatHex(bytes, before.length, bytes.length)).isEqualTo(hex);
        assertThat(codec.decode(ByteBuffer.wrap(bytes))).isEqualTo(newer);
        assertThat(codec.decode(ByteBuffer.wrap(before))).isEqualTo(ofFirst);
    }

    @Test
    void theLifeOfAReplicaIsAppendedToItsStatus() {
        GroupStatus status = new GroupStatus("g", 9, 1, "follower", 2, 4, 5, 5, 1, 5, 0, true, List.of(), 1);
        LongFunction<Packet> living = life -> new Packet.Answer(
                1,
                new Response.Group(
                        1,
                        status.with(
                                new GroupStatus.LogAccount(true, 4, List.of(), life), new SeenMembers(1, List.of()))));

        appended(living.apply(0), living.apply(7), "0000000000000007");
    }

    @Test
    void whyALeaderTakesNoCommandsIsAppendedAfterItsLife() {
        GroupStatus status = new GroupStatus("g", 9, 1, "leader", 1, 4, 5, 5, 1, 5, 0, true, List.of(), 1);
        Function<String, Packet> waiting = why -> new Packet.Answer(
                1, new Response.Group(1, status.with(new GroupStatus.LogAccount(true, 4, List.of(), 7, why))));

        appended(waiting.apply(""), waiting.apply("a"), "000161");
    }

    private static Packet status(List<ReplicaAddress> addresses, int level) {
        List<ReplicaStatus> replicas = addresses.stream()
                .map(each -> new ReplicaStatus(each, "voter", 1, true, ""))
                .toList();
        return new Packet.Answer(
                1,
                new Response.Group(
                        1, new GroupStatus("g", 9, 1, "follower", 2, 4, 5, 5, 1, 5, 0, true, replicas, level)));
    }

    @Test
    void aKindOfANewerReleaseIsNotAnError() {
        assertThat(codec.decode(ByteBuffer.wrap(new byte[] {1, 31, 5, 5}))).isNull();
        assertThat(codec.decode(ByteBuffer.wrap(new byte[] {1, (byte) 200}))).isNull();
    }

    @Test
    void anotherVersionIsRefusedByItsNumber() {
        assertThatThrownBy(() -> codec.decode(ByteBuffer.wrap(new byte[] {9, 1})))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("version 9");
    }

    @Test
    void aPacketOverTheLimitIsRefusedByItsNameAndSize() {
        Packet large = new Packet.Ask(1, new Request.Command(1, 0, 0, 0, new byte[PacketCodec.MAX_BYTES]));

        assertThatThrownBy(() -> codec.encodedSize(large))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Command")
                .hasMessageContaining("4194304");
    }

    @Test
    void entriesThatDoNotFollowEachOtherAreRefused() {
        List<Entry> gap = List.of(entry(6), entry(8));

        assertThatThrownBy(() -> encode(new Packet.ToReplica(1, new AppendEntries(1, 2, 3, 5, 3, gap, 4))))
                .hasMessageContaining("entry 8");
    }

    @Test
    void aStorageAcknowledgementCannotBeSent() {
        assertThatThrownBy(() -> encode(new Packet.ToReplica(1, new RaftMessage.StorageAppended(1, 2, 3, 2, 0))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void veryLongAgesAreLimited() {
        Duration forever = Duration.ofSeconds(Long.MAX_VALUE);
        Packet packet = new Packet.Ask(1, new Request.Query(1, new ReadMode.Stale(forever), new byte[0]));

        Packet read = codec.decode(ByteBuffer.wrap(encode(packet)));

        assertThat(read)
                .usingRecursiveComparison()
                .isEqualTo(new Packet.Ask(
                        1, new Request.Query(1, new ReadMode.Stale(Duration.ofNanos(Long.MAX_VALUE)), new byte[0])));
    }

    private static Entry entry(long index) {
        return new Entry(3, index, EntryType.NORMAL, new byte[0]);
    }

    private void decodeOrRefuse(byte[] bytes) {
        try {
            Packet packet = codec.decode(ByteBuffer.wrap(bytes));
            if (packet != null) {
                assertThat(codec.encodedSize(packet)).isPositive();
            }
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageNotContaining("null");
        }
    }

    private byte[] encode(@Nullable Packet packet) {
        Packet there = Objects.requireNonNull(packet, "the packet is of an unknown kind");
        byte[] bytes = new byte[codec.encodedSize(there)];
        codec.encode(there, ByteBuffer.wrap(bytes));
        return bytes;
    }
}
