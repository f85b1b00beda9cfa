package io.murmuration.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import io.murmuration.membership.member.Address;
import io.murmuration.security.LiveKeys;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code murmuration.host} and {@code murmuration.insecure} to gossip, the store and Akka's
 * remoting. A setting of one of these that the application has made itself stays, whatever its
 * value.
 *
 * <p>Gossip and the store follow both settings by themselves. Akka starts its remoting before any
 * code of this library runs, so an application that creates its own actor system passes its
 * configuration through {@link #withRemoting}:
 *
 * <pre>{@code
 * ActorSystem.create(root, "shop", HostSettings.withRemoting(ConfigFactory.load()));
 * }</pre>
 */
public final class HostSettings {

    private static final String ROOT = "murmuration";
    private static final String HOST = ROOT + ".host";
    private static final String INSECURE = ROOT + ".insecure";
    private static final String GOSSIP = MembershipSettings.ROOT + ".";
    private static final String STORE = ROOT + ".consensus.";
    private static final String ARTERY = "akka.remote.artery.";
    private static final String ENGINE = ARTERY + "ssl.ssl-engine-provider";
    private static final String TLS = "tls-tcp";

    private final Config application;
    private final SettingsReader read;

    /** The settings that follow from the two, by their keys. */
    private final Map<String, Object> derived = new TreeMap<>();

    private HostSettings(Config application) {
        this.application = application;
        read = new SettingsReader(ROOT, SettingsReader.block(application, ROOT));
    }

    /**
     * Returns the configuration with Akka's remoting at {@code murmuration.host}. If the node has
     * keys, remoting speaks TLS with them. Without such TLS and without {@code
     * murmuration.insecure}, it does not leave loopback. Nothing changes if {@code
     * murmuration.host} is empty, or if {@code akka.actor.provider = local}.
     *
     * @param application resolved and with all defaults, as {@link ConfigFactory#load()} returns it
     * @throws IllegalArgumentException if a setting is invalid; the message names the key, its
     *     value and what is allowed
     */
    public static Config withRemoting(Config application) {
        if (!application.hasPath(HOST)) {
            return application;
        }
        HostSettings settings = new HostSettings(application);
        settings.deriveRemoting();
        return settings.result();
    }

    /** Returns the configuration with gossip and the store as the two settings say. */
    static Config withGossipAndStore(Config application) {
        if (!application.hasPath(HOST)) {
            return application; // a configuration without reference.conf
        }
        HostSettings settings = new HostSettings(application);
        settings.deriveGossipAndStore();
        return settings.result();
    }

    /** Returns whether the value is from a file of defaults, and so not of the application. */
    static boolean isDefault(Config application, String key) {
        if (!application.hasPath(key)) {
            return false;
        }
        ConfigOrigin origin = application.getValue(key).origin();
        String file = origin.resource() == null ? origin.description() : origin.resource();
        return file.matches("(?s)/?(reference|murmuration-artery(-tls)?)\\.conf\\b.*");
    }

    private void deriveGossipAndStore() {
        if (read.onOff("insecure")) {
            derive(GOSSIP + "insecure", true);
            derive(STORE + "insecure", true);
        }
        String host = host();
        if (host.isEmpty()) {
            return;
        }
        for (String part : new String[] {GOSSIP, STORE}) {
            if (derive(part + "bind.host", host) && Address.isWildcard(host)) {
                derive(part + "advertise.host", reachedAt(host));
            }
        }
    }

    private void deriveRemoting() {
        String host = host();
        if (host.isEmpty() || SettingsReader.of(application).is("akka.actor.provider", "local")) {
            return;
        }
        if (keys() != null && isDefault(application, ARTERY + "transport")) {
            derive(ARTERY + "transport", TLS);
        }
        if (keys() != null && text(ARTERY + "transport").equals(TLS) && !hasOwnTls()) {
            derive(ENGINE, KeysEngineProvider.class.getName());
        }
        boolean encrypted =
                text(ARTERY + "transport").equals(TLS) && text(ENGINE).equals(KeysEngineProvider.class.getName());
        if (!encrypted && !read.onOff("insecure") && !Address.isLoopback(host)) {
            // Akka's own default is an address that other machines reach.
            derive(ARTERY + "canonical.hostname", "127.0.0.1");
        } else if (derive(ARTERY + "canonical.hostname", inUri(reachedAt(host))) && Address.isWildcard(host)) {
            derive(ARTERY + "bind.hostname", host);
        }
    }

    /** Returns whether the application has given Akka a key store for its TLS. */
    private boolean hasOwnTls() {
        return !isDefault(application, ARTERY + "ssl.config-ssl-engine.key-store");
    }

    /** Returns {@code murmuration.host} without brackets; empty if it is not set. */
    private String host() {
        String host = read.text("host").replaceFirst("^\\[(.*)]$", "$1");
        if (host.isEmpty()) {
            return host;
        }
        if (!isHost(host)) {
            throw read.bad("host", "an IP address, or a name of letters, digits, hyphens and dots, without a port");
        }
        boolean allowed = Address.isLoopback(host)
                || keys() != null
                || read.onOff("insecure")
                || !isDefault(application, GOSSIP + "insecure")
                || !isDefault(application, GOSSIP + "bind.host");
        if (!allowed) {
            throw new IllegalArgumentException(HOST + " = '" + host + "': is reachable from other machines, and nothing"
                    + " is encrypted: set " + SecuritySettings.ROOT + ".keys, or " + INSECURE + " = on if the network"
                    + " is trusted");
        }
        return host;
    }

    /** Akka reads the addresses of actors as URIs, whose rules for hosts are the strictest. */
    private static boolean isHost(String host) {
        try {
            return host.length() <= Address.MAX_HOST_LENGTH
                    && inUri(host).equals(new URI("akka://" + inUri(host) + ":1").getHost());
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static String inUri(String host) {
        return host.indexOf(':') < 0 ? host : "[" + host + "]";
    }

    /** Returns the host at which others reach a node that listens at {@code host}. */
    private String reachedAt(String host) {
        if (!Address.isWildcard(host)) {
            return host;
        }
        String advertised = SettingsReader.of(application).text(GOSSIP + "advertise.host");
        String bound = SettingsReader.of(application).text(GOSSIP + "bind.host");
        LiveKeys keys = keys();
        String certified = keys == null ? "" : keys.current().keys().address();
        if (!advertised.isEmpty()) {
            return advertised;
        } else if (!isDefault(application, GOSSIP + "bind.host") && !Address.isWildcard(bound)) {
            return bound;
        } else if (!certified.isEmpty()) {
            return Address.parse(certified).host();
        }
        throw new IllegalArgumentException(HOST + " = '" + host + "': is a wildcard address: set it, or " + GOSSIP
                + "advertise.host, to the address at which others reach this node");
    }

    private @Nullable LiveKeys keys() {
        return SecuritySettings.from(application).keys();
    }

    /** Sets a key unless the application has set it, and returns whether it did. */
    private boolean derive(String key, Object value) {
        boolean free = isDefault(application, key);
        if (free) {
            derived.put(key, value);
        }
        return free;
    }

    private String text(String key) {
        return String.valueOf(
                derived.getOrDefault(key, SettingsReader.of(application).text(key)));
    }

    private Config result() {
        return derived.isEmpty()
                ? application
                : ConfigFactory.parseMap(derived, HOST + " and " + INSECURE).withFallback(application);
    }
}
