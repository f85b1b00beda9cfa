package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A candidate that may leave its election and come back. Only its owner uses it.
 */
final class SlotCandidate {

    private final Supplier<LeaderElector> electors;
    private final Executor owner;
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private LeaderElector elector;
    private boolean wanted;

    /** @param work must pass {@link LeaderElector.Work#left} on to {@link #left} */
    SlotCandidate(
            LeaderElector.Context context,
            WorkerSettings<?> settings,
            LeaderElector.Candidate candidate,
            LeaderElector.Work work,
            Executor owner) {
        this.owner = owner;
        electors = () -> new LeaderElector(
                context, settings.lifecycleSettings(context.sessions().ttl()), candidate, work, owner);
        elector = electors.get();
    }

    LeaderElector elector() {
        return elector;
    }

    /** Takes part in the election, from now on or again. */
    void begin() {
        wanted = true;
        if (elector.phase() == LeadershipLifecycle.Phase.LEFT) {
            elector = electors.get();
        }
        elector.begin();
    }

    void leave(String why, CompletableFuture<Void> left) {
        wanted = false;
        if (elector.phase() == LeadershipLifecycle.Phase.LEFT) {
            left.complete(null);
        } else {
            waiting.add(left);
            elector.leave(why);
        }
    }

    void left() {
        waiting.forEach(each -> each.complete(null));
        waiting.clear();
        owner.execute(() -> {
            if (wanted) {
                begin();
            }
        });
    }
}
