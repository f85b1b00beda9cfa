package io.murmuration.lease.internal;

import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import java.time.Duration;

/**
 * The settings below {@code murmuration.cluster-formation}.
 *
 * @param recordOnly whether something else joins the cluster, such as Akka's seed nodes
 */
record FormationSettings(boolean enabled, boolean recordOnly, Duration foundingDelay) {

    static final String ROOT = "murmuration.cluster-formation";

    private static final String UNTRUSTED = "akka.remote.artery.untrusted-mode";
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
        return new FormationSettings(
                enabled,
                recordOnly
                        || (enabled
                                && !config.getList("akka.cluster.seed-nodes").isEmpty()),
                delay);
    }
}
