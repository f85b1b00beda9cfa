package io.murmuration.consensus.internal.port;

import com.typesafe.config.Config;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * The settings that each port has.
 *
 * @param root the path of the port's settings
 * @param enabled whether it opens with the actor system
 * @param insecure whether other machines may reach it without keys
 */
public record PortAddress(String root, boolean enabled, String host, int port, boolean insecure) {

    /**
     * Reads them, and refuses a port that is open to other machines by mistake.
     *
     * @param content what clients can change at the port
     */
    public static PortAddress from(Config application, String root, String content) {
        SettingsReader read = new SettingsReader(root, SettingsReader.block(application, root));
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
                    "loopback, as it is reachable from other machines, which could change " + content
                            + ": give the cluster keys, or set insecure = on if the network is trusted");
        }
        return new PortAddress(root, read.onOff("enabled"), host, port, insecure);
    }

    /** Looks the host up, which may block. */
    InetSocketAddress resolve() throws UnknownHostException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new UnknownHostException(root + ".bind.host: no address is known for the name '" + host + "'");
        }
        return address;
    }
}
