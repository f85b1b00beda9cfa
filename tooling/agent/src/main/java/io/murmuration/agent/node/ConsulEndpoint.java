package io.murmuration.agent.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.consul.ConsulPort;

/** The port at which a node answers Consul's HTTP API. */
final class ConsulEndpoint {

    static final ClientPort PORT =
            new ClientPort("consul", system -> ConsulPort.get(system).start());

    private ConsulEndpoint() {}

    /** Returns the settings that override the settings file. */
    static Config settings(NodeProcess.Ports ports, boolean insecure) {
        Config settings = PORT.settings(ports.consul(), insecure);
        return ports.consulDatacenter() == null
                ? settings
                : settings.withValue(
                        PORT.root() + ".datacenter",
                        ConfigValueFactory.fromAnyRef(ports.consulDatacenter(), "the command line"));
    }

    /** Refuses the port on a node without the store, and invalid settings. */
    static void check(Config config, NodeProcess.Ports ports) {
        if (!PORT.isEnabled(config) && ports.consulDatacenter() != null) {
            throw new IllegalArgumentException("--consul-datacenter needs --consul HOST:PORT");
        } else if (PORT.isEnabled(config) && !ConsensusOptions.isEnabled(config)) {
            throw new IllegalArgumentException(PORT.askedBy(ports.consul() != null)
                    + " needs a store: add --data DIR, --memory, --transient or --client");
        }
        // An extension that refuses its settings would have Akka print a stack trace.
        ConsulPort.check(config);
    }
}
