package io.murmuration.lab.compatibility;

import static io.murmuration.lab.compatibility.MilestoneData.get;
import static io.murmuration.lab.compatibility.ZooKeeperSession.AUTH;
import static io.murmuration.lab.compatibility.ZooKeeperSession.CLOSE_SESSION;
import static io.murmuration.lab.compatibility.ZooKeeperSession.CREATE;
import static io.murmuration.lab.compatibility.ZooKeeperSession.CREATE_CONTAINER;
import static io.murmuration.lab.compatibility.ZooKeeperSession.DELETE;
import static io.murmuration.lab.compatibility.ZooKeeperSession.EXISTS;
import static io.murmuration.lab.compatibility.ZooKeeperSession.GET_DATA;
import static io.murmuration.lab.compatibility.ZooKeeperSession.OPEN;
import static io.murmuration.lab.compatibility.ZooKeeperSession.SET_DATA;
import static io.murmuration.lab.compatibility.ZooKeeperSession.text;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consul.ConsulPort;
import io.murmuration.lab.LabMain;
import io.murmuration.management.Management;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.sites.SiteStatus;
import io.murmuration.sites.Sites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;

/**
 * What the stored data has from milestone 4 on: how it was written, and what a later release has to
 * find in it. Nothing here depends on the day on which it is read.
 */
final class FourthMilestone {

    private static final int LEVEL = 15;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int NO_NODE = -101;
    private static final int NO_AUTH = -102;
    private static final String DESCRIPTION = "/_claims/worker/cart";

    private FourthMilestone() {}

    /** Starts the site west, which has a key, an instance and a znode. */
    static Murmuration west(Path data) throws IOException, InterruptedException {
        Murmuration west = MilestoneData.open(data, Map.of("murmuration.membership.cluster-name", "west"));
        get(west.coordination().kv().put("prices/tea", "3"));
        get(Services.get(west.system())
                .registerExternal(
                        ServiceDefinition.of("stock", 9003).as("three").at("10.0.1.3"), Health.PASSING, 0));
        try (ZooKeeperSession session = ZooKeeperSession.open(west)) {
            session.call(CREATE, "/imported", "from west", OPEN, 0);
            session.call(CLOSE_SESSION);
        }
        return west;
    }

    /** Returns the settings of a link to {@code west}. */
    static Map<String, Object> link(Murmuration west) {
        return link(get(west.coordination().admin().status())
                .replicas()
                .get(0)
                .address()
                .endpoint());
    }

    /** Returns the settings of a link to west at this address. Without them, the copy goes. */
    static Map<String, Object> link(String address) {
        return Map.of(
                "murmuration.sites.west.addresses", address,
                "murmuration.sites.west.services", List.of("stock"),
                "murmuration.sites.west.prefixes", List.of("prices/"));
    }

    static void awaitCopy(Murmuration node) {
        Awaitility.await()
                .atMost(MINUTE)
                .until(() -> get(Sites.get(node.system()).status()).stream().anyMatch(SiteStatus::fresh));
    }

    static int consulPort(Murmuration node) {
        return get(ConsulPort.get(node.system()).start()).getPort();
    }

    /** Returns Consul's port of a node, once it has its registrations and knows the leader. */
    static HttpAnswers consul(Murmuration node, Set<String> noted) {
        String base = "http://127.0.0.1:" + consulPort(node);
        HttpAnswers early = new HttpAnswers(base, new HashSet<>());
        Awaitility.await()
                .atMost(MINUTE)
                .until(() -> early.ask("GET", "/v1/agent/services").isObject()
                        && !early.ask("GET", "/v1/status/leader").asText().isEmpty());
        return new HttpAnswers(base, noted);
    }

    /** Returns the base URL of the management endpoint, which it opens. */
    static String http(Murmuration node) {
        return "http://127.0.0.1:" + get(Management.get(node.system()).start()).getPort();
    }

    /** Fills the store of a node that has a {@link #link} to {@code west}. */
    static void write(Murmuration node, Murmuration west) throws IOException, InterruptedException {
        Coordination coordination = node.coordination();
        assertThat(get(coordination.admin().status()).level()).isGreaterThanOrEqualTo(LEVEL);
        Kv kv = coordination.kv().inOrder();
        get(kv.put("/in-order", "first").thenCombine(kv.put("/in-order", "second"), Math::max));
        get(coordination.queue("parcels").withCapacityBytes(4_096).put("small"));

        Locks locks = coordination.locks().in(get(coordination.openSession(Duration.ofHours(1))));
        get(kv.put(
                "/tree-token",
                "" + locks.tree("tenant/7").write().acquire(MINUTE).token()));

        Cart cart = cart(coordination);
        get(kv.put("/cart-slot", "" + cart.slot()));
        get(kv.put("/cart-token", "" + cart.token()));

        String from = "--from=127.0.0.1:" + ZooKeeperSession.port(west);
        assertThat(LabMain.commandLine().execute("zookeeper", "import", from, "--http=" + http(node)))
                .isZero();
        writeZnodes(node);
        writeAsConsul(consul(node, new HashSet<>()));
        awaitCopy(node);
    }

    /** The slot of an entity, and the token of that slot. */
    record Cart(int slot, long token) {}

    /** Starts the entity ann. */
    static Cart cart(Coordination coordination) {
        CompletableFuture<Long> token = new CompletableFuture<>();
        Entities<String> carts = coordination.entities(EntityType.of("cart", String.class, 4, entity -> {
            token.complete(entity.token());
            return Behaviors.ignore();
        }));
        carts.entity("ann").tell("book");
        return new Cart(carts.slotOf("ann"), get(token));
    }

    /** Leaves a session of an hour open. */
    private static void writeZnodes(Murmuration node) throws IOException {
        try (ZooKeeperSession session = ZooKeeperSession.open(node)) {
            session.call(CREATE, "/app", "one", OPEN, 0);
            session.call(SET_DATA, "/app", "two", 0);
            session.call(CREATE, "/app/job-", "", OPEN, 2);
            session.call(CREATE, "/owner", "ann", OPEN, 1);
            session.call(CREATE_CONTAINER, "/container", "", OPEN, 4);
            session.call(CREATE, "/container/child", "", OPEN, 0);
            session.call(AUTH, 0, "digest", "ann:secret");
            session.call(CREATE, "/secret", "hidden", 1, 31, "auth", "", 0);
            Kv kv = node.coordination().kv();
            get(kv.put("/zk-session", "" + session.id));
            get(kv.put("/zk-password", HexFormat.of().formatHex(session.password)));
            get(kv.put("/zk-zxid", "" + session.ask(EXISTS, "/app", false).zxid()));
        }
    }

    /** Connects with the session that {@link #write} has left open. */
    static ZooKeeperSession resume(Murmuration node) throws IOException {
        Kv kv = node.coordination().kv();
        return ZooKeeperSession.resume(
                node, number(kv, "/zk-session"), HexFormat.of().parseHex(value(kv, "/zk-password")));
    }

    private static void writeAsConsul(HttpAnswers consul) {
        // HttpAnswers repeats a request that has parameters without its body: cas refuses that.
        assertThat(consul.ask("PUT", "/v1/kv/shop/mode?flags=7&cas=0", "slow").asBoolean())
                .isTrue();
        consul.ask("PUT", "/v1/agent/service/register", """
                {"ID": "four", "Name": "web", "Address": "10.0.0.4", "Port": 80, "Tags": ["blue"],
                 "Meta": {"zone": "b"}, "Weights": {"Passing": 3, "Warning": 1},
                 "Check": {"CheckID": "alive", "Notes": "a note", "TTL": "1h", "Status": "passing"}}""");
        consul.ask("PUT", "/v1/agent/maintenance?enable=true&reason=new-disk");
        checkRegistration(consul);
    }

    /** Checks a node with a stored directory: sessions go on. */
    static void checkReopened(Murmuration node) throws IOException {
        Locks locks = node.coordination().locks();
        assertThat(get(locks.list("tenant/7/")))
                .singleElement()
                .returns(number(node.coordination().kv(), "/tree-token"), LockEntry::token);
        assertThat(get(locks.tree("tenant").read().tryAcquire())).isEmpty();
        try (ZooKeeperSession session = resume(node)) {
            assertThat(session.id).isEqualTo(number(node.coordination().kv(), "/zk-session"));
            assertThat(text(session.call(GET_DATA, "/owner", false))).isEqualTo("ann");
        }
        checkZnodes(node);
        checkRegistration(checkAll(node));
    }

    /**
     * Checks a node that was restored from a backup with open sessions. They have ended.
     */
    static void checkRestored(Murmuration node) throws IOException {
        Kv kv = node.coordination().kv();
        assertThat(get(node.coordination().locks().list("tenant/7/"))).isEmpty();
        assertThat(value(kv, "/_zookeeper/data/app")).isEqualTo("two");
        assertThat(value(kv, "/_zookeeper/data/imported")).isEqualTo("from west");
        assertThat(get(kv.get("/_zookeeper/data/owner"))).isEmpty();
        checkRegistration(checkAll(node));
    }

    /** Checks a transient node that continues from a final backup. It has no registrations. */
    static void checkContinued(Murmuration node) throws IOException {
        checkZnodes(node);
        assertThat(checkAll(node).ask("GET", "/v1/agent/services")).isEmpty();
    }

    /** Returns Consul's port. */
    private static HttpAnswers checkAll(Murmuration node) {
        Coordination coordination = node.coordination();
        Kv kv = coordination.kv();
        assertThat(get(coordination.admin().status()).level()).isGreaterThanOrEqualTo(LEVEL);
        assertThat(value(kv, "/in-order")).isEqualTo("second");
        assertThat(get(coordination.queue("parcels").counts()).ready()).isOne();
        assertThat(get(coordination.locks().tree("tenant/8").write().tryAcquire())
                        .orElseThrow()
                        .token())
                .isGreaterThan(number(kv, "/tree-token"));

        Bytes description = get(kv.get(DESCRIPTION)).orElseThrow().value();
        Cart cart = cart(coordination);
        assertThat(cart.slot()).isEqualTo(number(kv, "/cart-slot"));
        assertThat(cart.token()).isGreaterThan(number(kv, "/cart-token"));
        assertThat(get(kv.get(DESCRIPTION)).map(KeyValue::value)).contains(description);

        Optional<KeyValue> tea = get(Sites.get(node.system()).kv("west").get("prices/tea"));
        assertThat(tea.map(KeyValue::value)).contains(Bytes.of("3"));
        assertThat(get(Services.get(node.system()).site("west").list("stock")))
                .singleElement()
                .returns("10.0.1.3", ServiceInstance::address);

        HttpAnswers consul = consul(node, new HashSet<>());
        JsonNode mode = consul.ask("GET", "/v1/kv/shop/mode").path(0);
        assertThat(mode.path("Value").asText()).isEqualTo(EtcdGateway.base64("slow"));
        assertThat(mode.path("Flags").asInt()).isEqualTo(7);
        return consul;
    }

    private static void checkZnodes(Murmuration node) throws IOException {
        try (ZooKeeperSession session = ZooKeeperSession.open(node)) {
            assertThat(text(session.call(GET_DATA, "/imported", false))).isEqualTo("from west");
            assertThat(text(session.call(GET_DATA, "/app", false))).isEqualTo("two");
            ByteBuffer stat = session.call(SET_DATA, "/app", "three", 1);
            stat.getLong(); // the zxid of its creation, before that of this change
            assertThat(stat.getLong()).isGreaterThan(number(node.coordination().kv(), "/zk-zxid"));
            assertThat(text(session.call(CREATE, "/app/job-", "", OPEN, 2))).isEqualTo("/app/job-0000000001");

            assertThat(session.ask(GET_DATA, "/secret", false).error()).isEqualTo(NO_AUTH);
            session.call(AUTH, 0, "digest", "ann:secret");
            assertThat(text(session.call(GET_DATA, "/secret", false))).isEqualTo("hidden");

            session.call(DELETE, "/container/child", -1);
            // It is still a container: it waits for its deletion, or has gone.
            assertThat(get(node.coordination().kv().get("/_zookeeper/empty/container"))
                                    .isPresent()
                            || session.ask(EXISTS, "/container", false).error() == NO_NODE)
                    .isTrue();
        }
    }

    /** The health of the check is left out, as it depends on how long the node was down. */
    private static void checkRegistration(HttpAnswers consul) {
        Awaitility.await().atMost(MINUTE).untilAsserted(() -> {
            JsonNode entry =
                    consul.ask("GET", "/v1/health/service/web?tag=blue").path(0);
            assertThat(entry.at("/Service/ID").asText()).isEqualTo("four");
            assertThat(entry.at("/Service/Meta/zone").asText()).isEqualTo("b");
            assertThat(entry.at("/Service/Weights/Passing").asInt()).isEqualTo(3);
            assertThat(entry.path("Checks").findValuesAsText("Notes")).contains("a note", "new-disk");
        });
        // The catalogue may still have the instance of the former process; the agent has its own.
        assertThat(consul.ask("GET", "/v1/agent/checks").at("/alive/ServiceID").asText())
                .isEqualTo("four");
    }

    private static String value(Kv kv, String key) {
        return get(kv.get(key)).orElseThrow().value().utf8();
    }

    private static long number(Kv kv, String key) {
        return Long.parseLong(value(kv, key));
    }
}
