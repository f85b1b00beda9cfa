package io.murmuration.etcd.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.etcd.EtcdPort;
import io.murmuration.security.ClientAccess;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Keys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with keys, and real sockets. Authentication is never enabled. */
@Tag("real-time")
@Timeout(120)
class KeyedPortTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final String KEY = "{\"key\":\"YQ==\"}";

    private static ActorSystem<Void> system;
    private static Authority shop;
    private static Path keys;
    private static int port;
    private static SSLContext withoutCertificate;
    private static HttpClient nobody;
    private static HttpClient admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = Authority.create("shop", Instant.now());
        keys = folder.resolve("alpha.keys");
        PrivateFiles.create(keys);
        Files.writeString(keys, shop.revoked(List.of("gone")).node("alpha", "", DAY, Instant.now()));
        system = ActorSystem.create(
                Behaviors.empty(),
                "keyed",
                ConfigFactory.parseString("""
                murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                murmuration.etcd.bind.port = 0
                murmuration.security.keys = "%s"
                """.formatted(keys)).withFallback(ConfigFactory.load()));
        port = EtcdPort.get(system).start().toCompletableFuture().join().getPort();
        withoutCertificate = ClientAccess.read(Files.writeString(folder.resolve("shop.crt"), shop.certificateText()))
                .context();
        nobody = HttpClient.newBuilder().sslContext(withoutCertificate).build();
        admin = as(shop, "admin").build();
        // A client gets HTTP/2 once the node has reached a leader.
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        send(as(shop, "admin").build(), request("/version")).version() == HttpClient.Version.HTTP_2);
    }

    @AfterAll
    static void stop() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    private static HttpClient.Builder as(Authority authority, String user) {
        return HttpClient.newBuilder()
                .sslContext(LiveKeys.of(Keys.parse(authority.user(user, DAY, Instant.now())))
                        .current()
                        .context());
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path));
    }

    private static HttpResponse<String> send(HttpClient client, HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder post(String path, String body) {
        return request("/v3/" + path).POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private static String post(HttpClient client, String path, String body) throws Exception {
        return send(client, post(path, body)).body();
    }

    @Test
    void thePortSpeaksTlsOnlyWithBothVersionsOfHttp() throws Exception {
        HttpResponse<String> newest = send(admin, post("kv/put", KEY));
        assertThat(newest.statusCode()).isEqualTo(200);
        assertThat(newest.version()).isEqualTo(HttpClient.Version.HTTP_2);
        HttpClient older = as(shop, "admin")
                .version(HttpClient.Version.HTTP_1_1)
                .sslParameters(new SSLParameters(null, new String[] {"TLSv1.2"}))
                .build();
        assertThat(post(older, "kv/range", KEY)).contains("\"count\":\"1\"");
        assertThatThrownBy(
                        () -> send(nobody, HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/version"))))
                .isInstanceOf(IOException.class);
    }

    @Test
    void whoShowsNothingGetsNothingButVersionAndHealth() throws Exception {
        assertThat(post(admin, "auth/disable", "{}")).doesNotContain("error");
        for (String path :
                List.of("kv/range", "lease/grant", "cluster/member/list", "maintenance/status", "auth/user/list")) {
            assertThat(post(nobody, path, path.startsWith("kv") ? KEY : "{}"))
                    .as(path)
                    .contains("user name is empty");
        }
        assertThat(send(nobody, post("kv/range", KEY).header("Authorization", "open"))
                        .body())
                .contains("invalid auth token");
        assertThat(send(nobody, request("/metrics")).statusCode()).isEqualTo(401);
        assertThat(send(admin, request("/metrics")).statusCode()).isEqualTo(200);
        assertThat(send(nobody, request("/version")).statusCode()).isEqualTo(200);
    }

    @Test
    void aCertificateCountsIfTheClusterAcceptsItAndGivesTheRightsOfItsUser() throws Exception {
        assertThat(post(as(Authority.create("shop", Instant.now()), "admin").build(), "kv/range", KEY))
                .contains("was not issued by a CA");
        assertThat(post(as(shop, "gone").build(), "cluster/member/list", "{}")).contains("was revoked");
        HttpClient ann = as(shop, "ann").build();
        assertThat(post(ann, "cluster/member/list", "{}")).contains("https://");
        assertThat(post(ann, "kv/range", KEY)).contains("permission denied");
        post(admin, "auth/user/add", "{\"name\":\"ann\",\"options\":{\"no_password\":true}}");
        post(admin, "auth/user/grant", "{\"user\":\"ann\",\"role\":\"root\"}");
        assertThat(post(ann, "kv/range", KEY)).doesNotContain("error");
    }

    @Test
    void aPasswordGivesTheRightsOfItsUserAndAnEmptyOneNone() throws Exception {
        String eve = "{\"name\":\"eve\",\"password\":\"e\"}";
        post(admin, "auth/user/add", eve);
        String token = post(nobody, "auth/authenticate", eve).replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
        HttpRequest.Builder range = post("kv/range", KEY).header("Authorization", token);
        assertThat(send(nobody, range).body()).contains("permission denied");
        post(admin, "auth/user/grant", "{\"user\":\"eve\",\"role\":\"root\"}");
        assertThat(send(nobody, range).statusCode()).isEqualTo(200);

        post(admin, "auth/user/changepw", "{\"name\":\"eve\"}");
        assertThat(send(nobody, post("cluster/member/list", "{}").header("Authorization", token))
                        .body())
                .contains("invalid auth token");
        assertThat(post(nobody, "auth/authenticate", "{\"name\":\"eve\"}")).contains("authentication failed");
        assertThat(post(admin, "auth/user/add", "{\"name\":\"admin\",\"password\":\"a\"}"))
                .contains("choose another name");
    }

    private static Certificate shownCertificate() throws Exception {
        return send(as(shop, "admin").build(), request("/version"))
                .sslSession()
                .orElseThrow()
                .getPeerCertificates()[0];
    }

    @Test
    @Tag("slow")
    void aNewConnectionGetsARotatedCertificateAndAnOpenOneGoesOn() throws Exception {
        Certificate before = shownCertificate();

        Files.writeString(keys, shop.revoked(List.of("gone")).node("alpha", "", DAY, Instant.now()));

        await().atMost(Duration.ofMinutes(1)).until(() -> !shownCertificate().equals(before));
        assertThat(post(admin, "kv/range", KEY)).doesNotContain("error");
    }
}
