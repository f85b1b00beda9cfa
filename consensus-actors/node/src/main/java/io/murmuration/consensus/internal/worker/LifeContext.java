package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.entity.Entity;
import java.util.concurrent.CompletionStage;

/** The part of an entity's context that is the same for durable entities and for others. */
interface LifeContext extends EntityContext {

    SlotRun run();

    Entity<EntityMessage, ActorRef<Object>> entity();

    @Override
    default String id() {
        return entity().id();
    }

    @Override
    default long token() {
        return run().leadership.epoch();
    }

    @Override
    default boolean isValid() {
        return run().leadership.isValid();
    }

    @Override
    default Compare guard() {
        return run().leadership.guard();
    }

    @Override
    default void passivate() {
        run().region.passivate(run(), entity(), this);
    }

    @Override
    default CompletionStage<Void> keepAlive() {
        return run().keepAlive(this);
    }
}
