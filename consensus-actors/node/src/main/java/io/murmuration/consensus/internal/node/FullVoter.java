package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The only voter of an application's group, whose log has run out of space. It can add no replica,
 * and no claim replaces it while the store works. So it gives its log up like an idle one, and runs
 * again when its disk has room. Only the node's actor uses it.
 */
final class FullVoter {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Each attempt reads the whole log. */
    private static final int LOOKS_UNTIL_GIVEN_AGAIN = 15;

    private final ReplicaHost host;
    private final ApplicationGroups groups;
    private final GroupLogs logs;
    private final Executor actor;
    private final HostedReplica voter;
    private boolean isGiven;

    /** With less room, the log would fill again at once, and take its offer back from the heir. */
    private volatile long stateBytes;

    FullVoter(ReplicaHost host, ApplicationGroups groups, GroupLogs logs, Executor actor, HostedReplica voter) {
        this.host = host;
        this.groups = groups;
        this.logs = logs;
        this.actor = actor;
        this.voter = voter;
    }

    /** A node on a volume is repaired and not replaced, and a lone instance has no heir. */
    static boolean givesWay(ReplicaHost host, HostedReplica each) {
        HostedReplica store = host.hosted(Coordination.STORE);
        return each.lacksSpace
                && each.isOnlyVoter()
                && host.isTransient()
                && (store == null || store.addresses.size() > 1);
    }

    void giveWay() {
        give().whenCompleteAsync(
                        (done, failure) -> {
                            host.news.groupWaits("group '" + voter.name + "' waits for its disk: free "
                                    + ((stateBytes >> 20) + 17) + " MiB there");
                            look(1);
                        },
                        actor);
    }

    private CompletionStage<Boolean> give() {
        return groups.stopAndGive(voter, bytes -> stateBytes = bytes)
                .whenComplete((isDone, failure) -> isGiven = failure == null && isDone);
    }

    private void look(int looks) {
        if (!groups.mayStart() || host.hosted(voter.name) != null) {
            return;
        }
        (isGiven || looks != 0 ? CompletableFuture.completedStage(isGiven) : give())
                .thenCompose(tried -> groups.withLog(
                        voter.name, () -> logs.directory().hasRoom(logs.settings(), voter.name, stateBytes)))
                .whenCompleteAsync(
                        (hasRoom, failure) -> {
                            if (failure == null && hasRoom) {
                                groups.run(Objects.requireNonNull(voter.replicated));
                            } else {
                                groups.after(PAUSE, () -> look((looks + 1) % LOOKS_UNTIL_GIVEN_AGAIN));
                            }
                        },
                        actor);
    }
}
