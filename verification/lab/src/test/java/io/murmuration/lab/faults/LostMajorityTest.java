package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.SecuredNodes.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What the last of three nodes still does for its operators, in a cluster with keys. */
@Tag("process")
@Tag("faults")
@ExtendWith(WholeMachine.class)
class LostMajorityTest {

    private static final String TOKEN = "token: ";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Prometheus usually gives up after ten. */
    private static final Duration SCRAPE = Duration.ofSeconds(3);

    /** Longer than a node uses a token without asking the store again. */
    private static final Duration OUTAGE = Duration.ofSeconds(12);

    @Test
    void metricsAndABackupNeedNoMajority(@TempDir Path folder) throws Exception {
        List<String> names = List.of("alpha", "beta", "gamma");
        List<Integer> ports = SecuredNodes.ports(names.size());
        SecuredNodes nodes = new SecuredNodes(folder);
        Result made = SecuredNodes.run(
                "keys",
                "shop",
                "alpha=127.0.0.1:" + ports.get(0),
                "beta=127.0.0.1:" + ports.get(1),
                "gamma=127.0.0.1:" + ports.get(2),
                "--out",
                folder.toString());
        assertThat(made.code()).as(made.err()).isZero();
        try {
            for (String name : names) {
                nodes.begin(
                        name,
                        "--keys",
                        folder.resolve(name + ".keys").toString(),
                        "--data",
                        folder.resolve("data-" + name).toString());
            }
            names.forEach(nodes::ports);
            assertThat(nodes.ask("alpha", "admin.keys", "kv", "put", "key", "value")
                            .code())
                    .isZero();
            Path token = folder.resolve("watcher.token");
            Result created = nodes.ask("alpha", "admin.keys", "user", "token", "watcher", "--out", token.toString());
            assertThat(created.code()).as(created.err()).isZero();
            String secret = Files.readString(token)
                    .lines()
                    .filter(line -> line.startsWith(TOKEN))
                    .findFirst()
                    .orElseThrow()
                    .substring(TOKEN.length());
            scrape(nodes, secret);

            nodes.process("beta").kill();
            nodes.process("gamma").kill();

            Awaitility.await("each scrape is answered in time")
                    .during(OUTAGE)
                    .atMost(PATIENCE)
                    .until(() -> {
                        scrape(nodes, secret);
                        return true;
                    });
            Path file = folder.resolve("last.backup");
            Result saved = nodes.ask("alpha", "admin.keys", "backup", "save", file.toString());
            assertThat(saved.code()).as(saved.err()).isZero();
            assertThat(saved.out()).contains("no majority answered");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("data-alpha"))))
                    .isEqualTo("rwx------");
        } finally {
            nodes.close();
        }
    }

    private static void scrape(SecuredNodes nodes, String token) throws IOException {
        long begun = System.nanoTime();
        var answer = nodes.http("alpha").ask("GET", "/metrics", Map.of("Authorization", "Bearer " + token));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body())
                .as("the metrics that only a node with keys has")
                .contains(
                        "murmuration_certificates_refused_total counter",
                        "murmuration_certificate_end_timestamp_seconds gauge",
                        "murmuration_keys_unusable_total counter");
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(SCRAPE);
    }
}
