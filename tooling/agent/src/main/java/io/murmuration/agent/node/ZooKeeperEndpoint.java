package io.murmuration.agent.node;

import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import io.murmuration.zookeeper.ZooKeeperPort;

/** The port at which a node answers ZooKeeper's protocol. */
final class ZooKeeperEndpoint {

    static final ClientPort PORT =
            new ClientPort("zookeeper", system -> ZooKeeperPort.get(system).start());

    private ZooKeeperEndpoint() {}

    /**
     * Refuses the port on a node that can have no replica, or with invalid settings.
     *
     * @param byOption whether the command line asks for it
     */
    static void check(Config config, boolean byOption) {
        if (!PORT.isEnabled(config)) {
            return;
        }
        String needs = PORT.askedBy(byOption) + " needs a replica of the store";
        String options = "--data DIR, --memory or --transient";
        if (SettingsReader.of(config).is("murmuration.consensus.role", "client")) {
            throw new IllegalArgumentException(needs + ", and a client has none: replace --client with " + options);
        } else if (!ConsensusOptions.isEnabled(config)) {
            throw new IllegalArgumentException(needs + ": add " + options);
        }
        // An extension that refuses its settings would have Akka print a stack trace.
        ZooKeeperPort.check(config);
    }
}
