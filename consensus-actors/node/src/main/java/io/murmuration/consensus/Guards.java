package io.murmuration.consensus;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.StashBuffer;
import io.murmuration.consensus.internal.worker.UnstashGuard;

/**
 * Checks for a worker, an entity, or a child of one at any depth. The session is checked before
 * each message in any case; these reach into a message. See also {@link Coordination#guardChild}.
 */
public final class Guards {

    private Guards() {}

    /**
     * Returns the leadership under which an actor runs. Its {@link Leadership#isValid} says whether
     * the actor may still act, and any thread may ask that.
     *
     * @throws IllegalStateException for an actor that belongs to no worker or entity
     */
    public static Leadership leadership(ActorContext<?> actor) {
        return Coordination.get(actor.getSystem())
                .workers
                .leadership(actor.getSelf().path());
    }

    /**
     * Does what {@link StashBuffer#unstashAll} does, but begins no message after the session may
     * have expired. The actor then stops, and the messages that are left are logged as dropped.
     *
     * <p>The messages are handled once you return the result. A persistent actor cannot return it,
     * and so handles them in this call. If they write, call it in the {@code thenRun} of a write,
     * after which they follow one by one.
     */
    public static <T> Behavior<T> unstashAll(StashBuffer<T> stash, Behavior<T> behavior) {
        return UnstashGuard.unstashAll(stash, behavior, Guards::leadership);
    }
}
