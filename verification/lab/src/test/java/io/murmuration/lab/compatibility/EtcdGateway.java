package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.consensus.Murmuration;
import io.murmuration.etcd.EtcdPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/** Opens etcd's port of a node, and sends it requests in JSON. */
final class EtcdGateway {

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String base;
    private String token = "";

    EtcdGateway(Murmuration node) {
        base = "http://127.0.0.1:"
                + MilestoneData.get(EtcdPort.get(node.system()).start()).getPort();
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), BodyHandlers.ofString());
    }

    /** Sends {@code json}, whose quotes are single, to a route below {@code /v3/}. */
    HttpResponse<String> post(String route, String json) throws IOException, InterruptedException {
        HttpRequest.Builder request = request("/v3/" + route).POST(BodyPublishers.ofString(json.replace('\'', '"')));
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /** Does the same, and fails unless the port accepts the request. */
    JsonNode call(String route, String json) throws IOException, InterruptedException {
        HttpResponse<String> answer = post(route, json);
        assertThat(answer.statusCode()).as("%s: %s", route, answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }

    /** Sends further requests as this user, and returns the token. */
    String login(String name, String password) throws IOException, InterruptedException {
        use(call("auth/authenticate", "{'name':'" + name + "','password':'" + password + "'}")
                .path("token")
                .asText());
        return token;
    }

    /** Sends further requests with this token. */
    void use(String next) {
        token = next;
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + path)).timeout(Duration.ofSeconds(60));
        return token.isEmpty() ? request : request.header("Authorization", token);
    }
}
