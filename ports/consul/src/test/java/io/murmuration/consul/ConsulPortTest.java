package io.murmuration.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.consensus.rights.Area;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.Token;
import io.murmuration.security.issue.Authority;
import io.murmuration.services.internal.ConsulFigures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The port with real sockets. */
@Tag("real-time")
@Tag("slow")
@Timeout(120)
class ConsulPortTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private ActorSystem<Void> system;
    private HttpClient client = HttpClient.newHttpClient();
    private String base = "http://127.0.0.1:";
    private String token = "";
    private int port;

    private void start(String more) {
        system = ActorSystem.create(
                Behaviors.empty(), "port", ConfigFactory.parseString("""
                murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                murmuration.consul { enabled = on, bind.port = 0 }
                """ + more).withFallback(ConfigFactory.load()));
        port = join(ConsulPort.get(system).start()).getPort();
    }

    @AfterEach
    void stop() {
        if (system != null) {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path, String body) {
        return client.sendAsync(
                HttpRequest.newBuilder(URI.create(base + port + "/v1/" + path))
                        .header("X-Consul-Token", token)
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private int status(String method, String path, String body) {
        return join(send(method, path, body)).statusCode();
    }

    private String exchange(String requests) throws IOException {
        try (Socket socket = new Socket(LOOPBACK, port)) {
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void awaitWaiting(int queries) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> ConsulFigures.of(system).orElseThrow().waiting() == queries);
    }

    @Test
    void requestsOfAConnectionAreAnsweredInOrderAndBadOnesAreRefused() throws IOException {
        start("");

        String chunked = "PUT /v1/kv/a+%C3%BC HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n0\r\n\r\n";
        assertThat(exchange(chunked + "GET /v1/kv/?keys HTTP/1.1\r\n\r\n"))
                .containsSubsequence("200 OK", "true", "200 OK", "[\"a+ü\"]");
        assertThat(exchange("PUT /v1/kv/b HTTP/1.1\r\nContent-Length: 524289\r\n\r\n"))
                .startsWith("HTTP/1.1 413")
                .contains("too large");
        assertThat(exchange("GET /v1/kv/%zz HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(exchange("PUT /v1/kv/b HTTP/1.1\r\nOrigin: http://example.org\r\n\r\n"))
                .startsWith("HTTP/1.1 403");
        assertThat(status("PUT", "kv//b", "")).isEqualTo(400);
        assertThat(status("GET", "kv/b", "")).isEqualTo(404);
    }

    @Test
    void aReleaseWhoseClientHasLeftFreesNothing() throws IOException {
        start("");
        String session = join(send("PUT", "session/create", "")).body().split("\"", -1)[3];
        assertThat(join(send("PUT", "kv/lock?acquire=" + session, "")).body()).isEqualTo("true");

        // The request before it keeps the release waiting until the connection has ended.
        assertThat(exchange("GET /v1/kv/other?index=999999&wait=1m HTTP/1.1\r\n\r\n" + "PUT /v1/kv/lock?release="
                        + session + " HTTP/1.1\r\n\r\n"))
                .doesNotContain("\r\n\r\ntrue");
        assertThat(join(send("GET", "kv/lock", "")).body()).contains(session);
    }

    @Test
    void aQueryEndsWithItsClientAndIsAnsweredWhenTheNodeStops() throws IOException {
        start("");
        String path = "catalog/services?index="
                + join(send("GET", "catalog/services", ""))
                        .headers()
                        .firstValue("X-Consul-Index")
                        .orElseThrow();
        CompletableFuture<HttpResponse<String>> staying = send("GET", path, "");
        try (Socket leaving = new Socket(LOOPBACK, port)) {
            leaving.getOutputStream().write(("GET /v1/" + path + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            awaitWaiting(2);
        }
        awaitWaiting(1);

        system.terminate();

        assertThat(join(staying).statusCode()).isEqualTo(200);
    }

    @Test
    void checksConnectAndShowNothingOfTheBody() throws IOException {
        start("");
        List<String> asked = new CopyOnWriteArrayList<>();
        HttpServer backend = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        backend.createContext("/", exchange -> {
            asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("A"));
            exchange.getResponseHeaders().set("Location", "/200");
            int wanted = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
            exchange.sendResponseHeaders(exchange.getRequestHeaders().containsKey("Host") ? wanted : 400, 0);
            exchange.getResponseBody().write("secret".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        backend.start();
        try {
            String at = "127.0.0.1:" + backend.getAddress().getPort();
            String checks = "[{'TCP':'AT'@},{'HTTP':'http://AT/201?secret','Method':'POST','Header':{'A':['b']}@},"
                    + "{'HTTP':'http://AT/429'@},{'HTTP':'http://AT/302','DisableRedirects':true@},"
                    + "{'HTTP':'http://AT/303','Method':'PUT','Header':{'A':['c'],'Host':[]}@}]";
            assertThat(status(
                            "PUT",
                            "agent/service/register",
                            "{'Name':'web','Checks':" + checks.replace("AT", at).replace("@", ",'Interval':'1h'")
                                    + "}"))
                    .isEqualTo(200);

            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(
                                    join(send("GET", "agent/checks", "")).body())
                            .containsSubsequence(
                                    "passing", "Success", "passing", "201 Created", "warning", "429", "critical", "302")
                            .contains("302 Found, but the check has DisableRedirects")
                            .contains("/303, redirected to http://" + at + ": 200 OK")
                            .doesNotContain("secret"));
            assertThat(asked)
                    .containsExactlyInAnyOrder(
                            "POST /201?secret b", "GET /429 null", "GET /302 null", "PUT /303 c", "GET /200 c");
        } finally {
            backend.stop(0);
        }
    }

    @Test
    void withKeysATokenHasTheRightsOfItsUser(@TempDir Path folder) throws IOException {
        Authority shop = Authority.create("shop", Instant.now());
        Path keys = folder.resolve("alpha.keys");
        PrivateFiles.create(keys);
        Files.writeString(keys, shop.node("alpha", "", Duration.ofDays(1), Instant.now()));
        start("murmuration.security.keys = \"" + keys + '"');
        client = HttpClient.newBuilder()
                .sslContext(LiveKeys.readOnce(keys).current().context())
                .build();
        base = "https://localhost:";
        assertThat(status("PUT", "agent/service/register", "{'Name':'mail','Check':{'TTL':'1h'}}"))
                .isEqualTo(200);
        UserAdmin users = Coordination.get(system).users();
        join(users.allow(
                "web",
                List.of(
                        new Permission(Area.SERVICE.ranges("web").get(0), true, true),
                        new Permission(KeyRange.prefix(Bytes.of("web/")), true, true))));
        join(users.grant("ann", "web"));
        Token ann = join(users.newToken("ann", 0));
        token = "";
        assertThat(status("GET", "health/service/web?token=" + ann.text(), "")).isEqualTo(200);
        assertThat(status("GET", "health/service/mail?token=" + ann.text(), "")).isEqualTo(403);
        token = ann.text();

        assertThat(List.of(
                        status("PUT", "agent/service/register", "{'Name':'web'}"),
                        status("GET", "health/service/web", ""),
                        status("PUT", "kv/web/a?flags=1", ""),
                        status("GET", "kv/web/?recurse", ""),
                        status("GET", "agent/self", "")))
                .containsOnly(200);
        assertThat(List.of(
                        "health/service/mail",
                        "catalog/services",
                        "agent/checks",
                        "agent/service/mail",
                        "kv/?keys",
                        "kv/other"))
                .allSatisfy(path -> assertThat(status("GET", path, "")).as(path).isEqualTo(403));
        assertThat(List.of(
                        "agent/service/deregister/mail",
                        "agent/check/pass/service:mail",
                        "agent/check/deregister/service:mail",
                        "agent/service/maintenance/mail?enable=true",
                        "agent/maintenance?enable=true",
                        "kv/other?flags=1"))
                .allSatisfy(path -> assertThat(status("PUT", path, "")).as(path).isEqualTo(403));
        assertThat(status("PUT", "agent/service/register", "{'Name':'web','ID':'mail'}"))
                .isEqualTo(403);
        assertThat(status("DELETE", "kv/?recurse", "")).isEqualTo(403);

        checkSessionsAndTransactions(ann);

        join(users.revokeToken(ann.id()));
        assertThat(status("GET", "health/service/web", "")).isEqualTo(403);
        assertThat(status("GET", "agent/service/unknown", "")).isEqualTo(403);
        assertThat(status("GET", "status/leader", "")).isEqualTo(200);
    }

    private void checkSessionsAndTransactions(Token ann) {
        // Ann sees who holds a lock, but may end only her own sessions.
        String own = join(send("PUT", "session/create", "")).body().split("\"", -1)[3];
        token = "";
        String foreign = join(send("PUT", "session/create", "")).body().split("\"", -1)[3];
        token = ann.text();
        assertThat(List.of("kv/web/lock?acquire=" + own, "session/renew/" + own, "session/destroy/" + own))
                .allSatisfy(path -> assertThat(status("PUT", path, "")).as(path).isEqualTo(200));
        assertThat(List.of("kv/other?acquire=" + foreign, "session/renew/" + foreign, "session/destroy/" + foreign))
                .allSatisfy(path -> assertThat(status("PUT", path, "")).as(path).isEqualTo(403));
        String steps = "[{'KV':{'Verb':'set','Key':'web/b'}},{'KV':{'Verb':'%s','Key':'%s'}}]";
        assertThat(status("PUT", "txn", steps.formatted("get-tree", "web/"))).isEqualTo(200);
        assertThat(List.of("get-or-empty", "get-tree", "check-not-exists", "set", "delete", "delete-tree"))
                .allSatisfy(verb -> assertThat(status("PUT", "txn", steps.formatted(verb, "we")))
                        .as(verb)
                        .isEqualTo(403));
    }

    @Test
    void anAddressInUseIsTheReasonForNotServing() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            assertThatThrownBy(() -> start("murmuration.consul.bind.port = " + taken.getLocalPort()))
                    .hasMessageContaining("murmuration.consul.bind.");
            assertThat(ConsulFigures.of(system).orElseThrow().notServing()).contains(":" + taken.getLocalPort());
            assertThat(StartingPorts.get(system).notServing().orElseThrow())
                    .contains("Consul", ":" + taken.getLocalPort());
        }
    }

    @Test
    void badSettingsAreRefusedByName() {
        for (String setting : List.of(
                "bind.host = \"0.0.0.0\"", "check-networks = [\"10.0.0.0/33\"]", "datacenter = a.b", "enable = on")) {
            assertThatThrownBy(() -> ConsulPort.check(ConfigFactory.parseString("murmuration.consul." + setting)
                            .withFallback(ConfigFactory.load())))
                    .hasMessageContaining(setting.substring(0, setting.indexOf(' ')));
        }
    }
}
