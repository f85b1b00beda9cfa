package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port at the limits of its heap, its checks and its store. */
@Tag("real-time")
@Tag("slow")
class ExhaustionTest {

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(3, 1, "murmuration.consensus { heap = 64MiB, store.quota = 2MiB }"));
    private TestPort one = new TestPort(cluster, cluster.node(1));

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private static String repeated(int times, String text) {
        return IntStream.range(0, times).mapToObj(text::formatted).collect(Collectors.joining(","));
    }

    private static TestPort.Reply registerLarge(TestPort port, int id) {
        return port.call(
                "PUT",
                "agent/service/register",
                "{'Name':'large','ID':'" + id + "','Tags':[" + repeated(256, "'%060d'") + "],'Checks':["
                        + repeated(16, "{'TTL':'1h'}") + "]}");
    }

    @Test
    void theInstancesOfAllNodesTakeAQuarterOfTheHeapAndGiveItBack() {
        int taken = 0;
        while (registerLarge(one, taken).status() == 200) {
            taken++;
        }
        assertThat(taken).isBetween(20, 30);
        assertThat(registerLarge(one, taken).text()).contains("16 MiB", "larger heap");
        assertThat(registerLarge(one, 0).status()).isEqualTo(200);
        TestPort two = new TestPort(cluster, cluster.node(2));
        assertThat(IntStream.range(0, 5).map(id -> registerLarge(two, id).status()))
                .endsWith(429);
        IntStream.range(0, 5).forEach(id -> one.put("agent/service/deregister/" + id, ""));
        assertThat(registerLarge(one, taken).status()).isEqualTo(200);
    }

    @Test
    void outputsAreCutWhileManyAreLong() {
        for (int id = 0; id < 9; id++) {
            one.register("{'Name':'web','ID':'" + id + "','Checks':[" + repeated(16, "{'TTL':'1h'}") + "]}");
            for (int check = 1; check <= 16; check++) {
                one.put("agent/check/fail/service:" + id + ":" + check + "?note=" + "x".repeat(4_096), "");
            }
        }
        assertThat(one.get("agent/checks").json().at("/service:8:1/Output").asText())
                .hasSize(131);
        one.put("agent/service/deregister/0", "");
        one.put("agent/check/fail/service:8:1?note=" + "x".repeat(4_096), "");
        assertThat(one.get("agent/checks").json().at("/service:8:1/Output").asText())
                .hasSize(4_096);
    }

    @Test
    void checksThatHangDoNotDelayTheOthers() {
        one.found = null;
        String hanging = repeated(16, "{'TCP':'127.0.0.1:1','Interval':'1s','Timeout':'10s'}");
        IntStream.range(0, 100)
                .forEach(id -> one.register("{'Name':'h','ID':'" + id + "','Checks':[" + hanging + "]}"));
        pass(25);
        one.register("{'Name':'web','Check':{'TCP':'127.0.0.1:2','Interval':'1s'}}");
        assertThat(one.probed).contains("127.0.0.1:2");
    }

    private void useUpTheStoreAndTheReserve() {
        for (int id = 0; id < 8; id++) {
            one.register("{'Name':'loud','ID':'" + id + "','Checks':[" + repeated(16, "{'TTL':'1h'}") + "]}");
        }
        one.register("{'Name':'web','Check':{'TTL':'1h','Status':'passing'}}");
        one.register("{'Name':'gone'}");
        int key = 0;
        while (one.call("PUT", "kv/f/" + key, "x".repeat(50_000)).status() == 200) {
            key++;
        }
        for (int check = 0; check < 8 * 16; check++) {
            one.put(
                    "agent/check/warn/service:" + check / 16 + ":" + (check % 16 + 1) + "?note=" + "x".repeat(4_096),
                    "");
        }
    }

    @Test
    void instancesComeBackAfterALostSessionWhenTheirOutputsHaveNoRoom() {
        TestPort two = new TestPort(cluster, cluster.node(2));
        useUpTheStoreAndTheReserve();
        pass(3);

        cluster.faults().isolate(cluster.node(1));
        pass(30);
        assertThat(two.get("health/service/loud").json()).isEmpty();
        cluster.faults().heal();
        pass(30);

        assertThat(two.get("health/service/loud").json()).hasSize(8);
        assertThat(two.get("health/service/web?passing").json()).hasSize(1);
        one.call("DELETE", "kv/f/?recurse", "");
        pass(3);
        assertThat(two.get("health/checks/loud").json().at("/0/Output").asText())
                .startsWith("xxx");
    }

    @Test
    void failuresRecoveriesAndDeregistrationsArePublishedWhenTheReserveIsUsedUpToo() {
        TestPort two = new TestPort(cluster, cluster.node(2));
        useUpTheStoreAndTheReserve();

        for (String word : List.of("fail", "pass", "fail")) {
            one.put("agent/check/" + word + "/service:web?note=" + "y".repeat(4_096), "");
            pass(3);
            assertThat(two.get("health/service/web?passing").json()).hasSize(word.equals("pass") ? 1 : 0);
        }
        assertThat(two.get("health/checks/web").json().at("/0/Output").asText()).isEmpty();
        one.put("agent/service/deregister/gone", "");
        pass(3);
        assertThat(two.get("health/service/gone").json()).isEmpty();

        one.call("DELETE", "kv/f/?recurse", "");
        pass(3);
        assertThat(two.get("health/checks/web").json().at("/0/Output").asText()).startsWith("yyy");
    }

    private String session(String body) {
        return one.call("PUT", "session/create", body).json().get("ID").asText();
    }

    /** Takes and releases new keys until the store refuses that. */
    private void leaveKeys(String session) {
        int key = 0;
        for (String value : List.of("x".repeat(1_000), "")) {
            String path = "kv/" + session + "/%d?%s=" + session;
            while (one.call("PUT", path.formatted(++key, "acquire"), value).status() == 200
                    && one.call("PUT", path.formatted(key, "release"), value).status() == 200) {
                assertThat(key).as("keys that stay").isLessThan(200);
            }
        }
    }

    @Test
    void releasedKeysInAFullStoreLeaveRoomForLocksAndSemaphores() {
        String keeps = session("");
        one.put("kv/known?acquire=" + keeps, "a");
        one.put("kv/known?release=" + keeps, "a");
        int key = 0;
        for (int size : List.of(200_000, 10_000, 500, 1)) {
            while (one.call("PUT", "kv/f/" + key, "x".repeat(size)).status() == 200) {
                key++;
            }
        }
        leaveKeys(keeps);
        leaveKeys(session("{'Behavior':'delete'}"));

        String next = session("{'TTL':'15s'}");
        String deletes = session("{'TTL':'15s','Behavior':'delete'}");
        assertThat(List.of(
                        "known?acquire=" + next,
                        "known?release=" + next,
                        "leader?acquire=" + deletes,
                        "job/.lock?flags=3304740253564472344&acquire=" + next,
                        "job/.lock?flags=3304740253564472344&release=" + next,
                        "two/.lock?flags=16210313421097356768&cas=0"))
                .allSatisfy(path -> assertThat(one.put("kv/" + path, "b")).isEqualTo("true"));
        assertThat(one.put("kv/two/.lock?flags=16210313421097356768&cas=0", "c"))
                .isEqualTo("false");
    }

    @Test
    void aFullStoreKeepsAFailedCheckAndIsEmptiedThroughThePort() {
        one.register("{'Name':'web','Check':{'TTL':'1h','Status':'passing'}}");
        int key = 0;
        for (int size : List.of(200_000, 10_000, 500, 1)) {
            while (one.call("PUT", "kv/f/" + key, "x".repeat(size)).status() == 200) {
                key++;
            }
        }
        assertThat(one.call("PUT", "agent/service/register", "{'Name':'new'}").text())
                .contains("full");
        one.put("agent/check/fail/service:web?note=" + "x".repeat(1_000), "");
        cluster.faults().crash(cluster.node(1));
        cluster.faults().restart(cluster.node(1));
        one = new TestPort(cluster, cluster.node(1));
        assertThat(one.get("agent/checks").json().at("/service:web/Status").asText())
                .isEqualTo("critical");
        assertThat(one.call("DELETE", "kv/f/?recurse", "").text()).isEqualTo("true");
        one.register("{'Name':'new'}");
    }
}
