package io.murmuration.consensus;

/**
 * Decides what a command does to a durable entity. See {@link EntityType#durable}.
 *
 * <p>It must have no effects but the one that it returns, since it runs again for a command if the
 * stored state turns out to be another one. If it throws, nothing changes.
 *
 * @param <M> the commands
 * @param <S> the state
 */
@FunctionalInterface
public interface DurableHandler<M, S> {

    /**
     * Returns the effect. The state is a copy: a change counts only through {@link Effect#save}.
     */
    Effect handle(EntityContext entity, S state, M command);
}
