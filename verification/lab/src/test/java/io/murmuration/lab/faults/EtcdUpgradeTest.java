package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.upgrade.EarlierRelease;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** etcd's API in a cluster that is being upgraded. */
@Tag("process")
@Tag("mixed-clusters")
@ExtendWith(WholeMachine.class)
class EtcdUpgradeTest {

    private static final String KEY_A = "{\"key\":\"YQ==\"}";
    private static final String KEY_B = "{\"key\":\"Yg==\"}";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void theApiIsRefusedBesideAnOlderReplicaAndHasItsDataOnceThatIsUpgraded(@TempDir Path folder) throws Exception {
        List<String> addresses =
                SecuredNodes.ports(5).stream().map(port -> "127.0.0.1:" + port).toList();
        String etcd = addresses.get(4);
        SecuredNodes nodes = new SecuredNodes(folder);
        try {
            nodes.begin("n0", EarlierRelease.MILESTONE_2.program(), options(0, addresses, folder));
            nodes.start("n1", options(1, addresses, folder, "--etcd", etcd));
            String[] put = {"kv", "put", "a", "old", "--http", nodes.ports("n0").http()};
            eventually(() -> assertThat(SecuredNodes.run(put).code()).isZero());

            eventually(() -> assertThat(ask(etcd, "put", KEY_B)).contains("etcd's API needs feature level 10"));

            nodes.stop("n0");
            nodes.start("n0", options(0, addresses, folder));

            eventually(() -> assertThat(ask(etcd, "range", KEY_A)).contains("\"value\":\"b2xk\""));
            assertThat(ask(etcd, "range", KEY_B)).contains("header").doesNotContain("kvs");
        } finally {
            nodes.close();
        }
    }

    private static String[] options(int node, List<String> addresses, Path folder, String... more) {
        Stream<String> usual = Stream.of(
                "--name=n" + node,
                "--data=" + folder.resolve("data-" + node),
                "--expect=2",
                "--bind=" + addresses.get(node),
                "--seed=" + addresses.get(0) + "," + addresses.get(1),
                "--raft=" + addresses.get(2 + node));
        return Stream.concat(usual, Stream.of(more)).toArray(String[]::new);
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }

    private String ask(String etcd, String method, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + etcd + "/v3/kv/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(30))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
