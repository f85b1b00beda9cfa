package io.murmuration.management.internal.http;

import io.murmuration.config.ConfigService;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.services.Services;
import io.murmuration.services.api.ServiceDefinition;
import java.util.concurrent.atomic.AtomicBoolean;

/** The streams of what changes in the store. */
final class WatchRoutes {

    private final StoreRequests store;
    private final ServiceFeeds feeds = new ServiceFeeds();

    WatchRoutes(StoreRequests store) {
        this.store = store;
    }

    static Route.EventsOfNode keys(ClusterStore watched, Parameters query) {
        WatchSpec spec = StoreRoutes.watch(query);
        return events -> watched.watch(spec, events::watched);
    }

    Route.EventsOfNode documents(ClusterStore watched, Parameters query) {
        ConfigRoutes.Watched wanted = ConfigRoutes.Watched.of(query);
        if (!wanted.prefix()) {
            ConfigValidation.checkName(wanted.name());
        }
        if (wanted.active()) {
            return events -> active(watched.configService(), wanted.name(), events);
        } else if (!wanted.prefix()) {
            return events -> watched.config().watch(wanted.name(), events::configured);
        }
        return events -> DocumentFeed.tell(
                watched, wanted.name(), (range, share) -> store.read(watched, range, share), store.share(), events);
    }

    Route.EventsOfNode services(ClusterStore watched, Parameters query) throws InterruptedException {
        String name = ServiceDefinition.checkedName(query.required("name"));
        query.refuseOthers();
        watched.requireRegistrations();
        Services services = watched.services();
        return events -> feeds.watch(services, name, events::served);
    }

    private static AutoCloseable active(ConfigService config, String name, EventStream events) {
        AtomicBoolean begun = new AtomicBoolean();
        return config.follow(name, now -> events.active(begun.getAndSet(true) ? "changed" : "current", now));
    }
}
