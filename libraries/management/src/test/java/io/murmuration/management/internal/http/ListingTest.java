package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigOrigin;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.StoredVersion;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists of what a node has stored, from a store of which each page has one entry. */
@Tag("real-time")
class ListingTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    /** For what would change the lists of the other node. */
    @RegisterExtension
    static final MemoryNode CROWDED = new MemoryNode();

    private static final int MANY = 1_200;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LARGE = "x".repeat(60_000);

    private static List<KeyValue> stored;

    private final StubNode node = new StubNode();
    private final StubStore store = new StubStore();
    private ManagementApi api;

    @BeforeAll
    static void storeSomeOfEach() throws IOException {
        Coordination coordination = NODE.coordination();
        long lease = MemoryNode.get(coordination.leases().grant(Duration.ofHours(1)));
        MemoryNode.get(
                coordination.locks().submit(Acquire.candidate("large", 0, Bytes.of(LARGE), lease, Bytes.of("a"))));
        for (String owner : List.of("a", "b")) {
            String by = "&owner=" + owner + "&lease=" + StoreJson.hex(lease);
            NODE.ask(200, "POST", "/elections?name=report" + by, "");
            NODE.ask(200, "POST", "/elections?name=sweep" + by, "");
            NODE.ask(200, "POST", "/locks?name=row&wait" + by, "");
            String path = owner.equals("a") ? "row/1" : "row";
            MemoryNode.get(coordination.locks().submit(Acquire.tree(path, LockMode.EXCLUSIVE, lease, Bytes.of(owner))));
            NODE.ask(200, "POST", "/config", "{\"edits\":[{\"name\":\"" + owner + "\",\"content\":\"max=7\"}]}");
        }
        for (String instance : List.of("shop&port=1", "shop&port=2", "shop&port=3", "web&port=1")) {
            NODE.ask(200, "POST", "/services?address=10.0.0.1&name=" + instance, "");
        }
        NODE.ask(200, "PUT", "/services/maintenance?name=shop&id=10.0.0.1:2&reason=disk", "");
        Op.Range all = Op.Range.of(KeyRange.prefix(Bytes.of("/_")));
        stored = MemoryNode.get(coordination.kv().find(all, ReadMode.LINEARIZABLE))
                .entries();
    }

    @BeforeEach
    void start() throws IOException {
        store.paged = true;
        store.entries.addAll(stored);
        store.services = Optional.of(NODE.services());
        store.coordination = Optional.of(NODE.coordination());
        node.store = Optional.of(store);
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        api = ManagementApi.start(node, new ManagementApi.Settings(bind, false, List.of(), 2, Duration.ofMillis(20)));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private RawRequest open(String path) throws IOException {
        String host = "Host: 127.0.0.1:" + api.address().getPort() + "\r\n";
        return new RawRequest(api.address(), "GET", path, host, "");
    }

    private JsonNode ask(int status, String path) throws IOException {
        try (RawRequest answer = open(path)) {
            assertThat(answer.status()).as(path).isEqualTo(status);
            return JSON.readTree(answer.body());
        }
    }

    private static String plain(JsonNode json) {
        return json.toString().replaceAll("\"(revision|for_ms)\":\\d+", "");
    }

    @ParameterizedTest
    @CsvSource({
        "/config?prefix, '\"name\":\"b\"'",
        "/elections, sweep",
        "/elections?name=report, waiting",
        "/locks, waiting",
        "/locks/waits, blocker",
        "/locks?name=row/1/, '\"names\":[\"row/1/\"],\"state\":\"held\",\"mode\":\"tree-exclusive\"'",
        "/locks/waits, '\"blocker\":{\"names\":[\"row/1/\"]'",
        "/services, web",
        "/services?name=shop, 10.0.0.1:3"
    })
    void aListIsTheSameWhateverFitsAPage(String path, String last) throws IOException {
        String whole = plain(NODE.ask(200, "GET", path, ""));

        assertThat(whole).contains(last);
        assertThat(plain(ask(200, path))).isEqualTo(whole);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/config?prefix", "/elections", "/locks", "/locks/waits", "/services", "/services?name=shop"})
    void aShortListThatCannotBeReadToItsEndIsAnError(String path) throws IOException {
        store.readable.set(1);

        assertThat(ask(503, path).path("error").asText()).contains("the next page cannot be read", "no leader");
    }

    /** Its response has begun, so only the end of the connection can tell the client. */
    @Test
    void aLongListThatCannotBeReadToItsEndBreaksTheConnection() throws IOException {
        fill(number -> ConfigKeys.document("large" + number), document());
        store.readable.set(10);
        URI address = URI.create("http://127.0.0.1:" + api.address().getPort() + "/config?prefix");
        HttpURLConnection answer = (HttpURLConnection) address.toURL().openConnection();

        assertThat(answer.getResponseCode()).isEqualTo(200);
        try (InputStream body = answer.getInputStream()) {
            assertThatIOException().isThrownBy(body::readAllBytes);
        }
    }

    /** So it is never in memory as a whole. */
    @Test
    void aListIsReadFromTheStoreWhileItsClientTakesIt() throws IOException {
        assertReadOnDemand("/config?prefix", number -> ConfigKeys.document("large" + number), document());
        Bytes candidate = stored.stream()
                .filter(entry -> entry.key().startsWith(LockKey.queue(LockSpace.ELECTIONS, "large")))
                .findFirst()
                .orElseThrow()
                .value();
        assertReadOnDemand(
                "/elections", number -> new LockKey(LockSpace.ELECTIONS, "large", 0, number).bytes(), candidate);
        ServiceInstance instance =
                new ServiceInstance("large", "", "10.0.0.1", 80, Map.of("text", LARGE), "", 0, Health.PASSING, "");
        assertReadOnDemand(
                "/services?name=large",
                number -> InstanceCodec.key("large", "" + number),
                InstanceCodec.encode(instance));
    }

    @Test
    void aLongListOfQueuesIsSentWhileItIsWritten() throws IOException {
        for (int i = 0; i < MANY; i++) {
            MemoryNode.get(CROWDED.coordination().queue(longName(i)).put("item"));
        }

        assertSentInChunks("queues");
    }

    @Test
    void aLongListOfJobsIsSentWhileItIsWritten() throws IOException {
        Coordination coordination = CROWDED.coordination();
        for (int i = 0; i < MANY; i++) {
            // They end with the node.
            coordination.every(longName(i), Duration.ofDays(1), run -> {});
        }
        Awaitility.await("the jobs")
                .atMost(Duration.ofSeconds(60))
                .until(() -> MemoryNode.get(coordination.jobs()).size() == MANY);

        assertSentInChunks("jobs");
    }

    private static String longName(int number) {
        return "x".repeat(180) + number;
    }

    /** The length of a response is known only if it is in memory as a whole. */
    private static void assertSentInChunks(String list) throws IOException {
        try (RawRequest answer = CROWDED.open("GET", "/" + list, "")) {
            assertThat(answer.head()).anyMatch("Transfer-Encoding: chunked"::equalsIgnoreCase);
            String body = answer.body().replaceAll("(^|\r\n)\\p{XDigit}+\r\n", "");
            assertThat(JSON.readTree(body).path(list)).hasSize(MANY);
        }
    }

    private static Bytes document() {
        ConfigOrigin origin = new ConfigOrigin("ann", Instant.EPOCH, 9, 0);
        return new StoredVersion(1, origin, false, Bytes.of(LARGE)).encode();
    }

    /** Makes the store one of 500 entries with the same value. */
    private void fill(IntFunction<Bytes> key, Bytes value) {
        store.entries.clear();
        store.entries.addAll(IntStream.range(1_000, 1_500)
                .mapToObj(number -> new KeyValue(key.apply(number), value, 1, 9, 1, 0))
                .toList());
    }

    /** The buffers of a connection have room for less than half of the list. */
    private void assertReadOnDemand(String path, IntFunction<Bytes> key, Bytes value) throws IOException {
        fill(key, value);
        store.asked.clear();
        try (RawRequest answer = open(path)) {
            assertThat(answer.status()).isEqualTo(200);
            assertThat(store.asked).as(path).hasSizeBetween(2, 250);
        }
    }
}
