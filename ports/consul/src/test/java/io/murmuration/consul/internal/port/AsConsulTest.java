package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Corner cases, with the results that Consul 1.7.3 has. */
@Tag("real-time")
@Tag("slow")
class AsConsulTest {

    private final Cluster cluster = Cluster.start(new ClusterSettings(1, 1, ""));
    private final TestPort port = new TestPort(cluster, cluster.node(1));

    @AfterEach
    void close() {
        cluster.close();
    }

    private int register(String fields) {
        return port.call("PUT", "agent/service/register", "{'Name':'web'," + fields + "}")
                .status();
    }

    @Test
    void aRegistrationWithAFaultyCheckOrWeightIsRefused() {
        assertThat(List.of(
                        "'Check':{'TTL':''}",
                        "'Check':{'TTL':'1m','Interval':'1s'}",
                        "'Check':{'TTL':'1m','Timeout':'abc'}",
                        "'Checks':[{}]",
                        "'Weights':{'Passing':0,'Warning':0}",
                        "'Weights':{'Passing':2,'Warn':1}"))
                .allMatch(fields -> register(fields) == 400);
        assertThat(port.get("agent/services").json()).isEmpty();
    }

    @Test
    void unusedFieldsAndUnescapedUrlsOfChecksAreTaken() {
        assertThat(List.of(
                        "'Check':{'TTL':'0s','Interval':'0s','HTTP':''}",
                        "'Check':{'TTL':'1m','Shell':'/bin/sh'}",
                        "'Check':{'HTTP':'http://[::1]/a b[1]?c={d}|100%','Interval':'1m'}"))
                .allMatch(fields -> register(fields) == 200);
    }

    @Test
    void onlyTheIdsOfConsulsOwnChecksAreReserved() {
        assertThat(List.of("_nomad-check-0a57", "_node_maintenance", "_service_maintenance:web", "serfHealth"))
                .map(id -> register("'Check':{'TTL':'1m','CheckID':'" + id + "'}"))
                .containsExactly(200, 400, 400, 400);
        assertThat(port.get("agent/self").json().at("/Member/Tags/build").asText())
                .startsWith("1.7.3:");
    }

    @Test
    void anyAddressAndLongTextsAreTakenUpToTheSizeOfAnInstance() {
        String text = "x".repeat(200_000);
        for (String address : List.of("https://example.test/x", "/run/web.sock", "bücher.test")) {
            assertThat(register("'Kind':'typical','Address':'" + address + "'")).isEqualTo(200);
            assertThat(port.get("catalog/service/web").all("/ServiceAddress")).containsExactly(address);
        }
        assertThat(register("'Check':{'HTTP':'http://127.0.0.1:/','Interval':'1m','Notes':'" + text
                        + "','Header':{'A':['ü" + text + "']}}"))
                .isEqualTo(200);
        assertThat(port.get("health/checks/web?tag=other").all("/Notes")).containsExactly(text);
        assertThat(register("'Check':{'CheckID':'more','TTL':'1m','Notes':'" + text + "'}"))
                .isEqualTo(400);
    }

    @Test
    void aMaintenanceHasItsOwnStatusAndEndsWithItsCheck() {
        port.register("{'Name':'web'}");
        for (List<String> kind : List.of(
                List.of("service/maintenance/web", "_service_maintenance:web"),
                List.of("maintenance", "_node_maintenance"))) {
            port.put("agent/" + kind.get(0) + "?enable=true", "");

            TestPort.Reply health = port.get("agent/health/service/id/web");
            assertThat(health.status()).isEqualTo(503);
            assertThat(health.text()).contains("\"AggregatedStatus\":\"maintenance\"", kind.get(1));

            port.put("agent/check/deregister/" + kind.get(1), "");
            assertThat(port.passing("web")).containsExactly("web");
        }
    }

    @Test
    void membersHaveTheFieldsOnWhichJavaClientsInsist() {
        JsonNode member = port.get("agent/self").json().get("Member");

        assertThat(List.of("ProtocolMin", "ProtocolMax", "ProtocolCur", "DelegateMin", "DelegateMax", "DelegateCur"))
                .allMatch(member::has);
        assertThat(port.get("agent/members").json()).containsExactly(member);
    }

    @Test
    void lookUpsSelectAsConsulsDo() {
        port.register("{'Name':'web','Tags':['blue']}");
        String node = port.get("catalog/nodes").all("/Node").get(0);

        assertThat(port.get("health/service/web?tag=").json()).isEmpty();
        assertThat(port.get("catalog/node/" + node.toUpperCase(Locale.ROOT))
                        .json()
                        .get("Services"))
                .hasSize(1);
        assertThat(port.get("agent/service/web?hash=4ecd29c7bc647ca8").status()).isEqualTo(200);
    }

    @Test
    void theHealthOfAnInstanceComesAsTextIfAskedSo() {
        port.register("{'Name':'web'}");

        assertThat(port.get("agent/health/service/id/web?format=text").text()).isEqualTo("passing");
        port.headers.put("Accept", "text/plain");
        assertThat(port.get("agent/health/service/name/web").text()).isEqualTo("passing");
    }

    @Test
    void aQueryWithTheHashOfAnInstanceWaitsUntilItChanges() {
        port.register("{'Name':'web','Port':80}");
        String hash = port.get("agent/service/web").json().get("ContentHash").asText();
        CompletableFuture<TestPort.Reply> query = port.send("GET", "agent/service/web?hash=" + hash, "");
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(query).isNotDone();

        port.register("{'Name':'web','Port':81}");

        assertThat(cluster.await(query, Duration.ofSeconds(1))
                        .json()
                        .get("Port")
                        .asInt())
                .isEqualTo(81);
    }

    @Test
    void theListOfServicesWakesForEachInstanceButNotForItsHealth() {
        port.register("{'Name':'web','Check':{'TTL':'1h'}}");
        for (List<String> change : List.of(
                List.of("register", "{'Name':'web','ID':'second'}"),
                List.of("register", "{'Name':'web','ID':'second','Port':81}"),
                List.of("deregister/second", ""))) {
            CompletableFuture<TestPort.Reply> query = port.block("catalog/services");
            port.put("agent/service/" + change.get(0), change.get(1));
            cluster.await(query, Duration.ofSeconds(1));
        }
        long index = port.get("catalog/services").index();

        port.put("agent/check/pass/service:web", "");

        assertThat(port.get("catalog/services").index()).isEqualTo(index);
    }

    @Test
    void theNewestModifyIndexOfAPrefixServesAsItsIndex() {
        List.of("app/a", "app/b", "other").forEach(key -> port.put("kv/" + key, "1"));
        String path = "kv/app/?recurse&index=" + port.get("kv/app/b").index();
        CompletableFuture<TestPort.Reply> query = port.send("GET", path, "");
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(query).isNotDone();

        port.call("DELETE", "kv/app/a", "");

        assertThat(cluster.await(query, Duration.ofSeconds(1)).all("/Key")).containsExactly("app/b");
        assertThat(cluster.await(port.send("GET", path, ""), Duration.ofSeconds(1))
                        .all("/Key"))
                .containsExactly("app/b");

        port.put("kv/other", "2");
        cluster.await(
                cluster.node(1).coordination().kv().compact(port.get("kv/other").index()));
        CompletableFuture<TestPort.Reply> late = port.send("GET", path, "");
        cluster.time().advance(Duration.ofSeconds(4));
        assertThat(late).isNotDone();
        assertThat(cluster.await(late, Duration.ofSeconds(2)).all("/Key")).containsExactly("app/b");
    }

    @Test
    void aKeyWithALineBreakOrInANamespaceIsNotWritten() {
        assertThat(port.call("PUT", "kv/a%0D", "1").status()).isEqualTo(400);
        port.headers.put("X-Consul-Namespace", "team");
        assertThat(port.call("PUT", "kv/a", "1").status()).isEqualTo(501);
        port.headers.clear();

        assertThat(port.get("kv/?keys").json()).isEmpty();
    }
}
