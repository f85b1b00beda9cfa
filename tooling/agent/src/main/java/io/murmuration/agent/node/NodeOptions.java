package io.murmuration.agent.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.membership.HostSettings;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of a node. Each overrides the membership setting of the same name; null
 * stands for an option that was not given.
 *
 * @param file the settings file, which overrides the defaults; the options override it
 * @param insecure whether unencrypted connections from other machines are allowed
 * @param keys the keys of the node; null if nothing is encrypted
 * @param consensusOptions the options of its part in consensus
 * @param host for gossip, the store and Akka's remoting, where nothing else names one
 */
public record NodeOptions(
        @Nullable String name,
        @Nullable String cluster,
        @Nullable HostPort bind,
        @Nullable HostPort advertise,
        List<String> seeds,
        Map<String, String> tags,
        @Nullable String profile,
        @Nullable String transport,
        boolean insecure,
        @Nullable Path file,
        @Nullable Path keys,
        ConsensusOptions consensusOptions,
        @Nullable String host,
        @Nullable String crashPort) {

    private static final String HOST = "murmuration.host";
    private static final String ROOT = "murmuration.membership.";
    private static final String CONSENSUS = "murmuration.consensus.";
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::");
    private static final String ARTERY_TLS = "murmuration-artery-tls.conf";

    public NodeOptions {
        seeds = List.copyOf(seeds);
    }

    /** Creates the options of a node without {@code --host} and {@code --crash-port}. */
    public NodeOptions(
            @Nullable String name,
            @Nullable String cluster,
            @Nullable HostPort bind,
            @Nullable HostPort advertise,
            List<String> seeds,
            Map<String, String> tags,
            @Nullable String profile,
            @Nullable String transport,
            boolean insecure,
            @Nullable Path file,
            @Nullable Path keys,
            ConsensusOptions consensusOptions) {
        this(
                name,
                cluster,
                bind,
                advertise,
                seeds,
                tags,
                profile,
                transport,
                insecure,
                file,
                keys,
                consensusOptions,
                null,
                null);
    }

    /** Creates the options of a node without keys. */
    public NodeOptions(
            @Nullable String name,
            @Nullable String cluster,
            @Nullable HostPort bind,
            @Nullable HostPort advertise,
            List<String> seeds,
            Map<String, String> tags,
            @Nullable String profile,
            @Nullable String transport,
            boolean insecure,
            @Nullable Path file,
            ConsensusOptions consensusOptions) {
        this(name, cluster, bind, advertise, seeds, tags, profile, transport, insecure, file, null, consensusOptions);
    }

    /**
     * Returns the whole configuration of the node's actor system.
     *
     * @throws com.typesafe.config.ConfigException with file and line, if the file is invalid
     */
    public Config config() {
        return config(ConfigFactory.empty(), ConfigFactory.empty());
    }

    /**
     * Returns what a settings file and the system properties say about consensus, without defaults.
     */
    public static Config consensusOf(@Nullable Path file) {
        Config user = file == null ? ConfigFactory.empty() : SettingsFile.read(file);
        Config given = ConfigFactory.defaultOverrides().withFallback(user);
        Config known =
                given.withFallback(ConfigFactory.defaultReferenceUnresolved()).resolve();
        Config said = ConfigFactory.empty();
        for (String key : List.of("role", "storage", "transient", "data-dir", "expect", "initial-members")) {
            said = isDefault(known, key) ? said : said.withValue(key, known.getValue(CONSENSUS + key));
        }
        return said;
    }

    /**
     * Returns the whole configuration with further options, and with defaults that the settings
     * file overrides.
     */
    Config config(Config further, Config defaults) {
        Map<String, Object> settings = new TreeMap<>();
        put(settings, "name", name);
        put(settings, "cluster-name", cluster);
        put(settings, "profile", profile);
        put(settings, "crash-port", crashPort);
        put(settings, "transport", transport);
        if (bind != null) {
            put(settings, "bind.host", bind.host());
            put(settings, "bind.port", bind.port());
        }
        if (advertise != null) {
            put(settings, "advertise.host", advertise.host());
            put(settings, "advertise.port", advertise.port());
        }
        if (!seeds.isEmpty()) {
            put(settings, "seeds", seeds);
        }
        if (host != null) {
            settings.put(HOST, host);
        }
        if (insecure) {
            settings.put("murmuration.insecure", true);
            put(settings, "insecure", true);
            settings.put("murmuration.consensus.insecure", true);
            settings.put("murmuration.management.insecure", true);
        }
        if (keys != null) {
            settings.put(SecuritySettings.ROOT + ".keys", keys.toString());
        }
        // The process starts its endpoint itself.
        settings.put("murmuration.management.enabled", false);
        consensusOptions.putInto(settings);
        Config options = ConfigFactory.parseMap(settings, "the command line").withFallback(further);
        Config user = file == null ? ConfigFactory.empty() : SettingsFile.read(file);
        Config given =
                ConfigFactory.defaultOverrides().withFallback(withTags(options)).withFallback(user);
        Config known =
                given.withFallback(ConfigFactory.defaultReferenceUnresolved()).resolve();
        Config told = SecuritySettings.complete(known);
        boolean secured = SecuritySettings.from(known).keys() != null;
        boolean hasHost = !SettingsReader.of(known).text(HOST).isEmpty();
        Config all = given.withFallback(hasHost ? ConfigFactory.empty() : arteryHosts(secured ? told : given))
                .withFallback(secured && !hasHost ? consensusHosts(known) : ConfigFactory.empty())
                .withFallback(secured ? ConfigFactory.parseResources(ARTERY_TLS) : ConfigFactory.empty())
                .withFallback(ConsensusOptions.smallInMemory(given))
                .withFallback(consensusOptions.backupDefaults(known))
                .withFallback(defaults)
                .withFallback(ConfigFactory.parseResources("io/murmuration/agent/node.conf"))
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve();
        return HostSettings.withRemoting(all);
    }

    private Config withTags(Config options) {
        if (tags.isEmpty()) {
            return options;
        }
        // Keys of tags may contain dots, at which a path would be split.
        Map<String, Object> values = new TreeMap<>(tags);
        return options.withValue(ROOT + "tags", com.typesafe.config.ConfigValueFactory.fromMap(values));
    }

    /** Returns the hosts of membership as defaults for Artery. */
    private static Config arteryHosts(Config given) {
        Map<String, Object> artery = new TreeMap<>();
        if (given.hasPath(ROOT + "bind.host")) {
            String host = SettingsReader.of(given).text(ROOT + "bind.host");
            artery.put("akka.remote.artery.bind.hostname", host);
            artery.put("akka.remote.artery.canonical.hostname", host);
        }
        if (given.hasPath(ROOT + "advertise.host")
                && !SettingsReader.of(given).text(ROOT + "advertise.host").isEmpty()) {
            artery.put(
                    "akka.remote.artery.canonical.hostname",
                    SettingsReader.of(given).text(ROOT + "advertise.host"));
        }
        return ConfigFactory.parseMap(artery, "the hosts of membership");
    }

    /**
     * Returns the hosts of {@code --bind} and {@code --advertise} as defaults for consensus. It
     * would listen at the address in the keys otherwise, which this machine may not have.
     */
    private Config consensusHosts(Config known) {
        Map<String, Object> hosts = new TreeMap<>();
        if (bind != null) {
            boolean free = isDefault(known, "bind.host");
            if (free) {
                hosts.put(CONSENSUS + "bind.host", bind.host());
            }
            boolean everywhere =
                    free || WILDCARDS.contains(SettingsReader.of(known).text(CONSENSUS + "bind.host"));
            if (advertise != null && everywhere && isDefault(known, "advertise.host")) {
                hosts.put(CONSENSUS + "advertise.host", advertise.host());
            }
        }
        return ConfigFactory.parseMap(hosts, "the hosts of membership");
    }

    private static boolean isDefault(Config known, String key) {
        return known.getValue(CONSENSUS + key).origin().description().startsWith("reference.conf");
    }

    private static void put(Map<String, Object> settings, String key, @Nullable Object value) {
        if (value != null) {
            settings.put(ROOT + key, value);
        }
    }
}
