package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.MemberState;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3, config = "murmuration.services.damping.first = 0 s")
class ManyInstancesTest {

    private static List<Registration> register(Cluster cluster, Node node, String service, int count) {
        List<Registration> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(Services.get(node.system())
                    .register(ServiceDefinition.of(service, 1 + i).with(Check.ttl(Duration.ofHours(1)))));
        }
        cluster.await(CompletableFuture.allOf(all.stream()
                .map(registration -> registration.registered().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
        return all;
    }

    private static long revision(Cluster cluster) {
        return cluster.await(cluster.leader().coordination().kv().status()).revision();
    }

    @Test
    @Tag("slow")
    void ofTenThousandInstancesAHundredChangeEachSecondForLessThan50EntriesASecond(Cluster cluster) {
        List<Registration> all = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            all.addAll(register(cluster, node, "billing", 3_334));
        }
        all.forEach(Registration::pass);
        cluster.time().advance(Duration.ofSeconds(60));
        long before = revision(cluster);

        int seconds = 30;
        for (int i = 0; i < seconds * 100; i++) {
            Registration registration = all.get(i * 7 % all.size());
            registration.fail("change " + i);
            cluster.time().advance(Duration.ofMillis(10));
        }

        long entries = revision(cluster) - before;
        assertThat(entries / seconds)
                .as(entries + " entries in " + seconds + " s")
                .isLessThan(50);
        assertThat(entries).isGreaterThan(seconds);
    }

    @Test
    @Tag("faults")
    void aHundredThousandInstancesAreFollowedAndThoseOfADeadNodeLeaveWithinASecond(Cluster cluster) {
        for (Node node : cluster.nodes()) {
            register(cluster, node, "billing", 33_334).forEach(Registration::pass);
        }
        Node client = cluster.leader();
        Node dead = cluster.follower();
        List<Integer> sizes = new ArrayList<>();
        Services.get(client.system())
                .watch("billing", view -> sizes.add(view.instances().size()));
        cluster.await("all are in rotation", () -> sizes.contains(100_002));

        cluster.faults().pause(dead);
        cluster.await(
                "the node is declared dead",
                () -> client.membership()
                                .view()
                                .member(dead.name())
                                .orElseThrow()
                                .state()
                        == MemberState.DEAD);
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(sizes.get(sizes.size() - 1)).isEqualTo(66_668);
        List<ServiceInstance> found =
                cluster.await(Services.get(client.system()).find("billing"));
        assertThat(found).hasSize(66_668);
    }
}
