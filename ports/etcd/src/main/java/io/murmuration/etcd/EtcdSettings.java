package io.murmuration.etcd;

import com.typesafe.config.Config;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import java.time.Duration;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of the port. {@code reference.conf} explains each value.
 *
 * @param insecure whether the port may be reachable from other machines
 */
record EtcdSettings(
        boolean enabled, String bindHost, int bindPort, String clientUrl, boolean insecure, Duration progressInterval) {

    static final String ROOT = "murmuration.etcd";

    private static final Pattern URL = Pattern.compile("https?://([\\w.-]{1,200}|\\[[0-9a-fA-F:.]{2,45}]):(\\d{1,5})");

    private static final SortedSet<String> KEYS =
            SettingsReader.keys("enabled", "bind.host", "bind.port", "client-url", "insecure", "progress-interval");

    EtcdSettings {
        if (bindPort < 0 || bindPort > 65_535) {
            throw new IllegalArgumentException("bind.port = " + bindPort + ": must be from 0 to 65535");
        }
        try {
            new Address(bindHost, 1);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "bind.host = '" + bindHost + "': must be a name or an IP address without a port", e);
        }
        if (!clientUrl.isEmpty() && !isReachable(clientUrl)) {
            throw new IllegalArgumentException(
                    "client-url = '" + clientUrl + "': must be empty, or like http://etcd.example.com:2379");
        }
        if (progressInterval.compareTo(Duration.ofMillis(100)) < 0) {
            throw new IllegalArgumentException(
                    "progress-interval = " + progressInterval.toMillis() + " ms: must be at least 100 ms");
        }
        if (!insecure && !Address.isLoopback(bindHost)) {
            throw new IllegalArgumentException("bind.host = '" + bindHost + "': is reachable from other machines, and "
                    + "any of them could change the store: give the cluster keys, or set insecure = on if the network "
                    + "is trusted");
        }
    }

    private static boolean isReachable(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches() || parts.group(1).matches("0\\.0\\.0\\.0|\\[[0:]+]")) {
            return false;
        }
        int port = Integer.parseInt(parts.group(2));
        return port > 0 && port <= 65_535;
    }

    static EtcdSettings from(Config application) {
        SettingsReader read = new SettingsReader(ROOT, SettingsReader.block(application, ROOT));
        read.refuseUnknown(KEYS);
        boolean secured = SecuritySettings.from(application).keys() != null;
        return read.made(() -> new EtcdSettings(
                read.onOff("enabled"),
                read.text("bind.host"),
                read.wholeNumber("bind.port"),
                read.text("client-url"),
                read.onOff("insecure") || secured,
                read.duration("progress-interval")));
    }
}
