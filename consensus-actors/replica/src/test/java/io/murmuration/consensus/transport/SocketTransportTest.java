package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.transport.SocketSettings.Bounds;
import io.murmuration.consensus.transport.SocketSettings.Patience;
import io.murmuration.consensus.transport.TestTransport.Closed;
import io.murmuration.consensus.transport.TestTransport.Received;
import io.murmuration.consensus.transport.TestTransport.Unreachable;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.member.Binding;
import io.murmuration.security.internal.OpenFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("real-time")
@Timeout(60)
class SocketTransportTest {

    private static final long GROUP = 7;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** By default a packet is dropped after waiting for a second, which a busy machine may need. */
    private static final Patience PATIENT = new Patience(
            MINUTE,
            MINUTE,
            Patience.DEFAULT.minBackoff(),
            Patience.DEFAULT.maxBackoff(),
            Patience.DEFAULT.pingInterval(),
            MINUTE,
            MINUTE);

    private final TestTransport here = new TestTransport(here());
    private TestTransport there = new TestTransport(there());

    /** Returns the settings of a node; overridden to run all tests with TLS. */
    SocketSettings settings(String cluster, String node) {
        return SocketSettings.loopback(cluster, node);
    }

    private SocketSettings here() {
        return settings("flock", "a").with(PATIENT);
    }

    private SocketSettings there() {
        return settings("flock", "b").with(PATIENT);
    }

    @AfterEach
    void end() {
        here.close();
        there.close();
    }

    @Test
    void aRequestIsAnsweredByTheConnectionItCameBy() throws InterruptedException {
        here.send(there, query(1));

        Received request = there.next(Received.class);
        there.answer(request.connection(), done(1));

        assertThat(request.packet()).isInstanceOf(Packet.Ask.class);
        assertThat(here.next(Received.class).packet())
                .isInstanceOfSatisfying(
                        Packet.Answer.class,
                        answer -> assertThat(answer.response().id()).isEqualTo(1));
    }

    @Test
    void aCandidateConnectsForItsEntriesWhileItAsksForVotes() throws InterruptedException {
        here.send(there, new Packet.ToReplica(GROUP, new RequestVote(1, 2, 3, 5, 2, true, false)));

        there.next(Received.class);
        ObservedPortTest.await(() -> here.stats().connectionsOpened() == 2);
    }

    @Test
    void packetsOfOneLaneArriveAllAndInTheirOrder() throws InterruptedException {
        for (int i = 0; i < 20_000; i++) {
            here.send(there, heartbeat(i));
        }

        for (int i = 0; i < 20_000; i++) {
            assertThat(round(there.next(Received.class).packet())).isEqualTo(i);
        }
    }

    /** A leader tells its followers of a commit with the next entries, if these follow at once. */
    @Test
    void anAppendWithoutEntriesIsLeftOutIfOthersFollow() throws InterruptedException {
        here.ask(() -> {
            here.sendHere(there.endpoint(), commit(GROUP, 1));
            here.sendHere(there.endpoint(), entry(3));
            here.sendHere(there.endpoint(), commit(GROUP, 2));
            here.sendHere(there.endpoint(), commit(GROUP, 3));
            here.sendHere(there.endpoint(), commit(GROUP + 1, 4));
            return true;
        });

        assertThat(payload(there.next(Received.class).packet())).isEqualTo(payload(3));
        assertThat(there.next(Received.class).packet()).isEqualTo(commit(GROUP, 3));
        assertThat(there.next(Received.class).packet()).isEqualTo(commit(GROUP + 1, 4));
    }

    private static Packet commit(long group, long index) {
        return new Packet.ToReplica(group, new AppendEntries(1, 2, 3, 5, 3, List.of(), index));
    }

    @Test
    void packetsOfAnySizeUpToTheLimitArriveWhole() throws InterruptedException {
        int[] sizes = {0, 1, 127 << 10, 128 << 10, 129 << 10, 256 << 10, 1 << 20, 3 << 20, (4 << 20) - 200};
        for (int size : sizes) {
            here.send(there, entry(size));
            here.send(there, entry(3));
        }

        for (int size : sizes) {
            assertThat(payload(there.next(Received.class).packet())).isEqualTo(payload(size));
            assertThat(payload(there.next(Received.class).packet())).isEqualTo(payload(3));
        }
    }

    @Test
    void aRefusedConnectionIsReportedToTheSender() throws Exception {
        String endpoint = "127.0.0.1:" + freePort();

        here.send(endpoint, query(1));

        Unreachable word = here.next(Unreachable.class);
        assertThat(word.endpoint()).isEqualTo(endpoint);
        assertThat(word.refused()).isTrue();
        assertThat(here.stats().droppedUnreachable()).isEqualTo(1);
    }

    @Test
    void aPeerThatStopsIsReportedAsLostAndThenAsRefused() throws InterruptedException {
        here.send(there, heartbeat(1));
        there.next(Received.class);

        there.close();

        assertThat(here.next(Unreachable.class).refused()).isFalse();
        here.next(Unreachable.class, Unreachable::refused);
    }

    @Test
    void aReplicaThatComesBackIsReachedAgain() throws InterruptedException {
        String endpoint = there.endpoint();
        int port = port(there);
        here.send(there, heartbeat(1));
        there.next(Received.class);
        there.close();
        here.next(Unreachable.class, Unreachable::refused);

        there = new TestTransport(there().at(new Binding("127.0.0.1", port, "", 0, false)));
        here.send(endpoint, heartbeat(2));

        assertThat(round(there.next(Received.class).packet())).isEqualTo(2);
    }

    @Test
    void aClosedIncomingConnectionIsReported() throws InterruptedException {
        here.send(there, query(1));
        long connection = there.next(Received.class).connection();

        here.ask(() -> {
            here.loop().shutdown();
            return true;
        });

        assertThat(there.next(Closed.class).connection()).isEqualTo(connection);
        there.answer(connection, done(1));
        assertThat(there.stats().droppedUnreachable()).isEqualTo(1);
    }

    @Test
    void nodesOfClustersWithOtherNamesAreRefusedWithBothNames() throws InterruptedException {
        try (TestTransport stranger = new TestTransport(settings("swarm", "c"))) {
            stranger.send(there, query(1));

            Unreachable word = stranger.next(Unreachable.class);
            assertThat(word.refused()).isFalse();
            assertThat(word.why()).contains("'swarm'", "'flock'", "node c", "node b");
        }
        assertThat(there.stats().handshakesRefused()).isEqualTo(1);
    }

    @Test
    void nodesOfClustersWithOtherIdsAreRefusedWithBothIds() throws InterruptedException {
        here.identify(0xabc);
        there.identify(0xdef);

        here.send(there, query(1));

        assertThat(here.next(Unreachable.class).why()).contains("abc", "def");
    }

    @Test
    void whatAReplicaHasSentInOneClusterDoesNotReachTheNext() throws InterruptedException {
        here.identify(0xabc);
        there.identify(0xdef);
        here.send(there, heartbeat(1));
        here.next(Unreachable.class);

        here.identify(0xdef);
        here.send(there, heartbeat(2));

        assertThat(there.next(Received.class).packet()).isEqualTo(heartbeat(2));
    }

    @Test
    void aConnectionFromBeforeTheBootstrapEndsIfTheClustersDiffer() throws InterruptedException {
        here.send(there, query(1));
        there.next(Received.class);
        there.identify(0xdef);

        here.identify(0xabc);

        assertThat(here.next(Unreachable.class, word -> word.why().contains("abc"))
                        .why())
                .contains("abc", "def");
    }

    @Test
    void aConnectionFromBeforeTheBootstrapStaysWithinTheCluster() throws InterruptedException {
        here.send(there, query(1));
        there.next(Received.class);

        here.identify(0xabc);
        there.identify(0xabc);
        here.send(there, query(2));

        there.next(Received.class);
        assertThat(here.heardNothing()).isTrue();
        assertThat(here.stats().connectionsOpened()).isEqualTo(1);
    }

    @Test
    void packetsThatDoNotFitTheQueueAreDroppedAndCounted() throws InterruptedException {
        try (TestTransport narrow = new TestTransport(here().within(new Bounds(1_000, 1_000, 10)))) {
            narrow.ask(() -> {
                for (int i = 0; i < 100; i++) {
                    narrow.sendHere(there.endpoint(), heartbeat(i));
                }
                return true;
            });

            Received first = there.next(Received.class);

            assertThat(round(first.packet())).isZero();
            assertThat(narrow.stats().droppedFull()).isGreaterThan(50);
            assertThat(narrow.stats().droppedFull() + narrow.stats().packetsSent())
                    .isEqualTo(100);
        }
    }

    @Test
    void requestsThatDoNotFitTheQueueAreReportedAsUnreachable() throws InterruptedException {
        try (TestTransport narrow = new TestTransport(here().within(new Bounds(1_000, 1_000, 10)))) {
            narrow.ask(() -> {
                for (int i = 0; i < 100; i++) {
                    narrow.sendHere(there.endpoint(), query(i));
                }
                return true;
            });

            assertThat(narrow.next(Unreachable.class).why()).contains("1000 bytes");
        }
    }

    @Test
    void aRequestThatDoesNotFitTheQueueEndsTheConnection() throws InterruptedException {
        try (TestTransport narrow = new TestTransport(here().within(new Bounds(1_000, 1_000, 10)))) {
            narrow.send(there, query(1));
            long connection = there.next(Received.class).connection();

            narrow.ask(() -> {
                for (int i = 0; i < 20_000; i++) {
                    narrow.sendHere(there.endpoint(), query(2));
                }
                return true;
            });
            narrow.next(Unreachable.class, word -> word.why().contains("1000 bytes"));
            narrow.send(there, query(3));

            assertThat(there.next(Closed.class).connection()).isEqualTo(connection);
            Received next = there.next(Received.class);
            assertThat(((Packet.Ask) next.packet()).request().id()).isEqualTo(3);
            assertThat(next.connection()).isNotEqualTo(connection);
        }
    }

    @Test
    void aFullPortTellsAClientWhyAndTakesReplicasAndMembers() throws InterruptedException {
        try (TestTransport small = new TestTransport(there().within(new Bounds(1 << 20, 1 << 20, 1)));
                TestTransport first = client("first");
                TestTransport second = client("second")) {
            first.send(small, query(1));
            small.next(Received.class);

            second.send(small, query(2));
            assertThat(second.next(Unreachable.class).why()).contains("no room for more clients", "max-clients");

            here.send(small, heartbeat(1));
            assertThat(small.next(Received.class).packet()).isEqualTo(heartbeat(1));
            here.send(small, query(3));
            assertThat(small.next(Received.class).packet()).isEqualTo(query(3));
            assertThat(small.clients()).isEqualTo(new ClientPlaces(1, 1, 1));
        }
    }

    @Test
    void atAFullLeaderAReaderGivesWayToAWriterOnly() throws InterruptedException {
        Packet write = new Packet.Ask(GROUP, new Request.CloseSession(2, 7));
        try (TestTransport leader = new TestTransport(there().within(new Bounds(1 << 20, 1 << 20, 1)));
                TestTransport reader = client("reader");
                TestTransport watcher = client("watcher");
                TestTransport writer = client("writer");
                TestTransport late = client("late")) {
            leader.lead();
            reader.send(leader, query(1));
            leader.next(Received.class);
            watcher.send(leader, new Packet.Ask(GROUP, new Request.CancelWatch(1)));
            assertThat(watcher.next(Unreachable.class).why()).contains("no room");

            writer.send(leader, query(2));
            assertThat(leader.next(Received.class).packet()).isEqualTo(query(2));
            assertThat(leader.clients().refused()).isEqualTo(1);

            writer.send(leader, write);
            assertThat(leader.next(Received.class).packet()).isEqualTo(write);
            assertThat(reader.next(Unreachable.class).why()).contains("no room");

            late.send(leader, write);
            assertThat(late.next(Unreachable.class).why()).contains("no room");
            assertThat(writer.heardNothing()).isTrue();
        }
    }

    @Test
    void silentConnectionsGiveWayToAReplica() throws IOException, InterruptedException {
        List<Socket> silent = new ArrayList<>();
        Bounds few = new Bounds(1 << 20, 1 << 20, 1, new OpenFiles(128));
        try (TestTransport small = new TestTransport(there().within(few))) {
            for (int i = 0; i < 50; i++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port(small)));
            }

            here.send(small, heartbeat(1));

            small.next(Received.class);
            assertThat(small.stats().incoming()).isLessThanOrEqualTo(6);
        } finally {
            silent.forEach(SocketShared::closeQuietly);
        }
    }

    @Test
    void whileBuffersAreScarceALargeRequestWaitsAndAReplicaDoesNot() throws InterruptedException {
        List<ByteBuffer> held = there.ask(() -> {
            List<ByteBuffer> taken = new ArrayList<>();
            while (!there.loop().buffers().isScarce()) {
                taken.add(there.loop().buffers().takeForClient(BufferPool.LARGE_BYTES));
            }
            return taken;
        });
        here.send(there, query(1));
        there.answer(there.next(Received.class).connection(), large(1));
        here.next(Received.class);

        here.send(there, new Packet.Ask(GROUP, new Request.Command(2, 0, 0, 0, new byte[100_000], false)));
        here.send(there, heartbeat(1));
        assertThat(there.next(Received.class).packet()).isEqualTo(heartbeat(1));
        assertThat(there.heardNothing()).isTrue();

        there.loop().execute(() -> held.forEach(there.loop().buffers()::giveFromClient));
        assertThat(((Packet.Ask) there.next(Received.class).packet()).request().id())
                .isEqualTo(2);
    }

    @Test
    void responsesToManyConnectionsInOneTurnNeedNoBufferEach() throws InterruptedException {
        List<Long> connections = new ArrayList<>();
        for (int i = 0; i < BufferPool.SCARCE_BYTES / BufferPool.SMALL_BYTES; i++) {
            SocketTransport client = here.open(here());
            here.loop().execute(() -> client.send(there.endpoint(), query(1)));
            connections.add(there.next(Received.class).connection());
        }

        boolean scarce = there.ask(() -> {
            connections.forEach(connection -> there.answerHere(connection, heartbeat(1)));
            return there.loop().buffers().isScarce();
        });

        assertThat(scarce).isFalse();
        for (int i = 0; i < connections.size(); i++) {
            here.next(Received.class);
        }
    }

    private TestTransport client(String name) {
        return new TestTransport(settings("flock", name).toAnyCluster());
    }

    @Test
    void anAddressInUseIsNamed() {
        String endpoint = there.endpoint();
        int port = port(there);

        assertThatThrownBy(() -> here.open(here().at(new Binding("127.0.0.1", port, "", 0, false))))
                .hasRootCauseInstanceOf(IOException.class)
                .hasCauseInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(endpoint);
    }

    @Test
    void listeningBeyondLoopbackNeedsATrustedNetwork() {
        assertThatThrownBy(() -> here().at(new Binding("192.0.2.1", 0, "", 0, false)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("insecure = on");
        assertThatThrownBy(() -> here().at(new Binding("0.0.0.0", 0, "", 0, true)))
                .hasMessageContaining("set advertise.host");
        assertThat(here().at(new Binding("192.0.2.1", 0, "", 0, true)).binding().insecure())
                .isTrue();
    }

    @Test
    void anInvalidEndpointIsReportedAsUnreachable() throws InterruptedException {
        here.send("nowhere", query(1));

        assertThat(here.next(Unreachable.class).why()).contains("host:port");
    }

    @Test
    void aSilentConnectionIsOpenedAgain() throws InterruptedException {
        try (Proxy proxy = new Proxy(port(there));
                TestTransport impatient = new TestTransport(impatient())) {
            impatient.send(proxy.endpoint(), heartbeat(1));
            there.next(Received.class);

            proxy.cut();
            Unreachable word = impatient.next(Unreachable.class);
            proxy.heal();
            impatient.send(proxy.endpoint(), heartbeat(2));

            assertThat(round(there.next(Received.class).packet())).isEqualTo(2);
            assertThat(word.refused()).isFalse();
            assertThat(word.why()).contains("silent");
        }
    }

    @Test
    void aClientWaitsLongerAndLongerForThePortThatItHasGivenUp() throws IOException, InterruptedException {
        try (ServerSocket busy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TestTransport impatient = new TestTransport(impatient())) {
            List<String> reasons = new ArrayList<>();
            while (Set.copyOf(reasons).size() < 2) {
                impatient.send("127.0.0.1:" + busy.getLocalPort(), query(1));
                reasons.add(impatient.next(Unreachable.class).why());
            }

            assertThat(reasons).containsOnly("handshake timed out after 300 ms", "handshake timed out after 600 ms");
        }
    }

    @Test
    void aSilentConnectionIsClosedThoughItsSocketAcceptsMoreAndMore() throws InterruptedException {
        ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
        try (Proxy proxy = new Proxy(port(there));
                TestTransport impatient = new TestTransport(impatient())) {
            impatient.send(proxy.endpoint(), heartbeat(1));
            there.next(Received.class);

            proxy.cut();
            Future<?> sending = sender.scheduleAtFixedRate(
                    () -> impatient.send(proxy.endpoint(), heartbeat(2)), 0, 10, TimeUnit.MILLISECONDS);

            assertThat(impatient.next(Unreachable.class).why()).contains("silent");
            assertThat(sending.cancel(false)).isTrue();
        } finally {
            sender.shutdownNow();
        }
    }

    @Test
    void aConnectionInUseIsNotTakenForSilent() throws InterruptedException {
        try (TestTransport impatient = new TestTransport(impatient())) {
            for (int i = 0; i < 50; i++) {
                impatient.send(there, query(i));
                there.answer(there.next(Received.class).connection(), done(i));
                impatient.next(Received.class);
            }

            assertThat(impatient.stats().connectionsLost()).isZero();
        }
    }

    @Test
    void aConnectionWithoutAHandshakeIsClosed() throws IOException {
        try (TestTransport impatient = new TestTransport(impatient());
                Socket mute = new Socket(InetAddress.getLoopbackAddress(), port(impatient))) {
            assertThat(mute.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aConnectionWithAnotherProtocolIsClosedAndCounted() throws IOException {
        try (Socket browser = new Socket(InetAddress.getLoopbackAddress(), port(there))) {
            browser.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(browser.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(there.stats().malformed()).isEqualTo(1);
    }

    @Test
    void aClientThatDoesNotReadItsResponsesLosesItsConnection() throws InterruptedException {
        try (TestTransport narrow = new TestTransport(there().within(new Bounds(1 << 20, 1 << 20, 10)))) {
            here.send(narrow, query(1));
            long connection = narrow.next(Received.class).connection();

            narrow.ask(() -> {
                for (int i = 0; i < 100; i++) {
                    narrow.answerHere(connection, large(i));
                }
                return true;
            });

            assertThat(narrow.next(Closed.class).connection()).isEqualTo(connection);
            assertThat(here.next(Unreachable.class).refused()).isFalse();
        }
    }

    private SocketSettings impatient() {
        return settings("flock", "hasty")
                .within(new Bounds(1 << 20, 1 << 20, 10))
                .with(new Patience(
                        Duration.ofMillis(300),
                        Duration.ofMillis(300),
                        Duration.ofMillis(5),
                        Duration.ofMillis(50),
                        Duration.ofMillis(20),
                        Duration.ofMillis(300),
                        Duration.ofSeconds(60)));
    }

    private static int port(TestTransport testTransport) {
        return Integer.parseInt(
                testTransport.endpoint().substring(testTransport.endpoint().lastIndexOf(':') + 1));
    }

    private static Packet large(long id) {
        return new Packet.Answer(GROUP, new Response.Done(id, 1, 0, new byte[1 << 20]));
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    static Packet query(long id) {
        return new Packet.Ask(GROUP, new Request.DescribeGroup(id));
    }

    private static Packet done(long id) {
        return new Packet.Answer(GROUP, new Response.Done(id, 1, 0, new byte[0]));
    }

    static Packet heartbeat(long round) {
        return new Packet.ToReplica(GROUP, new Heartbeat(1, 2, 3, 4, round, 0));
    }

    private static long round(Packet packet) {
        return ((Heartbeat) ((Packet.ToReplica) packet).message()).round();
    }

    private static Packet entry(int size) {
        Entry entry = new Entry(3, 6, EntryType.NORMAL, payload(size));
        return new Packet.ToReplica(GROUP, new AppendEntries(1, 2, 3, 5, 3, List.of(entry), 4));
    }

    private static byte[] payload(int size) {
        byte[] payload = new byte[size];
        for (int i = 0; i < size; i++) {
            payload[i] = (byte) (i * 31 + size);
        }
        return payload;
    }

    private static byte[] payload(Packet packet) {
        return ((AppendEntries) ((Packet.ToReplica) packet).message())
                .entries()
                .get(0)
                .payload();
    }
}
