package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.scaladsl.ActorContext;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.internal.worker.EntityMessage.Stored;
import io.murmuration.consensus.internal.worker.UnstashGuard.Deferred;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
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

    private static final String RESTARTED =
            "a supervisor has restarted its entity before that had handled it from its stash";

    private static final String KEPT = "its entity has kept it, or what may be its copy, in a stash";
    private static final String BLOCKED = "its entity waits for its journal or its supervisor";

    private static final CompletionStage<?> NO_WORK = CompletableFuture.completedStage(true);

    /**
     * A behavior may stash a copy of the message that it handles. Akka's own unstashing passes no
     * guard, so each element that is new after it counts as such a copy.
     */
    private static final class Waiting {
        final Stored message;
        final Object opened;
        final Stashes stashes;

        /** Whether the stashes have had the same object for another message, as with a constant. */
        boolean hasTwin;

        /** The elements that are the message, or may be. */
        final Set<Object> parts = Stashes.byIdentity();

        /** The objects that are certainly no copies of it. */
        Set<Object> others = Stashes.byIdentity();

        /** The elements when the behavior last took it up. One more of a constant is a copy. */
        IdentityHashMap<Object, Integer> counts = new IdentityHashMap<>(0);

        /** Completes with the work that confirms it. */
        final CompletableFuture<CompletionStage<?>> handled = new CompletableFuture<>();

        /** That of its last delivery. */
        CompletableFuture<CompletionStage<?>> delivery = handled;

        CompletionStage<?> work = NO_WORK;

        Successors.@Nullable Successor successor;

        /** Whether the behavior handles a part at this moment. */
        boolean isInHand;

        /** Whether it has handled one since the actor last returned. */
        boolean wasInHand;

        /** Whether the handler of its last part has returned, with all that it has unstashed. */
        boolean hasReturned;

        /** Whether its first handler runs. Unstashing to {@code same} enters the actor again. */
        boolean isNew = true;

        /** Whether a restart may have left its stash behind. */
        boolean isInDoubt;

        /** Whether its stash has outlasted a restart, after which nothing may empty that. */
        boolean mayBeForgotten;

        /** Whether the journal of its entity has failed since it came. */
        boolean isExcused;

        /** The same since its last delivery has ended. A timer reads this. */
        final AtomicBoolean hasMetOutage = new AtomicBoolean();

        /** Whether it was in a stash, and not on its way out, when the actor last returned. */
        volatile boolean isKept;

        Waiting(Stored message, Object opened, Stashes stashes) {
            this.message = message;
            this.opened = opened;
            this.stashes = stashes;
            hasTwin = stashes.count(opened) > 0;
            parts.add(opened);
        }

        /** @param waits whether the element only goes into a stash within Akka */
        void takes(Object next, boolean waits) {
            if (isInHand) {
                addOwnCopies();
                // It has left its stash already.
                addIfCopy(next);
            }
            isInHand = !waits && parts.remove(next);
            if (isInHand) {
                resume();
                others.remove(next);
            } else if (!parts.contains(next)) {
                others.add(next);
            }
        }

        void fail(String why) {
            if (successor != null) {
                successor.drop();
            }
            handled.completeExceptionally(isExcused ? new Postponed(why, isKept) : new IllegalStateException(why));
        }

        /** It comes again, and later messages would pass it. What may be another has to stay. */
        void withdraw() {
            if (!hasTwin && parts.contains(opened) && stashes.count(opened) == 1) {
                stashes.remove(opened);
            }
        }

        void resume() {
            isInHand = true;
            wasInHand = true;
            hasReturned = false;
            noteOthers();
        }

        void noteOthers() {
            counts = stashes.counts();
            others.addAll(counts.keySet());
        }

        void took(Behavior<?> now, boolean isAnother) {
            // A behavior that stays the same may have made a stash, too.
            if (isAnother || isInHand) {
                stashes.follow(now);
            }
            if (isInHand) {
                addOwnCopies();
                hasTwin |= stashes.count(opened) > 1;
            }
            isInHand = false;
        }

        void addCopies() {
            stashes.elements().forEach(this::addIfCopy);
        }

        /** Since {@link #noteOthers}, the behavior has handled nothing else. */
        void addOwnCopies() {
            stashes.counts().forEach((element, count) -> {
                if (!others.contains(element) || count > counts.getOrDefault(element, 0)) {
                    parts.add(element);
                }
            });
        }

        private void addIfCopy(Object element) {
            if (!others.contains(element)) {
                parts.add(element);
            }
        }

        boolean hasMoved() {
            return wasInHand || isMissing();
        }

        boolean isMissing() {
            return !stashes.elements().containsAll(parts);
        }

        /** Returns whether it was handled, and is in no stash of this behavior in any form. */
        boolean hasLeft(Behavior<?> now) {
            Set<Object> there = stashes.elements();
            if (isInHand || !there.containsAll(parts)) {
                // It may have gone to another stash.
                stashes.follow(now);
                there = stashes.elements();
                if (!Behavior.isAlive(now) && !there.containsAll(parts)) {
                    // Akka empties the stash of a behavior that stops.
                    return false;
                }
                addCopies();
                parts.retainAll(there);
            }
            hasTwin |= stashes.count(opened) > 1;
            others = there;
            isInHand = false;
            wasInHand = false;
            return parts.isEmpty();
        }
    }

    /** Ends a delivery without counting against its message. */
    static final class Postponed extends RuntimeException {
        private static final long serialVersionUID = 1;

        final Ending.Kind kind;

        Postponed(String why, boolean letsRemindersPass) {
            super(why);
            kind = letsRemindersPass ? Ending.Kind.STASHED : Ending.Kind.POSTPONED;
        }
    }

    private final SlotRun run;
    private final List<Waiting> all = new ArrayList<>();
    private Map<Object, List<@Nullable Object>> restarts;

    /** The message that was handled between two of its deliveries. The next one confirms it. */
    private @Nullable Waiting unconfirmed;

    /** The unstashed elements that Akka would only have stashed again, out of a guard's sight. */
    private final List<Deferred> deferred = new ArrayList<>();

    /** Those of the actor's current message, which go before the others. */
    private int newlyDeferred;

    private @Nullable Stored inHand;

    /** Whether an exception has hidden what the behavior handles, until the actor returns. */
    private boolean isUnsure;

    /**
     * A persistent actor goes on with the last message that it took once that one's write ends.
     * Equal constants are all taken at once.
     */
    private List<Waiting> lastTaken = List.of();

    /** Those while the actor runs what follows their write, which may stash them. */
    private List<Waiting> written = List.of();

    /** Since when the actor can take no message; null if it can. A timer reads this. */
    private volatile @Nullable Long blockedNanos;

    StashedMessages(SlotRun run, Behavior<?> behavior) {
        this.run = run;
        restarts = AkkaStash.restartsOf(behavior);
    }

    boolean isEmpty() {
        return all.isEmpty() && unconfirmed == null && deferred.isEmpty();
    }

    /** The actor begins a message or a signal of its mailbox. */
    void begins() {
        newlyDeferred = 0;
    }

    void defer(Deferred element) {
        deferred.add(newlyDeferred++, element);
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    Deferred nextDeferred() {
        return deferred.removeFirst();
    }

    int countWaiting() {
        return (int) all.stream().filter(each -> !each.parts.isEmpty()).count();
    }

    int countDeferred() {
        return deferred.size();
    }

    /** Drops all whose guard has gone with that of this one, and returns how many they are. */
    int dropWith(Deferred first) {
        List<Deferred> gone = new ArrayList<>(List.of(first));
        deferred.stream()
                .filter(each -> Objects.equals(each.guard, first.guard))
                .forEach(gone::add);
        deferred.removeIf(each -> Objects.equals(each.guard, first.guard));
        failEach(waiting -> gone.stream().anyMatch(each -> waiting.parts.contains(each.element)), RESTARTED);
        return gone.size();
    }

    /**
     * Follows a message that the behavior gets next.
     *
     * @return afterwards gives the work that confirms the message; null unless it was stashed
     */
    Supplier<@Nullable CompletionStage<?>> follow(
            Stored message, Object opened, ActorContext<?> actor, Behavior<?> before) {
        Waiting waiting = new Waiting(message, opened, new Stashes(actor, before, deferred));
        all.add(waiting);
        return () -> {
            waiting.isNew = false;
            if (waiting.parts.isEmpty() && !waiting.handled.isCompletedExceptionally()) {
                all.remove(waiting);
                return null;
            }
            return await(waiting);
        };
    }

    /** Returns that work for one that an earlier delivery has left in a stash; null for another. */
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
                if (each.mayBeForgotten) {
                    each.withdraw();
                    failEach(each::equals, RESTARTED);
                    return null;
                }
                return await(each);
            }
        }
        return null;
    }

    private CompletionStage<?> await(Waiting waiting) {
        CompletableFuture<CompletionStage<?>> delivery = waiting.handled.copy();
        waiting.delivery = delivery;
        run.region.timing().after(PATIENCE, () -> {
            Long since = blockedNanos;
            boolean hasMetOutage = waiting.hasMetOutage.getAndSet(false);
            if (!waiting.isKept || (since != null && run.region.nowNanos() - since > PATIENCE.toNanos() / 2)) {
                delivery.completeExceptionally(new Postponed(BLOCKED, false));
            } else if (hasMetOutage) {
                delivery.completeExceptionally(new Postponed(KEPT + ", while its journal fails", true));
            } else {
                delivery.completeExceptionally(new IllegalStateException(KEPT));
            }
        });
        return delivery.thenCompose(work -> work.thenApply(done -> true));
    }

    /**
     * The behavior gets a message, from its mailbox or from a stash.
     *
     * @return gets the resulting behavior
     */
    @SuppressWarnings("ReferenceEquality") // Akka compares behaviors by identity.
    Consumer<Behavior<?>> takes(Object element, Behavior<?> before) {
        boolean waits = AkkaStash.wouldTake(before);
        Map<Object, List<@Nullable Object>> marks = AkkaStash.restartsOf(before);
        boolean isNext = !waits && !AkkaStash.isOfWrite(element);
        addCopiesOfWritten();
        written = waits && AkkaStash.isOfWrite(element) && AkkaStash.isWriting(before) ? lastTaken : List.of();
        written.forEach(Waiting::noteOthers);
        if (isNext && !isUnsure) {
            // This element may fail, which must not count against those before it.
            confirmEach(each -> each.hasReturned && each.parts.isEmpty());
        }
        List<Waiting> interrupted = all.stream().filter(each -> each.isInHand).toList();
        all.forEach(each -> each.takes(AkkaStash.commandOf(element), waits));
        List<Waiting> taken = all.stream().filter(each -> each.isInHand).toList();
        Stored outer = inHand;
        List<Waiting> takenBefore = lastTaken;
        lastTaken = isNext ? taken : lastTaken;
        boolean isOfLast = !lastTaken.isEmpty() && (isNext || AkkaStash.isWriting(before));
        inHand = isOfLast ? lastTaken.getFirst().message : null;
        return next -> {
            inHand = outer;
            Behavior<?> now = next == Behaviors.same() || Behavior.isUnhandled(next) ? before : next;
            all.forEach(each -> each.took(now, now != before));
            addCopiesOfWritten();
            if (isNext && before != Behaviors.same() && !AkkaStash.isWriting(now)) {
                // The command that has unstashed this one from a StashBuffer may still write.
                lastTaken = takenBefore;
            }
            taken.forEach(each -> each.hasReturned = true);
            // The next element may replace the supervisor, with its count.
            if (AkkaStash.hasRestarted(marks, before)) {
                restarted();
                // The elements that follow have no part in this restart.
                restarts.putAll(AkkaStash.restartsOf(before));
            }
            interrupted.forEach(Waiting::resume);
        };
    }

    private void addCopiesOfWritten() {
        written.forEach(Waiting::addOwnCopies);
        written = List.of();
    }

    /** The messages of a stash go to this behavior. */
    void becomes(Behavior<?> next) {
        all.forEach(each -> each.stashes.follow(next));
    }

    /**
     * The behavior has named work that confirms its message, which may be one from a stash. Any
     * that has left its stash without a guard may be that message.
     */
    void confirmAfter(CompletionStage<?> work) {
        for (Waiting each : all) {
            if (each.isInHand || each.message.equals(inHand) || each.isMissing() || (isUnsure && each.wasInHand)) {
                each.work = each.work.thenCombine(work, (first, second) -> true);
            }
        }
    }

    /** Returns the message that the behavior handles; null while it handles any other. */
    @Nullable
    Stored inHand() {
        return inHand;
    }

    /** Returns whether the behavior handles another message, which this one has unstashed. */
    boolean isInterrupted(Stored message) {
        return !isUnsure && !message.equals(inHand);
    }

    /** Keeps the change of a reminder until that has left its stash. */
    void succeed(Stored reminder, Successors.Successor next) {
        all.stream()
                .filter(each -> each.message.equals(reminder))
                .findFirst()
                .ifPresentOrElse(each -> each.successor = next, next::drop);
    }

    /** The actor has returned from a message or a signal, and has this behavior now. */
    void returned(ActorContext<?> actor, Behavior<?> now) {
        if (AkkaStash.hasRestarted(restarts, now)) {
            restarted();
        }
        restarts = AkkaStash.restartsOf(now);
        inHand = null;
        isUnsure = false;
        if (AkkaStash.wouldTake(now)) {
            blockedNanos = Objects.requireNonNullElse(blockedNanos, run.region.nowNanos());
        } else {
            blockedNanos = null;
            all.removeIf(each -> !each.isNew && isLeftBehind(each, actor, now));
            confirmEach(each -> each.hasLeft(now));
        }
        all.forEach(each -> each.isKept = !each.parts.isEmpty() && !isDeferred(each) && !each.isMissing());
    }

    private boolean isDeferred(Waiting waiting) {
        return deferred.stream().anyMatch(each -> waiting.parts.contains(each.element));
    }

    private void restarted() {
        List<Waiting> moved = all.stream().filter(Waiting::hasMoved).toList();
        moved.forEach(Waiting::withdraw);
        failEach(moved::contains, RESTARTED);
        all.forEach(each -> each.isInDoubt = true);
    }

    /**
     * A persistent actor has its state and its stash again after a failed write. Another one may
     * have the stash, but no reason to empty it. So its message waits only until the next delivery.
     */
    private boolean isLeftBehind(Waiting waiting, ActorContext<?> actor, Behavior<?> now) {
        boolean isGone = waiting.isInDoubt
                && !new Stashes(actor, now, deferred).elements().containsAll(waiting.parts);
        waiting.mayBeForgotten |= waiting.isInDoubt && !AkkaStash.isPersistent(now);
        waiting.isInDoubt = false;
        if (isGone) {
            waiting.fail(RESTARTED);
        }
        return isGone;
    }

    private void confirmEach(Predicate<Waiting> isHandled) {
        List<Waiting> done =
                all.stream().filter(each -> !each.isNew && isHandled.test(each)).toList();
        all.removeAll(done);
        done.forEach(this::confirm);
    }

    private void confirm(Waiting waiting) {
        // The name of a reminder may be used again, so it does not identify one.
        if (waiting.delivery.isCompletedExceptionally()
                && !waiting.message.settlement().isOfReminder()) {
            unconfirmed = waiting;
        }
        waiting.handled.complete(waiting.successor == null ? waiting.work : waiting.successor.after(waiting.work));
    }

    /** An outage of the journal is not the fault of those that wait. */
    void excuse() {
        for (Waiting each : all) {
            each.isExcused = true;
            each.hasMetOutage.set(true);
        }
    }

    /** Lets those come again that the behavior may have handled before it failed. */
    void failMoved(String why) {
        failEach(Waiting::hasMoved, why);
    }

    /** Lets those come again that Akka has dropped from a stash. */
    void failMissing(String why) {
        failEach(Waiting::isMissing, why);
    }

    /** Lets those come again that the behavior handles at this moment. */
    void failInHand(String why) {
        failEach(each -> each.isInHand, why);
        isUnsure = true;
    }

    /** Lets all come again. */
    void fail(String why) {
        failEach(each -> true, why);
    }

    private void failEach(Predicate<Waiting> which, String why) {
        List<Waiting> failed = all.stream().filter(which).toList();
        failed.forEach(each -> each.fail(why));
        all.removeAll(failed);
    }
}
