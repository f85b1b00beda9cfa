package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.PlainHttps.Answer;
import io.murmuration.lab.faults.SecuredNodes.Result;
import io.murmuration.security.ClientAccess;
import io.murmuration.security.Token;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import picocli.CommandLine;

/**
 * Users with keys, tokens and passwords are refused what they may not do. Each refusal says what to
 * do, and nothing else changes.
 */
@Tag("process")
@Tag("outages")
@ExtendWith(WholeMachine.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RefusedUsersTest extends ThreeSecuredNodes {

    @Test
    void userBeyondItsRange() throws IOException {
        assertThat(nodes.ask("beta", "ann.keys", "kv", "put", "/shop/x", "1").code())
                .isZero();
        assertRefused(nodes.ask("beta", "ann.keys", "kv", "get", "/bank/x"), "user ann may not read key /bank/x");
        assertRefused(nodes.ask("beta", "ann.keys", "kv", "put", "/bank/x", "0"), "user ann may not write key /bank/x");
        assertRefused(nodes.ask("beta", "ann.keys", "kv", "watch", "/bank/x"), "user ann may not read key /bank/x");
        assertRefused(nodes.ask("beta", "ann.keys", "kv", "del", "/", "--prefix"), "user ann may not write");
        String lease = admin("lease", "grant", "60s").replaceAll("(?s).*?([0-9a-f]{8,16}).*", "$1");
        assertRefused(
                nodes.ask("beta", "ann.keys", "kv", "put", "/shop/x", "2", "--lease", lease),
                "user ann may not use session");
        assertThat(nodes.ask("beta", "ann.keys", "kv", "get", "/shop/x").out()).isEqualTo("1");
        assertThat(nodes.log("alpha") + nodes.log("beta") + nodes.log("gamma"))
                .contains("\"user\":\"ann\"", "\"what\":\"key /bank/x\",\"result\":\"refused\"")
                .doesNotContain("secret");
    }

    @Test
    void userWithAllKeys() throws IOException {
        assertThat(nodes.ask("gamma", "bob.keys", "kv", "put", "anything", "1").code())
                .isZero();
        assertRefused(nodes.ask("gamma", "bob.keys", "user", "list"), "user bob may not read");
        assertRefused(nodes.ask("gamma", "bob.keys", "user", "grant", "bob", "root"), "user bob may not");
        assertRefused(nodes.ask("gamma", "bob.keys", "raft", "transfer", "beta"), "user bob may not write");
        assertRefused(
                nodes.ask("gamma", "bob.keys", "raft", "autopilot", "pause", "--why", "test"),
                "user bob may not write");
        assertRefused(
                nodes.ask("gamma", "bob.keys", "lock", "shop/a", "--", "true"), "user bob may not write lock shop/a");
        PlainHttps bob = new PlainHttps(nodes.ports("gamma").http(), folder.resolve("bob.keys"));
        Map<String, String> changes = Map.of("/members?name=beta", "DELETE", "/leave", "POST", "/backup", "GET");
        for (Map.Entry<String, String> change : changes.entrySet()) {
            Answer answer = bob.ask(change.getValue(), change.getKey(), Map.of());
            assertThat(answer.status()).as(change.getKey()).isEqualTo(403);
            assertThat(answer.body()).contains("user bob may not ");
        }
    }

    @Test
    void roleThatChangesWhileAWatchIsOpen() throws Exception {
        admin("role", "grant", "passing", "key", "/passing/");
        admin("user", "grant", "ann", "passing");
        List<Result> watched = new java.util.concurrent.CopyOnWriteArrayList<>();
        Thread watch = new Thread(
                () -> watched.add(nodes.ask("beta", "ann.keys", "kv", "watch", "/passing/", "--prefix")), "watch");
        watch.start();
        long streams = 1;
        Awaitility.await().atMost(PATIENCE).until(() -> nodes.figure("beta", "murmuration_http_streams") >= streams);

        admin("user", "revoke", "ann", "passing");

        Awaitility.await().atMost(PATIENCE).until(() -> !watched.isEmpty());
        assertThat(watched.get(0).out() + watched.get(0).err())
                .contains("user ann may not read keys that start with /passing/");
        assertThat(nodes.ask("beta", "ann.keys", "kv", "put", "/shop/x", "1").code())
                .isZero();
        watch.join();
    }

    @Test
    void formOnAnotherWebPage() throws IOException {
        URI http = URI.create(nodes.ports("alpha").http());
        ClientAccess admin = ClientAccess.read(folder.resolve("admin.keys"));
        try (SSLSocket socket =
                (SSLSocket) admin.context().getSocketFactory().createSocket(http.getHost(), http.getPort())) {
            String request = "POST /leave HTTP/1.1\r\nHost: " + http.getAuthority()
                    + "\r\nOrigin: https://evil.example\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().flush();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 403")
                    .contains("requests from other web pages are refused");
        }
    }

    @Test
    void secretsOfOthersAndInOptions() throws Exception {
        Path copy = Files.copy(folder.resolve("ann.keys"), folder.resolve("copy.keys"));
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
        assertRefused(nodes.ask("alpha", "copy.keys", "members"), "type chmod 600 " + copy);
        List<String> options = new ArrayList<>();
        collectOptions(io.murmuration.agent.cli.Murmuration.commandLine(), options);
        assertThat(options).hasSizeGreaterThan(50).noneMatch(name -> name.matches(".*(password|secret|token).*"));
    }

    /** The node changes configuration and services itself, once it knows that the user may. */
    @Test
    void changesThatANodeMakesForAUser() throws IOException {
        admin("role", "grant", "publishing", "config", "app/");
        admin("role", "grant", "publishing", "service", "web");
        admin("user", "grant", "ann", "publishing");

        assertThat(nodes.ask("beta", "ann.keys", "config", "set", "app/limits", "max=4", "--who", "admin")
                        .code())
                .isZero();
        PlainHttps ann = new PlainHttps(nodes.ports("beta").http(), folder.resolve("ann.keys"));
        assertThat(ann.ask("POST", "/services?name=web&address=10.0.0.7&port=80", Map.of())
                        .status())
                .isEqualTo(200);
        assertThat(List.of("?name=web", "?name=web&name=zoo", ""))
                .map(query ->
                        ann.ask("GET", "/services/prometheus" + query, Map.of()).status())
                .containsExactly(200, 403, 403);

        assertThat(admin("config", "history", "app/limits")).contains("admin (user ann)");
        nodes.awaitLog(
                "beta", "\"action\":\"publish configuration\",\"what\":\"config app/limits\",\"result\":\"done\"");
        nodes.awaitLog("beta", "\"action\":\"POST /services\",\"what\":\"service web/\",\"result\":\"done\"");
    }

    @Test
    void streamOfARevokedToken() throws Exception {
        String made = admin("user", "token", "ann");
        Path token = secret("stream.token", made);
        String id = made.replaceAll("(?s).*token: murmuration_([0-9a-f]{16})_.*", "$1");
        List<Result> watched = new java.util.concurrent.CopyOnWriteArrayList<>();
        Thread watch = new Thread(
                () -> watched.add(nodes.ask("beta", token.getFileName().toString(), "members", "--watch")), "watch");
        long open = nodes.figure("beta", "murmuration_http_streams");
        watch.start();
        Awaitility.await().atMost(PATIENCE).until(() -> nodes.figure("beta", "murmuration_http_streams") > open);

        admin("user", "end-token", id);

        Awaitility.await().atMost(PATIENCE).until(() -> !watched.isEmpty());
        assertThat(watched.get(0).err()).contains("the node closed the stream", "your keys were revoked");
        watch.join();
    }

    /**
     * A login needs only the certificate of the CA. A password may come from a file that begins
     * with a byte-order mark.
     */
    @Test
    void passwords() throws IOException {
        PlainHttps admin = new PlainHttps(nodes.ports("beta").http(), folder.resolve("admin.keys"));
        PlainHttps anonymous = new PlainHttps(nodes.ports("beta").http(), folder.resolve("shop.crt"));
        assertThat(admin.send("PUT", "/users/password?name=ann", Map.of(), "\ufeffthe first one")
                        .status())
                .isEqualTo(200);
        assertThat(anonymous
                        .send("PUT", "/users/password?name=ann", Map.of(), "my own choice")
                        .status())
                .isEqualTo(403);
        Answer login = anonymous.send("POST", "/login?name=ann", Map.of(), "the first one");
        assertThat(login.status()).isEqualTo(200);
        Map<String, String> asAnn =
                Map.of("Authorization", "bearer " + login.body().replaceAll("(?s).*\"token\":\"([^\"]+)\".*", "$1"));
        assertThat(anonymous.ask("GET", "/kv?key=/shop/x", asAnn).status()).isEqualTo(200);
        Answer unknown = anonymous.ask(
                "GET",
                "/members",
                Map.of("Authorization", "Bearer " + Token.create().text()));
        assertThat(unknown.status()).isEqualTo(401);
        assertThat(unknown.challenge()).startsWith("Bearer");

        String both = "{\"present\":\"\ufeffthe first one\",\"next\":\"the second one\"}";
        assertThat(anonymous
                        .send("POST", "/users/password?name=ann", Map.of(), both)
                        .status())
                .isEqualTo(200);

        assertThat(anonymous.ask("GET", "/kv?key=/shop/x", asAnn).status())
                .as("a new password ends logins")
                .isGreaterThanOrEqualTo(401);
        assertThat(anonymous
                        .send("POST", "/login?name=ann", Map.of(), "\ufeffthe second one")
                        .status())
                .isEqualTo(200);
        assertThat(anonymous
                        .send("POST", "/users/password?name=ann", Map.of(), both)
                        .status())
                .isEqualTo(403);
        nodes.awaitLog("beta", "\"action\":\"change own password\",\"result\":\"done\"");
    }

    /** Ends two of the nodes, so it is the last. */
    @Test
    @Order(Integer.MAX_VALUE)
    void tokenWhileThereIsNoQuorum() throws Exception {
        String token = admin("user", "token", "ann").replaceAll("(?s).*token: (\\S+).*", "$1");
        PlainHttps alpha = nodes.http("alpha");
        Map<String, String> asAnn = Map.of("Authorization", "Bearer " + token);
        assertThat(alpha.ask("GET", "/members", asAnn).status()).isEqualTo(200);
        assertThat(alpha.ask("GET", "/kv?key=/shop/x", Map.of("Authorization", "Bearer " + token + "x"))
                        .status())
                .isEqualTo(401);
        nodes.awaitLog("alpha", "\"action\":\"GET /kv\",\"result\":\"refused\"");

        nodes.process("beta").kill();
        nodes.process("gamma").kill();
        long end = System.nanoTime() + Duration.ofSeconds(8).toNanos();
        while (System.nanoTime() < end) {
            assertThat(alpha.ask("GET", "/members", asAnn).status()).isEqualTo(200);
        }
        String unknown = Token.create().text();
        assertThat(alpha.ask("GET", "/members", Map.of("Authorization", "Bearer " + unknown))
                        .status())
                .isGreaterThanOrEqualTo(503);
    }

    private static void collectOptions(CommandLine line, List<String> options) {
        line.getCommandSpec().options().forEach(option -> options.addAll(List.of(option.names())));
        line.getSubcommands().values().forEach(each -> collectOptions(each, options));
    }
}
