package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consul.internal.agent.Sweep;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import io.murmuration.services.Balancer;
import io.murmuration.services.Services;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.services.internal.ConsulFigures;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Registrations, checks and maintenance in a cluster of three. */
@Tag("real-time")
@Tag("slow")
class InstancesTest {

    private static final String WEB =
            "{'Name':'web','Port':80,'Tags':['blue'],'Check':{'TTL':'10m','Status':'passing'}}";

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(3, 1, "murmuration.consul.check-networks = [\"10.1.0.0/16\"]"));
    private final Node first = cluster.node(1);
    private TestPort one = new TestPort(cluster, first);
    private final TestPort two = new TestPort(cluster, cluster.node(2));
    private final Services services = Services.get(cluster.node(3).system());

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private List<String> inRotation(String service) {
        return cluster.await(services.find(service)).stream()
                .map(ServiceInstance::id)
                .toList();
    }

    private void restartFirst() {
        cluster.faults().crash(first);
        cluster.faults().restart(first);
        one = new TestPort(cluster, first);
        one.get("agent/services").json();
    }

    private long keys(Bytes prefix) {
        return cluster.await(cluster.node(3)
                        .coordination()
                        .kv()
                        .find(Op.Range.of(KeyRange.prefix(prefix)), ReadMode.LINEARIZABLE))
                .count();
    }

    @Test
    void javaAndConsulSeeEachOthersInstances() {
        one.register("{'Name':'Web_App','ID':'grün 1','Tags':['a b']}");
        cluster.await(services.register(ServiceDefinition.of("Web_App", 81).tagged("java"))
                .registered());

        assertThat(cluster.await(services.find("Web_App")))
                .extracting(ServiceInstance::tags)
                .containsExactly(List.of("a b"), List.of("java"));
        assertThat(two.get("health/service/web_app?consistent").all("/Service/ID"))
                .containsExactly("grün 1", "Web_App:" + cluster.node(3).name() + ":81");
        assertThat(two.get("catalog/services").text()).isEqualTo("{\"Web_App\":[\"a b\",\"java\"]}");
    }

    @Test
    void aNameMayHaveSlashes() {
        one.register("{'Name':'shop/web'}");
        restartFirst();

        assertThat(two.get("health/service/shop/web?consistent").all("/Service/Service"))
                .containsExactly("shop/web");
        assertThat(two.get("catalog/services").text()).isEqualTo("{\"shop/web\":[]}");
        assertThat(inRotation("shop∕web")).containsExactly(first.name() + ":shop/web");
        assertThat(cluster.await(services.names())).containsOnlyKeys("shop∕web");
    }

    @Test
    void theSameIdAtTwoNodesIsTwoInstancesAndEachSurvivesARestart() {
        one.register(WEB);
        two.register(WEB);
        one.put("agent/check/warn/service:web", "");
        pass(1);
        CompletableFuture<TestPort.Reply> query = two.block("health/service/web");

        cluster.faults().crash(first);
        assertThat(cluster.await(query).all("/Node/Node"))
                .containsExactly(cluster.node(2).name());
        cluster.faults().restart(first);
        one = new TestPort(cluster, first);

        assertThat(one.get("agent/checks").json().at("/service:web/Status").asText())
                .isEqualTo("warning");
        assertThat(two.get("health/service/web?consistent").all("/Service/Tags/0"))
                .containsExactly("blue", "blue");
        one.put("agent/service/deregister/web", "");
        restartFirst();
        assertThat(inRotation("web")).containsExactly(cluster.node(2).name() + ":web");
    }

    @Test
    void aThousandQueriesSleepWhileAnotherServiceChanges() {
        one.register(WEB);
        long index = two.get("health/service/web?consistent").index();
        List<CompletableFuture<TestPort.Reply>> queries = IntStream.range(0, 1_000)
                .mapToObj(each -> two.send("GET", "health/service/web?passing&index=" + index, ""))
                .toList();

        one.register("{'Name':'other'}");
        one.register(WEB);
        one.put("agent/check/pass/service:web", "");
        pass(2);
        assertThat(queries).noneMatch(CompletableFuture::isDone);
        assertThat(ConsulFigures.of(cluster.node(2).system()).orElseThrow().waiting())
                .isEqualTo(1_000);

        one.put("agent/check/fail/service:web", "");
        assertThat(queries).map(cluster::await).allMatch(reply -> reply.text().equals("[]") && reply.index() > index);
    }

    @Test
    void aRegistrationGivesAFailingCheckItsWholeTimeAgainAndRunsItAtOnce() {
        String web = "{'Name':'web','Check':{'TCP':'127.0.0.1:80','Interval':'40s',"
                + "'DeregisterCriticalServiceAfter':'1m'}}";
        one.found = Health.CRITICAL;
        one.register(web);
        pass(55);
        one.register(web);
        pass(55);
        assertThat(keys(ConsulKeys.REGISTRATIONS)).isOne();

        one.found = Health.PASSING;
        one.register(web);
        pass(2);
        assertThat(one.passing("web")).containsExactly("web");
    }

    @Test
    void anInstanceIsNotRemovedWhileItsFirstReportIsNotDue() {
        one.register("{'Name':'web','Check':{'TTL':'70s','DeregisterCriticalServiceAfter':'1m'}}");
        pass(125);
        assertThat(keys(ConsulKeys.REGISTRATIONS)).isOne();
        pass(10);
        assertThat(keys(ConsulKeys.REGISTRATIONS)).isZero();
    }

    @Test
    void aQueryWithTheIndexOfAnotherNodeWaitsOnlyIfItHasTheSameAnswer() {
        // The first port of a node takes a revision for its lease, and a later one takes none.
        new TestPort(cluster, cluster.node(3)).get("catalog/nodes");
        one.register(WEB);
        List<String> paths = List.of("health/service/web", "catalog/services", "catalog/nodes", "health/state/any");
        List<Long> before = paths.stream()
                .map(path -> two.get(path + "?consistent").index())
                .toList();
        for (int i = 0; i < paths.size(); i++) {
            CompletableFuture<TestPort.Reply> same = one.send("GET", paths.get(i) + "?index=" + before.get(i), "");
            long index = one.get(paths.get(i)).index();
            pass(1);
            assertThat(same.isDone()).as(paths.get(i)).isEqualTo(before.get(i) < index);
        }
        long revision = cluster.await(first.coordination().kv().status()).revision();

        cluster.faults().crash(first);
        cluster.await("the verdict", () -> two.passing("web").isEmpty());
        // This port begins at the same revision, and has never seen the first node alive.
        TestPort three = new TestPort(cluster, cluster.node(3));
        three.get("catalog/nodes");

        assertThat(cluster.await(cluster.node(3).coordination().kv().status()).revision())
                .isEqualTo(revision);
        for (int i = 0; i < paths.size(); i++) {
            CompletableFuture<TestPort.Reply> query = three.send("GET", paths.get(i) + "?index=" + before.get(i), "");
            assertThat(cluster.await(query, Duration.ofSeconds(1)).text())
                    .isEqualTo(two.get(paths.get(i)).text());
        }
    }

    @Test
    void aNewNodeListsNoInstanceOfAMemberThatHasDiedBefore() {
        two.register(WEB);
        Function<String, Op> instance = node -> Op.put(
                InstanceCodec.key("web", node + ":80"),
                InstanceCodec.encode(new ServiceInstance(
                        "web", node + ":80", "10.0.0.1", 80, Map.of(), node, 7, Health.PASSING, "")));
        cluster.await(first.coordination().kv().commitRecipe(Txn.of(instance.apply("dead"))));

        assertThat(cluster.await(Services.get(first.system()).find("web")))
                .extracting(ServiceInstance::node)
                .containsExactly(cluster.node(2).name());
        TestPort three = new TestPort(cluster, cluster.node(3));
        Balancer balancer = cluster.await(services.balancer("web", Balancing.ROUND_ROBIN));

        assertThat(three.passing("web")).containsExactly("web");
        assertThat(List.of(balancer.next(), balancer.next()))
                .allMatch(next -> !next.orElseThrow().node().equals("dead"));
        // A member that joins may write before gossip tells of it.
        cluster.await(first.coordination().kv().commitRecipe(Txn.of(instance.apply("joining"))));
        assertThat(three.get("health/service/web?consistent").all("/Node/Node"))
                .containsExactly("joining", cluster.node(2).name());
    }

    @Test
    void aCheckFollowsRedirectsOnlyToWhereItMayGoItself() {
        one.names.putAll(Map.of("far", "10.2.0.9", "near", "10.1.0.9"));
        one.redirects.putAll(Map.of(
                "10.1.0.1", "https://near/secret",
                "10.1.0.2", "http://far/",
                "10.1.0.3", "//10.2.0.9",
                "10.1.0.4", "again",
                "10.1.0.5", "ftp://near/"));
        for (int i = 1; i <= 5; i++) {
            one.register("{'Name':'web','ID':'w" + i + "','Check':{'HTTP':'http://10.1.0." + i + "','Interval':'1h'}}");
        }
        pass(2);

        assertThat(one.passing("web")).containsExactly("w1");
        assertThat(one.get("agent/checks").text())
                .contains("HTTP GET http://10.1.0.1, redirected to https://near: run")
                .containsSubsequence("redirected to http://far", "may not go to", "check-networks")
                .contains("302 Found, but the check stops after 10 redirects")
                .contains("302 Found, but its Location is no URL with http or https")
                .doesNotContain("secret");
        assertThat(one.probed).contains("10.1.0.9:443").allMatch(address -> address.startsWith("10.1."));
        assertThat(one.probed).filteredOn("10.1.0.4:80"::equals).hasSize(10);
    }

    @Test
    void aTtlBeginsAnewWithARegistrationAndThenRemovesItsInstance() {
        String web = "{'Name':'web','Check':{'TTL':'10s','Status':'passing','DeregisterCriticalServiceAfter':'1s'}}";
        one.register(web);
        pass(8);
        one.register(web);
        pass(8);
        assertThat(one.passing("web")).containsExactly("web");
        pass(3);
        assertThat(one.get("health/checks/web").all("/Output")).containsExactly("TTL expired");
        pass(55);
        assertThat(keys(ConsulKeys.REGISTRATIONS)).isOne();
        pass(6);
        assertThat(two.get("catalog/service/web").text()).isEqualTo("[]");
        assertThat(keys(ConsulKeys.REGISTRATIONS)).isZero();
    }

    @Test
    void aCheckGoesOnlyWhereItsClientMayAlsoWhenANameChanges() {
        Function<String, Integer> tcp = at -> one.call(
                        "PUT", "agent/service/register", "{'Name':'web','Check':{'TCP':'" + at + "','Interval':'1s'}}")
                .status();
        assertThat(List.of("127.0.0.2:1", "0.0.0.0:1", "[::1]:1", "10.1.2.3:1"))
                .map(tcp)
                .containsOnly(200);
        assertThat(tcp.apply("10.2.0.1:1")).isEqualTo(400);
        one.client = "10.9.9.9";
        assertThat(List.of("127.0.0.1:1", "0.0.0.0:1", "[::ffff:127.0.0.1]:1", "10.9.9.8:1"))
                .map(tcp)
                .containsOnly(400);

        one.names.put("moving", "10.9.9.9");
        assertThat(tcp.apply("moving:2")).isEqualTo(200);
        pass(2);
        assertThat(one.probed).contains("10.9.9.9:2");
        restartFirst();
        one.names.put("moving", "127.0.0.1");
        pass(3);

        assertThat(one.probed).isEmpty();
        assertThat(one.get("agent/checks").json().at("/service:web/Output").asText())
                .contains("check-networks");
    }

    @Test
    void aCheckCountsItsResultsAndANewOutputAloneWakesNobodyForAMinute() {
        one.register("{'Name':'web','Check':{'HTTP':'http://127.0.0.1/','Interval':'5s','Timeout':'1s',"
                + "'FailuresBeforeCritical':3}}");
        pass(1);
        CompletableFuture<TestPort.Reply> query = two.block("health/service/web?passing");
        pass(30);
        one.found = null;
        int runs = one.probed.size();

        assertThat(query).isNotDone();
        assertThat(cluster.await(query).text()).isEqualTo("[]");
        assertThat(one.probed).hasSize(runs + 3);
        assertThat(two.get("health/checks/web").text()).contains("no answer within 1000 ms");
    }

    @Test
    void theMaintenanceOfANodeTakesAllItsInstancesOutAndLeavesTheirOwn() {
        one.register(WEB);
        one.register("{'Name':'web','ID':'own'}");
        one.put("agent/service/maintenance/own?enable=true&reason=disk", "");
        one.put("agent/maintenance?enable=true&reason=kernel", "");
        assertThat(inRotation("web")).isEmpty();

        restartFirst();
        one.register("{'Name':'web','ID':'late'}");
        pass(1);
        assertThat(inRotation("web")).isEmpty();
        assertThat(two.get("health/state/critical").all("/Notes")).containsExactly("kernel", "disk");

        one.put("agent/maintenance?enable=false", "");
        assertThat(inRotation("web")).containsExactly(first.name() + ":late", first.name() + ":web");
        one.put("agent/service/deregister/own", "");
        one.register("{'Name':'web','ID':'own'}");
        assertThat(one.passing("web")).contains("own");
    }

    @Test
    void aMaintenanceThatBeginsAsItsInstanceGoesEndsWithIt() {
        one.register(WEB);
        one.put("agent/service/maintenance/web?enable=true", "");

        var gone = one.send("PUT", "agent/service/deregister/web", "");
        var begun = one.send("PUT", "agent/service/maintenance/web?enable=true&reason=again", "");
        cluster.await(CompletableFuture.allOf(gone, begun));
        one.register(WEB);

        assertThat(inRotation("web")).hasSize(1);
    }

    @Test
    void theMarkOfAnOperatorOutlastsTheRegistrationAndTheProgramsOwnMaintenance() {
        one.register(WEB);
        String id = cluster.await(services.list("web")).get(0).id();
        cluster.await(services.beginMaintenance("web", id, "new disk"));

        one.put("agent/service/maintenance/web?enable=true", "");
        one.put("agent/service/deregister/web", "");
        one.register(WEB);

        assertThat(inRotation("web")).isEmpty();
        cluster.await(services.endMaintenance("web", id));
        pass(1);
        assertThat(inRotation("web")).containsExactly(id);
    }

    @Test
    void theMarkOfAnOperatorLastsWhateverItsReasonSays() {
        one.register(WEB);
        String id = cluster.await(services.list("web")).get(0).id();

        cluster.await(services.beginMaintenance("web", id, "node in maintenance: new disk"));
        pass(2);

        assertThat(inRotation("web")).isEmpty();
        assertThat(two.get("health/state/critical").all("/CheckID")).containsExactly("_service_maintenance:web");
    }

    @Test
    void controlCharactersInAReasonDoNotChangeWhatItsMarkMeans() {
        one.register(WEB);
        String id = cluster.await(services.list("web")).get(0).id();
        for (String route : List.of("agent/service/maintenance/web", "agent/maintenance")) {
            for (String reason : List.of("%01", "node%20in%20maintenance:%0Adisk", "%1B".repeat(300) + "disk")) {
                one.put(route + "?enable=true&reason=" + reason, "");
                pass(1);
                assertThat(inRotation("web")).as("%s %s", route, reason).isEmpty();

                one.put(route + "?enable=false", "");
                assertThat(inRotation("web")).as("%s %s", route, reason).containsExactly(id);
            }
        }

        cluster.await(services.beginMaintenance("web", id, "\b"));

        assertThat(inRotation("web")).isEmpty();
    }

    @Test
    void aRepeatedMaintenanceWritesNothing() {
        one.register(WEB);
        one.put("agent/service/maintenance/web?enable=true&reason=disk", "");
        pass(2);
        long revision = cluster.await(first.coordination().kv().status()).revision();

        one.put("agent/service/maintenance/web?enable=true&reason=disk", "");

        assertThat(inRotation("web")).isEmpty();
        assertThat(cluster.await(first.coordination().kv().status()).revision()).isEqualTo(revision);
    }

    @Test
    void aNewInstanceInheritsNoMarkThatAnOutageHasLeft() {
        one.register(WEB);
        ServiceInstance former = cluster.await(services.list("web")).get(0);
        one.put("agent/service/deregister/web", "");
        Op mark = Op.put(Maintenance.key("web", former.id()), Maintenance.encode(former, "left"));
        cluster.await(first.coordination().kv().commitRecipe(Txn.of(mark)));
        pass(1);

        one.register(WEB);

        assertThat(inRotation("web")).containsExactly(former.id());
    }

    @Test
    void withoutAMajorityLookUpsAndReportsGoOnAndAFailedRegistrationLeavesNothing() {
        one.register(WEB);
        cluster.faults().isolate(first);

        assertThat(one.call("PUT", "agent/service/register", "{'Name':'lost'}").status())
                .isEqualTo(500);
        one.put("agent/check/fail/service:web?note=ill", "");
        assertThat(one.get("health/service/web").headers()).containsEntry("X-Consul-KnownLeader", "false");
        assertThat(one.get("status/leader").text()).isEqualTo("\"\"");
        assertThat(ConsulFigures.of(first.system()).orElseThrow().notServing()).contains("no contact");

        cluster.faults().heal();
        pass(30);
        assertThat(two.get("health/checks/web").all("/Output")).containsExactly("ill");
        assertThat(keys(ConsulKeys.REGISTRATIONS)).isOne();
    }

    @Test
    void anIdMovesToAnotherServiceAndChangesOfItKeepTheirOrder() {
        one.register(WEB);
        List<CompletableFuture<TestPort.Reply>> replies = List.of(
                one.send("PUT", "agent/service/deregister/web", ""),
                one.send("PUT", "agent/service/register", "{'Name':'a','ID':'web'}"),
                one.send("PUT", "agent/service/register", "{'Name':'b','ID':'web'}"));

        assertThat(replies).map(cluster::await).allMatch(reply -> reply.status() == 200);
        assertThat(one.get("catalog/services").text()).isEqualTo("{\"b\":[]}");
    }

    @Test
    void badInputIsRefusedAndChangesNothing() {
        one.register(WEB);
        cluster.await(Services.get(first.system())
                .register(ServiceDefinition.of("java", 1).as("taken"))
                .registered());
        long revision = cluster.await(first.coordination().kv().status()).revision();
        Function<String, Integer> status =
                body -> one.call("PUT", "agent/service/register", body).status();

        assertThat(List.of(
                        "",
                        "[]",
                        "{'Name':1}",
                        "{'Name':'a','Port':70000}",
                        "{'Name':'a\\nb'}",
                        "{'Name':'a','Nonsense':1}",
                        "{'Name':'a','Meta':{'a b':''}}",
                        "{'Name':'a','Check':{'TTL':'soon'}}",
                        "{'Name':'a','Check':{'HTTP':'http://localhost'}}",
                        "{'Name':'a','Check':{'HTTP':'file:///x','Interval':'1s'}}",
                        "{'Name':'a','Check':{'TTL':'1s','CheckID':'service:web'}}",
                        "{'Name':'a','Check':{'HTTP':'http://127.0.0.1','Interval':'1s',"
                                + "'Header':{'A':['b\\r\\nC: d']}}}",
                        "{'Name':'java','ID':'taken'}"))
                .allSatisfy(body -> assertThat(status.apply(body)).as(body).isEqualTo(400));
        assertThat(List.of(
                        "{'Name':'a','Check':{'Args':['true'],'Interval':'1s'}}",
                        "{'Name':'a','Kind':'connect-proxy'}"))
                .map(status)
                .containsOnly(501);
        assertThat(List.of("event/list", "acl/tokens", "query", "health/connect/a", "catalog/services?filter=a"))
                .map(one::get)
                .allMatch(reply -> reply.status() == 501 && reply.text().startsWith("Murmuration does not support"));
        assertThat(List.of(
                        "health/service/",
                        "catalog/nodes?index=x",
                        "catalog/nodes?wait=1",
                        "catalog/nodes?stale&consistent"))
                .map(one::get)
                .allMatch(reply -> reply.status() == 400);
        assertThat(one.get("agent/check/pass/service:web").status()).isEqualTo(405);

        assertThat(cluster.await(first.coordination().kv().status()).revision()).isEqualTo(revision);
    }

    @Test
    void theKeysOfANodeGoWhenItHasBeenAbsentForThreeDays() {
        one.register(WEB);
        two.register(WEB);
        one.put("agent/maintenance?enable=true", "");
        cluster.faults().crash(first);
        pass(30);
        ActorSystem<?> system = cluster.node(3).system();
        PortThread thread = new PortThread(system.executionContext(), Timing.of(system));
        CatalogView view = new CatalogView(cluster.node(3).coordination().kv(), thread, "dc1", services.members());
        view.start(() -> {});
        pass(1);
        LongConsumer sweep = hours -> cluster.await(new Sweep(
                        cluster.node(3).coordination().kv(),
                        thread,
                        view,
                        () -> Duration.ofHours(hours).toMillis())
                .run());

        sweep.accept(0);
        sweep.accept(71);
        assertThat(keys(Bytes.of("/_consul/"))).isEqualTo(7);
        sweep.accept(72);

        assertThat(keys(Bytes.of("/_consul/"))).isEqualTo(3);
        assertThat(cluster.await(services.list("web")))
                .extracting(ServiceInstance::node)
                .containsExactly(cluster.node(2).name());
    }
}
