package io.murmuration.agent.node;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.membership.SettingsReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A port for clients of ZooKeeper or of Consul, which an option or a setting of the node opens.
 *
 * @param name that of its option, and of its settings below {@code murmuration}
 * @param start opens it
 */
record ClientPort(String name, Function<ActorSystem<?>, CompletionStage<InetSocketAddress>> start) {

    String root() {
        return "murmuration." + name;
    }

    /** Returns the settings that override the settings file. */
    Config settings(@Nullable HostPort at, boolean insecure) {
        Map<String, Object> values = new HashMap<>();
        if (at != null) {
            values.putAll(Map.of("enabled", true, "bind.host", at.host(), "bind.port", at.port()));
        }
        if (at != null && insecure) {
            values.put("insecure", true);
        }
        return ConfigFactory.parseMap(values, "the command line").atPath(root());
    }

    boolean isEnabled(Config config) {
        return SettingsReader.of(config).onOff(root() + ".enabled");
    }

    /** Returns the option or the setting that asks for it. */
    String askedBy(boolean option) {
        return option ? "--" + name : root() + ".enabled = on";
    }

    /**
     * Waits until the port is open, and returns its address; null if the node has none.
     *
     * @throws IOException if it cannot be bound
     */
    @Nullable
    HostPort open(ActorSystem<?> system) throws IOException {
        Config config = system.settings().config();
        if (!isEnabled(config)) {
            return null;
        }
        try {
            int port = start.apply(system).toCompletableFuture().join().getPort();
            return new HostPort(SettingsReader.of(config).text(root() + ".bind.host"), port);
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getMessage(), e);
        }
    }
}
