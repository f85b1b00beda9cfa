package io.murmuration.agent.node;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.zookeeper.ZooKeeperPort;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The port at which a node answers ZooKeeper's protocol. */
final class ZooKeeperEndpoint {

    private static final String ROOT = "murmuration.zookeeper";

    private ZooKeeperEndpoint() {}

    /** Returns the settings that override the settings file. */
    static Config settings(@Nullable HostPort at, boolean insecure) {
        Map<String, Object> values = new HashMap<>();
        if (at != null) {
            values.putAll(Map.of("enabled", true, "bind.host", at.host(), "bind.port", at.port()));
        }
        if (at != null && insecure) {
            values.put("insecure", true);
        }
        return ConfigFactory.parseMap(values, "the command line").atPath(ROOT);
    }

    /**
     * Refuses the port on a node that can have no replica, or with invalid settings.
     *
     * @param byOption whether the command line asks for it
     */
    static void check(Config config, boolean byOption) {
        if (!config.getBoolean(ROOT + ".enabled")) {
            return;
        }
        String needs = (byOption ? "--zookeeper" : ROOT + ".enabled = on") + " needs a replica of the store";
        String options = "--data DIR, --memory or --transient";
        if (config.getString("murmuration.consensus.role").equals("client")) {
            throw new IllegalArgumentException(needs + ", and a client has none: replace --client with " + options);
        } else if (!ConsensusOptions.isEnabled(config)) {
            throw new IllegalArgumentException(needs + ": add " + options);
        }
        // An extension that refuses its settings would have Akka print a stack trace.
        ZooKeeperPort.check(config);
    }

    /**
     * Waits until the port is open, and returns its address; null if the node has none.
     *
     * @throws IOException if it cannot be bound
     */
    static @Nullable HostPort open(ActorSystem<?> system) throws IOException {
        Config settings = system.settings().config().getConfig(ROOT);
        if (!settings.getBoolean("enabled")) {
            return null;
        }
        try {
            int port = ZooKeeperPort.get(system)
                    .start()
                    .toCompletableFuture()
                    .join()
                    .getPort();
            return new HostPort(settings.getString("bind.host"), port);
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getMessage(), e);
        }
    }
}
