package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consul.internal.port.TestPort.Reply;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a session ends, and what becomes of its locks. */
@Tag("real-time")
@Tag("slow")
class SessionsTest {

    private static final String WEB = "{'Name':'web','Check':{'TTL':'10m','Status':'passing'}}";

    private final Cluster cluster = Cluster.start(new ClusterSettings(3, 1, ""));
    private final Node first = cluster.node(1);
    private final TestPort two = new TestPort(cluster, cluster.node(2));
    private TestPort one = new TestPort(cluster, first);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private static String create(TestPort port, String body) {
        return port.call("PUT", "session/create", body).json().get("ID").asText();
    }

    private boolean acquire(String key, String session) {
        return Boolean.parseBoolean(two.put("kv/" + key + "?flags=7&acquire=" + session, "held"));
    }

    private boolean lives(String session) {
        return !two.get("session/info/" + session).json().isEmpty();
    }

    private JsonNode entry(String key) {
        return two.get("kv/" + key).json().get(0);
    }

    @Test
    void aSessionLivesWhileItIsRenewedAndEndsAfterTwiceItsTtl() {
        String session = create(one, "{'TTL':'10s','Behavior':'delete'}");
        assertThat(acquire("a", session)).isTrue();
        for (int renewal = 0; renewal < 3; renewal++) {
            pass(15);
            two.put("session/renew/" + session, "");
        }
        CompletableFuture<Reply> waiting = two.block("kv/a");
        pass(19);
        assertThat(waiting).isNotDone();
        pass(3);

        assertThat(cluster.await(waiting).status()).isEqualTo(404);
        assertThat(two.call("PUT", "session/renew/" + session, "").status()).isEqualTo(404);
        assertThat(two.call("PUT", "kv/a?acquire=" + session, "").text()).startsWith("invalid session");
    }

    @Test
    void aSessionEndsWithItsNodeUnlessItHasNoChecksAndItsLockWaitsForTheDelay() {
        String checked = create(one, "");
        String unchecked = create(one, "{'Checks':[]}");
        String other = create(two, "");
        String ofFirst = create(two, "{'Node':'" + first.name() + "'}");
        acquire("a", checked);

        cluster.faults().crash(first);
        cluster.await("the session has ended", () -> !lives(checked));

        assertThat(List.of(lives(unchecked), lives(other), lives(ofFirst))).containsExactly(true, true, false);
        assertThat(entry("a").has("Session")).isFalse();
        assertThat(entry("a").get("Flags").asInt()).isEqualTo(7);
        pass(13);
        assertThat(acquire("a", other)).isFalse();
        pass(3);
        assertThat(acquire("a", other)).isTrue();
        assertThat(entry("a").get("LockIndex").asInt()).isEqualTo(2);
    }

    @Test
    void aQuickRestartEndsNoSession() {
        one.register(WEB);
        String session = create(one, "{'Checks':['service:web']}");
        cluster.faults().crash(first);
        cluster.faults().restart(first);
        one = new TestPort(cluster, first);
        pass(40);
        assertThat(lives(session)).isTrue();

        one.put("agent/check/fail/service:web", "");
        cluster.await("the session has ended", () -> !lives(session));
    }

    @Test
    void aCheckThatHasNotRunSinceARestartEndsNoSessionUntilItFails() {
        one.register("{'Name':'web','Check':{'TCP':'127.0.0.1:80','Interval':'5s','Timeout':'20s'}}");
        cluster.await("the check passes", () -> !one.passing("web").isEmpty());
        String session = create(one, "{'Checks':['service:web']}");
        cluster.faults().crash(first);
        cluster.faults().restart(first);
        one = new TestPort(cluster, first);
        one.found = null;
        pass(12);
        assertThat(one.probed).isNotEmpty();
        assertThat(lives(session)).isTrue();

        pass(30);
        assertThat(lives(session)).isFalse();
    }

    @Test
    void aCheckThatLeavesTheCatalogueWithItsNodeEndsNoSession() {
        one.register(WEB);
        String session = create(one, "{'Checks':['service:web']}");
        Kv kv = Coordination.get(first.system()).kv();
        KeyRange instances = KeyRange.prefix(Bytes.of("/_services/"));
        cluster.await(kv.find(Op.Range.of(instances), ReadMode.LINEARIZABLE))
                .entries()
                .forEach(entry ->
                        cluster.await(kv.commitRecipe(Txn.of(new Op.Delete(KeyRange.single(entry.key()), false)))));
        pass(5);
        assertThat(lives(session)).isTrue();
    }

    @Test
    void aNodeThatWasCutOffLosesItsOwnSessionsOnlyAndTakesNewOnes() {
        String own = create(one, "");
        String other = create(two, "");
        cluster.faults().isolate(first);
        pass(40);
        cluster.faults().heal();
        pass(20);

        assertThat(List.of(lives(own), lives(other), lives(create(one, "")))).containsExactly(false, true, true);
    }

    @Test
    void aTimeWithoutAMajorityEndsNoSession() {
        String session = create(one, "{'TTL':'10s'}");
        cluster.faults().isolate(first);
        cluster.faults().isolate(cluster.node(2));
        pass(60);
        cluster.faults().heal();
        cluster.await(
                "a renewal",
                () -> two.call("PUT", "session/renew/" + session, "").status() != 500);
        pass(15);
        assertThat(lives(session)).isTrue();
    }

    @Test
    void aSessionEndsWithAShortFailureOfItsCheckButNotWithAWarning() {
        one.register(WEB);
        String session = create(one, "{'ServiceChecks':[{'ID':'service:web'}]}");
        String fromAfar = create(two, "{'Node':'" + first.name() + "','Checks':['service:web']}");
        one.put("agent/check/warn/service:web", "");
        pass(3);
        assertThat(List.of(lives(session), lives(fromAfar))).containsOnly(true);

        one.put("agent/check/fail/service:web", "");
        assertThat(one.call("PUT", "session/create", "{'Checks':['service:web']}")
                        .text())
                .contains("critical state");
        one.put("agent/check/pass/service:web", "");
        pass(1);
        assertThat(List.of(lives(session), lives(fromAfar))).containsOnly(false);
    }

    @Test
    void aWriteThroughAnotherPortKeepsTheLock() {
        String session = create(one, "");
        acquire("a", session);
        cluster.await(Coordination.get(first.system()).kv().commit(Txn.of(Op.put("a", "java"))));

        assertThat(entry("a").get("Session").asText()).isEqualTo(session);
        assertThat(acquire("a", create(two, ""))).isFalse();
    }

    @Test
    void theLongestKeyHasFlagsAndALockAlsoAfterASweep() {
        String key = "k".repeat(4_096);
        String sibling = "k".repeat(4_095) + "l";
        String session = create(one, "");
        acquire(key, session);
        two.put("kv/" + sibling + "?flags=9", "");
        pass(310);

        assertThat(two.get("kv/" + "k".repeat(4_090) + "?recurse").all("/Flags"))
                .containsExactly("7", "9");
        assertThat(two.get("kv/k?recurse").all("/Session")).containsExactly(session, "");
        two.put("session/destroy/" + session, "");
        assertThat(entry(key).has("Session")).isFalse();
    }

    @Test
    void aBadTransactionIsRefusedAndChangesNothing() {
        String set = "{'KV':{'Verb':'set','Key':'a'}}";
        List<String> seconds = List.of(
                "{'KV':{'Verb':'add','Key':'b'}}",
                "{'KV':{'Verb':'set','Key':'/_consul/locks/a'}}",
                "{'KV':{'Verb':'set','Key':'b','Value':'*'}}",
                "{'KV':{'Verb':'set','Key':'b','Flags':-1}}",
                "{'KV':{'Verb':'set','Key':'b','Val':'eA=='}}",
                "{'Verb':'check-not-exists','Key':'b'}",
                "{'Node':{'Verb':'get'}}",
                String.join(",", Collections.nCopies(128, set)));

        assertThat(seconds)
                .extracting(second ->
                        two.call("PUT", "txn", "[" + set + "," + second + "]").status())
                .containsExactly(409, 409, 400, 400, 400, 400, 501, 413);
        assertThat(two.get("kv/a").status()).isEqualTo(404);
    }
}
