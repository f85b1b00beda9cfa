package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.Leadership;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts the runs of one worker on this node, and knows under which leadership each is.
 * Thread-safe.
 */
final class WorkerRuns {

    private final String worker;
    private final Map<ActorPath, Function<String, @Nullable Leadership>> parents = new HashMap<>();
    private int running;
    private long restarts;

    WorkerRuns(String worker) {
        this.worker = worker;
    }

    /** @param again whether the former run has ended by itself */
    synchronized void started(boolean again) {
        running++;
        restarts += again ? 1 : 0;
    }

    /**
     * Adds an actor whose children are runs or entities, with the leadership of each by its name.
     */
    synchronized void parent(ActorPath path, Function<String, @Nullable Leadership> leaderships) {
        parents.put(path, leaderships);
    }

    /** Returns the leadership of the run that is this actor, or is above it; null if none is. */
    synchronized @Nullable Leadership leadershipAbove(ActorPath actor) {
        for (ActorPath path = actor; !path.equals(path.root()); path = path.parent()) {
            var leaderships = parents.get(path.parent());
            if (leaderships != null) {
                return leaderships.apply(path.name());
            }
        }
        return null;
    }

    synchronized void ended() {
        running--;
    }

    synchronized CoordinationStats.Worker stats() {
        return new CoordinationStats.Worker(worker, running, restarts);
    }
}
