package io.murmuration.consul.internal.port;

import com.typesafe.config.Config;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.internal.port.PortAddress;
import io.murmuration.consul.internal.check.Network;
import io.murmuration.membership.SettingsReader;
import io.murmuration.security.internal.OpenFiles;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;

/**
 * The settings of the port. {@code reference.conf} explains each value.
 *
 * @param memoryBytes for the requests and answers that are under way
 */
public record PortSettings(
        PortAddress address, String datacenter, List<Network> checkNetworks, int connections, long memoryBytes) {

    public static final String ROOT = "murmuration.consul";

    private static final SortedSet<String> KEYS = SettingsReader.keys(
            "enabled", "bind.host", "bind.port", "insecure", "datacenter", "check-networks", "max-connections");

    public static PortSettings from(Config application) {
        SettingsReader read = new SettingsReader(ROOT, SettingsReader.block(application, ROOT));
        read.refuseUnknown(KEYS);
        int connections = read.wholeNumber("max-connections");
        if (connections < 1) {
            throw read.bad("max-connections", "at least 1");
        }
        // As in Consul, clients see the name in small letters.
        String datacenter = read.text("datacenter").toLowerCase(Locale.ROOT);
        if (!datacenter.matches("[\\w-]+")) {
            throw read.bad("datacenter", "a name of letters, digits, hyphens and underscores");
        }
        return new PortSettings(
                PortAddress.from(application, ROOT, "services and keys"),
                datacenter,
                networks(read),
                connections,
                HeapShares.of(application).part(8, 8, 1_024));
    }

    /** Returns the heap for the instances of all nodes. */
    long instanceBytes() {
        return 2 * memoryBytes;
    }

    /** Returns how many HTTP and TCP checks run at a time. */
    int checksAtOnce() {
        return (int) Math.min(2L * OpenFiles.ofProcess().part(2_048), memoryBytes / (8 << 10));
    }

    private static List<Network> networks(SettingsReader read) {
        List<String> texts = read.textsOrOne("check-networks");
        try {
            return texts.stream().map(Network::parse).toList();
        } catch (IllegalArgumentException e) {
            throw read.bad("check-networks", "a list of networks such as \"10.0.0.0/8\"");
        }
    }
}
