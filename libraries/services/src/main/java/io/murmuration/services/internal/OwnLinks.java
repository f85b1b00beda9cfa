package io.murmuration.services.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.services.catalog.SiteScope;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the links in the settings of this node name. The store learns of an addition only when a
 * node with the new settings copies, and readers here must not take it for absent until then.
 * Thread-safe.
 */
public final class OwnLinks implements Extension {

    private static final ExtensionId<OwnLinks> ID = new ExtensionId<>() {
        @Override
        public OwnLinks createExtension(ActorSystem<?> system) {
            return new OwnLinks();
        }
    };

    private final Map<String, SiteScope> scopes = new ConcurrentHashMap<>();

    private OwnLinks() {}

    public static OwnLinks of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    public void add(String site, SiteScope scope) {
        scopes.put(site, scope);
    }

    /** Returns what the link to a site names; nothing if this node has none. */
    public SiteScope scopeOf(String site) {
        return scopes.getOrDefault(site, SiteScope.NOTHING);
    }

    Set<String> sites() {
        return scopes.keySet();
    }
}
