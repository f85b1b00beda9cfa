package io.murmuration.etcd;

import com.typesafe.config.Config;
import io.murmuration.consensus.internal.port.PortAddress;
import io.murmuration.membership.SettingsReader;
import java.time.Duration;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of the port. {@code reference.conf} explains each value. */
record EtcdSettings(PortAddress address, String clientUrl, Duration progressInterval) {

    static final String ROOT = "murmuration.etcd";

    private static final Pattern URL = Pattern.compile("https?://([\\w.-]{1,200}|\\[[0-9a-fA-F:.]{2,45}]):(\\d{1,5})");

    private static final SortedSet<String> KEYS =
            SettingsReader.keys("enabled", "bind.host", "bind.port", "client-url", "insecure", "progress-interval");

    EtcdSettings {
        if (!clientUrl.isEmpty() && !isReachable(clientUrl)) {
            throw new IllegalArgumentException(
                    "client-url = '" + clientUrl + "': must be empty, or like http://etcd.example.com:2379");
        }
        if (progressInterval.compareTo(Duration.ofMillis(100)) < 0) {
            throw new IllegalArgumentException(
                    "progress-interval = " + progressInterval.toMillis() + " ms: must be at least 100 ms");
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
        PortAddress address = PortAddress.from(application, ROOT, "the store");
        return read.made(() -> new EtcdSettings(address, read.text("client-url"), read.duration("progress-interval")));
    }
}
