package io.murmuration.membership;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The settings of membership that its protocol does not need. {@code reference.conf} explains them.
 *
 * @param crashPort {@link #OFF}, or a port; 0 for any free one
 */
record ChannelSettings(Duration readyTimeout, int crashPort) {

    static final int OFF = -1;

    private static final String TRANSIENT = "murmuration.consensus.transient";

    static ChannelSettings of(ActorSystem<?> system) {
        return from(system.settings().config());
    }

    static ChannelSettings from(Config application) {
        String root = MembershipSettings.ROOT;
        SettingsReader read = new SettingsReader(root, SettingsReader.block(application, root));
        Duration timeout = read.duration("shared-state.ready-timeout");
        if (timeout.isNegative()) {
            throw read.bad("shared-state.ready-timeout", "0 s or more");
        }
        boolean isTransient = SettingsReader.of(application).isOn(TRANSIENT);
        int port = read.parsed("crash-port", "auto, on, off, or a port from 0 to 65535", text -> switch (text) {
            case "auto" -> isTransient ? 0 : OFF;
            case "on", "true", "yes" -> 0;
            case "off", "false", "no" -> OFF;
            default -> port(text);
        });
        return new ChannelSettings(timeout, port);
    }

    private static int port(String text) {
        int port = Integer.parseInt(text);
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException(text);
        }
        return port;
    }
}
