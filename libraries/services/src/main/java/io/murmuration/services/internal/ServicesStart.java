package io.murmuration.services.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import io.murmuration.services.Services;
import io.murmuration.services.ServicesSettings;

/**
 * Starts with the actor system what the settings ask for: the DNS server, and the instances that
 * they define. Else it does nothing.
 */
public final class ServicesStart implements Extension {

    private ServicesStart() {}

    /** The id of the extension, which Akka loads when an actor system starts. */
    public static final class Id extends ExtensionId<ServicesStart> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public ServicesStart createExtension(ActorSystem<?> system) {
            Config settings = system.settings().config().getConfig(ServicesSettings.ROOT);
            boolean dns = new SettingsReader(ServicesSettings.ROOT, settings).onOff("dns.enabled");
            if (dns || !settings.getObject("instances").isEmpty()) {
                Services services = Services.get(system);
                services.registerDefined();
                if (dns) {
                    services.startDns();
                }
            }
            return new ServicesStart();
        }
    }
}
