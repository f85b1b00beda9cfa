package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consul.internal.port.TestPort.Reply;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the holder of a lock learns from its node, and when. */
@Tag("cluster")
class HoldersTest {

    private static final String LIKE_A_SEMAPHORE = "{'TTL':'15s','LockDelay':'0s','Behavior':'delete'}";

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final Node leader = cluster.leader();
    private final Node node = cluster.follower();
    private final TestPort port = new TestPort(cluster, node);
    private final TestPort other = new TestPort(cluster, leader);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long millis) {
        cluster.time().advance(Duration.ofMillis(millis));
    }

    private String hold(String body) {
        String id = port.call("PUT", "session/create", body).json().get("ID").asText();
        assertThat(port.put("kv/job/a?acquire=" + id, "")).isEqualTo("true");
        return id;
    }

    private static void assertRefused(CompletableFuture<Reply> read) {
        assertThat(read).isCompletedWithValueMatching(reply -> reply.status() == 500);
    }

    /** The command {@code consul lock} reads three more times, and gives its child five seconds. */
    private void assertEndsInTime(String body, Runnable fault) {
        String id = hold(body);
        other.register("{'Name':'web'}");
        pass(500);
        var waiting = List.of(port.block("kv/job/a"), port.block("kv/job?recurse"), port.block("session/info/" + id));
        var others = List.of(port.block("kv/job/a?stale"), port.block("health/service/web"));
        fault.run();
        pass(3_000);
        var late = port.send("GET", "kv/job/a?consistent", "");
        cluster.await(waiting.get(0), Duration.ofMillis(3_100));
        pass(10);
        waiting.forEach(HoldersTest::assertRefused);
        assertRefused(late);
        for (int retry = 0; retry < 3; retry++) {
            pass(1_000);
            assertThat(cluster.await(port.send("GET", "kv/job/a", ""), Duration.ofMillis(300))
                            .status())
                    .isEqualTo(500);
        }
        assertThat(others).noneMatch(CompletableFuture::isDone);
        assertThat(port.passing("web")).containsExactly("web");
        pass(5_000);
        assertThat(other.get("kv/job/a").all("/Session")).containsExactly(id);

        cluster.faults().heal();
        pass(5_000);
        assertThat(port.block("kv/job/a")).isNotDone();
    }

    @Test
    void aHolderAtANodeThatIsCutOffEndsBeforeItsSession() {
        assertEndsInTime(LIKE_A_SEMAPHORE, () -> cluster.faults().isolate(node));
    }

    @Test
    void aHolderWithoutChecksAtANodeThatIsCutOffFromTheLeaderAloneEndsBeforeItsSession() {
        assertEndsInTime("{'TTL':'10s','Checks':[]}", () -> cluster.faults().cut(node, leader));
    }

    @Test
    void aHolderAtAPausedNodeIsToldWhenTheNodeWakes() {
        hold(LIKE_A_SEMAPHORE);
        var waiting = port.block("kv/job/a");
        cluster.faults().pause(node);
        cluster.faults().isolate(node);
        pass(8_000);
        cluster.faults().resume(node);
        pass(100);
        assertRefused(waiting);
    }

    @Test
    void anElectionDisturbsNoHolder() {
        String id = hold("");
        var waiting = port.block("kv/job/a");
        cluster.faults().isolate(leader);
        pass(20_000);

        assertThat(waiting).isNotDone();
        assertThat(port.get("kv/job/a").all("/Session")).containsExactly(id);
    }

    @Test
    void aReleaseThatFailsIsAnsweredOnTheThreadOfThePort() {
        String id = hold("");
        cluster.faults().isolate(node);
        var release = port.send("PUT", "kv/job/a?release=" + id, "");
        pass(100);

        port.whileBusy(() -> {
            pass(15_000);
            assertThat(release).isNotDone();
        });

        assertThat(cluster.await(release).status()).isEqualTo(500);
    }

    @Test
    void aBusyPortKeepsItsSessions() {
        String id = hold("");
        var waiting = port.block("kv/job/a");
        port.whileBusy(() -> pass(20_000));
        pass(100);

        assertThat(waiting).isNotDone();
        assertThat(other.get("kv/job/a").all("/Session")).containsExactly(id);
    }

    @Test
    void anAcquireThatWasGivenUpTakesNoLock() {
        String id = hold("");
        port.put("kv/job/a?release=" + id, "result");
        port.isGone = true;
        port.call("PUT", "kv/job/a?acquire=" + id, "old");

        assertThat(other.get("kv/job/a?raw").text()).isEqualTo("result");
    }

    @Test
    void anEmptyListOfEitherKindTakesTheCheckOfTheNodeAway() {
        for (String body :
                List.of("{'Checks':[],'NodeChecks':['serfHealth']}", "{'Checks':['serfHealth'],'NodeChecks':[]}")) {
            String id =
                    port.call("PUT", "session/create", body).json().get("ID").asText();
            assertThat(port.get("session/info/" + id).text()).doesNotContain("serfHealth");
        }
    }
}
