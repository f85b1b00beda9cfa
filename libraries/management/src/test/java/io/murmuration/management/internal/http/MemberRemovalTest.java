package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.management.Management;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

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
        ActorSystem<Void> beta = start("beta", NODE.membership());
        try {
            await().atMost(PATIENCE).until(() -> lives("beta", NODE.membership()));
            NODE.ask(409, "DELETE", "/members?name=beta", "");
            assertThat(ports()).containsExactly(1, 2, 3);
        } finally {
            beta.terminate();
        }
        await().atMost(PATIENCE).until(() -> !lives("beta", NODE.membership()));

        NODE.ask(200, "DELETE", "/members?name=beta", "");

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(ports()).containsExactly(1, 3));
    }

    @Test
    void aRemovalThatTheStoreHasNotRecordedSaysSo(@TempDir Path folder) throws IOException {
        Config config = ConfigFactory.parseString("""
                murmuration.membership { name = waiting, bind.port = 0 }
                murmuration.consensus { storage = memory, expect = 3, bind.port = 0 }
                murmuration.management { bind.port = 0, run-dir = "%s" }
                """.formatted(folder));
        ActorSystem<Void> waiting =
                ActorSystem.create(Behaviors.empty(), "service", config.withFallback(ConfigFactory.load()));
        try {
            InetSocketAddress address = MemoryNode.get(Management.get(waiting).start());
            Coordination.get(waiting).start();

            assertThat(removeAMember(Membership.get(waiting), address)).contains("the store has not recorded");
        } finally {
            waiting.terminate();
            waiting.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void soDoesOneAtANodeWithoutTheStore(@TempDir Path folder) throws IOException {
        Config config =
                ConfigFactory.parseString("""
                murmuration.membership { name = plain, bind.port = 0, seeds = "%s" }
                murmuration.management { bind.port = 0, run-dir = "%s" }
                """.formatted(self(NODE.membership()).address(), folder));
        ActorSystem<Void> plain =
                ActorSystem.create(Behaviors.empty(), "service", config.withFallback(ConfigFactory.load()));
        try {
            InetSocketAddress address = MemoryNode.get(Management.get(plain).start());

            assertThat(removeAMember(Membership.get(plain), address)).contains("this node does not use the store");
        } finally {
            plain.terminate();
            plain.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** Lets a member come and go, and returns the answer to its removal. */
    private static String removeAMember(Membership members, InetSocketAddress management) throws IOException {
        MemoryNode.get(members.join());
        ActorSystem<Void> gamma = start("gamma", members);
        try {
            await().atMost(PATIENCE).until(() -> lives("gamma", members));
        } finally {
            gamma.terminate();
        }
        await().atMost(PATIENCE).until(() -> !lives("gamma", members));

        String host = "Host: 127.0.0.1:" + management.getPort() + "\r\n";
        try (RawRequest answer = new RawRequest(management, "DELETE", "/members?name=gamma", host, "")) {
            String body = answer.body();
            assertThat(answer.status()).isEqualTo(200);
            return body;
        }
    }

    private static Member self(Membership members) {
        return members.view().member(members.view().self()).orElseThrow();
    }

    private static ActorSystem<Void> start(String name, Membership seed) {
        Config config = ConfigFactory.parseString("murmuration.membership { name = %s, bind.port = 0, seeds = \"%s\" }"
                .formatted(name, self(seed).address()));
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "service", config.withFallback(ConfigFactory.load()));
        MemoryNode.get(Membership.get(system).join());
        return system;
    }

    private static boolean lives(String name, Membership members) {
        return members.view().member(name).filter(Member::isLive).isPresent();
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
