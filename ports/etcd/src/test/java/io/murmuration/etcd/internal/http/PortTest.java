package io.murmuration.etcd.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.call.Stream;
import io.murmuration.etcd.internal.proto.KeyValue;
import io.murmuration.etcd.internal.proto.RangeResponse;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import io.murmuration.http.internal.PortSocket;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The port with real sockets, and methods that return what they are sent. */
@Tag("real-time")
@Timeout(120)
class PortTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** Room for 64 connections, and a backlog of 256 KiB. */
    private static final long HEAP = 2 << 20;

    private static Cluster cluster;
    private static Vertx vertx;

    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();
    private volatile CompletableFuture<Void> leader = CompletableFuture.completedFuture(null);
    private Methods methods;
    private Listener listener;
    private HttpClientAgent http2;

    private record Answer(String status, String message, Buffer body) {}

    @BeforeAll
    static void start() {
        cluster = Cluster.start(ClusterSettings.of(1));
        vertx = Vertx.vertx();
    }

    @AfterAll
    static void stop() {
        vertx.close().await();
        cluster.close();
    }

    @BeforeEach
    void open() throws IOException {
        var rights = CompletableFuture.completedFuture(cluster.node(1).coordination());
        methods = new Methods((call, request) -> rights);
        methods.unary("test.Echo/One", "one", KeyValue.getDefaultInstance(), (call, entry) -> {
            if (entry.getVersion() < 0) {
                throw EtcdException.server(Code.OUT_OF_RANGE, "100% \"wrong\": é");
            }
            return CompletableFuture.completedFuture(entry);
        });
        methods.responses("test.Echo/Large", "large", KeyValue.getDefaultInstance(), (call, entry) -> {
            call.onClose(closed::incrementAndGet);
            call.send(KeyValue.newBuilder()
                    .setValue(ByteString.copyFrom(new byte[16 << 20]))
                    .build());
            opened.incrementAndGet();
        });
        methods.stream("test.Echo/Many", "many", KeyValue.getDefaultInstance(), call -> {
            opened.incrementAndGet();
            call.onClose(closed::incrementAndGet);
            return new Stream<KeyValue>() {
                @Override
                public void request(KeyValue entry) {
                    call.send(entry);
                }

                @Override
                public void requestsEnded() {
                    call.end();
                }
            };
        });
        methods.single("test.Echo/Pieces", "pieces", KeyValue.getDefaultInstance(), (call, entry) -> {
            List<RangeResponse> pieces = List.of(
                    RangeResponse.newBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(3))
                            .build(),
                    RangeResponse.newBuilder().addKvs(entry).addKvs(entry).build(),
                    RangeResponse.newBuilder().addKvs(entry).build(),
                    RangeResponse.newBuilder().setCount(3).build());
            long bytes =
                    pieces.stream().mapToLong(RangeResponse::getSerializedSize).sum();
            pieces.forEach(piece -> call.sendPiece(piece, bytes, piece.getCount() > 0));
            call.end();
        });
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        listener = Listener.open(cluster.node(1).system(), any, methods, HEAP, () -> leader);
        http2 = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        http2.close().await();
        listener.close().toCompletableFuture().join();
    }

    private Socket send(String text) throws IOException {
        Socket socket =
                new Socket(listener.address().getAddress(), listener.address().getPort());
        sockets.add(socket);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    private static String head(String path, int length, String more) {
        return "POST /v3/" + path + " HTTP/1.1\r\nHost: test\r\nConnection: close\r\nContent-Length: " + length + "\r\n"
                + more + "\r\n";
    }

    private String post(String path, String body) throws IOException {
        return rest(send(head(path, body.length(), "") + body));
    }

    /** Returns what comes until the connection ends. */
    private static String rest(Socket socket) throws IOException {
        try {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (SocketException reset) {
            return "";
        }
    }

    private Future<HttpClientRequest> grpc(String method) {
        return http2.request(HttpMethod.POST, listener.address().getPort(), "127.0.0.1", "/test.Echo/" + method)
                .map(request ->
                        request.putHeader("content-type", "application/grpc").setChunked(true));
    }

    private Answer call(String method, String encoding, Buffer body) {
        return grpc(method)
                .compose(request -> {
                    var _ = request.putHeader("grpc-encoding", encoding).end(body);
                    return request.response()
                            .compose(response -> response.body().map(all -> {
                                var status = response.headers().contains("grpc-status")
                                        ? response.headers()
                                        : response.trailers();
                                String message = status.get("grpc-message");
                                return new Answer(status.get("grpc-status"), message, all);
                            }));
                })
                .await();
    }

    private static Buffer frame(int compressed, byte[] message) {
        return Buffer.buffer()
                .appendByte((byte) compressed)
                .appendInt(message.length)
                .appendBytes(message);
    }

    private static Buffer frame(long version) {
        return frame(0, KeyValue.newBuilder().setVersion(version).build().toByteArray());
    }

    private static Buffer gzipped(byte[] message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(message);
        }
        return frame(1, bytes.toByteArray());
    }

    @Test
    void onePortAnswersGrpcAndJson() throws IOException {
        assertThat(call("One", "identity", frame(7)).body()).isEqualTo(frame(7));
        assertThat(call("Many", "identity", frame(1).appendBuffer(frame(2))).body())
                .isEqualTo(frame(1).appendBuffer(frame(2)));
        assertThat(post("one", "{\"modRevision\":7,\"key\":\"YQ==\",\"other\":[{}]}"))
                .startsWith("HTTP/1.1 200")
                .endsWith("{\"key\":\"YQ==\",\"mod_revision\":\"7\"}");
        assertThat(post("one", "")).endsWith("{}");
        assertThat(post("many", "{\"version\":1}\n{\"version\":\"2\"}"))
                .contains("{\"result\":{\"version\":\"1\"}}\n\r\n", "{\"result\":{\"version\":\"2\"}}\n\r\n");
    }

    @Test
    void anErrorArrivesWithItsCodeAndText() throws IOException {
        assertThat(call("One", "identity", frame(-1)))
                .isEqualTo(new Answer("11", "etcdserver: 100%25 \"wrong\": %C3%A9", Buffer.buffer()));
        assertThat(call("Other", "identity", frame(1)).status()).isEqualTo("12");
        assertThat(post("one", "{\"version\":-1}"))
                .startsWith("HTTP/1.1 400")
                .contains("\"code\":11,\"message\":\"etcdserver: 100% \\\"wrong\\\": é\"");
        assertThat(methods.named("test.Echo/One").counts().handled(Code.OUT_OF_RANGE))
                .isEqualTo(2);
    }

    @Test
    void aMessageBeyondTheLimitIsRefusedAlsoIfItIsCompressed() throws IOException {
        Buffer announced = Buffer.buffer().appendByte((byte) 0).appendInt(Integer.MAX_VALUE);
        assertThat(call("One", "identity", announced).status()).isEqualTo("8");
        assertThat(call("One", "gzip", gzipped(new byte[20 << 20])).status()).isEqualTo("8");
        assertThat(call("One", "gzip", gzipped(frame(7).getBytes(5, 7))).status())
                .isEqualTo("0");
        assertThat(post("one", "{\"key\":\"" + "A".repeat(4 << 20) + "\"}")).startsWith("HTTP/1.1 429");
        assertThat(post("one", "{\"a\":" + "[".repeat(100_000))).startsWith("HTTP/1.1 400");
    }

    @Test
    void randomBytesGetAnErrorOrAnAnswer() throws IOException {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            StringBuilder json =
                    new StringBuilder("{\"key\":\"YQ==\",\"lease\":[{\"version\":\"\\\"}\"}],\"version\":1}");
            json.setCharAt(random.nextInt(json.length()), "{}[]\"\\:,1 ".charAt(random.nextInt(10)));

            assertThat(call("One", "identity", frame(0, bytes)).status())
                    .as("seed %d", seed)
                    .isIn("0", "13");
            assertThat(post("one", json.toString())).as("seed %d", seed).matches("(?s)HTTP/1.1 (200|400).*");
        }
        assertThat(call("One", "identity", frame(7).slice(0, 6)).status()).isEqualTo("3");
    }

    @Test
    void aWebPageCannotWrite() throws IOException {
        assertThat(rest(send(head("one", 2, "Origin: https://other.example\r\n") + "{}")))
                .startsWith("HTTP/1.1 403");
    }

    @Test
    void aStreamEndsWithItsClient() throws IOException {
        Socket json = send(head("many", 100, "") + "{}");
        HttpClientRequest cancelled = grpc("Many").await();
        cancelled.write(frame(1)).await();
        grpc("Many").await().write(frame(1)).await();
        await().atMost(PATIENCE).until(() -> opened.get() == 3);

        json.close();
        cancelled.reset(8).await();
        await().atMost(PATIENCE).until(() -> closed.get() == 2);
        cancelled.connection().close().await();

        await().atMost(PATIENCE).until(() -> closed.get() == 3);
    }

    @Test
    void halfARequestGivesWayWhenOthersNeedItsMemory() throws IOException {
        grpc("Many")
                .await()
                .write(frame(0, new byte[1 << 20]).slice(0, 100_000))
                .await();
        for (int more = 0; more < 2; more++) {
            send(head("many", 1 << 20, "") + "{\"key\":\"" + "A".repeat(100_000));
        }
        await().atMost(PATIENCE).until(() -> opened.get() == 3);

        await().atMost(PATIENCE).until(() -> {
            assertThat(post("one", "{\"key\":\"" + "A".repeat(400_000) + "\"}")).startsWith("HTTP/1.1 200");
            return closed.get() > 0;
        });
    }

    @Test
    void aLargeResponseWaitsForItsReaderUntilOthersNeedItsMemory() throws IOException {
        Socket first = send(head("large", 2, "") + "{}");
        await().atMost(PATIENCE).until(() -> opened.get() == 1);
        assertThat(post("one", "{}")).startsWith("HTTP/1.1 200");
        assertThat(closed).hasValue(0);

        for (int more = 0; more < 3; more++) {
            send(head("large", 2, "") + "{}");
        }

        await().atMost(PATIENCE).until(() -> closed.get() > 0);
        assertThat(rest(first).length()).isLessThan(16 << 20);
    }

    @Test
    void connectionsThatSayNothingGiveWayToThoseThatDo() throws IOException {
        Socket working = send(head("many", 4, "") + "{}");
        assertThat(working.getInputStream().read()).isEqualTo('H');
        Socket first = send("POST /v3/one HT");
        for (int more = 0; more < 100; more++) {
            send("");
        }

        assertThat(post("one", "{}")).startsWith("HTTP/1.1 200");
        assertThat(rest(first)).isEmpty();
        working.getOutputStream().write("{}".getBytes(UTF_8));
        assertThat(rest(working)).endsWith("{\"result\":{}}\n\r\n0\r\n\r\n");
    }

    @Test
    void aPortThatIsTakenIsNamed() {
        assertThatThrownBy(
                        () -> Listener.open(cluster.node(1).system(), listener.address(), methods, HEAP, () -> leader))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(":" + listener.address().getPort() + ": Address already in use");
    }

    @Test
    void aResponseInPiecesIsOneMessage() throws Exception {
        byte[] body = call("Pieces", "identity", frame(7)).body().getBytes();
        RangeResponse whole = RangeResponse.parseFrom(Arrays.copyOfRange(body, 5, body.length));

        assertThat(frame(0, whole.toByteArray()).getBytes()).isEqualTo(body);
        assertThat(whole.getKvsCount()).isEqualTo(3);
        assertThat(rest(send("POST /v3/pieces HTTP/1.0\r\nContent-Length: 13\r\n\r\n{\"version\":7}")))
                .endsWith("{\"header\":{\"revision\":\"3\"},\"kvs\":[{\"version\":\"7\"},{\"version\":\"7\"},"
                        + "{\"version\":\"7\"}],\"count\":\"3\"}");
    }

    @Test
    void base64MayComeInLines() throws IOException {
        assertThat(post("one", "{\"key\":\"YW\\r\\nJj\\n\"}")).endsWith("{\"key\":\"YWJj\"}");
    }

    @Test
    void requestsThatComeTogetherOnOneConnectionAreAnsweredInOrder() throws IOException {
        String first = "POST /v3/one HTTP/1.1\r\nContent-Length: 13\r\n\r\n{\"version\":1}";
        assertThat(rest(send(first + head("one", 13, "") + "{\"version\":2}")))
                .containsSubsequence("{\"version\":\"1\"}HTTP/1.1 200", "{\"version\":\"2\"}");
    }

    @Test
    void hundredsOfRequestsMayComeTogether() throws IOException {
        String one = "POST /v3/one HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}";

        assertThat(rest(send(one.repeat(300) + head("one", 2, "") + "{}")).split("HTTP/1.1 200", -1))
                .hasSize(302);
    }

    @Test
    void aPageIsAnsweredAfterItsClientHasClosedItsHalf() throws IOException {
        CompletableFuture<Methods.Page> page = new CompletableFuture<>();
        methods.page("/slow", query -> page);
        Socket socket = send("GET /slow HTTP/1.1\r\n\r\n");
        socket.shutdownOutput();
        assertThat(post("one", "{}")).startsWith("HTTP/1.1 200");

        page.complete(new Methods.Page(200, "text/plain", "well\n"));

        assertThat(rest(socket)).endsWith("well\n");
    }

    @Test
    void whatIsTooLongIsNamed() throws IOException {
        String much = "a".repeat(Router.HEADER_BYTES);

        assertThat(rest(send("GET /" + much + " HTTP/1.1\r\n\r\n"))).contains(" 414 ");
        assertThat(rest(send("GET / HTTP/1.1\r\nA: " + much + "\r\n\r\n"))).contains(" 431 ");
    }

    @Test
    void aCallEndsAtItsDeadlineThoughItsClientIsSilent() {
        HttpClientRequest request = grpc("Many").await().putHeader("grpc-timeout", "50m");
        request.writeHead().await();

        assertThat(request.response().await().getHeader("grpc-status")).isEqualTo("4");
    }

    @Test
    void streamsBeyondTheLimitAreRefused() {
        int most = (int) (HEAP >> 13);
        for (int open = 0; open < most; open++) {
            HttpClientRequest request = grpc("Many").await();
            request.write(frame(1)).await();
            request.response().await();
        }

        assertThat(call("Many", "identity", frame(1)).message()).endsWith(most + " open streams");
        assertThat(call("One", "identity", frame(1)).status()).isEqualTo("0");
    }

    @Test
    void aClientWithOpenCallsThatAnswersNoPingIsGoneAfterAMinute() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        new PortSocket("etcd", 1, null, client -> channel.pipeline().addLast(Http2Server.of(client, unanswered -> {})))
                .accept(channel);
        channel.writeInbound(Unpooled.wrappedBuffer(callsAtOnce(1, Buffer.buffer())));
        Runnable look = () -> {
            channel.advanceTimeBy(Http2Server.LOOK.toSeconds(), TimeUnit.SECONDS);
            channel.runPendingTasks();
        };

        for (int answered = 0; answered < 2; answered++) {
            channel.writeInbound(Unpooled.wrappedBuffer(
                    http2Frame(6, 1, 0, Buffer.buffer(new byte[8])).getBytes()));
            List.of(look, look, look).forEach(Runnable::run);
            assertThat(channel.isOpen()).isTrue();
        }
        look.run();

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void largeHoldersAreDroppedBeforeOlderSmallOnes() {
        ClientMemoryLimit backlog = new ClientMemoryLimit(300_000, () -> 0);
        List<String> dropped = new ArrayList<>();

        backlog.holds(() -> dropped.add("small"), 2_000);
        List.of("a", "b", "c").forEach(name -> backlog.holds(() -> dropped.add(name), 100_000));

        assertThat(dropped).containsExactly("a");
    }

    @Test
    void holdersThatStallHoldUpNoReadAndAreDroppedOnlyForRoom() {
        long[] nanos = {0};
        ClientMemoryLimit backlog = new ClientMemoryLimit(300_000, () -> nanos[0]);
        List<String> dropped = new ArrayList<>();
        ClientMemoryLimit.Holder slow = new ClientMemoryLimit.Holder() {
            @Override
            public void drop() {
                dropped.add("slow");
            }

            @Override
            public void writeNow() {
                backlog.holds(this, 90_000);
            }
        };
        backlog.holds(slow, 100_000);
        backlog.holds(() -> dropped.add("deaf"), 100_000);
        assertThat(backlog.isHalfFullWithoutStalled()).isTrue();

        nanos[0] += Duration.ofSeconds(5).toNanos();

        assertThat(backlog.isHalfFullWithoutStalled()).isFalse();
        backlog.holds(() -> dropped.add("new"), 100_000);
        assertThat(backlog.isHalfFullWithoutStalled()).isTrue();
        assertThat(dropped).isEmpty();
        backlog.holds(() -> dropped.add("newer"), 100_000);
        assertThat(dropped).containsExactly("deaf");
    }

    private static Buffer http2Frame(int type, int flags, int stream, Buffer payload) {
        return Buffer.buffer()
                .appendMedium(payload.length())
                .appendByte((byte) type)
                .appendByte((byte) flags)
                .appendInt(stream)
                .appendBuffer(payload);
    }

    /** Returns the start of a connection with a large window, and so many calls. */
    private static byte[] callsAtOnce(int calls, Buffer before) {
        Buffer headers = Buffer.buffer(new byte[] {(byte) 0x83, (byte) 0x86, 0x04, 14})
                .appendString("/test.Echo/One")
                .appendBytes(new byte[] {0x0f, 0x10, 16})
                .appendString("application/grpc");
        Buffer all = Buffer.buffer("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
                .appendBuffer(http2Frame(4, 0, 0, Buffer.buffer()))
                .appendBuffer(http2Frame(8, 0, 0, Buffer.buffer().appendInt(1 << 30)))
                .appendBuffer(before);
        for (int call = 0; call < calls; call++) {
            all.appendBuffer(http2Frame(1, 4, 3 + 2 * call, headers))
                    .appendBuffer(http2Frame(0, 1, 3 + 2 * call, frame(7)));
        }
        return all.getBytes();
    }

    /** Reads frames until so many streams have had the answer and their end. */
    private static void assertAnswered(Socket socket, int calls) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        int answers = 0;
        for (int ends = 0; ends < calls; ) {
            int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            in.readInt();
            byte[] payload = in.readNBytes(length);
            assertThat(type).as("DATA, HEADERS, SETTINGS or WINDOW_UPDATE").isIn(0, 1, 4, 8);
            answers += type == 0 && Arrays.equals(payload, frame(7).getBytes()) ? 1 : 0;
            ends += type == 1 ? flags & 1 : 0;
        }
        assertThat(answers).isEqualTo(calls);
    }

    @Test
    void anyNumberOfAnswersLeavesWhole() throws IOException {
        listener.close().toCompletableFuture().join();
        listener = Listener.open(cluster.node(1).system(), listener.address(), methods, 256 * HEAP, () -> leader);
        Socket socket = send("");
        socket.getOutputStream().write(callsAtOnce(2_000, Buffer.buffer()));
        assertAnswered(socket, 2_000);
    }

    @Test
    void theResetOfAStreamThatHasNotBegunIsIgnored() throws IOException {
        Socket socket = send("");
        socket.getOutputStream()
                .write(callsAtOnce(1, http2Frame(3, 0, 1, Buffer.buffer().appendInt(8))));
        assertAnswered(socket, 1);
    }

    @Test
    void http2IsAnsweredOnlyWhenTheNodeHasReachedALeader() throws IOException {
        leader = new CompletableFuture<>();
        Socket early = send("");
        early.getOutputStream().write(callsAtOnce(1, Buffer.buffer()));

        assertThat(post("one", "{}")).startsWith("HTTP/1.1 200");
        assertThat(early.getInputStream().available()).isZero();

        leader.complete(null);
        assertAnswered(early, 1);
    }
}
