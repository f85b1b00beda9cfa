package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.services.Registration;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the port has acknowledged holds through kills, outages and requests at the same time. */
@Tag("real-time")
@Tag("slow")
class PromisesTest {

    private static final String WEB = "{'Name':'web','Check':{'TTL':'10m','Status':'passing'}}";

    private final Cluster cluster = Cluster.start(new ClusterSettings(3, 1, ""));
    private final Node first = cluster.node(1);
    private final Services services = Services.get(cluster.node(3).system());
    private TestPort one = new TestPort(cluster, first);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private void restartAfter(long seconds) {
        cluster.faults().crash(first);
        pass(seconds);
        cluster.faults().restart(first);
        one = new TestPort(cluster, first);
    }

    private String status(String id) {
        return one.get("agent/checks").json().at("/service:" + id + "/Status").asText();
    }

    private List<Integer> atOnce(List<String> bodies) {
        return bodies.stream().map(body -> one.send("PUT", "agent/service/register", body)).toList().stream()
                .map(reply -> cluster.await(reply).status())
                .toList();
    }

    @Test
    void aFailureThatWasAcknowledgedSurvivesAKill() {
        one.register(WEB);
        one.put("agent/check/fail/service:web", "");
        restartAfter(0);
        assertThat(status("web")).isEqualTo("critical");
    }

    @Test
    void aTtlRunsOutWhileItsNodeIsDownButNotWhileItsProgramReports() {
        one.register(WEB);
        one.register("{'Name':'quick','Check':{'TTL':'30s','Status':'passing'}}");
        for (int report = 0; report < 8; report++) {
            pass(20);
            one.put("agent/check/pass/service:quick", "");
        }
        restartAfter(0);
        assertThat(status("quick")).isEqualTo("passing");
        restartAfter(100);
        assertThat(List.of("web", "quick")).map(this::status).containsExactly("passing", "critical");
        restartAfter(0);
        assertThat(status("quick")).isEqualTo("critical");
    }

    @Test
    void aRestartDoesNotLetAFailingCheckPassWithItsFirstStatus() {
        one.found = Health.CRITICAL;
        one.register("{'Name':'web','Check':{'TCP':'127.0.0.1:1','Interval':'5s','Timeout':'5m','Status':'passing'}}");
        restartAfter(0);
        one.found = null;
        assertThat(status("web")).isEqualTo("critical");
    }

    @Test
    void whatIsAcknowledgedAfterAChangeOfUnknownOutcomeIsInTheStore() {
        one.register(WEB);
        cluster.faults().isolate(first);
        CompletableFuture<TestPort.Reply> ghost = one.send("PUT", "agent/service/register", "{'Name':'ghost'}");
        assertThat(one.call("PUT", "agent/service/deregister/web", "").status()).isEqualTo(500);
        assertThat(cluster.await(ghost).status()).isEqualTo(500);
        // The store may have both changes, so this node cannot tell that there is nothing to do.
        assertThat(one.call("PUT", "agent/service/deregister/ghost", "").status())
                .isEqualTo(500);
        assertThat(one.call("PUT", "agent/service/register", WEB).status()).isEqualTo(500);
    }

    @Test
    void aRegistrationThatCouldNotBeRestoredIsRefused() {
        String addresses = IntStream.range(0, 20_000)
                .mapToObj(each -> "'a" + each + "':{'Port':1}")
                .collect(Collectors.joining(","));
        assertThat(atOnce(List.of("{'Name':'web','TaggedAddresses':{" + addresses + "}}")))
                .containsExactly(400);
    }

    @Test
    void ofInstancesThatWantOneCheckIdAtOnceOneGetsIt() {
        one.register(WEB);
        String check = "','Check':{'CheckID':'same','TTL':'1m'}}";
        assertThat(atOnce(List.of("{'Name':'a" + check, "{'Name':'b" + check))).containsExactly(200, 400);
        one.put("agent/service/deregister/a", "");
        one.register("{'Name':'b" + check);
    }

    @Test
    void aDeregistrationSucceedsAgainWhileTheFirstIsPublished() {
        one.register(WEB);
        List<CompletableFuture<TestPort.Reply>> replies = new CopyOnWriteArrayList<>();
        // On the cluster's thread, so that the second is sent before the first is answered.
        cluster.await(CompletableFuture.runAsync(
                () -> deregisterUntil(one.send("PUT", "agent/service/deregister/web", ""), replies),
                first.system().executionContext()));
        pass(1);
        assertThat(replies)
                .map(reply -> cluster.await(reply).status())
                .contains(200)
                .doesNotContain(400);
    }

    private void deregisterUntil(CompletableFuture<?> end, List<CompletableFuture<TestPort.Reply>> replies) {
        if (!end.isDone() && replies.size() < 1_000) {
            CompletableFuture<TestPort.Reply> reply = one.send("PUT", "agent/service/deregister/web", "");
            replies.add(reply);
            var _ = reply.thenRun(() -> deregisterUntil(end, replies));
        }
    }

    @Test
    void anInstanceThatRegistersAtANodeInMaintenanceIsNeverInRotation() {
        List<ServiceInstance> used = new CopyOnWriteArrayList<>();
        services.watch("web", view -> used.addAll(view.instances()));
        one.put("agent/maintenance?enable=true", "");
        one.register(WEB);
        pass(2);
        assertThat(used).isEmpty();
        one.put("agent/maintenance?enable=false", "");
        pass(1);
        assertThat(used).hasSize(1);
    }

    @Test
    void aTransientNodeInheritsNothingFromAnEarlierOneWithItsName() {
        try (Cluster passing = Cluster.start(new ClusterSettings(3, 1, "murmuration.consensus.transient = on"))) {
            Node node = passing.node(1);
            TestPort earlier = new TestPort(passing, node);
            earlier.register(WEB);
            earlier.register("{'Name':'old'}");
            earlier.put("agent/service/maintenance/web?enable=true", "");
            earlier.put("agent/maintenance?enable=true", "");
            passing.faults().crash(node);
            passing.faults().restart(node);
            TestPort later = new TestPort(passing, node);
            passing.time().advance(Duration.ofSeconds(30));
            later.register(WEB);
            assertThat(later.get("catalog/services").text()).isEqualTo("{\"web\":[]}");
            assertThat(later.passing("web")).containsExactly("web");
            assertThat(passing.await(Services.get(node.system()).list("old"))).isEmpty();
        }
    }

    @Test
    void aQueryLearnsOfTheLastChangeBeforeItsNodeReturned() {
        // The port reads the empty store first, so the registration is the first revision.
        one.get("catalog/services");
        Registration java = services.register(ServiceDefinition.of("java", 1));
        cluster.await(java.registered());
        long index = one.get("health/service/java?consistent").index();
        cluster.await(java.deregister());
        restartAfter(0);
        one.get("agent/services");
        CompletableFuture<TestPort.Reply> query = one.send("GET", "health/service/java?index=" + index, "");
        pass(1);
        assertThat(query).isCompletedWithValueMatching(reply -> reply.text().equals("[]"));
    }
}
