package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.membership.Membership;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose program neither joins nor starts: their first request does it. */
@Tag("real-time")
class FirstRequestTest {

    private static final String SETTINGS = """
            murmuration.membership { bind.port = 0, profile = fast }
            murmuration.consensus { storage = memory, raft.segment-size = 1 MiB }
            akka { loglevel = WARNING, stdout-loglevel = OFF }
            """;

    private final List<ActorTestKit> kits = new ArrayList<>();

    private Coordination node(String settings) {
        Config config = ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseString(SETTINGS))
                .withFallback(ConfigFactory.load())
                .resolve();
        ActorTestKit kit = ActorTestKit.create("first", config);
        kits.add(kit);
        return Coordination.get(kit.system());
    }

    @AfterEach
    void stop() {
        kits.forEach(ActorTestKit::shutdownTestKit);
    }

    @Test
    void theFirstRequestJoinsAndStarts() {
        Coordination one = node("murmuration.consensus.expect = 1");

        assertThat(get(one.kv().put("colour", "red"))).isPositive();

        String seed = Membership.get(kits.get(0).system())
                .view()
                .live()
                .get(0)
                .address()
                .toString();
        Coordination other = node("murmuration { consensus.role = client, membership.seeds = [\"" + seed + "\"] }");
        assertThat(get(other.kv().within(Duration.ofSeconds(50)).get("colour"))
                        .orElseThrow()
                        .value()
                        .utf8())
                .isEqualTo("red");
        assertThat(get(other.start()).clusterId()).isEqualTo(get(one.start()).clusterId());
    }

    @Test
    void aRequestOfANodeThatCannotJoinSaysWhy() throws Exception {
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            Coordination node =
                    node("murmuration { consensus.expect = 1, membership.bind.port = " + taken.getLocalPort() + " }");

            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> get(node.kv().get("colour")))
                        .hasCauseInstanceOf(CoordinationException.class)
                        .cause()
                        .hasMessageContaining("not a member of the cluster")
                        .hasMessageContaining("bind.port");
            }
        }
    }

    @Test
    void aRequestOfANodeThatCannotStartSaysWhy() {
        Coordination node = node("murmuration.consensus { expect = 1, storage = disk, data-dir = \"/dev/null/data\" }");

        assertThatThrownBy(() -> get(node.locks().lock("a").acquireAsync()))
                .cause()
                .hasMessageContaining("cannot take part in consensus");
    }
}
