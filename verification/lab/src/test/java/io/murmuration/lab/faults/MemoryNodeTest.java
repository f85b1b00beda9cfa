package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without a disk has its log in the heap, too. */
@Tag("process")
@Tag("faults")
class MemoryNodeTest {

    private static final int FULL = 507;

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void itTakesMoreWritesThanItsHeapHolds(@TempDir Path folder) throws Exception {
        SecuredNodes nodes = new SecuredNodes(folder);
        try {
            nodes.startWithHeap(
                    "alpha", "64m", "--name", "alpha", "--memory", "--expect", "1", "--bind", "127.0.0.1:0");
            String address = nodes.ports("alpha").http();

            for (int i = 0; i < 40; i++) {
                assertThat(put(address, "large" + i % 3, 1_000_000).statusCode())
                        .isEqualTo(200);
            }
            for (int i = 0; i < 500; i++) {
                assertThat(put(address, "middle" + i % 10, 100_000).statusCode())
                        .isEqualTo(200);
            }
            HttpResponse<String> last = put(address, "new0", 500_000);
            for (int i = 1; i < 100 && last.statusCode() == 200; i++) {
                last = put(address, "new" + i, 500_000);
            }
            assertThat(last.statusCode()).isEqualTo(FULL);
            assertThat(last.body()).contains("the store is full");
            for (int i = 0; i < 40; i++) {
                assertThat(put(address, "large1", 1_000_000).statusCode())
                        .as("a value that replaces one of its size")
                        .isEqualTo(200);
            }
        } finally {
            nodes.close();
        }
    }

    private HttpResponse<String> put(String address, String key, int bytes) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/kv?key=" + key))
                .PUT(BodyPublishers.ofByteArray(new byte[bytes]))
                .build();
        return http.send(request, BodyHandlers.ofString());
    }
}
