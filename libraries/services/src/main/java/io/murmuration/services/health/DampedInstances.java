package io.murmuration.services.health;

import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The instances of one owner that damping keeps out of rotation. That is right only while clients
 * have another instance, so their services are followed as long as one of them is held back.
 *
 * @param <T> an instance
 */
public final class DampedInstances<T> {

    private static final class Row<T> {
        final Set<T> held = new LinkedHashSet<>();

        /** False until the first view: nobody knows if there is another instance. */
        boolean isKnown;

        List<ServiceInstance> inRotation = List.of();
    }

    private final Map<String, Row<T>> byService = new LinkedHashMap<>();

    /** Adds an instance; returns whether its service must be followed from now on. */
    public boolean add(String service, T instance) {
        boolean first = !byService.containsKey(service);
        byService.computeIfAbsent(service, none -> new Row<>()).held.add(instance);
        return first;
    }

    /** Removes an instance; returns whether its service need not be followed any longer. */
    public boolean remove(String service, T instance) {
        Row<T> row = byService.get(service);
        if (row == null || !row.held.remove(instance) || !row.held.isEmpty()) {
            return false;
        }
        byService.remove(service);
        return true;
    }

    /** Takes what is in rotation now; returns the instances of the service that are held back. */
    public List<T> update(ServiceView view) {
        Row<T> row = byService.get(view.service());
        if (row == null) {
            return List.of();
        }
        row.isKnown = true;
        row.inRotation = view.instances();
        return List.copyOf(row.held);
    }

    /** Returns whether clients have no other instance than this one, as far as is known. */
    public boolean isNeeded(String service, String id) {
        Row<T> row = byService.get(service);
        return row != null && row.isKnown && isNeeded(row.inRotation, id);
    }

    /** Returns whether these instances in rotation contain no other than this one. */
    public static boolean isNeeded(List<ServiceInstance> inRotation, String id) {
        return inRotation.isEmpty()
                || (inRotation.size() == 1 && inRotation.get(0).id().equals(id));
    }
}
