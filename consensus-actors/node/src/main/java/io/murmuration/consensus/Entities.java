package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.internal.worker.EntitySender;

/** The entities of one type, wherever they run. See {@link Coordination#entities}. Thread-safe. */
public final class Entities<M> {

    private final EntitySender<M> sender;

    @InternalApi
    public Entities(EntitySender<M> sender) {
        this.sender = sender;
    }

    /**
     * Returns the entity with this id. It starts with its first message.
     *
     * @throws IllegalArgumentException unless the id has 1 to 512 bytes in UTF-8
     */
    public EntityRef<M> entity(String id) {
        return new EntityRef<>(sender, id, slotOf(id));
    }

    /**
     * Returns the slot of an id. It is the same on every node, and in every release.
     *
     * @throws IllegalArgumentException unless the id has 1 to 512 bytes in UTF-8
     */
    public int slotOf(String id) {
        return sender.slotOf(id);
    }

    /** Returns what this node runs and has counted. */
    public EntityStats stats() {
        return sender.stats();
    }
}
