package io.murmuration.services;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.internal.CatalogCopy;
import io.murmuration.services.internal.CatalogView;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.services.internal.ServiceFeed;
import io.murmuration.services.internal.SiteCopies;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The services of a linked site, as this cluster's copy has them. No call waits for the link, and
 * the copy counts however old it is. The {@link ServiceInstance#node} of an instance ends with the
 * site, as in {@code alpha at west}. Thread-safe; fails as {@link Services} does.
 */
public final class SiteServices {

    private final Services services;
    private final Kv kv;
    private final String site;
    private final OwnLinks links;

    SiteServices(Services services, Kv kv, String site, OwnLinks links) {
        this.links = links;
        this.services = services;
        this.kv = kv;
        this.site = SiteKeys.checkedName(site);
    }

    /** Does what {@link #list} does, for the instances that are in rotation. */
    public CompletionStage<List<ServiceInstance>> find(String service) {
        return list(service)
                .thenApply(all -> all.stream().filter(ServiceInstance::isUsable).toList());
    }

    /**
     * Reads all instances of a service, sorted by id. Fails with {@code UNAVAILABLE} if the site is
     * not linked, or the service has not been copied yet.
     */
    public CompletionStage<List<ServiceInstance>> list(String service) {
        Bytes prefix = SiteKeys.copies(site).concat(InstanceCodec.prefix(ServiceDefinition.checkedName(service)));
        return SiteCopies.requireCopied(kv, site, SiteScope.Wanted.service(service), links)
                .thenCompose(copied -> PagedRead.read(kv, KeyRange.prefix(prefix)))
                .thenApply(read -> List.copyOf(Maintenance.joined(read.entries().stream()
                        .flatMap(entry -> CatalogCopy.decoded(site, entry).stream())
                        .toList())));
    }

    /** Does what {@link Services#watch} does. A site that is not linked has no instances. */
    public Services.Watching watch(String service, Consumer<ServiceView> listener) {
        ServiceFeed feed = new ServiceFeed(kv, service, view(service), listener);
        feed.start();
        return feed::close;
    }

    /** Does what {@link Services#balancer} does, with the instances of this site only. */
    public CompletionStage<Balancer> balancer(String service, Balancing balancing) {
        return services.balancer(service, balancing, view(service));
    }

    private Function<Runnable, CatalogView> view(String service) {
        String name = ServiceDefinition.checkedName(service);
        return changed -> new CatalogCopy(kv, site, name, services.members(), changed);
    }
}
