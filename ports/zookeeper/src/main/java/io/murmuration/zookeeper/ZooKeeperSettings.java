package io.murmuration.zookeeper;

import com.typesafe.config.Config;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.internal.port.PortAddress;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.membership.SettingsReader;
import io.murmuration.zookeeper.internal.server.ServerSettings;
import java.time.Duration;
import java.util.SortedSet;

/** The settings of the port. {@code reference.conf} explains each value. */
record ZooKeeperSettings(PortAddress address, ServerSettings server) {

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
        return new ZooKeeperSettings(
                PortAddress.from(application, ROOT, "the tree"), server(read, HeapShares.of(application)));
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
