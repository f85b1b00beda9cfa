package io.murmuration.membership;

import akka.actor.typed.ActorSystem;
import io.murmuration.gossip.crdt.Replication;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until this node has a copy of the shared state, and says for what it waits. */
final class SharedReadiness {

    private static final Logger LOG = LoggerFactory.getLogger(SharedState.class);
    private static final Duration LOOK = Duration.ofMillis(50);
    private static final long FIRST_REPORT_NANOS = 3_000_000_000L;
    private static final long LONGEST_REPORT_NANOS = 60_000_000_000L;

    private final ActorSystem<?> system;
    private final PublishedView published;
    private final RunningChannel<Replication> channel;
    private final Duration timeout;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private long beganAt;
    private long reportAfterNanos = FIRST_REPORT_NANOS;

    SharedReadiness(Channels channels, RunningChannel<Replication> channel) {
        this.system = channels.system();
        this.published = channels.published();
        this.channel = channel;
        this.timeout = ChannelSettings.of(system).readyTimeout();
        this.beganAt = Surroundings.of(system).nowNanos();
    }

    CompletionStage<Void> start() {
        system.getWhenTerminated()
                .thenRun(() -> ready.completeExceptionally(new IllegalStateException("the actor system has ended")));
        look();
        return ready.minimalCompletionStage();
    }

    private void look() {
        long now = Surroundings.of(system).nowNanos();
        if (published.seeds() == PublishedView.Seeds.UNKNOWN) {
            beganAt = now; // JoinReminder and discovery say why the join has not begun.
        }
        if (channel.call(Replication::hasCopy)) {
            ready.complete(null);
        } else if (published.awaitsSeeds() && Duration.ofNanos(now - beganAt).compareTo(timeout) >= 0) {
            LOG.warn(
                    "shared state is taken for ready, and may be incomplete, since no seed has answered: waited={}"
                            + " setting=murmuration.membership.shared-state.ready-timeout",
                    timeout);
            ready.complete(null);
        } else {
            report(now - beganAt);
            system.scheduler().scheduleOnce(LOOK, this::look, OwnDispatcher.callbacks(system));
        }
    }

    private void report(long waitedNanos) {
        if (waitedNanos >= reportAfterNanos) {
            reportAfterNanos += Math.min(2 * reportAfterNanos, LONGEST_REPORT_NANOS);
            String what = published.awaitsSeeds()
                    ? "an answer of a seed, for at most " + timeout.toSeconds() + " s"
                    : channel.call(Replication::waitsFor);
            LOG.info("shared state is not ready: waits for={}", what);
        }
    }
}
