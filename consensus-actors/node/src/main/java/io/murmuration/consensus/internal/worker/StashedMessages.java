package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.scaladsl.ActorContext;
import io.murmuration.consensus.internal.worker.EntityMessage.Stored;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The reminders and stored messages that one life of an entity has put into a stash. Each stays in
 * the store until it has left the stash and was handled. Only the actor's thread uses this.
 */
final class StashedMessages {

    /**
     * A delivery fails after this time, since the entity may wait for a reminder or a message that
     * is behind it. The next delivery waits for the same element of the stash.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final CompletionStage<?> NO_WORK = CompletableFuture.completedStage(true);

    private static final class Waiting {
        final Stored message;
        final Stashes stashes;

        /** The message, or what the behavior has stashed in its place. */
        Object element;

        /** The elements that are certainly not in its place. */
        Set<Object> others;

        /** Completes with the work that confirms it. */
        final CompletableFuture<CompletionStage<?>> handled = new CompletableFuture<>();

        /** That of its last delivery. */
        CompletableFuture<CompletionStage<?>> delivery = handled;

        CompletionStage<?> work = NO_WORK;

        /** Whether the behavior has certainly got it from the stash. */
        boolean isUnstashed;

        /** Whether the behavior has gone on to another element since then. */
        boolean isPassed;

        Waiting(Stored message, Object element, Stashes stashes) {
            this.message = message;
            this.element = element;
            this.stashes = stashes;
            others = stashes.elements();
        }

        void unstashes(Object next) {
            if (isUnstashed && !isPassed) {
                findCopy();
                isPassed = isUnstashed;
            }
            if (next == element) {
                others = stashes.elements();
                isUnstashed = true;
                isPassed = false;
            }
        }

        /** Returns whether it is in a stash of this behavior, as itself or as another object. */
        boolean isStashed(ActorContext<?> actor, Behavior<?> now) {
            if (!stashes.have(element)) {
                if (isPassed) {
                    others.addAll(stashes.elements());
                }
                // It may have gone to another stash.
                stashes.follow(actor, now);
                findCopy();
            }
            others = stashes.elements();
            isUnstashed &= !others.contains(element);
            isPassed &= isUnstashed;
            return others.contains(element);
        }

        private void findCopy() {
            Object copy = stashes.have(element) ? element : stashes.lastBeside(others);
            if (copy != null) {
                element = copy;
                isUnstashed = false;
            }
        }
    }

    private final SlotRun run;
    private final List<Waiting> all = new ArrayList<>();
    private List<@Nullable Object> restarts;

    /** The message that was handled between two of its deliveries. The next one confirms it. */
    private @Nullable Waiting unconfirmed;

    StashedMessages(SlotRun run, Behavior<?> behavior) {
        this.run = run;
        restarts = AkkaStash.restartsOf(behavior);
    }

    boolean isEmpty() {
        return all.isEmpty() && unconfirmed == null;
    }

    /** Returns the work that confirms a message which has just been stashed. */
    CompletionStage<?> add(Stored message, Object element, Stashes stashes) {
        Waiting waiting = new Waiting(message, element, stashes);
        all.add(waiting);
        return await(waiting);
    }

    /** Does the same for one that an earlier delivery has left in a stash; null for another. */
    @Nullable
    CompletionStage<?> again(Stored message) {
        Waiting done = unconfirmed;
        if (done != null && !message.settlement().isOfReminder()) {
            unconfirmed = null;
            if (done.message.settlement().name().equals(message.settlement().name())) {
                return await(done);
            }
        }
        for (Waiting each : all) {
            if (each.message.settlement().name().equals(message.settlement().name())
                    && each.message.packed().manifest().equals(message.packed().manifest())
                    && Arrays.equals(
                            each.message.packed().bytes(), message.packed().bytes())) {
                return await(each);
            }
        }
        return null;
    }

    private CompletionStage<?> await(Waiting waiting) {
        CompletableFuture<CompletionStage<?>> delivery = waiting.handled.copy();
        waiting.delivery = delivery;
        run.region.timing().after(PATIENCE, () -> fail(delivery, "its entity has kept it in a stash"));
        return delivery.thenCompose(work -> work.thenApply(done -> true));
    }

    /** The behavior gets an element of a stash. */
    void unstashes(Object element) {
        all.forEach(each -> each.unstashes(AkkaStash.commandOf(element)));
    }

    /** The behavior has named work that confirms its message, which may be one from a stash. */
    void confirmAfter(CompletionStage<?> work) {
        for (Waiting each : all) {
            if (!each.stashes.have(each.element)) {
                each.work = each.work.thenCombine(work, (first, second) -> true);
            }
        }
    }

    /** The actor has returned from a message or a signal, and has this behavior now. */
    void returned(ActorContext<?> actor, Behavior<?> now) {
        List<@Nullable Object> before = restarts;
        restarts = AkkaStash.restartsOf(now);
        if (AkkaStash.hasRestarted(before, restarts)) {
            fail("a supervisor has restarted its entity before that had handled it from its stash");
        } else if (!AkkaStash.wouldTake(now)) {
            all.removeIf(each -> hasLeft(each, actor, now));
        }
    }

    private boolean hasLeft(Waiting waiting, ActorContext<?> actor, Behavior<?> now) {
        if (waiting.isStashed(actor, now)) {
            return false;
        } else if (Behavior.isAlive(now) || waiting.isUnstashed) {
            // The name of a reminder may be used again, so it does not identify one.
            if (waiting.delivery.isCompletedExceptionally()
                    && !waiting.message.settlement().isOfReminder()) {
                unconfirmed = waiting;
            }
            waiting.handled.complete(waiting.work);
            return true;
        }
        // Akka empties the stash of a behavior that stops.
        return false;
    }

    /** Lets all come again. */
    void fail(String why) {
        all.forEach(each -> fail(each.handled, why));
        all.clear();
    }

    private static void fail(CompletableFuture<?> delivery, String why) {
        delivery.completeExceptionally(new IllegalStateException(why));
    }
}
