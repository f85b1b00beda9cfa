package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.internal.election.LeaderElector.RunInActor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the runs of one worker on this node, and knows under which leadership each is.
 * Thread-safe.
 */
final class WorkerRuns {

    /**
     * An actor whose children are runs or entities.
     *
     * @param leaderships of each child, by its name
     * @param halt stops each child after the message that it is handling; only the actor calls it
     */
    record Parent(ActorRef<Object> actor, Function<String, @Nullable Leadership> leaderships, Runnable halt) {}

    private final String worker;
    private final Map<ActorPath, Parent> parents = new LinkedHashMap<>();
    private final Set<ActorPath> creating = new HashSet<>();
    private final BusyThreads busy = new BusyThreads();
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

    synchronized void add(Parent parent) {
        parents.put(parent.actor().path(), parent);
    }

    /** Runs the application's factory in a parent that has no child at the moment. */
    <T> T create(ActorPath parent, Supplier<T> factory) {
        synchronized (this) {
            creating.add(parent);
        }
        try {
            return factory.get();
        } finally {
            synchronized (this) {
                creating.remove(parent);
            }
        }
    }

    BusyThreads busy() {
        return busy;
    }

    /** Stops all runs, and interrupts those that are in a message. They handle no further one. */
    void interrupt() {
        busy.halting();
        List<CompletableFuture<Void>> halts = new ArrayList<>();
        List<CompletableFuture<Void>> prompt = new ArrayList<>();
        synchronized (this) {
            for (Parent parent : parents.values()) {
                CompletableFuture<Void> halted = new CompletableFuture<>();
                halts.add(halted);
                if (!creating.contains(parent.actor().path())) {
                    prompt.add(halted);
                }
                parent.actor().tell(new RunInActor(() -> {
                    parent.halt().run();
                    halted.complete(null);
                }));
            }
        }
        // A parent that is in its factory may answer late, or never.
        interruptAfter(prompt);
        if (prompt.size() < halts.size()) {
            interruptAfter(halts);
        }
    }

    private void interruptAfter(List<CompletableFuture<Void>> halts) {
        CompletionStage<Void> all = CompletableFuture.allOf(halts.toArray(CompletableFuture<?>[]::new));
        all.thenRun(busy::interrupt);
    }

    /** Returns for how many runs a node that stops has to wait. */
    long awaited() {
        return Math.max(0, stats().running() - busy.endingThisNode());
    }

    /** Returns the leadership of the run that is this actor, or is above it; null if none is. */
    synchronized @Nullable Leadership leadershipAbove(ActorPath actor) {
        for (ActorPath path = actor; !path.equals(path.root()); path = path.parent()) {
            Parent parent = parents.get(path.parent());
            if (parent != null) {
                return parent.leaderships().apply(path.name());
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
