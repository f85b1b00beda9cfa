package io.murmuration.spring.cloud;

import io.murmuration.services.Services;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.internal.FailoverCopy;
import io.murmuration.spring.Announcer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The instances in rotation, from this node's copy of the catalogue, which begins with the first
 * question. Tells the application of changes. Thread-safe.
 */
final class Catalog implements AutoCloseable {

    /** The least time between two announcements, each of which looks at all instances. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ConfigurableApplicationContext context;
    private final Runnable clearCaches;
    private final FailoverCopy copy;
    private final AtomicBoolean started = new AtomicBoolean();
    private List<io.murmuration.services.api.ServiceInstance> announced = List.of();
    private long announcedChanges;
    private long heartbeats;

    /** @param clearCaches makes load balancers ask again */
    Catalog(Services services, ConfigurableApplicationContext context, Runnable clearCaches) {
        this.context = context;
        this.clearCaches = clearCaches;
        copy = services.copyWithFailover(new Announcer("murmuration-discovery", context, this::announce));
    }

    /**
     * Completed once the catalogue has been read; on the node's client thread if that is later.
     * Fails if no majority has answered by the deadline of a request, until one does.
     */
    CompletableFuture<?> ready() {
        if (!started.getAndSet(true)) {
            copy.start();
        }
        return copy.isComplete()
                ? CompletableFuture.completedFuture(copy)
                : copy.ready().toCompletableFuture().copy();
    }

    List<ServiceInstance> instances(String serviceId) {
        try {
            ServiceDefinition.checkedName(serviceId);
        } catch (IllegalArgumentException noSuchService) {
            return List.of();
        }
        // Applications register under the converted name, other programs under any.
        String service = copy.has(serviceId) ? serviceId : Instances.service(serviceId);
        return copy.inRotation(service).stream()
                .filter(Instances::hasPort)
                .map(Instances::forSpring)
                .toList();
    }

    List<String> services() {
        return copy.inRotation("").stream()
                .filter(Instances::hasPort)
                .map(instance -> instance.service())
                .distinct()
                .sorted()
                .toList();
    }

    private void announce() {
        clearCaches.run();
        LockSupport.parkNanos(PAUSE_NANOS);
        // A load balancer that asked just before the change has cached its answer by now.
        clearCaches.run();
        // A change that was undone counts, as a listener may have asked in between.
        long changes = copy.changes();
        // The death of a member changes the rotation without a change of the catalogue.
        var instances = copy.inRotation("");
        if ((changes != announcedChanges || !instances.equals(announced)) && !context.isClosed()) {
            announcedChanges = changes;
            announced = instances;
            context.publishEvent(new HeartbeatEvent(this, ++heartbeats));
        }
    }

    @Override
    public void close() {
        copy.close();
    }
}
