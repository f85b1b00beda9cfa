package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class LookUpsTest {

    private static final String WEB = "{'Name':'web','Check':{'TTL':'10m','Status':'passing'}}";
    private static final String CHECKED = "{'Name':'db','Check':{'TCP':'127.0.0.1:1','Interval':'5s'}}";

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final Node node = cluster.follower();
    private final TestPort port = new TestPort(cluster, node);
    private final TestPort other = new TestPort(cluster, cluster.leader());

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private void restart() {
        cluster.faults().crash(node);
        pass(2);
        cluster.faults().restart(node);
    }

    @Test
    void theFirstAnswersAfterARestartHaveTheInstancesOfTheNode() {
        port.register(WEB);
        port.register(CHECKED);
        long index = port.get("catalog/services").index();
        restart();

        TestPort again = new TestPort(cluster, node);
        var web = again.send("GET", "health/service/web?passing", "");
        var db = again.send("GET", "health/service/db?passing", "");
        var all = again.send("GET", "catalog/services?index=" + index, "");

        assertThat(cluster.await(web).all("/Service/ID")).containsExactly("web");
        assertThat(cluster.await(db).all("/Service/ID")).containsExactly("db");
        assertThat(cluster.await(all).text()).contains("web", "db");
    }

    @Test
    void anotherNodeWaitsForTheInstancesOfANodeThatHasJustComeBack() {
        port.register(WEB);
        pass(1);
        restart();
        pass(2);

        var web = other.send("GET", "health/service/web?passing", "");
        var all = other.send("GET", "catalog/services", "");
        assertThat(other.passing("unknown")).isEmpty();
        assertThat(web).isNotDone();
        new TestPort(cluster, node);

        assertThat(cluster.await(web).all("/Service/ID")).containsExactly("web");
        assertThat(cluster.await(all).text()).contains("web");
    }

    @Test
    void aNodeThatHasRestartedTooWaitsForInstancesThatWentBeforeItsFirstRead() {
        port.register(WEB);
        Node late = cluster.leader();
        restart();
        pass(25);
        cluster.faults().crash(late);
        cluster.faults().restart(late);

        var web = new TestPort(cluster, late).send("GET", "health/service/web", "");
        pass(3);
        assertThat(web).isNotDone();
        new TestPort(cluster, node);
        assertThat(cluster.await(web).all("/Service/ID")).containsExactly("web");
    }

    @Test
    void instancesThatDoNotComeBackAreAbsentAfterTenSeconds() {
        port.register(WEB);
        pass(1);
        restart();
        var web = other.send("GET", "health/service/web", "");
        pass(11);

        assertThat(web).isCompletedWithValueMatching(reply -> reply.json().isEmpty());
    }

    @Test
    void theTenSecondsOfARestartedNodeDoNotRunWithoutAMajority() {
        try (Cluster five = Cluster.start(ClusterSettings.of(5))) {
            TestPort asked = new TestPort(five, five.node(1));
            new TestPort(five, five.node(5)).register(WEB);
            five.time().advance(Duration.ofSeconds(1));
            List.of(2, 3, 4, 5).forEach(number -> five.faults().crash(five.node(number)));
            five.faults().restart(five.node(5));

            var web = asked.send("GET", "health/service/web?stale", "");
            five.time().advance(Duration.ofSeconds(16));
            assertThat(web).isCompletedWithValueMatching(reply -> reply.text().contains("cannot register yet"));
        }
    }

    @Test
    void aNodeThatFallsBehindRefusesLookUpsButTakesReports() {
        port.register(WEB);
        port.put("kv/a", "1");
        List<CompletableFuture<TestPort.Reply>> waiting = List.of(port.block("health/service/web"), port.block("kv/a"));
        cluster.faults().starve(node);
        other.register("{'Name':'mail'}");
        pass(11);

        assertThat(waiting)
                .allSatisfy(query -> assertThat(query).isCompletedWithValueMatching(reply -> reply.status() == 500));
        assertThat(List.of("health/service/mail", "catalog/services?stale", "kv/a?stale", "status/leader"))
                .allSatisfy(path -> assertThat(port.get(path))
                        .matches(reply -> reply.status() == 500 && reply.text().contains("behind the majority")));
        port.put("agent/check/pass/service:web", "");

        cluster.faults().heal();
        pass(2);
        assertThat(port.passing("mail")).containsExactly("mail");
    }

    @Test
    void aNodeThatHasFallenBehindAnswersAgainWhenNoMajorityIsLeft() {
        port.register(WEB);
        cluster.faults().starve(node);
        other.register("{'Name':'mail'}");
        pass(11);
        assertThat(ServingNode.get(node.system()).whyNotAnswering()).isNotEmpty();

        cluster.faults().isolate(node);
        pass(6);

        assertThat(ServingNode.get(node.system()).whyOutdated()).contains("behind the majority");
        assertThat(port.passing("web")).containsExactly("web");
        assertThat(port.get("catalog/services").headers()).containsEntry("X-Consul-KnownLeader", "false");
    }
}
