package io.murmuration.membership.transport;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import io.murmuration.membership.swim.MemberRecord;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.SwimMessage;
import io.murmuration.membership.wire.Decoded;
import io.murmuration.membership.wire.PacketCodec;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Keys;
import io.murmuration.security.seal.PacketSeal;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What nodes with keys accept. A socket of the test receives packets and sends copies of them. */
@Tag("real-time")
class SealedTransportTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration PATIENCE = TransportTest.PATIENCE;
    private static final Authority SHOP = newAuthority("shop");
    private static final NodeId ALPHA = new NodeId("alpha", 11);
    private static final NodeId BETA = new NodeId("beta", 22);

    private DatagramSocket middle;
    private Node alpha;
    private Node beta;

    /** A transport with its address. */
    private record Node(ActorRef<TransportCommand> transport, TestProbe<TransportEvent> events, Address address) {

        void send(Address to, Packet packet) {
            transport.tell(new TransportCommand.Send(to, packet));
        }

        Packet next() {
            return events.expectMessageClass(TransportEvent.Received.class, PATIENCE)
                    .packet();
        }

        TransportCounters counters() {
            TestProbe<TransportCounters> probe = KIT.createTestProbe();
            transport.tell(new TransportCommand.GetCounters(probe.ref()));
            return probe.receiveMessage(PATIENCE);
        }
    }

    private static Authority newAuthority(String cluster) {
        return Authority.create(cluster, Instant.now());
    }

    @BeforeEach
    void start() throws IOException {
        middle = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        middle.setSoTimeout((int) PATIENCE.toMillis());
        alpha = node("alpha", false);
        beta = node("beta", false);
        beta.send(alpha.address(), packet(BETA, ALPHA, 0)); // shows beta who it is
        alpha.next();
    }

    @AfterEach
    void close() {
        middle.close();
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** @param name null for a node without keys */
    private static Node node(@Nullable String name, boolean acceptOpen) {
        return node(name, acceptOpen, SHOP);
    }

    private static Node node(@Nullable String name, boolean acceptOpen, Authority issuer) {
        Sealing sealing = name == null
                ? null
                : new Sealing(
                        LiveKeys.of(Keys.parse(issuer.node(name, "", Duration.ofDays(1), Instant.now()))), acceptOpen);
        TestProbe<TransportEvent> events = KIT.createTestProbe();
        ActorRef<TransportCommand> transport =
                KIT.spawn(new UdpTransport("127.0.0.1", 0).sealedBy(sealing).behavior(events.ref()));
        return new Node(
                transport,
                events,
                events.expectMessageClass(TransportEvent.Bound.class, PATIENCE).local());
    }

    private static Packet packet(NodeId from, NodeId to, long number) {
        return new Packet(header(from, to.uid()), new SwimMessage.LeaveAck(number));
    }

    private static Packet.Header header(NodeId from, long target) {
        return new Packet.Header(1, 1, 1, 42, 0, from, 0, false, target, null);
    }

    /** Receives a packet that alpha sends. */
    private byte[] capture(Packet packet) throws IOException {
        alpha.send(new Address("127.0.0.1", middle.getLocalPort()), packet);
        return receive();
    }

    private byte[] receive() throws IOException {
        DatagramPacket received = new DatagramPacket(new byte[2_000], 2_000);
        middle.receive(received);
        return Arrays.copyOf(received.getData(), received.getLength());
    }

    private void deliver(byte[] bytes, Node to) throws IOException {
        middle.send(new DatagramPacket(
                bytes,
                bytes.length,
                new InetSocketAddress(to.address().host(), to.address().port())));
    }

    @Test
    void aCopyOfAPacketHasNoEffect() throws IOException {
        byte[] sealed = capture(packet(ALPHA, BETA, 1));
        byte[] next = capture(packet(ALPHA, BETA, 2));
        byte[] changed = sealed.clone();
        changed[40] ^= 1;

        deliver(changed, beta);
        deliver(sealed, beta);
        deliver(sealed, beta);
        deliver(sealed, alpha);
        deliver(next, beta);

        assertThat(beta.next()).isEqualTo(packet(ALPHA, BETA, 1));
        assertThat(beta.next()).isEqualTo(packet(ALPHA, BETA, 2));
        assertThat(beta.counters().malformed()).isEqualTo(1);
        assertThat(beta.counters().expired()).isEqualTo(1);
        Awaitility.await("its own packet")
                .atMost(PATIENCE)
                .until(() -> alpha.counters().expired() == 1);
    }

    @Test
    void aPacketForAnotherProcessIsNoSignOfLife() throws IOException {
        NodeId former = new NodeId("beta", 21);

        deliver(capture(packet(ALPHA, former, 1)), beta);
        deliver(capture(new Packet(header(ALPHA, 0), new SwimMessage.LeaveAck(2))), beta);
        deliver(capture(packet(ALPHA, BETA, 3)), beta);

        assertThat(beta.next()).isEqualTo(packet(ALPHA, BETA, 3));
        assertThat(beta.counters().expired()).isEqualTo(2);
    }

    @Test
    void packetsOfARevokedNodeDoNotCount() {
        Node delta = node("delta", false, SHOP.revoked(List.of("alpha")));

        alpha.send(delta.address(), packet(ALPHA, BETA, 1));
        Awaitility.await().atMost(PATIENCE).until(() -> delta.counters().malformed() == 1);
        beta.send(delta.address(), packet(BETA, BETA, 2));

        assertThat(delta.next()).isEqualTo(packet(BETA, BETA, 2));
    }

    @Test
    void aNodeWithoutKeysIsToldToUseThem() throws IOException {
        NodeId delta = new NodeId("delta", 33);
        Address here = new Address("127.0.0.1", middle.getLocalPort());
        MemberRecord self =
                new MemberRecord(delta, 0, MemberState.ALIVE, new Attributes(1, here, Map.of(), Tags.none(), 1, 1));
        ByteBuffer join = ByteBuffer.allocate(PacketCodec.MAX_BYTES);
        new PacketCodec().encode(new Packet(header(delta, 0), new SwimMessage.Join(self, 0, 0, 5)), join);

        deliver(Arrays.copyOf(join.array(), join.position()), beta);

        Decoded answer = new PacketCodec().decode(ByteBuffer.wrap(receive()));
        assertThat(answer)
                .isInstanceOfSatisfying(
                        Decoded.Read.class,
                        read -> assertThat(read.packet().message())
                                .isInstanceOfSatisfying(SwimMessage.Refuse.class, refuse -> {
                                    assertThat(refuse.detail()).contains("has no keys: start it with --keys");
                                    assertThat(refuse.request()).isEqualTo(5);
                                }));
        assertThat(beta.counters().malformed()).isEqualTo(1);
    }

    @Test
    void aNodeThatAcceptsOpenPacketsJoinsNodesThatDoNot() {
        Node both = node("gamma", true);
        NodeId gamma = new NodeId("gamma", 44);
        MemberRecord self = new MemberRecord(
                gamma, 0, MemberState.ALIVE, new Attributes(1, both.address(), Map.of(), Tags.none(), 1, 1));
        Packet join = new Packet(header(gamma, 0), new SwimMessage.Join(self, 0, 0, 5));

        both.send(beta.address(), join);
        Awaitility.await("the answer that beta seals its packets")
                .atMost(PATIENCE)
                .until(() -> both.counters().packetsIn() == 1);
        both.send(beta.address(), join);

        assertThat(beta.next()).isEqualTo(join);
        beta.send(both.address(), packet(BETA, gamma, 6));
        assertThat(both.next()).as("not refused before").isEqualTo(packet(BETA, gamma, 6));
    }

    @Test
    void whileAClusterGoesOverNodesWithAndWithoutKeysTalk() {
        Node open = node(null, false);
        Node both = node("gamma", true);
        Node other = node("delta", true);
        NodeId gamma = new NodeId("gamma", 44);

        both.send(open.address(), packet(gamma, ALPHA, 1));
        assertThat(open.next()).isEqualTo(packet(gamma, ALPHA, 1));
        open.send(both.address(), packet(ALPHA, gamma, 2));
        assertThat(both.next()).isEqualTo(packet(ALPHA, gamma, 2));

        both.send(other.address(), packet(gamma, ALPHA, 3));
        assertThat(other.next()).isEqualTo(packet(gamma, ALPHA, 3));
        other.send(both.address(), packet(ALPHA, gamma, 4));
        assertThat(both.next()).isEqualTo(packet(ALPHA, gamma, 4));
        long sealed = other.counters().bytesOut();
        other.send(open.address(), packet(ALPHA, gamma, 4));
        assertThat(open.next()).isEqualTo(packet(ALPHA, gamma, 4));
        assertThat(sealed - (other.counters().bytesOut() - sealed))
                .as("only the node with keys gets a sealed packet")
                .isEqualTo(PacketSeal.EXTRA_BYTES);

        alpha.send(both.address(), packet(ALPHA, gamma, 5));
        assertThat(both.next()).as("sealed only").isEqualTo(packet(ALPHA, gamma, 5));
        both.send(alpha.address(), packet(gamma, ALPHA, 6));
        assertThat(alpha.next()).isEqualTo(packet(gamma, ALPHA, 6));
    }
}
