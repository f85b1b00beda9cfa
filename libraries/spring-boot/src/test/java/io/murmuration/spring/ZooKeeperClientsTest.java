package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.membership.Membership;
import io.murmuration.zookeeper.ZooKeeperPort;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Applications whose Curator is connected to their own port. */
@Tag("real-time")
@Tag("slow")
class ZooKeeperClientsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String PORT = "murmuration.zookeeper.enabled=on";
    private static final String ANYWHERE = "murmuration.zookeeper.bind.port=0";

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    static class Plain {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    static class WithCurator {

        /** The session would outlast the test's patience. */
        @Bean
        CuratorFramework curator(ActorSystem<?> system) throws Exception {
            int port = ZooKeeperPort.get(system)
                    .start()
                    .toCompletableFuture()
                    .join()
                    .getPort();
            CuratorFramework curator =
                    CuratorFrameworkFactory.newClient("127.0.0.1:" + port, 600_000, 60_000, new RetryOneTime(100));
            curator.start();
            assertThat(curator.blockUntilConnected(60, TimeUnit.SECONDS)).isTrue();
            curator.create().forPath("/kept");
            curator.create().withMode(CreateMode.EPHEMERAL).forPath("/mine");
            return curator;
        }
    }

    private static boolean has(ConfigurableApplicationContext context, String path) {
        return context.getBean(Coordination.class)
                .kv()
                .get("/_zookeeper/data" + path)
                .toCompletableFuture()
                .join()
                .isPresent();
    }

    @Test
    void curatorClosesItsSessionBeforeItsTransientNodeLeaves() {
        String[] cluster = {"murmuration.consensus.transient=on", "murmuration.membership.name=first"};
        try (ConfigurableApplicationContext first = Applications.start(Plain.class, cluster)) {
            String seed = first.getBean(Membership.class)
                    .view()
                    .member("first")
                    .orElseThrow()
                    .address()
                    .toString();
            Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> !has(first, "/kept"));

            ConfigurableApplicationContext second = Applications.start(
                    WithCurator.class,
                    cluster[0],
                    "murmuration.membership.name=second",
                    "murmuration.membership.seeds=" + seed,
                    PORT,
                    ANYWHERE,
                    "murmuration.zookeeper.max-session-timeout=10m");
            try (second) {
                assertThat(has(first, "/mine")).isTrue();
            }

            assertThat(has(first, "/kept")).isTrue();
            assertThat(has(first, "/mine")).isFalse();
        }
    }

    @Test
    void aClientWithThePortDoesNotStart() {
        assertThatThrownBy(() -> Applications.start(Plain.class, PORT, ANYWHERE, "murmuration.consensus.role=client"))
                .hasStackTraceContaining("murmuration.zookeeper.enabled = \"on\": must be off: the port")
                .hasStackTraceContaining("needs a replica of the store");
    }
}
