package io.murmuration.lease.internal;

import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import java.time.Duration;

/**
 * The settings below {@code murmuration.cluster-formation}.
 *
 * @param enabled whether this node keeps a record
 * @param recordOnly whether something else joins the cluster, such as Akka's seed nodes
 */
record FormationSettings(boolean enabled, boolean recordOnly, Duration foundingDelay) {

    static final String ROOT = "murmuration.cluster-formation";

    private static final String UNTRUSTED = "akka.remote.artery.untrusted-mode";
    private static final String RESOLVER = "akka.cluster.split-brain-resolver.";
    private static final String LEASE_CLASS = "io.murmuration.lease.MurmurationLease";
    private static final Duration LEAST_DELAY = Duration.ofSeconds(5);
    private static final Duration MOST_DELAY = Duration.ofDays(365);

    /** @throws IllegalArgumentException if a setting is unknown or invalid */
    static FormationSettings from(Config config) {
        SettingsReader reader = new SettingsReader(ROOT, SettingsReader.block(config, ROOT));
        reader.refuseUnknown(SettingsReader.keys("enabled", "record-only", "founding-delay"));
        Duration delay = reader.duration("founding-delay");
        if (delay.compareTo(LEAST_DELAY) < 0 || delay.compareTo(MOST_DELAY) > 0) {
            throw reader.bad("founding-delay", "5 s to 365 d");
        }
        boolean enabled = reader.onOff("enabled");
        boolean recordOnly = reader.onOff("record-only");
        if (enabled && SettingsReader.of(config).onOff(UNTRUSTED)) {
            throw new IllegalArgumentException(ROOT + " cannot work with " + UNTRUSTED
                    + " = on, which keeps nodes from joining:"
                    + " do not include murmuration-artery.conf, or set it to off");
        }
        if (!enabled) {
            boolean records = resolvesByLease(config);
            return new FormationSettings(records, records || recordOnly, delay);
        }
        return new FormationSettings(
                true, recordOnly || !config.getList("akka.cluster.seed-nodes").isEmpty(), delay);
    }

    /**
     * Such a node needs the records: if it misses that it was downed, it gets the lease later, and
     * goes on as a cluster of its own.
     */
    private static boolean resolvesByLease(Config config) {
        String lease = text(config, RESOLVER + "lease-majority.lease-implementation");
        return text(config, "akka.cluster.downing-provider-class").endsWith(".SplitBrainResolverProvider")
                && text(config, RESOLVER + "active-strategy").equals("lease-majority")
                && !lease.isEmpty()
                && text(config, lease + ".lease-class").equals(LEASE_CLASS)
                && !SettingsReader.of(config).onOff(UNTRUSTED);
    }

    private static String text(Config config, String key) {
        return config.hasPath(key) ? SettingsReader.of(config).text(key) : "";
    }
}
