package io.murmuration.services.internal;

import io.murmuration.services.api.ServiceInstance;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The instances that the usual name of a service stands for: those here, and while none of them is
 * in rotation, those of the first linked site that has some and whose copy is not too old.
 */
public final class FailoverCopy implements CatalogView {

    private final CatalogCopy here;
    private final SiteCopies sites;
    private final Function<String, List<String>> failover;
    private final boolean followsSites;

    /**
     * @param failover returns the sites of a service, in their order
     * @param followsSites false if no site is ever needed: none is read then
     */
    public FailoverCopy(
            CatalogCopy here, SiteCopies sites, Function<String, List<String>> failover, boolean followsSites) {
        this.here = here;
        this.sites = sites;
        this.failover = failover;
        this.followsSites = followsSites;
    }

    @Override
    public void start() {
        here.start();
        if (followsSites) {
            sites.start();
        }
    }

    @Override
    public CompletionStage<?> ready() {
        return followsSites ? here.ready().thenCompose(read -> sites.ready()) : here.ready();
    }

    @Override
    public boolean isComplete() {
        return here.isComplete() && (!followsSites || sites.isComplete());
    }

    /** Returns the instances of this site. */
    public CatalogCopy here() {
        return here;
    }

    /** Returns the linked sites. */
    public SiteCopies sites() {
        return sites;
    }

    @Override
    public int size() {
        return here.size() + sites.all().mapToInt(CatalogCopy::size).sum();
    }

    /** Returns a number that is another one after a change of the catalogue or of a copy. */
    public long changes() {
        return here.changes() + sites.all().mapToLong(CatalogCopy::changes).sum();
    }

    /** Returns whether a service has any instance, here or at one of its sites. */
    public boolean has(String service) {
        return here.has(service)
                || failover.apply(service).stream()
                        .anyMatch(site ->
                                sites.of(site).filter(copy -> copy.has(service)).isPresent());
    }

    /** Says whether a service fails over to a site that it has not been copied from yet. */
    public boolean awaits(String service) {
        return failover.apply(service).stream().anyMatch(site -> sites.awaits(site, service));
    }

    /** Returns the services whose names are these small letters, whatever their case. */
    public List<String> spellings(String small) {
        return Stream.concat(Stream.of(here), sites.all())
                .flatMap(copy -> copy.spellings(small).stream())
                .distinct()
                .filter(this::has)
                .toList();
    }

    @Override
    public List<ServiceInstance> inRotation(String service) {
        List<ServiceInstance> found = here.inRotation(service);
        if (!service.isEmpty()) {
            return found.isEmpty() ? elsewhere(service) : found;
        }
        Set<String> others = new TreeSet<>();
        sites.all().forEach(copy -> copy.inRotation("").forEach(instance -> others.add(instance.service())));
        found.forEach(instance -> others.remove(instance.service()));
        return Stream.concat(found.stream(), others.stream().flatMap(other -> elsewhere(other).stream()))
                .toList();
    }

    /** Returns the instances in rotation of services whose names differ in their case only. */
    public List<ServiceInstance> inRotation(List<String> spellings) {
        List<ServiceInstance> found = spellings.stream()
                .flatMap(name -> here.inRotation(name).stream())
                .toList();
        return found.isEmpty()
                ? spellings.stream().flatMap(name -> elsewhere(name).stream()).toList()
                : found;
    }

    private List<ServiceInstance> elsewhere(String service) {
        for (String site : failover.apply(service)) {
            List<ServiceInstance> found =
                    sites.fresh(site).map(copy -> copy.inRotation(service)).orElse(List.of());
            if (!found.isEmpty()) {
                return found;
            }
        }
        return List.of();
    }

    @Override
    public void close() {
        here.close();
        sites.close();
    }
}
