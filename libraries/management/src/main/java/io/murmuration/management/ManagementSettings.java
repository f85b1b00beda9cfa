package io.murmuration.management;

import com.typesafe.config.Config;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Pattern;

/**
 * The settings of the management endpoint. {@code reference.conf} explains each value.
 *
 * @param enabled whether the endpoint starts with the actor system
 * @param bindHost the local address at which it listens
 * @param bindPort its port; 0 for any free port
 * @param anyPort whether to use any free port if {@code bindPort} is taken
 * @param insecure whether the endpoint may be reachable from other machines
 * @param runDir the folder for the run file; empty for the usual one
 * @param console what the web console may do: {@code off}, {@code read} or {@code write}
 * @param origins where proxies show the endpoint, such as {@code https://ops.example}
 */
public record ManagementSettings(
        boolean enabled,
        String bindHost,
        int bindPort,
        boolean anyPort,
        boolean insecure,
        String runDir,
        String console,
        List<String> origins) {

    /** The configuration path of the settings. */
    public static final String ROOT = "murmuration.management";

    private static final Pattern ORIGIN = Pattern.compile("https?://[^/?#@\\s]+");

    private static final SortedSet<String> KEYS = SettingsReader.keys(
            "enabled", "bind.host", "bind.port", "any-port", "insecure", "run-dir", "console", "origins");

    /** Creates settings with a console that changes nothing. */
    public ManagementSettings(
            boolean enabled, String bindHost, int bindPort, boolean anyPort, boolean insecure, String runDir) {
        this(enabled, bindHost, bindPort, anyPort, insecure, runDir, "read", List.of());
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException naming the key
     */
    public ManagementSettings {
        if (bindPort < 0 || bindPort > 65_535) {
            throw new IllegalArgumentException("bind.port = " + bindPort + ": must be from 0 to 65535");
        }
        origins = List.copyOf(origins);
        for (String origin : origins) {
            if (!ORIGIN.matcher(origin).matches()) {
                throw new IllegalArgumentException("origins: '" + origin
                        + "': must be what the browser shows before the path, such as https://ops.example");
            }
        }
        if (!List.of("off", "read", "write").contains(console)) {
            throw new IllegalArgumentException("console = \"" + console + "\": must be off, read or write");
        }
        try {
            new Address(bindHost, 1);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "bind.host = '" + bindHost + "': must be a name or an IP address without a port", e);
        }
        if (!insecure && !Address.isLoopback(bindHost)) {
            throw new IllegalArgumentException("bind.host = '" + bindHost + "': is reachable from other machines, and "
                    + "any of them could make this node leave: set insecure = on if the network is trusted, or "
                    + "bind.host = 127.0.0.1");
        }
    }

    /**
     * Reads the settings from an application's configuration.
     *
     * @throws IllegalArgumentException naming the key, its value and what is allowed
     */
    public static ManagementSettings from(Config application) {
        SettingsReader read = new SettingsReader(ROOT, SettingsReader.block(application, ROOT));
        read.refuseUnknown(KEYS);
        boolean secured = SecuritySettings.from(application).keys() != null;
        return read.made(() -> new ManagementSettings(
                read.onOff("enabled"),
                read.text("bind.host"),
                read.wholeNumber("bind.port"),
                read.onOff("any-port"),
                read.onOff("insecure") || secured,
                read.text("run-dir"),
                read.is("console", "false") ? "off" : read.word("console"), // YAML reads off as false
                read.texts("origins")));
    }
}
