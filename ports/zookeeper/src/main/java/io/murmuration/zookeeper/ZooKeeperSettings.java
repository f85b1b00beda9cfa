package io.murmuration.zookeeper;

import com.typesafe.config.Config;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import io.murmuration.zookeeper.internal.server.ServerSettings;
import java.time.Duration;
import java.util.SortedSet;

/** The settings of the port. {@code reference.conf} explains each value. */
record ZooKeeperSettings(boolean enabled, String bindHost, int bindPort, boolean insecure, ServerSettings server) {

    static final String ROOT = "murmuration.zookeeper";

    private static final String ROLE = CoordinationSettings.ROOT + ".role";

    static final String NEEDS_REPLICA =
            "the port needs a replica of the store, and a node with " + ROLE + " = client has none";

    private static final SortedSet<String> KEYS = SettingsReader.keys(
            "enabled",
            "bind.host",
            "bind.port",
            "insecure",
            "min-session-timeout",
            "max-session-timeout",
            "max-connections",
            "super-digest");

    static ZooKeeperSettings from(Config application) {
        SettingsReader read = new SettingsReader(ROOT, SettingsReader.block(application, ROOT));
        read.refuseUnknown(KEYS);
        if (read.onOff("enabled") && SettingsReader.of(application).is(ROLE, "client")) {
            throw read.bad("enabled", "off: " + NEEDS_REPLICA);
        }
        String host =
                read.parsed("bind.host", "a name or an IP address without a port", text -> new Address(text, 1).host());
        int port = read.wholeNumber("bind.port");
        if (port < 0 || port > 65_535) {
            throw read.bad("bind.port", "from 0 to 65535");
        }
        boolean insecure = read.onOff("insecure");
        if (!insecure
                && !Address.isLoopback(host)
                && SecuritySettings.from(application).keys() == null) {
            throw read.bad(
                    "bind.host",
                    "loopback, or other machines could change the tree: give the cluster keys, "
                            + "or set insecure = on if the network is trusted");
        }
        return new ZooKeeperSettings(
                read.onOff("enabled"), host, port, insecure, server(read, HeapShares.of(application)));
    }

    private static ServerSettings server(SettingsReader read, HeapShares heap) {
        Duration least = read.duration("min-session-timeout");
        Duration most = read.duration("max-session-timeout");
        if (least.compareTo(Duration.ofSeconds(1)) < 0 || least.compareTo(Duration.ofHours(1)) > 0) {
            throw read.bad("min-session-timeout", "from 1 s to 1 h");
        }
        if (most.compareTo(least) < 0 || most.compareTo(Duration.ofHours(1)) > 0) {
            throw read.bad("max-session-timeout", "from min-session-timeout to 1 h");
        }
        int connections = read.wholeNumber("max-connections");
        if (connections < 1) {
            throw read.bad("max-connections", "at least 1");
        }
        String superDigest = read.text("super-digest").strip();
        if (!superDigest.isEmpty()
                && !(new Identity(Identity.DIGEST, superDigest).isValid()
                        && superDigest.matches(".*:[A-Za-z0-9+/]{27}="))) {
            // The value is left out: it may be a password.
            throw new IllegalArgumentException(ROOT + ".super-digest must be empty, or a name, a colon and a hash:"
                    + " not the password, but the SHA-1 of NAME:PASSWORD in Base64, which has 28 characters");
        }
        return new ServerSettings(
                (int) least.toMillis(),
                (int) most.toMillis(),
                connections,
                superDigest,
                heap.part(8, 8, 1_024),
                heap.part(8, 4, 4_096));
    }
}
