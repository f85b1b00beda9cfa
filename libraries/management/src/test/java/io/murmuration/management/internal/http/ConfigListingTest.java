package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigOrigin;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.StoredVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Listings of documents that need several pages of the store. */
@Tag("real-time")
class ConfigListingTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LIMITS = "{\"name\":\"limits\",\"version\":3,\"content\":\"max=7\",\"who\":\"ann\","
            + "\"when\":\"2026-01-02T03:04:05Z\",\"revision\":9,\"restored_from\":1}";
    private static final ConfigOrigin ORIGIN = new ConfigOrigin("ann", Instant.parse("2026-01-02T03:04:05Z"), 9, 1);

    private final StubNode node = new StubNode();
    private final StubStore store = new StubStore();
    private ManagementApi api;

    @BeforeEach
    void start() throws IOException {
        node.store = Optional.of(store);
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        api = ManagementApi.start(node, new ManagementApi.Settings(bind, false, List.of(), 2, Duration.ofMillis(20)));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private RawRequest open(String method, String path, String body) throws IOException {
        String host = "Host: 127.0.0.1:" + api.address().getPort() + "\r\n";
        return new RawRequest(api.address(), method, path, host, body);
    }

    private JsonNode ask(int status, String method, String path, String body) throws IOException {
        try (RawRequest answer = open(method, path, body)) {
            String text = answer.body();
            assertThat(answer.status()).as(text).isEqualTo(status);
            return JSON.readTree(text);
        }
    }

    /** Returns a document as the store has it. */
    private static KeyValue stored(String name) {
        StoredVersion version = new StoredVersion(3, ORIGIN, false, Bytes.of("max=7"));
        return new KeyValue(ConfigKeys.document(name), version.encode(), 1, 9, 3, 0);
    }

    /** Returns the names in a listing of documents, of which one fits a page of the store. */
    private String listed(String path) throws IOException {
        store.paged = true;
        store.entries.clear();
        for (String name : List.of("a", "li", "limits", "true")) {
            store.entries.add(stored(name));
        }
        StringBuilder names = new StringBuilder();
        JsonNode answer = ask(200, "GET", path, "");
        answer.path("documents")
                .forEach(each -> names.append(each.path("name").asText()).append(' '));
        return names.append(answer.path("more").asText()).toString().strip();
    }

    @ParameterizedTest
    @CsvSource({
        "prefix, a li limits true",
        "prefix=, a li limits true",
        "prefix=li, li limits",
        "prefix=true, true",
        "name=li&prefix, li limits",
        "name=li&prefix=true, li limits",
        "prefix&limit=2, a li true",
        "prefix&limit=2&after=li, limits true false",
        "prefix=li&after=a, li limits",
        "prefix=li&after=limits, ''"
    })
    void documentsWithAPrefixAreListedWholeOrByPages(String query, String names) throws IOException {
        assertThat(listed("/config?" + query)).isEqualTo(names);
    }

    @Test
    void aListingWithoutContentsHasTheirSizes() throws IOException {
        listed("/config?prefix");

        assertThat(ask(200, "GET", "/config?prefix=limits&no_content", "").toString())
                .isEqualTo("{\"documents\":[{\"name\":\"limits\",\"version\":3,\"who\":\"ann\","
                        + "\"when\":\"2026-01-02T03:04:05Z\",\"revision\":9,\"restored_from\":1,\"size_bytes\":5}]}");
    }

    @Test
    void aWatchOfManyDocumentsTellsAllOfThemThenWhatChanges() throws Exception {
        store.paged = true;
        store.entries.addAll(List.of(stored("limits"), stored("lions"), stored("m")));
        try (RawRequest stream = open("GET", "/config/watch?prefix=li", "")) {
            assertThat(stream.lineStarting("event:")).isEqualTo("event: current");
            assertThat(stream.lineStarting("data:"))
                    .isEqualTo("data: {\"type\":\"current\",\"revision\":9,\"documents\":[" + LIMITS + ","
                            + LIMITS.replace("limits", "lions") + "]}");
            assertThat(store.watched.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(store.asked)
                    .contains(WatchSpec.of(ConfigKeys.documents("li")).from(10));

            KeyValue gone = new KeyValue(ConfigKeys.document("lions"), Bytes.EMPTY, 0, 10, 0, 0);
            var watcher = store.watchers.get(0);
            watcher.accept(new WatchEvent.Changed(
                    10, List.of(new WatchEvent.Change(gone, null), new WatchEvent.Change(stored("line"), null))));
            assertThat(stream.lineStarting("data:"))
                    .isEqualTo("data: {\"type\":\"changed\",\"revision\":10,\"published\":["
                            + LIMITS.replace("limits", "line") + "],\"removed\":[\"lions\"]}");

            watcher.accept(new WatchEvent.Compacted(11));
            assertThat(stream.lineStarting("data:")).contains("\"published\":[" + LIMITS.replace("limits", "lions"));
            assertThat(stream.lineStarting("data:")).endsWith("\"published\":[],\"removed\":[\"line\"]}");
        }
        assertThat(store.unwatched.await(30, TimeUnit.SECONDS)).isTrue();
    }
}
