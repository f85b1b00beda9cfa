package io.murmuration.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class HttpFenceTest {

    @TempDir
    private Path folder;

    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        HttpFence fence = HttpFence.with(FileFence.in(folder, Duration.ofSeconds(10)));
        server.createContext("/", exchange -> {
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                })
                .getFilters()
                .add(fence.filter());
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private HttpResponse<String> send(String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/"));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aFormerHolderGetsAConflict() throws Exception {
        String name = "Konto 7/ä";

        assertThat(send(HttpFence.HEADER, HttpFence.value(name, 9)).statusCode())
                .isEqualTo(204);
        HttpResponse<String> stale = send(HttpFence.HEADER, HttpFence.value(name, 7));

        assertThat(stale.statusCode()).isEqualTo(409);
        assertThatThrownBy(() -> FileFence.in(folder, Duration.ZERO).enter(name, 8))
                .as("one name is one lock, for files and for HTTP")
                .isInstanceOf(StaleTokenException.class);
        assertThat(stale.body()).contains("token 7").contains("stale");
        assertThat(send(HttpFence.HEADER, HttpFence.value("other", 1)).statusCode())
                .isEqualTo(204);
    }

    @Test
    void aRequestWithoutATokenIsRefused() throws Exception {
        assertThat(send().statusCode()).isEqualTo(428);
        for (String malformed :
                new String[] {"x", "7", "7;name=", "-7;name=a", "7;name=a b", "99999999999999999999;name=a"}) {
            assertThat(send(HttpFence.HEADER, malformed).statusCode())
                    .as(malformed)
                    .isEqualTo(400);
        }
    }
}
