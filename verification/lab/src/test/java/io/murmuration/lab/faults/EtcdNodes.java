package io.murmuration.lab.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** A new cluster of processes with {@code --etcd}. */
final class EtcdNodes extends PortNodes {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    EtcdNodes(int count, Path folder) throws IOException {
        super("--etcd", count, folder);
    }

    /** Waits until each node answers and lists all. */
    @Override
    void awaitAll() {
        awaitAnswers(endpoints());
        for (String endpoint : endpoints()) {
            Awaitility.await(endpoint + " lists all members")
                    .atMost(START)
                    .ignoreExceptions()
                    .until(() -> ask(endpoint, "/v3/cluster/member/list", "{}")
                                    .findValues("clientURLs")
                                    .size()
                            == endpoints().size());
        }
    }

    /** Waits until each of these endpoints answers a linearizable read. */
    void awaitAnswers(List<String> some) {
        for (String endpoint : some) {
            Awaitility.await(endpoint + " answers a read")
                    .atMost(START)
                    .ignoreExceptions()
                    .until(() ->
                            ask(endpoint, "/v3/kv/range", "{\"key\":\"YQ==\"}").has("header"));
        }
    }

    @Override
    boolean leads(String endpoint) {
        try {
            JsonNode status = ask(endpoint, "/v3/maintenance/status", "{}");
            return status.has("leader") && status.get("leader").equals(status.at("/header/member_id"));
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private JsonNode ask(String endpoint, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
                .timeout(Duration.ofSeconds(5))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return JSON.readTree(
                http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }
}
