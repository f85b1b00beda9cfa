package io.murmuration.services.internal;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.health.HealthTracker;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An instance that this node has registered for itself. Its actor owns the mutable part. */
public final class OwnInstance {

    /**
     * What this node is called in the catalogue.
     *
     * @param node its name; empty if it is not a member
     * @param uid of its process; 0 if it is not a member
     * @param address at which others reach it; empty if it is not a member
     */
    record Identity(String node, long uid, String address, String zone) {}

    /**
     * An instance as its owner states it, who runs its checks itself.
     *
     * @param definition without checks; its service and id never change
     * @param details see {@link InstanceCodec.Stored}
     * @param shorten returns details for a full store: no longer than any others of this
     *     definition, and equally long for every health
     */
    public record Stated(
            ServiceDefinition definition, Health health, String reason, Bytes details, UnaryOperator<Bytes> shorten) {}

    final ServiceDefinition definition;
    final CompletableFuture<ServiceInstance> registered = new CompletableFuture<>();

    @Nullable
    HealthTracker tracker;

    @Nullable
    ServiceInstance instance;

    /** Why its own process keeps it out of rotation; empty if it does not. */
    String withheld;

    /** Null = the registry runs its checks. */
    @Nullable
    Stated stated;

    /** The size of the value that was last written under the present session; 0 = none. */
    int storedBytes;

    boolean ended;
    boolean spread;
    long plannedNanos;
    boolean planned;

    public OwnInstance(ServiceDefinition definition) {
        this(definition, "");
    }

    /** @param withheld why it begins out of rotation; empty if it does not */
    public OwnInstance(ServiceDefinition definition, String withheld) {
        this.definition = definition;
        this.withheld = withheld;
    }

    public OwnInstance(Stated stated) {
        this(stated.definition());
        this.stated = stated;
    }

    /** Returns what was registered. */
    public ServiceDefinition definition() {
        return definition;
    }

    /** Completed when the instance is in the catalogue for the first time. */
    public CompletableFuture<ServiceInstance> registered() {
        return registered;
    }

    /** Returns whether the program reports the health of the instance itself. */
    public boolean reports() {
        return definition.checks().stream().anyMatch(check -> check.kind() == Check.Kind.TTL);
    }

    /** Returns the instance with the health that the catalogue is to have. */
    ServiceInstance shown(ServiceInstance known, HealthTracker checks, Identity identity) {
        if (stated != null) {
            return instance(stated.definition(), identity, stated.health(), stated.reason());
        }
        return withheld.isEmpty()
                ? known.with(checks.health(), checks.reason())
                : known.with(Health.CRITICAL, withheld);
    }

    /** Returns the value of its key. */
    Bytes encode(ServiceInstance shown) {
        return InstanceCodec.encode(shown, stated == null ? Bytes.EMPTY : stated.details());
    }

    /** Returns a value without reason that needs no more room than a stored one; null if none. */
    @Nullable
    Bytes brief() {
        if (instance == null) {
            return null;
        }
        Bytes details = stated == null ? Bytes.EMPTY : stated.shorten().apply(stated.details());
        Bytes value = InstanceCodec.encode(instance.with(instance.health(), ""), details);
        return storedBytes == 0 || value.size() <= storedBytes ? value : null;
    }

    /** Returns the instance as this node writes it to the catalogue. */
    static ServiceInstance instance(ServiceDefinition definition, Identity identity, Health health, String reason) {
        String address = definition.address().isEmpty() ? identity.address() : definition.address();
        String owner = identity.node().isEmpty() ? address : identity.node();
        String id = owner + ":" + (definition.id().isEmpty() ? definition.port() : definition.id());
        Map<String, String> metadata = new TreeMap<>(definition.metadata());
        if (!identity.zone().isEmpty()) {
            metadata.putIfAbsent("zone", identity.zone());
        }
        return new ServiceInstance(
                definition.service(),
                id,
                address,
                definition.port(),
                metadata,
                identity.node(),
                identity.uid(),
                health,
                reason,
                "",
                definition.tags());
    }
}
