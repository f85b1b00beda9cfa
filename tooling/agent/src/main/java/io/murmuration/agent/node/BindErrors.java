package io.murmuration.agent.node;

import com.typesafe.config.Config;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.key.Keys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Returns errors for addresses that cannot be bound, with their setting and the cause. */
final class BindErrors {

    private static final String COMMON_HOST = "murmuration.host";
    private static final String HOST = "murmuration.membership.bind.host";
    private static final String ARTERY = "akka.remote.artery.";

    private BindErrors() {}

    /** Returns the address of {@code host}, the value of {@code option}. */
    static InetAddress resolve(String option, String host) throws IOException {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new IOException(option + ": no address is known for the name '" + host + "'", e);
        }
    }

    /** Returns the error if Akka's remoting cannot listen. */
    static IOException remoting(Config config, RuntimeException failure) {
        String bind = text(config, ARTERY + "bind.hostname");
        String host = bind.isEmpty() ? text(config, ARTERY + "canonical.hostname") : bind;
        String setting = Stream.of(COMMON_HOST, HOST)
                .filter(key -> text(config, key).equals(host.replaceAll("[\\[\\]]", "")))
                .findFirst()
                .orElse(ARTERY + (bind.isEmpty() ? "canonical.hostname" : "bind.hostname"));
        try {
            InetAddress address = resolve(setting, host);
            if (!isHere(address)) {
                Keys keys = keysFor(config, host);
                if (keys != null) {
                    return new IOException(ofKeys(config, keys), failure);
                }
                return new IOException(
                        setting + " = " + host + " is an address that this machine does not have: set another one, or "
                                + "start the node when the network is up",
                        failure);
            }
        } catch (IOException unknown) {
            return unknown;
        }
        return new IOException(
                "Akka's remoting cannot listen at " + host + ": set " + ARTERY + "canonical.port to a free port, or to "
                        + "0 for any (" + failure.getMessage() + ")",
                failure);
    }

    /** Returns the keys of this node if they have named this host, and no setting has. */
    private static @Nullable Keys keysFor(Config config, String host) {
        LiveKeys live = SecuritySettings.from(config).keys();
        if (live == null
                || text(config, HOST).equals(host)
                || !text(config, COMMON_HOST).isEmpty()) {
            return null;
        }
        return text(SecuritySettings.complete(config), HOST).equals(host)
                ? live.current().keys()
                : null;
    }

    private static String ofKeys(Config config, Keys keys) {
        String address = keys.address();
        String name = keys.subject().name().isEmpty() ? "NAME" : keys.subject().name();
        int port = Address.parse(address).port();
        return text(config, SecuritySettings.ROOT + ".keys") + " says that this node is at " + address
                + ", an address that this machine does not have. If others reach it there, add --bind 0.0.0.0:"
                + port + " --advertise " + address + " --raft 0.0.0.0:" + (port + 1)
                + ". If it has another address, type `"
                + "murmuration keys " + keys.subject().cluster() + " " + name + "=ADDRESS --ca ca.keys --replace`, and "
                + "copy the new file here";
    }

    private static boolean isHere(InetAddress address) {
        try (ServerSocket attempt = new ServerSocket()) {
            attempt.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static String text(Config config, String key) {
        return SettingsReader.of(config).text(key);
    }
}
