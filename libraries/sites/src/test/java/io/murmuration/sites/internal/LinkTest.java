package io.murmuration.sites.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.rights.Area;
import io.murmuration.services.Balancer;
import io.murmuration.services.Registration;
import io.murmuration.services.Services;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.sites.SiteKv;
import io.murmuration.sites.SiteStatus;
import io.murmuration.sites.Sites;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two clusters in virtual time, whose members have the same names. East copies west. */
@Tag("cluster")
@Tag("slow")
class LinkTest {

    private static final String SETTINGS = """
            // tag::link-settings
            murmuration.sites.west {
              addresses = "west-1:7300, west-2:7300"
              services = [billing]
              prefixes = ["prices/"]
            }
            murmuration.services.failover.billing = [west]
            // end::link-settings
            """;

    private Cluster east =
            Cluster.start(new ClusterSettings(3, 1, "murmuration.services.failover.billing = [north, west]"));
    private volatile Cluster west = Cluster.start(new ClusterSettings(3, 2, ""));
    private String more = "";

    /** Chooses who gets a request in the place of the link's usual client. */
    private volatile UnaryOperator<Coordination> asked = far -> far;

    private volatile UnaryOperator<GroupStatus> reported = status -> status;
    private final AtomicInteger attempts = new AtomicInteger();

    // tag::read-a-site
    static CompletionStage<List<ServiceInstance>> billingInTheWest(ActorSystem<?> system) {
        return Services.get(system).site("west").find("billing");
    }

    static CompletionStage<Optional<KeyValue>> priceOfTea(ActorSystem<?> system) {
        return Sites.get(system).kv("west").get("prices/tea");
    }
    // end::read-a-site

    @AfterEach
    void close() {
        east.close();
        west.close();
    }

    /** The link is the client of west's third node, which a test can cut off. */
    private void link(Node node) {
        Links.start(node.system(), LinkSettings.from(ConfigFactory.parseString(SETTINGS + more)), link -> {
            attempts.incrementAndGet();
            Coordination far = west.node(3).coordination();
            return CompletableFuture.completedStage(new SourceSite(
                    () -> asked.apply(far).kv(),
                    () -> far.admin().status().thenApply(status -> reported.apply(status)),
                    () -> {}));
        });
    }

    private void linkAll() {
        east.nodes().forEach(this::link);
        await("the first copy", () -> state().filter(SiteState::complete).isPresent());
    }

    private void pass(Duration time) {
        for (long left = time.toMillis(); left > 0; left -= 100) {
            west.time().advance(Duration.ofMillis(100));
            east.time().advance(Duration.ofMillis(100));
        }
    }

    private void await(String what, BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(step).as(() -> what + ": " + state()).isLessThan(900);
            pass(Duration.ofMillis(100));
        }
    }

    private static Node any(Cluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.state() == Node.State.RUNNING)
                .findFirst()
                .orElseThrow();
    }

    private static Kv kv(Cluster cluster) {
        return any(cluster).coordination().kv();
    }

    private Optional<SiteState> state() {
        return east.await(kv(east).get("/_site/west")).map(SiteState::decode);
    }

    private SiteStatus status() {
        return east.await(Sites.get(any(east).system()).status()).get(0);
    }

    private static Map<String, String> keys(Cluster cluster, String prefix) {
        Map<String, String> keys = new TreeMap<>();
        cluster.await(PagedRead.read(kv(cluster), KeyRange.prefix(Bytes.of(prefix))))
                .entries()
                .forEach(entry -> keys.put(
                        entry.key().utf8().substring(prefix.length()),
                        entry.value().utf8()));
        return keys;
    }

    private void awaitEqual() {
        await("the copy is equal", () -> keys(east, "/_sites/west/prices/").equals(keys(west, "prices/")));
    }

    private void fill(String prefix, int count) {
        for (int from = 0; from < count; from += 100) {
            west.await(kv(west).commit(Txn.of(IntStream.range(from, from + 100)
                    .mapToObj(i -> Op.put(prefix + i, "v"))
                    .toArray(Op[]::new))));
        }
    }

    private static void register(Cluster cluster, int node, String address) {
        cluster.await(Services.get(cluster.node(node).system())
                .register(ServiceDefinition.of("billing", 8080).at(address))
                .registered());
    }

    private static String next(Balancer balancer) {
        return balancer.next().map(ServiceInstance::address).orElse("none");
    }

    @Test
    void whatTheLinkNamesIsCopiedAndFollowedAndNothingElse() {
        ActorSystem<?> system = east.node(2).system();
        assertThatThrownBy(() -> east.await(priceOfTea(system))).hasMessageContaining("no site 'west' is linked");
        west.await(kv(west).put("prices/tea", "3"));
        west.await(kv(west).put("wages/ann", "9"));
        register(west, 1, "10.0.2.1");
        linkAll();
        List<String> told = new CopyOnWriteArrayList<>();
        Sites.get(system)
                .kv("west")
                .watch(
                        "",
                        change -> told.add(change.entry().key().utf8() + "="
                                + change.entry().value().utf8()));

        assertThat(east.await(priceOfTea(system)).orElseThrow().value().utf8()).isEqualTo("3");
        assertThat(east.await(billingInTheWest(system)))
                .extracting(ServiceInstance::node)
                .containsExactly("node-1 at west");
        assertThat(keys(east, "/_sites/west/")).containsOnlyKeys("prices/tea", "/_services/billing/node-1:8080");

        west.await(kv(west).delete("prices/tea"));
        west.await(Services.get(west.node(1).system()).beginMaintenance("billing", "node-1:8080", "disk"));
        await("maintenance", () -> east.await(billingInTheWest(system)).isEmpty());
        pass(Duration.ofSeconds(20));
        assertThat(told).containsExactly("prices/tea=3", "prices/tea=");
        assertThat(status().age()).isLessThan(Duration.ofSeconds(6));
        assertThatThrownBy(() -> east.await(kv(east).put("/_sites/west/prices/tea", "0")))
                .hasMessageContaining("reserved");
    }

    @Test
    void anEmptyPrefixCopiesNoLockNoCopyAndNoSession() {
        more = "murmuration.sites.west { prefixes = [\"\"], services = [] }";
        register(west, 1, "10.0.2.1");
        west.await(kv(west).commitSite(Txn.of(Op.put("/_sites/north/k", "v"))));
        Coordination far = west.node(1).coordination();
        far.election("boss").campaign("", new ElectionListener() {
            @Override
            public void started(Leadership leadership) {}

            @Override
            public void stopped(String why) {}
        });
        west.await(
                far.kv().put(Bytes.of("/bound"), Bytes.of("v"), west.await(far.openSession(Duration.ofSeconds(30)))));
        linkAll();

        assertThat(keys(west, "/_elections/")).isNotEmpty();
        assertThat(keys(east, "/_sites/west/")).containsOnlyKeys("/bound");
        assertThat(east.await(kv(east).get("/_sites/west//bound")).orElseThrow().session())
                .isZero();
    }

    @Test
    void aLeaderThatIsNoLinkKeepsItsOfficeAndDoesNotStopTheCopy() {
        CompletableFuture<Leadership> office = new CompletableFuture<>();
        Candidacy foreign = east.node(1).coordination().election("sites/west").campaign("", new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                office.complete(leadership);
            }

            @Override
            public void stopped(String why) {}
        });
        Leadership leadership = east.await(office);
        link(east.node(2));
        west.await(kv(west).put("prices/tea", "3"));
        awaitEqual();
        assertThat(status().node()).isEqualTo("node-2 (stand-in)");

        // A node that comes later must not take the writes of the stand-in for those of the leader.
        link(east.node(1));
        pass(Duration.ofSeconds(12));
        east.faults().crash(east.node(2));
        west.await(kv(west).put("prices/tea", "4"));
        awaitEqual();
        assertThat(status().node()).isEqualTo("node-1 (stand-in)");
        assertThat(leadership.isValid()).isTrue();

        foreign.close();
        await("the link leads", () -> status().node().equals("node-1"));
        pass(Duration.ofSeconds(2));
        int before = attempts.get();
        pass(Duration.ofSeconds(25));
        assertThat(attempts).hasValue(before);
        assertThat(keys(east, "/_elections/murmuration/")).isEmpty();
    }

    @Test
    void aBalancerFailsOverAndBackAndLeavesACopyThatIsTooOld() {
        more = "murmuration.sites.west.max-age = 20 s";
        register(west, 1, "10.0.2.1");
        register(east, 1, "10.0.1.1");
        linkAll();
        Services services = Services.get(east.node(2).system());
        Balancer balancer = east.await(services.balancer("billing", Balancing.ROUND_ROBIN));
        assertThat(List.of(next(balancer), next(balancer))).containsOnly("10.0.1.1");

        // The instance in the west has the same id, and its member the same name.
        east.faults().crash(east.node(1));
        await("the failover", () -> next(balancer).equals("10.0.2.1"));

        west.faults().isolate(west.node(3));
        pass(Duration.ofSeconds(8));
        assertThat(next(balancer)).isEqualTo("10.0.2.1");
        await("the copy is too old", () -> next(balancer).equals("none"));
        assertThat(status().fresh()).isFalse();
        assertThat(status().age()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(21));
        assertThat(east.await(services.site("west").find("billing"), Duration.ofMillis(100)))
                .hasSize(1);
        await("the problem is named", () -> !status().problem().isEmpty());

        west.faults().heal();
        await("the copy is fresh", () -> next(balancer).equals("10.0.2.1"));
        assertThat(status().problem()).isEmpty();
        register(east, 3, "10.0.1.3");
        await("the way back", () -> next(balancer).equals("10.0.1.3"));
    }

    @Test
    void aCrashedInstanceLeavesTheCopyWhenItsSessionEnds() {
        register(west, 1, "10.0.2.1");
        linkAll();
        west.faults().crash(west.node(1));
        Duration crashed = west.time().elapsed();
        await(
                "it is gone",
                () -> east.await(billingInTheWest(east.node(1).system())).isEmpty());
        assertThat(west.time().elapsed().minus(crashed)).isLessThan(Duration.ofSeconds(15));
    }

    private List<String> billing() {
        return east.await(billingInTheWest(east.node(1).system())).stream()
                .map(ServiceInstance::address)
                .toList();
    }

    private void staysFor(int seconds, String address) {
        for (int tenth = 0; tenth < 10 * seconds; tenth++) {
            pass(Duration.ofMillis(100));
            assertThat(billing()).containsExactly(address);
        }
    }

    @Test
    void theLastInstanceStaysInTheCopyWhileItsNodeRegistersAndChecksItAgain() {
        register(west, 1, "10.0.2.1");
        linkAll();
        Bytes key = InstanceCodec.key("billing", "node-1:8080");
        long session = west.await(kv(west).get(key.utf8())).orElseThrow().session();
        west.faults().crash(west.node(1));
        west.faults().restart(west.node(1));
        west.await(west.node(1).coordination().leases().revoke(session).exceptionally(ended -> null));
        assertThat(keys(west, "/_services/")).isEmpty();
        staysFor(1, "10.0.2.1");

        Registration again = Services.get(west.node(1).system())
                .register(ServiceDefinition.of("billing", 8080).at("10.0.2.2").with(Check.ttl(Duration.ofMinutes(1))));
        assertThat(west.await(again.registered()).isUsable()).isFalse();
        staysFor(5, "10.0.2.1");
        again.pass();
        pass(Duration.ofSeconds(2));
        assertThat(billing()).containsExactly("10.0.2.2");

        again.close();
        pass(Duration.ofSeconds(1));
        assertThat(billing()).as("after its deregistration").isEmpty();
    }

    @Test
    void aLinkThatConnectsAnewKeepsTheLastInstanceForAMoment() {
        register(west, 1, "10.0.2.1");
        link(east.node(3));
        await("the first copy", () -> state().filter(SiteState::complete).isPresent());
        east.faults().crash(east.node(3));
        west.faults().crash(west.node(1));
        pass(Duration.ofSeconds(15));
        link(east.node(2));
        await("another node copies", () -> status().node().equals("node-2"));

        staysFor(2, "10.0.2.1");
        pass(Duration.ofSeconds(4));
        assertThat(billing()).isEmpty();
    }

    @Test
    void theCopyIsNeverEmptyThroughCompactionAKillInABatchAndANewCluster() {
        fill("prices/old", 300);
        linkAll();
        Node copier = east.nodes().stream()
                .filter(node -> node.name().equals(status().node()))
                .findFirst()
                .orElseThrow();
        Node other = east.node(copier.name().equals("node-1") ? 2 : 1);
        Set<Bytes> present = ConcurrentHashMap.newKeySet();
        AtomicInteger fewest = new AtomicInteger(300);
        AtomicBoolean armed = new AtomicBoolean();
        Sites.get(other.system()).kv("west").watch("", change -> {
            if (change.isDelete()) {
                present.remove(change.entry().key());
                fewest.accumulateAndGet(present.size(), Math::min);
            } else if (present.add(change.entry().key()) && armed.getAndSet(false)) {
                // Faults are for the test's thread. This ends the node's part as abruptly.
                copier.system().terminate();
            }
        });

        west.faults().isolate(west.node(3));
        west.leader();
        fill("prices/new", 3_000);
        west.await(kv(west).delete(KeyRange.prefix(Bytes.of("prices/old"))));
        west.await(kv(west).compact(west.await(kv(west).put("prices/last", "v"))));
        armed.set(true);
        west.faults().heal();
        for (int step = 0; armed.get() && step < 300; step++) {
            pass(Duration.ofMillis(100));
        }
        east.faults().crash(copier);
        assertThat(present.size()).as("keys when the node has died").isBetween(301, 3_000);
        awaitEqual();

        // Its revisions are lower than those that the copy has seen.
        Cluster former = west;
        try (former) {
            Cluster restored = Cluster.start(new ClusterSettings(3, 3, ""));
            for (int i = 0; i < 300; i++) {
                restored.await(kv(restored).put("prices/restored" + i, "v"));
            }
            west = restored;
        }
        awaitEqual();
        assertThat(fewest).hasValue(300);
    }

    @Test
    void aSiteThatGoesBackUnderItsIdIsReadAgain() {
        for (int i = 0; i < 20; i++) {
            west.await(kv(west).put("prices/tea", "new"));
        }
        linkAll();
        try (Cluster old = Cluster.start(new ClusterSettings(1, 3, ""))) {
            old.await(kv(old).put("prices/tea", "old"));
            Coordination image = any(old).coordination();
            asked = far -> image;
            await("the old value", () -> {
                old.time().advance(Duration.ofMillis(100));
                return keys(east, "/_sites/west/prices/").equals(Map.of("tea", "old"));
            });
        }
    }

    private void restartLeaderInItsTerm() {
        reported = status -> status.with(new GroupStatus.LogAccount(true, 0, List.of(), 7));
    }

    @Test
    void aSiteThatHasPassedItsFormerRevisionIsReadAgainAfterARestart() {
        west.await(kv(west).put("prices/tea", "lost"));
        linkAll();
        try (Cluster old = Cluster.start(new ClusterSettings(1, 3, ""))) {
            for (int i = 0; i < 30; i++) {
                old.await(kv(old).put("prices/tea", "other"));
            }
            Coordination image = any(old).coordination();
            asked = far -> image;
            restartLeaderInItsTerm();
            Duration lost = east.time().elapsed();
            await("the other history", () -> {
                old.time().advance(Duration.ofMillis(100));
                return keys(east, "/_sites/west/prices/").equals(Map.of("tea", "other"));
            });
            assertThat(east.time().elapsed().minus(lost)).isLessThan(Duration.ofSeconds(10));
        }
    }

    @Test
    void aSiteOfAnEarlierReleaseIsComparedAlthoughItReportsNoRestart() {
        reported = status -> status.with(GroupStatus.LogAccount.NONE);
        west.await(kv(west).put("prices/tea", "lost"));
        linkAll();
        try (Cluster old = Cluster.start(new ClusterSettings(1, 3, ""))) {
            for (int i = 0; i < 30; i++) {
                old.await(kv(old).put("prices/tea", "other"));
            }
            // The watch passes the revision of the image, and so notices nothing.
            for (int i = 0; i < 100; i++) {
                west.await(kv(west).put("elsewhere", ""));
            }
            pass(Duration.ofSeconds(5));
            long revision = west.await(kv(west).status()).revision();
            while (old.await(kv(old).status()).revision() < revision) {
                old.await(kv(old).put("elsewhere", ""));
            }
            Coordination image = any(old).coordination();
            asked = far -> image;

            for (int step = 0; step < 200; step++) {
                old.time().advance(Duration.ofMillis(100));
                pass(Duration.ofMillis(100));
            }

            assertThat(keys(east, "/_sites/west/prices/")).isEqualTo(Map.of("tea", "other"));
        }
    }

    @Test
    void aCopyFollowsItsSiteWhileItIsCompared() {
        more = "murmuration.sites.west.services = []";
        fill("prices/", 100);
        west.faults().isolate(west.node(2));
        west.leader();
        linkAll();
        assertThat(west.await(west.node(3).coordination().admin().status())
                        .account()
                        .life())
                .isNotZero();
        // After the next mark, the first page is as slow as the node that is cut off.
        AtomicInteger requests = new AtomicInteger();
        Coordination slow = west.node(2).coordination();
        asked = far -> requests.incrementAndGet() == 2 ? slow : far;
        restartLeaderInItsTerm();
        await("the slow page", () -> requests.get() >= 2);

        west.await(kv(west).delete("prices/0"));
        west.await(kv(west).put("prices/1", "new"));
        west.await(kv(west).put("prices/tea", "new"));
        awaitEqual();
        pass(Duration.ofSeconds(15));
        assertThat(status().age()).isLessThan(Duration.ofSeconds(6));
        west.faults().heal();
        pass(Duration.ofSeconds(15));
        assertThat(attempts).hasValue(1);
        requests.set(100);
        pass(Duration.ofSeconds(10));
        assertThat(requests).as("only marks follow").hasValueLessThanOrEqualTo(102);
    }

    @Test
    void aLinkRefusesItsOwnCluster() {
        west.close();
        west = east;
        east.await(kv(east).put("prices/tea", "3"));
        east.nodes().forEach(this::link);
        await(
                "the problem",
                () -> state().filter(state -> state.problem().contains("this cluster itself"))
                        .isPresent());
        assertThat(keys(east, "/_sites/west/")).isEmpty();
        west = Cluster.start(new ClusterSettings(1, 2, ""));
    }

    @Test
    void aPauseForAFullStoreEndsWhenThereIsRoom() {
        east.close();
        east = Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 5 MiB"));
        for (int i = 0; i < 4; i++) {
            east.await(kv(east).put("own" + i, "x".repeat(1_000_000)));
        }
        fillLarge("prices/", 40, 100_000);
        east.nodes().forEach(this::link);
        await(
                "the problem",
                () -> state().filter(state -> state.problem().contains("full")).isPresent());
        pass(Duration.ofSeconds(10));
        assertThat(attempts).hasValue(1);

        east.await(kv(east).delete(KeyRange.prefix(Bytes.of("own"))));
        pass(Duration.ofSeconds(6));
        assertThat(status().problem()).isEmpty();
        awaitEqual();
    }

    @Test
    void aSiteIsCopiedAlthoughItCompactsWhileItIsRead() {
        more = "murmuration.sites.west.services = []";
        west.await(kv(west).put("prices/gone", "v"));
        west.await(kv(west).put("prices/stays", "v"));
        west.faults().isolate(west.node(2));
        west.leader();
        // From its fourth request on, the link is as slow as the node that is cut off.
        AtomicInteger requests = new AtomicInteger();
        Coordination slow = west.node(2).coordination();
        asked = far -> requests.incrementAndGet() < 4 ? far : slow;
        east.nodes().forEach(this::link);
        await("the slow request", () -> requests.get() >= 4);

        west.await(kv(west).delete("prices/gone"));
        west.await(kv(west).put("prices/tea", "1"));
        long last = west.await(kv(west).put("prices/tea", "2"));
        pass(Duration.ofMillis(500));
        west.await(kv(west).compact(last));
        assertThat(keys(east, "/_sites/west/")).as("before all is read").isEmpty();
        west.faults().heal();

        awaitEqual();
        assertThat(attempts).hasValue(1);
    }

    @Test
    void aRevisionWithMoreChangesThanATransactionHoldsIsCopied() {
        fill("prices/", 500);
        linkAll();
        west.await(kv(west).delete(KeyRange.prefix(Bytes.of("prices/"))));
        awaitEqual();
        assertThat(status().problem()).isEmpty();
    }

    @Test
    void aSiteThatOutgrowsTheLimitLeavesTheCopyAsItIs() {
        more = "murmuration.sites.west.max-size = 1 KiB";
        west.await(kv(west).put("prices/tea", "3"));
        linkAll();
        west.await(kv(west).put("prices/list", "x".repeat(2_000)));
        await("the problem is named", () -> status().problem().contains("raise murmuration.sites.west.max-size"));
        assertThat(keys(east, "/_sites/west/")).containsOnlyKeys("prices/tea");
        west.await(kv(west).put("prices/list", "short"));
        awaitEqual();
    }

    @Test
    void aSiteBeyondTheLimitIsNotReadAgainAndAgain() {
        more = "murmuration.sites.west.max-size = 4 MiB";
        fillLarge("prices/", 45, 100_000);
        east.nodes().forEach(this::link);
        await(
                "the problem is named",
                () -> state().filter(state -> !state.problem().isEmpty()).isPresent());
        pass(Duration.ofSeconds(20));
        assertThat(attempts).hasValue(1);
        west.await(kv(west).delete(KeyRange.prefix(Bytes.of("prices/1"))));
        awaitEqual();
    }

    private void fillLarge(String prefix, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            west.await(kv(west).put(prefix + i, "x".repeat(bytes)));
        }
    }

    private void smallEast() {
        east.close();
        east = Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 1 MiB"));
    }

    @Test
    void aCopyThatFitsOnlyWithoutItsOldKeysBecomesEqual() {
        smallEast();
        fillLarge("prices/old", 7, 100_000);
        linkAll();
        west.faults().isolate(west.node(3));
        west.leader();
        await("the cut is noticed", () -> status().problem().startsWith("west is down or cut off"));
        west.await(kv(west).delete(KeyRange.prefix(Bytes.of("prices/old"))));
        fillLarge("prices/new", 7, 100_000);
        west.faults().heal();
        awaitEqual();
    }

    @Test
    void aFullStoreNamesItsProblemAndStillTakesDeletions() {
        smallEast();
        west.await(kv(west).put("prices/tea", "3"));
        linkAll();
        int key = 0;
        for (int bytes = 1 << 19; bytes > 0; bytes /= 2) {
            while (east.await(kv(east).put("own" + key++, "x".repeat(bytes)).handle((put, full) -> full == null))) {
                assertThat(key).isLessThan(1_000);
            }
        }
        fillLarge("prices/new", 1, 1_000);
        await("the problem is named", () -> status().problem().startsWith("at this site: the store is full"));
        west.await(kv(west).delete("prices/tea"));
        await("the deletion", () -> keys(east, "/_sites/west/").isEmpty());
        east.await(kv(east).delete(KeyRange.prefix(Bytes.of("own"))));
        awaitEqual();
    }

    @Test
    void aPartOfTheFirstCopyIsNotListedAsIfItWereAll() {
        smallEast();
        fillLarge("prices/", 12, 100_000);
        east.nodes().forEach(this::link);
        await("a part", () -> !keys(east, "/_sites/west/").isEmpty());
        assertThatThrownBy(() ->
                        east.await(Sites.get(any(east).system()).kv("west").list("prices/")))
                .hasMessageContaining("has not been copied yet");
    }

    @Test
    void whatIsAddedToALinkIsUnavailableUntilItIsCopied() {
        west.await(kv(west).put("prices/tea", "3"));
        west.await(kv(west).put("wages/ann", "9"));
        link(east.node(3));
        awaitEqual();
        west.faults().isolate(west.node(3));
        east.faults().crash(east.node(3));
        east.faults().restart(east.node(3));
        more = "murmuration.sites.west { prefixes = [\"prices/\", \"wages/\"], services = [billing, search] }";
        link(east.node(3));

        // The node with the settings knows at once, and the others when it has begun to copy.
        for (int node : List.of(3, 1)) {
            ActorSystem<?> system = east.node(node).system();
            SiteKv copy = Sites.get(system).kv("West");
            assertThat(List.<CompletionStage<?>>of(
                            copy.get("wages/ann"),
                            copy.list(""),
                            Services.get(system).site("west").find("search")))
                    .allSatisfy(read ->
                            assertThatThrownBy(() -> east.await(read)).hasMessageContaining("not been copied yet"));
            assertThat(east.await(priceOfTea(system))).isPresent();
            Function<String, CompletionStage<Void>> atPort = prefix -> ServingNode.get(system)
                    .requireKnown(kv(east), KeyRange.prefix(Bytes.of(prefix)), ReadMode.LINEARIZABLE);
            assertThatThrownBy(() -> east.await(atPort.apply("/_sites/west/wages/")))
                    .hasMessageContaining("not been copied yet");
            east.await(atPort.apply("/_sites/west/prices/"));
            await("it is named", () -> status().problem().contains("yet: service search, prefix 'wages/'"));
        }

        west.faults().heal();
        await("all is copied", () -> status().problem().isEmpty());
        assertThat(east.await(Sites.get(any(east).system()).kv("west").list("")))
                .hasSize(2);
    }

    @Test
    void ofTheCopyOfAnEarlierReleaseOnlyWhatHasKeysCountsAsCopied() {
        Txn earlier = Txn.of(Op.put("/_site/west", "complete=1"), Op.put("/_sites/west/prices/tea", "3"));
        east.await(kv(east).commitSite(earlier));
        west.faults().isolate(west.node(3));
        link(east.node(3));

        await("it is named", () -> status().problem().equals("not copied yet: service billing"));
        assertThat(east.await(priceOfTea(any(east).system()))).isPresent();
    }

    @Test
    void theCaseOfAServiceDoesNotCount() {
        for (String name : List.of("Billing", "bILLING", "Billing2", "bank")) {
            west.await(Services.get(west.node(1).system())
                    .register(ServiceDefinition.of(name, 80))
                    .registered());
        }
        linkAll();

        assertThat(keys(east, "/_sites/west//_services/")).containsOnlyKeys("Billing/node-1:80", "bILLING/node-1:80");
    }

    @Test
    void aNameWithABlankIsCopiedAsFarAsTheSiteAllowsIt() {
        more = "murmuration.sites.west { prefixes = [], services = [\"Order Service\", \"billing search\"] }";
        Coordination far = west.node(1).coordination();
        for (String name : List.of("Order Service", "billing", "search")) {
            west.await(Services.get(west.node(1).system())
                    .register(ServiceDefinition.of(name, 80))
                    .registered());
            west.await(far.users()
                    .allow(
                            "exported",
                            List.of(new Permission(Area.SERVICE.ranges(name).get(0), true, false))));
        }
        west.await(far.users().grant("east", "exported"));
        Coordination user = far.as(Caller.user("east", ""));
        asked = node -> user;
        linkAll();

        assertThat(keys(east, "/_sites/west//_services/"))
                .containsOnlyKeys("Order Service/node-1:80", "billing/node-1:80", "search/node-1:80");
    }

    @Test
    void aCopyOutlastsItsNodeAndGoesWhenThatRunsWithoutTheSetting() {
        fill("prices/", 300);
        link(east.node(3));
        awaitEqual();
        east.faults().crash(east.node(3));
        east.time().advance(Duration.ofMinutes(11));
        assertThat(keys(east, "/_sites/west/")).hasSize(300);

        List<WatchEvent.Change> changes = new CopyOnWriteArrayList<>();
        var _ = kv(east).watch(WatchSpec.of(KeyRange.prefix(Bytes.of("/_site"))), event -> {
            if (event instanceof WatchEvent.Changed changed) {
                changes.addAll(changed.changes());
            }
        });

        east.faults().restart(east.node(3));
        east.time().advance(Duration.ofSeconds(25));
        assertThat(keys(east, "/_site")).isEmpty();
        assertThat(changes.get(0).entry().value().utf8())
                .as("before a key goes")
                .contains("complete=0");
    }
}
