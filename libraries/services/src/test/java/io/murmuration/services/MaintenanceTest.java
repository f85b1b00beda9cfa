package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
@Tag("slow")
class MaintenanceTest {

    private static final ServiceDefinition BILLING = ServiceDefinition.of("billing", 8080);

    private static Services services(Node node) {
        return Services.get(node.system());
    }

    private static List<String> found(Cluster cluster) {
        return cluster.await(services(cluster.node(3)).find("billing")).stream()
                .map(ServiceInstance::id)
                .toList();
    }

    private static ServiceInstance shown(Cluster cluster, String id) {
        return cluster.await(services(cluster.node(3)).list("billing")).stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void anInstanceInMaintenanceGetsNoRequestUntilAnOperatorEndsIt(Cluster cluster) {
        cluster.await(services(cluster.node(1)).register(BILLING).registered());
        cluster.await(services(cluster.node(2)).register(BILLING).registered());
        Balancer balancer = cluster.await(services(cluster.node(3)).balancer("billing", Balancing.ROUND_ROBIN));
        List<ServiceView> views = new ArrayList<>();
        services(cluster.node(1)).watch("billing", views::add);
        cluster.await("both are in rotation", () -> !views.isEmpty());

        assertThat(cluster.await(services(cluster.node(2)).beginMaintenance("billing", "node-1:8080", "new disk")))
                .isTrue();
        cluster.await("the watch is told", () -> views.size() == 2);
        assertThat(views.get(1).instances()).extracting(ServiceInstance::id).containsExactly("node-2:8080");
        assertThat(found(cluster)).containsExactly("node-2:8080");
        cluster.await("the balancer knows", () -> balancer.next().equals(balancer.next()));
        ServiceInstance shown = shown(cluster, "node-1:8080");
        assertThat(shown.maintenance()).isEqualTo("new disk");
        assertThat(shown.health()).as("its checks go on").isEqualTo(Health.PASSING);
        assertThat(cluster.await(services(cluster.node(3)).names())).containsEntry("billing", 2);

        assertThat(cluster.await(services(cluster.node(3)).endMaintenance("billing", "node-1:8080")))
                .isTrue();
        assertThat(found(cluster)).containsExactly("node-1:8080", "node-2:8080");
        assertThat(cluster.await(services(cluster.node(3)).endMaintenance("billing", "node-1:8080")))
                .isFalse();
        assertThat(cluster.await(services(cluster.node(3)).beginMaintenance("billing", "node-7:8080", "")))
                .isFalse();
    }

    @Test
    void noMarkComesAfterItsInstanceHasGone(Cluster cluster) {
        Services services = services(cluster.leader());
        String id = cluster.await(services.registerExternal(BILLING, Health.PASSING, 0))
                .id();

        var gone = services.deregister("billing", id);
        var begun = services.beginMaintenance("billing", id, "late");

        assertThat(cluster.await(gone)).isTrue();
        assertThat(cluster.await(begun)).isFalse();
        assertThat(cluster.await(services.list("billing"))).isEmpty();
    }

    @Test
    void maintenanceSurvivesARestartOfTheProgramAndOfItsNode(Cluster cluster) {
        Node node = cluster.follower();
        String id = node.name() + ":8080";
        Registration first = services(node).register(BILLING);
        cluster.await(first.registered());
        cluster.await(services(node).beginMaintenance("billing", id, "new disk"));
        cluster.await(first.deregister());
        ServiceInstance absent = shown(cluster, id);
        assertThat(absent.reason()).isEqualTo("not registered");
        assertThat(absent.maintenance()).isEqualTo("new disk");

        cluster.await(services(node).register(BILLING).registered());
        assertThat(found(cluster)).isEmpty();
        cluster.faults().crash(node);
        cluster.faults().restart(node);
        cluster.await(services(node).register(BILLING).registered());
        assertThat(found(cluster)).isEmpty();
        assertThat(cluster.await(services(cluster.leader()).endMaintenance("billing", id)))
                .isTrue();
        cluster.await("it is in rotation", () -> found(cluster).equals(List.of(id)));
    }

    @Test
    void anInstanceThatItsProcessWithholdsStaysOutOverALostSessionAndWhateverItsChecksSay(Cluster cluster) {
        Node node = cluster.follower();
        Services observer = services(cluster.leader());
        String id = node.name() + ":8080";
        Registration own = services(node).register(BILLING.with(Check.ttl(Duration.ofHours(1))));
        cluster.await(own.registered());

        cluster.await(own.withhold("deploying"));
        own.pass();
        cluster.faults().isolate(node);
        cluster.await(
                "its session has ended",
                () -> cluster.await(observer.list("billing")).isEmpty());
        cluster.faults().heal();
        cluster.await(
                "it is registered again",
                () -> !cluster.await(observer.list("billing")).isEmpty());

        assertThat(shown(cluster, id).reason()).isEqualTo("deploying");
        assertThat(found(cluster)).isEmpty();
        cluster.await(own.withhold(""));
        assertThat(shown(cluster, id).health()).isEqualTo(Health.PASSING);
    }

    @Test
    void theNextProcessDoesNotInheritWhatAnEarlierOneHasWithheld(Cluster cluster) {
        Node node = cluster.follower();
        ServiceInstance first = cluster.await(
                services(node).registerWithheld(BILLING, "deploying").registered());
        assertThat(first.isUsable()).isFalse();

        cluster.faults().crash(node);
        cluster.faults().restart(node);
        cluster.await(services(node).register(BILLING).registered());

        assertThat(shown(cluster, first.id()).isUsable()).isTrue();
    }

    /** Releases that do not know marks take one for an instance, which must never get a request. */
    @Test
    void earlierReleasesReadAMarkAsACriticalInstanceThatTheyCannotChange(Cluster cluster) {
        Services services = services(cluster.node(1));
        ServiceInstance external = cluster.await(services.registerExternal(BILLING.at("10.0.0.9"), Health.PASSING, 0));
        ServiceInstance mark = InstanceCodec.decode(
                Maintenance.key("billing", external.id()), Maintenance.encode(external, "new disk"));
        assertThat(mark.health()).isEqualTo(Health.CRITICAL);
        assertThat(mark.reason()).isEqualTo("new disk");

        cluster.await(services.beginMaintenance("billing", external.id(), "new disk"));
        assertThatThrownBy(() -> cluster.await(services.deregister("billing", mark.id())))
                .isInstanceOf(CoordinationException.class);
        cluster.await(services.report("billing", external.id(), Health.WARNING, "hot"));
        assertThat(shown(cluster, external.id()).health()).isEqualTo(Health.WARNING);
        assertThat(found(cluster)).isEmpty();
    }
}
