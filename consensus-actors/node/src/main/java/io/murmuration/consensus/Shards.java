package io.murmuration.consensus;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.durable.EntityKeys;
import java.util.List;

/** Proxies of a worker's slots on this node. Thread-safe. */
public final class Shards<M> {

    private final int slots;
    private final List<ActorRef<Object>> proxies;

    @InternalApi
    public Shards(int slots, List<ActorRef<Object>> proxies) {
        this.slots = slots;
        this.proxies = List.copyOf(proxies);
    }

    public int slots() {
        return slots;
    }

    /** Returns the slot of a key. It is the same on every node. */
    public int slotOf(String key) {
        return slotOf(Bytes.of(key), slots);
    }

    @InternalApi
    public static int slotOf(Bytes key, int slots) {
        return EntityKeys.slotOf(key, slots);
    }

    /** Returns the proxy of a key's slot. */
    public ActorRef<M> at(String key) {
        return slot(slotOf(key));
    }

    /**
     * Returns the proxy of a slot.
     *
     * @param slot from 0
     */
    public ActorRef<M> slot(int slot) {
        return proxies.get(slot).unsafeUpcast();
    }
}
