package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.SecuredNodes.Result;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with keys, an administrator and two users. */
abstract class ThreeSecuredNodes {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    static SecuredNodes nodes;
    static DatagramRelay relay;
    static List<Integer> ports;

    @BeforeAll
    static void start() throws IOException {
        nodes = new SecuredNodes(folder);
        ports = SecuredNodes.ports(8);
        Result made = SecuredNodes.run(
                "keys",
                "shop",
                "alpha=127.0.0.1:" + ports.get(0),
                "beta=127.0.0.1:" + ports.get(1),
                "gamma=127.0.0.1:" + ports.get(2),
                "--user",
                "ann",
                "--user",
                "bob",
                "--out",
                folder.toString(),
                "--certificate");
        assertThat(made.code()).as(made.err()).isZero();
        relay = new DatagramRelay(ports.get(1), ports.get(3));
        nodes.begin("alpha", "--keys", keys("alpha"));
        nodes.begin(
                "beta",
                "--keys",
                keys("beta"),
                "--bind",
                "127.0.0.1:" + ports.get(3),
                "--advertise",
                "127.0.0.1:" + ports.get(1));
        nodes.start("gamma", "--keys", keys("gamma"));
        Awaitility.await("the first write")
                .atMost(PATIENCE)
                .until(() -> nodes.ask("alpha", "admin.keys", "kv", "put", "/bank/x", "secret")
                                .code()
                        == 0);
        admin("role", "grant", "billing", "key", "/shop/");
        admin("role", "grant", "billing", "lock", "shop/");
        admin("role", "grant", "everything", "key");
        admin("user", "grant", "ann", "billing");
        admin("user", "grant", "bob", "everything");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        nodes.close();
        relay.close();
    }

    static String keys(String name) {
        return folder.resolve(name + ".keys").toString();
    }

    static String gossip(String node) {
        return "127.0.0.1:" + nodes.ports(node).gossip();
    }

    static String admin(String... command) {
        Result result = nodes.ask("alpha", "admin.keys", command);
        assertThat(result.code()).as(result.err()).isZero();
        return result.out();
    }

    static void assertRefused(Result result, String why) {
        assertThat(result.code()).as(result.out()).isNotZero();
        assertThat(result.err()).contains(why);
    }

    /** Writes a file as only its owner can read it. */
    static Path secret(String name, String text) throws IOException {
        Path file = Files.writeString(folder.resolve(name), text, StandardCharsets.ISO_8859_1);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return file;
    }

    static Authority shop() throws IOException {
        return Authority.parse(Files.readString(folder.resolve("ca.keys"), StandardCharsets.ISO_8859_1));
    }
}
