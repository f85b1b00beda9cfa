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

    /**
     * A message may be stashed again as another object. Only an {@link UnstashGuard} tells which
     * element the behavior handles. Without it, each new element may be such a copy.
     */
    private static final class Waiting {
        final Stored message;
        final Stashes stashes;

        /** The elements that are the message, or may be. */
        final Set<Object> parts;

        /** The objects that are certainly no copies of it. */
        Set<Object> others;

        /** Completes with the work that confirms it. */
        final CompletableFuture<CompletionStage<?>> handled = new CompletableFuture<>();

        /** That of its last delivery. */
        CompletableFuture<CompletionStage<?>> delivery = handled;

        CompletionStage<?> work = NO_WORK;

        /** Whether a guard has passed a part on since the actor last returned. */
        boolean wasUnstashed;

        /** Whether that is the last element that a guard has passed on. */
        boolean isInHand;

        Waiting(Stored message, Set<Object> parts, Stashes stashes) {
            this.message = message;
            this.parts = parts;
            this.stashes = stashes;
            others = stashes.elements();
        }

        void unstashes(Object next) {
            if (isInHand) {
                addCopies();
            }
            isInHand = parts.remove(next);
            if (isInHand) {
                wasUnstashed = true;
                others.addAll(stashes.elements());
                others.remove(next);
            }
        }

        private void addCopies() {
            stashes.elements().stream().filter(each -> !others.contains(each)).forEach(parts::add);
        }

        boolean hasMoved() {
            return wasUnstashed || !stashes.elements().containsAll(parts);
        }

        /** Returns whether it was handled, and is in no stash of this behavior in any form. */
        boolean hasLeft(ActorContext<?> actor, Behavior<?> now) {
            if (hasMoved()) {
                Set<Object> there = stashes.elements();
                if (!isInHand && there.containsAll(parts)) {
                    others.addAll(there);
                }
                // It may have gone to another stash.
                stashes.follow(actor, now);
                there = stashes.elements();
                if (!Behavior.isAlive(now) && !there.containsAll(parts)) {
                    // Akka empties the stash of a behavior that stops.
                    return false;
                }
                addCopies();
                parts.retainAll(there);
            }
            others = stashes.elements();
            wasUnstashed = false;
            isInHand = false;
            return parts.isEmpty();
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
    CompletionStage<?> add(Stored message, Set<Object> parts, Stashes stashes) {
        Waiting waiting = new Waiting(message, parts, stashes);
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
        run.region
                .timing()
                .after(PATIENCE, () -> fail(delivery, "its entity has kept it, or what may be its copy, in a stash"));
        return delivery.thenCompose(work -> work.thenApply(done -> true));
    }

    /** The behavior gets a message that comes from no stash. */
    void receives(Object message) {
        all.forEach(each -> each.others.add(message));
    }

    /** The behavior gets an element of a stash. */
    void unstashes(Object element) {
        all.forEach(each -> each.unstashes(AkkaStash.commandOf(element)));
    }

    /** The behavior has named work that confirms its message, which may be one from a stash. */
    void confirmAfter(CompletionStage<?> work) {
        for (Waiting each : all) {
            if (each.hasMoved()) {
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
        if (!waiting.hasLeft(actor, now)) {
            return false;
        }
        // The name of a reminder may be used again, so it does not identify one.
        if (waiting.delivery.isCompletedExceptionally()
                && !waiting.message.settlement().isOfReminder()) {
            unconfirmed = waiting;
        }
        waiting.handled.complete(waiting.work);
        return true;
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
