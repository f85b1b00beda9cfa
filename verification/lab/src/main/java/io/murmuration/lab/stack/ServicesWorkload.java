package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.health.Damping;
import io.murmuration.services.internal.OwnInstance;
import io.murmuration.services.internal.Registry;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client between two restarts that offers services, reports their health and ends them. The
 * product's {@link Registry} decides what is written.
 */
final class ServicesWorkload implements RecipeWorkload, Registry.Effects {

    private static final String SERVICE = "billing";
    private static final int PORTS = 4;
    private static final Duration TTL = Duration.ofMillis(300);

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private final Registry registry;

    /** The registered instances, by port, with the health that was reported last. */
    private final Map<Integer, Offer> offers = new TreeMap<>();

    private long wakes;

    private static final class Offer {
        final OwnInstance own;
        Health health = Health.CRITICAL;

        Offer(int port) {
            own = new OwnInstance(ServiceDefinition.of(SERVICE, port).with(Check.ttl(TTL)));
        }
    }

    ServicesWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("services/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload);
        registry = new Registry(
                new Registry.Settings(new Damping(Duration.ZERO, Duration.ZERO), 1, Duration.ofMillis(20)),
                this,
                random.nextLong(),
                nowNanos());
    }

    private long nowNanos() {
        return clientWorkload.client().localNanos();
    }

    @Override
    public void run() {
        if (!cluster.plan().has(StackPlan.Feature.SERVICES)) {
            return;
        }
        execute(() -> {
            int port = 1 + random.nextInt(PORTS);
            Offer offer = offers.get(port);
            if (offer == null && !cluster.workIsDone() && random.nextInt(4) == 0) {
                offer = new Offer(port);
                offers.put(port, offer);
                registry.register(offer.own, nowNanos());
            } else if (offer != null && !cluster.workIsDone() && random.nextInt(12) == 0) {
                offers.remove(port);
                registry.deregister(offer.own, new CompletableFuture<>());
            }
            // In the end all are in good health, and say so in time.
            for (Offer each : offers.values()) {
                if (cluster.isCalm() || random.nextInt(4) == 0) {
                    each.health = cluster.isCalm() || random.nextInt(3) > 0 ? Health.PASSING : Health.WARNING;
                    registry.report(each.own, each.health, "", nowNanos());
                }
            }
        });
    }

    /** Passes an input to the registry, and lets it do what is due, now and later. */
    private void execute(Runnable work) {
        work.run();
        registry.proceed(nowNanos(), cluster.plan().clients());
        long wait = registry.waitNanos(nowNanos());
        long wake = ++wakes;
        if (wait != Long.MAX_VALUE) {
            clientWorkload.client().later(Math.max(1, wait), () -> {
                if (wake == wakes) {
                    execute(() -> {});
                }
            });
        }
    }

    private void later(Runnable work) {
        clientWorkload.client().later(0, () -> execute(work));
    }

    @Override
    public void open() {
        session.open(
                300L + random.nextInt(1_200),
                () -> later(() -> {
                    if (session.id() == 0) {
                        registry.notOpened("no session", nowNanos());
                    } else {
                        StackClient client = clientWorkload.client();
                        registry.opened(session.id(), client.name(), client.life(), client.name(), nowNanos());
                    }
                }));
    }

    @Override
    public void check(OwnInstance own, int check) {
        throw new IllegalStateException("the programs report their health themselves");
    }

    @Override
    public void write(long under, Txn txn) {
        new CoreRequests(clientWorkload.lockRequests(), under)
                .send(
                        StoreCodec.encodeRecipe(txn),
                        StoreCodec::decodeTxnResult,
                        done -> execute(registry::written),
                        refused -> execute(() -> failed(under, refused)));
    }

    private void failed(long under, CoordinationException why) {
        registry.notWritten(under, why, nowNanos());
    }

    @Override
    public void healthChanged(ServiceInstance instance) {
        cluster.tally().add(Count.HEALTH_CHANGES);
    }

    @Override
    public void follow(String service) {
        throw new IllegalStateException("damping is off");
    }

    @Override
    public void unfollow(String service) {}

    @Override
    public void problem(String reason) {
        cluster.note(clientWorkload.client().name(), "cannot write its services: " + reason);
    }

    @Override
    public void lost(long ended) {
        if (session.lost(ended)) {
            later(() -> registry.lost(ended));
        }
    }

    @Override
    public @Nullable String inProgress() {
        for (Map.Entry<Integer, Offer> each : offers.entrySet()) {
            String id = clientWorkload.client().name() + ":" + each.getKey();
            Bytes key = InstanceCodec.key(SERVICE, id);
            Health seen = cluster.oracle().services().health(key);
            if (seen != each.getValue().health) {
                return id + " is " + each.getValue().health + " and " + (seen == null ? "missing" : seen)
                        + " in the catalogue";
            }
        }
        return null;
    }

    /** Says whether this client offers the service at this port. */
    boolean offers(String id) {
        int port = Integer.parseInt(id.substring(id.indexOf(':') + 1));
        return offers.containsKey(port);
    }
}
