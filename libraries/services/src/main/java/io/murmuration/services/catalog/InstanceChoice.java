package io.murmuration.services.catalog;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.membership.rendezvous.Rendezvous;
import io.murmuration.services.api.ServiceInstance;
import java.util.List;

/** Which of several instances a client uses next. The lists are not empty. */
public final class InstanceChoice {

    private InstanceChoice() {}

    /** Returns the instance whose turn it is. */
    public static ServiceInstance ofTurn(List<ServiceInstance> instances, int turn) {
        return instances.get(Math.floorMod(turn, instances.size()));
    }

    /**
     * Returns the instance for a key by rendezvous hashing: the one with the highest hash of both.
     * It changes only if that instance goes, or one with a higher hash comes.
     *
     * @param hashes those of {@link #hash}, in the order of the instances
     */
    public static ServiceInstance ofKey(List<ServiceInstance> instances, long[] hashes, String key) {
        return instances.get(Rendezvous.choose(hashes, Bytes.of(key).fingerprint()));
    }

    /**
     * Returns the hash of an instance for {@link #ofKey}: the same in all processes and releases.
     */
    public static long hash(ServiceInstance instance) {
        return Bytes.of(instance.id()).fingerprint();
    }

    /** Returns the instances in a zone; if there are none, all. */
    public static List<ServiceInstance> near(List<ServiceInstance> instances, String zone) {
        List<ServiceInstance> near = instances.stream()
                .filter(instance -> !zone.isEmpty() && instance.zone().equals(zone))
                .toList();
        return near.isEmpty() ? instances : near;
    }
}
