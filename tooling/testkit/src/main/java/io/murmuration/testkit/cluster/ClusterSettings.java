package io.murmuration.testkit.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Settings of a {@link Cluster}.
 *
 * @param nodes number of nodes, 1 to 9; all are voters
 * @param seed seed of all random choices
 * @param config settings of every node, in HOCON. They override {@code application.conf}, but not
 *     those for network, disk and clock.
 */
public record ClusterSettings(int nodes, long seed, String config) {

    /** More nodes would be slow and would test no other kind of majority. */
    static final int MAX_NODES = 9;

    private static final String ON_CLUSTER_THREAD = "\"" + LaneConfigurator.class.getName() + "\"";

    public ClusterSettings {
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new IllegalArgumentException("nodes = " + nodes + ": a cluster has 1 to " + MAX_NODES
                    + ", preferably an odd number. For thousands, use the simulator (docs/internals/testing.md)");
        }
        parse(config);
    }

    /** Returns the default settings for that many nodes. */
    public static ClusterSettings of(int nodes) {
        return new ClusterSettings(nodes, 1, "");
    }

    private static Config parse(String config) {
        try {
            return ConfigFactory.parseString(
                    config, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF));
        } catch (ConfigException e) {
            throw new IllegalArgumentException("config is not HOCON: " + e.getMessage(), e);
        }
    }

    /** Returns the complete configuration for one start of a node. */
    Config of(int node, long lane) {
        String seeds = IntStream.rangeClosed(1, nodes)
                .mapToObj(each -> "\"" + Links.address(each) + "\"")
                .collect(Collectors.joining(", ", "[", "]"));
        Config fixed = ConfigFactory.parseString(String.join(
                "\n",
                Lane.KEY + " = " + lane,
                "akka.actor.provider = \"" + LinkedRefs.class.getName() + "\"",
                "akka.actor.default-dispatcher.executor = " + ON_CLUSTER_THREAD,
                "akka.actor.internal-dispatcher.executor = " + ON_CLUSTER_THREAD,
                "akka.actor.internal-dispatcher.type = Dispatcher",
                "akka.actor.default-blocking-io-dispatcher.executor = \"" + AsideConfigurator.class.getName() + "\"",
                "akka.scheduler.implementation = \"" + LaneScheduler.class.getName() + "\"",
                "akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off",
                "akka.coordinated-shutdown.run-by-actor-system-terminate = off",
                "murmuration.dispatcher.executor = " + ON_CLUSTER_THREAD,
                "murmuration.callback-dispatcher.executor = " + ON_CLUSTER_THREAD,
                "murmuration.consensus.replica-dispatcher.executor = " + ON_CLUSTER_THREAD,
                // Real time must not decide the order of messages.
                "murmuration.consensus.replica-dispatcher.throughput-deadline-time = 0",
                "murmuration.consensus.client-dispatcher.executor = " + ON_CLUSTER_THREAD,
                "murmuration.consensus.link-dispatcher.executor = " + ON_CLUSTER_THREAD,
                "murmuration.consensus.aside-dispatcher.executor = \"" + AsideConfigurator.class.getName() + "\"",
                "murmuration.consensus.check-dispatcher.executor = \"" + AsideConfigurator.class.getName() + "\"",
                "murmuration.membership.crash-port = off",
                "murmuration.consensus.storage = memory",
                "murmuration.host = \"\"",
                "murmuration.membership.transport = udp",
                "murmuration.membership.cluster-name = " + Cluster.NAME,
                "murmuration.membership.name = " + Node.name(node),
                "murmuration.membership.bind.host = \"" + Links.address(node).host() + "\"",
                "murmuration.membership.bind.port = " + Links.address(node).port(),
                "murmuration.membership.advertise { host = \"\", port = 0 }",
                "murmuration.membership.seeds = " + seeds));
        Config defaults = ConfigFactory.parseString(String.join(
                "\n",
                "include \"murmuration-artery.conf\"",
                "akka.log-dead-letters = off",
                "akka.log-dead-letters-during-shutdown = off",
                "murmuration.consensus.expect = " + nodes,
                "murmuration.consensus.raft.segment-size = 1 MiB"));
        return ConfigFactory.load(fixed.withFallback(parse(config))
                .withFallback(defaults)
                .withFallback(ConfigFactory.defaultApplication()));
    }
}
