package io.murmuration.sites;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.membership.SettingsReader;
import io.murmuration.services.Services;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.services.internal.SiteCopies;
import io.murmuration.sites.internal.LinkSettings;
import io.murmuration.sites.internal.Links;
import io.murmuration.sites.internal.Unlinking;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The linked sites: other clusters, of whose services and keys this one keeps a copy. There is one
 * instance for each actor system; it starts the links that {@code murmuration.sites} names. Every
 * node and client can read the copies, also without these settings. {@link Services#site} has their
 * services. Thread-safe; no method blocks, and none waits for a link.
 */
public final class Sites implements Extension {

    private final ActorSystem<?> system;

    private Sites(ActorSystem<?> system) {
        this.system = system;
        Config settings = system.settings().config();
        if (!SettingsReader.block(settings, "murmuration.sites").root().isEmpty()) {
            Links.start(system, LinkSettings.from(settings));
        }
        Unlinking.start(system);
        OwnLinks own = OwnLinks.of(system);
        ServingNode.get(system).checkReadsWith((kv, range, mode) -> SiteCopies.requireCopied(kv, range, mode, own));
    }

    /**
     * Returns the sites of {@code system}.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown; the message names the
     *     key, its value and what is allowed
     */
    public static Sites get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Reads how the copy of each site stands, in the order of their names. */
    public CompletionStage<List<SiteStatus>> status() {
        return PagedRead.read(Coordination.get(system).kv(), SiteState.ALL).thenApply(read -> {
            long now = Links.wallMillis(system).getAsLong();
            return read.entries().stream()
                    .map(SiteState::decode)
                    .map(each -> new SiteStatus(
                            each.site(), each.age(now), each.isFresh(now), each.node(), each.explanation()))
                    .toList();
        });
    }

    /**
     * Returns the copied keys of a site.
     *
     * @throws IllegalArgumentException if no site can have this name
     */
    public SiteKv kv(String site) {
        return new SiteKv(Coordination.get(system).kv(), SiteKeys.checkedName(site), OwnLinks.of(system));
    }

    /** The id of the extension, which Akka loads when an actor system starts. */
    @InternalApi
    public static final class Id extends ExtensionId<Sites> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public Sites createExtension(ActorSystem<?> system) {
            return new Sites(system);
        }
    }
}
