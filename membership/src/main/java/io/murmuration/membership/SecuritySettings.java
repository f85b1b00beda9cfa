package io.murmuration.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.member.Address;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of this node, for all its connections. {@code reference.conf} explains each value.
 *
 * @param keys null if nothing is encrypted
 * @param acceptOpen whether nodes without keys may take part, while a cluster goes over to keys
 */
public record SecuritySettings(@Nullable LiveKeys keys, boolean acceptOpen) {

    /** The configuration path of the settings. */
    public static final String ROOT = "murmuration.security";

    private static final SortedSet<String> KNOWN = SettingsReader.keys("keys", "accept-open");
    private static final String MEMBERSHIP = MembershipSettings.ROOT + ".";
    private static final String CONSENSUS = "murmuration.consensus.";

    /**
     * Reads the settings from an application's configuration, and the keys that they name.
     *
     * @throws IllegalArgumentException if a value is invalid, or the keys cannot be used; the
     *     message says what to do
     */
    public static SecuritySettings from(Config application) {
        if (!application.hasPath(ROOT)) {
            return new SecuritySettings(null, false); // a configuration without reference.conf
        }
        SettingsReader read = new SettingsReader(ROOT, application.getConfig(ROOT));
        read.refuseUnknown(KNOWN);
        String where = read.text("keys");
        boolean acceptOpen = read.onOff("accept-open");
        if (where.isEmpty()) {
            if (acceptOpen) {
                throw read.bad("accept-open", "off without keys: then all connections are open");
            }
            return new SecuritySettings(null, false);
        }
        return new SecuritySettings(LiveKeys.at(Path.of(where)), acceptOpen);
    }

    /**
     * Returns the configuration with what the keys say of this node: its cluster, name, address and
     * seeds. A setting that the application has made itself stays, and so does what follows from
     * {@code murmuration.host} and {@code murmuration.insecure} for gossip and the store.
     *
     * @throws IllegalArgumentException if the application names another cluster or node than the
     *     certificate
     */
    public static Config complete(Config application) {
        return withKeys(HostSettings.withGossipAndStore(application));
    }

    private static Config withKeys(Config application) {
        LiveKeys live = from(application).keys();
        if (live == null) {
            return application;
        }
        Keys keys = live.current().keys();
        Subject subject = keys.subject();
        Map<String, Object> told = new TreeMap<>();
        add(application, told, MEMBERSHIP + "cluster-name", subject.cluster());
        if (subject.kind() == Subject.Kind.NODE) {
            add(application, told, MEMBERSHIP + "name", subject.name());
        }
        if (!keys.seeds().isEmpty()) {
            add(application, told, MEMBERSHIP + "seeds", keys.seeds());
        }
        if (!keys.address().isEmpty()) {
            Address address = Address.parse(keys.address());
            add(application, told, MEMBERSHIP + "bind.host", address.host());
            add(application, told, MEMBERSHIP + "bind.port", address.port());
            add(application, told, CONSENSUS + "bind.host", address.host());
        }
        Config complete = ConfigFactory.parseMap(told, "the keys of " + subject).withFallback(application);
        refuseOther(complete, "cluster-name", subject.cluster());
        if (subject.kind() == Subject.Kind.NODE) {
            refuseOther(complete, "name", subject.name());
        }
        return complete;
    }

    private static void add(Config application, Map<String, Object> told, String key, Object value) {
        if (HostSettings.isDefault(application, key)) {
            told.put(key, value);
        }
    }

    private static void refuseOther(Config complete, String key, String certified) {
        String given = SettingsReader.of(complete).text(MEMBERSHIP + key);
        if (!given.equals(certified)) {
            throw new IllegalArgumentException(MEMBERSHIP + key + " = '" + given + "': the certificate names "
                    + certified + ": leave the setting out, or use the keys of " + given);
        }
    }
}
