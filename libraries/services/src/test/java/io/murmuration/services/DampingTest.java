package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
class DampingTest {

    /** An instance is back within this time, and held back for at least 10 s. */
    private static final Duration SOON = Duration.ofSeconds(2);

    private static final ServiceDefinition BILLING =
            ServiceDefinition.of("billing", 8080).with(Check.ttl(Duration.ofHours(1)));

    private static Set<String> inRotation(Cluster cluster, String service) {
        Set<String> ids = new TreeSet<>();
        for (ServiceInstance each :
                cluster.await(Services.get(cluster.leader().system()).find(service))) {
            ids.add(each.id());
        }
        return ids;
    }

    private static Registration register(Cluster cluster, Node node) {
        Registration registration = Services.get(node.system()).register(BILLING);
        cluster.await(registration.registered());
        return registration;
    }

    private static void flap(Cluster cluster, List<Registration> all) {
        for (int i = 0; i < 3; i++) {
            all.forEach(Registration::pass);
            cluster.time().advance(SOON);
            all.forEach(each -> each.fail("the database is away"));
            cluster.time().advance(SOON);
        }
    }

    /** What all instances need, such as a database, fails a few times. */
    @Test
    void instancesThatFlapTogetherAreNotHeldBackTogether(Cluster cluster) {
        List<Registration> all = new ArrayList<>();
        cluster.nodes().forEach(node -> all.add(register(cluster, node)));
        flap(cluster, all);
        assertThat(inRotation(cluster, "billing")).isEmpty();

        all.forEach(Registration::pass);
        cluster.time().advance(SOON);
        assertThat(inRotation(cluster, "billing")).isNotEmpty();
    }

    @Test
    void anInstanceIsHeldBackUntilTheLastOtherOneLeaves(Cluster cluster) {
        Node other = cluster.follower();
        Registration flapping = register(cluster, cluster.leader());
        Registration steady = register(cluster, other);
        steady.pass();
        flap(cluster, List.of(flapping));
        flapping.pass();
        cluster.time().advance(SOON);
        assertThat(inRotation(cluster, "billing")).containsExactly(other.name() + ":8080");

        steady.fail("out of memory");
        cluster.time().advance(SOON);
        assertThat(inRotation(cluster, "billing"))
                .containsExactly(cluster.leader().name() + ":8080");
    }

    @Test
    void anInstanceOfADeadNodeDoesNotKeepOthersAway(Cluster cluster) {
        Node dead = cluster.follower();
        Registration flapping = register(cluster, cluster.leader());
        register(cluster, dead).pass();
        flap(cluster, List.of(flapping));
        flapping.pass();
        cluster.time().advance(SOON);
        assertThat(inRotation(cluster, "billing")).containsExactly(dead.name() + ":8080");

        cluster.faults().pause(dead);
        cluster.time().advance(Duration.ofSeconds(7));
        assertThat(inRotation(cluster, "billing"))
                .containsExactly(cluster.leader().name() + ":8080");
    }

    @Test
    void instancesThatOneNodeChecksForOthersAreNotHeldBackTogether(Cluster cluster) {
        Services services = Services.get(cluster.leader().system());
        Set<String> broken = new ConcurrentSkipListSet<>();
        for (Node node : cluster.nodes()) {
            Services.get(node.system()).checkExternal("printer", Duration.ofSeconds(1), instance -> {
                if (broken.contains(instance.address())) {
                    throw new IOException("no page came out");
                }
            });
        }
        Set<String> both = Set.of("10.0.0.8", "10.0.0.9");
        for (String address : both) {
            cluster.await(services.registerExternal(
                    ServiceDefinition.of("printer", 631).at(address), Health.PASSING, 0));
        }
        for (int i = 0; i < 3; i++) {
            broken.addAll(both);
            cluster.await("both fail", () -> inRotation(cluster, "printer").isEmpty());
            broken.clear();
            cluster.time().advance(Duration.ofSeconds(4));
            assertThat(inRotation(cluster, "printer")).as("after failure " + i).isNotEmpty();
        }
    }
}
