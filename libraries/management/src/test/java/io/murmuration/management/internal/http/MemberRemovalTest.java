package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real-time")
class MemberRemovalTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void theUncheckedInstancesBesideARemovedMemberLeaveRotation() throws IOException {
        register("alpha", 1, 0);
        register("beta", 2, 0);
        register("beta", 3, MemoryNode.get(NODE.coordination().leases().grant(Duration.ofHours(1))));
        ActorSystem<Void> beta = startBeta();
        try {
            await().atMost(PATIENCE).until(MemberRemovalTest::betaLives);
            NODE.ask(409, "DELETE", "/members?name=beta", "");
            assertThat(ports()).containsExactly(1, 2, 3);
        } finally {
            beta.terminate();
        }
        await().atMost(PATIENCE).until(() -> !betaLives());

        NODE.ask(200, "DELETE", "/members?name=beta", "");

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(ports()).containsExactly(1, 3));
    }

    private static ActorSystem<Void> startBeta() {
        Member seed = NODE.membership().view().member("alpha").orElseThrow();
        Config config = ConfigFactory.parseString(
                "murmuration.membership { name = beta, bind.port = 0, seeds = \"" + seed.address() + "\" }");
        ActorSystem<Void> beta =
                ActorSystem.create(Behaviors.empty(), "service", config.withFallback(ConfigFactory.load()));
        MemoryNode.get(Membership.get(beta).join());
        return beta;
    }

    private static boolean betaLives() {
        return NODE.membership().view().member("beta").filter(Member::isLive).isPresent();
    }

    private static void register(String node, int port, long lease) {
        var instance = new ServiceInstance("web", node + ":" + port, "h", port, Map.of(), node, 0, Health.PASSING, "");
        Op put = new Op.Put(InstanceCodec.key("web", instance.id()), InstanceCodec.encode(instance), lease, false);
        MemoryNode.get(NODE.coordination().kv().commitRecipe(Txn.of(put)));
    }

    private static List<Integer> ports() {
        return MemoryNode.get(NODE.services().find("web")).stream()
                .map(ServiceInstance::port)
                .toList();
    }
}
