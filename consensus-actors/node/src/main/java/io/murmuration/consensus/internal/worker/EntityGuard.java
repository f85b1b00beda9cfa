package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.Terminated;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.BehaviorImpl.FailedBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityCommand.Room;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.entity.Delivery;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.worker.UnstashGuard.Deferred;
import io.murmuration.security.text.ShownText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.control.NonFatal;

/**
 * Stands before the behavior of one life of a worker or an entity. It stops the actor once this
 * node may no longer lead its slot, reads its messages, and tells the region what became of each.
 *
 * <p>It catches what the behavior throws: Akka would keep that exception for as long as the host
 * lives, since the host watches with a message of its own.
 */
final class EntityGuard extends BehaviorInterceptor<Object, Object> implements LifeContext, Origin {

    private static final Logger LOG = LoggerFactory.getLogger(EntityGuard.class);
    private static final Loss INTERRUPTED =
            Loss.unknown(Reason.UNAVAILABLE, "it was interrupted, because its node stops");

    private static final Loss NOT_WRITTEN = Loss.unknown(
            Reason.MACHINE, "the write of its persistent actor has failed; the cause is in the log of its node");

    private static final Loss REJECTED =
            Loss.unknown(Reason.MACHINE, "the journal has rejected its write; the cause is in the log of its node");

    private static final Loss RESTARTED =
            Loss.unknown(Reason.MACHINE, "it has thrown, and its supervisor has restarted it; see the log of its node");

    private static final Loss LEFT_IN_STASH =
            Loss.unknown(Reason.UNAVAILABLE, "its actor has stopped with it in a stash");

    private static final String WITHIN_UNSTASHING =
            " within the unstashAll of a StashBuffer: use Effect().stash(), or unstash in the thenRun of a write";

    /** The limits of the messages that follow each other without the mailbox. */
    private static final int TURN = 32;

    private static final long TURN_NANOS = 200_000;

    /** The first of the messages that are held may have its turn. */
    private enum Resume {
        INSTANCE
    }

    private final SlotRun run;
    private final Entity<EntityMessage, ActorRef<Object>> entity;

    /** The messages that have come while Akka would only have stashed them; null for none. */
    private @Nullable ArrayDeque<Object> held;

    /** Whether those messages are having their turns. */
    private boolean resumes;

    /** Whether the region knows that deferred messages keep it from being idle. */
    private boolean isAtWork;

    /** Whether a persistent actor writes for the last message, which ends with that write. */
    private boolean writes;

    /** The reminder or stored message that it handles, and the work that is to confirm it. */
    private EntityMessage.@Nullable Stored stored;

    private @Nullable CompletionStage<?> confirmation;

    /** What the behavior has made of the reminder that it handles; null to leave that alone. */
    private Successors.@Nullable Successor successor;

    /** The thread that handles a message now. The callbacks of asks have this origin, too. */
    private @Nullable Thread thread;

    /** Those that it has put into a stash; null for none. */
    private @Nullable StashedMessages stashed;

    /** How many of them the end of this life has left there. They come again. */
    private int storedInStash;

    /** Looks whether the stored message was stashed, once its persistent actor has written. */
    private @Nullable Runnable afterWrite;

    /**
     * The stop, write or recovery that an element has begun within an unstashing to {@code same};
     * else null. The handler around it may drop this result, as that of a persistent actor must.
     */
    private @Nullable Behavior<Object> nested;

    private boolean hasDroppedRestart;

    /** Null until the actor asks an entity. The first ask comes from the actor's own thread. */
    private @Nullable OpenAsks asks;

    private EntityGuard(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity) {
        super(Object.class);
        this.run = run;
        this.entity = entity;
    }

    static Behavior<Object> create(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity) {
        // Akka keeps this behavior for the whole life, so it holds as little as possible.
        return Behaviors.setup(context -> {
            EntityGuard guard = new EntityGuard(run, entity);
            return Behaviors.intercept(() -> guard, Behaviors.setup(guard::behavior));
        });
    }

    private Behavior<Object> behavior(ActorContext<Object> context) {
        Behavior<Object> behavior = run.region.type().behavior().apply(this).unsafeCast();
        if (isValid()) {
            return behavior;
        }
        // A slow factory can outlast the session. The behavior may release what that has acquired,
        // unless it is deferred: it would have to be started, beside its successor.
        Behavior<Object> stopped = expired();
        if (!Behavior.isDeferred(behavior)) {
            Behavior.interpretSignal(behavior, context.asScala(), PostStop.instance());
        }
        return stopped;
    }

    @Override
    public Entity<EntityMessage, ActorRef<Object>> entity() {
        return entity;
    }

    @Override
    public CompletionStage<Void> remind(String name, Duration delay, Object message) {
        return change(EffectPart.Remind.once(name, delay, message));
    }

    @Override
    public CompletionStage<Void> remindEvery(String name, Duration period, Object message, MissedTicks missed) {
        return change(EffectPart.Remind.every(name, period, message, missed));
    }

    @Override
    public CompletionStage<Void> forget(String name) {
        return change(new EffectPart.Forget(name));
    }

    private CompletionStage<Void> change(EffectPart part) {
        Step.Reminder reminder;
        try {
            reminder = run.region.store().reminder(part);
        } catch (Packing.Refused refused) {
            return awaited(CompletableFuture.failedStage(refused.exception()));
        }
        EntityStore store = run.region.store();
        EntityMessage.Stored own = inHand();
        if (own == null || !own.settlement().isOfReminder(reminder.name())) {
            return awaited(run.successors().write(store, this, reminder));
        }
        Successors.Successor next = run.successors().add(store, this, own, reminder);
        if (own.equals(stored)) {
            successor = next;
        } else {
            Objects.requireNonNull(stashed).succeed(own, next);
        }
        // The work for which the change waits may itself wait for this result.
        return CompletableFuture.completedStage(null);
    }

    /** A stored message would not come again if it ended before its reminders are stored. */
    private CompletionStage<Void> awaited(CompletionStage<Void> written) {
        if (isInBehavior()) {
            confirmAfter(written);
        }
        return written;
    }

    private boolean isInBehavior() {
        return Thread.currentThread().equals(thread) && Origin.CURRENT.get() == this;
    }

    /** Returns the reminder or stored message that this thread handles, as far as that shows. */
    private EntityMessage.@Nullable Stored inHand() {
        if (!isInBehavior()) {
            return null;
        }
        return stashed == null ? stored : stashed.inHand();
    }

    /** Returns the command for a write to that type, for which this thread calls. */
    static EntityCommand call(String type, EntityCommand write) {
        if (!(Origin.CURRENT.get() instanceof EntityGuard guard)
                || !guard.run.region.type().isEntities()) {
            return write;
        }
        long sender = guard.run.region.store().target(guard.id()).sender();
        EntityMessage.Stored work = guard.inHand();
        boolean isOwnType = guard.run.region.type().name().equals(type);
        return work == null
                ? new EntityCommand.Call(sender, 0, Room.OF_NEW_WORK, write)
                : new EntityCommand.Call(sender, work.depth(), Room.of(work.settlement(), isOwnType), write);
    }

    @Override
    public void confirmAfter(CompletionStage<?> work) {
        if (Origin.CURRENT.get() != this) {
            throw new IllegalStateException("confirmAfter must be called while the entity handles the message");
        } else if (stashed != null) {
            stashed.confirmAfter(work);
        }
        if (stored != null && (stashed == null || !isInBehavior() || !stashed.isInterrupted(stored))) {
            addConfirmation(work);
        }
    }

    private void addConfirmation(CompletionStage<?> work) {
        confirmation = confirmation == null ? work : confirmation.thenCombine(work, (first, second) -> true);
    }

    /** See {@link StashedMessages#takes}, for the actor of this thread. */
    static Consumer<Behavior<?>> unstashes(Object element, Behavior<?> before) {
        return Origin.CURRENT.get() instanceof EntityGuard guard && guard.stashed != null
                ? guard.stashed.takes(element, before)
                : next -> {};
    }

    /**
     * Returns whether the guard of this thread keeps an element of a stash for later. It does while
     * Akka would only stash it again: see {@link AkkaStash}.
     */
    static boolean defers(Object element, Behavior<?> next, @Nullable UnstashGuard at) {
        if (Origin.CURRENT.get() instanceof EntityGuard guard
                && AkkaStash.wouldTake(next)
                && !AkkaStash.isOwn(element)) {
            guard.stashed = guard.stashed == null ? new StashedMessages(guard.run, next) : guard.stashed;
            guard.stashed.defer(new Deferred(element, at));
            return true;
        }
        return false;
    }

    /** The actor of this thread passes the elements of a stash to this behavior. */
    static void unstashesTo(Behavior<?> behavior) {
        if (Origin.CURRENT.get() instanceof EntityGuard guard && guard.stashed != null) {
            guard.stashed.becomes(behavior);
        }
    }

    /** The actor of this thread has thrown at an element of a stash. */
    static void unstashingFailed(Throwable why) {
        if (Origin.CURRENT.get() instanceof EntityGuard guard && guard.stashed != null) {
            guard.stashed.failInHand(Packing.describe(why));
        }
    }

    /** The persistent actor of this thread drops its command, as its stash is full. */
    static void overflows(Throwable why) {
        if (!(Origin.CURRENT.get() instanceof EntityGuard guard)) {
            return;
        } else if (guard.stored != null) {
            guard.addConfirmation(CompletableFuture.failedStage(why));
        } else {
            unstashingFailed(why);
        }
    }

    /** Confirms the stored messages that have left a stash. */
    private Behavior<Object> checkStashed(TypedActorContext<Object> context, Behavior<Object> next) {
        checkNested(context, next);
        StashedMessages waiting = stashed;
        Loss loss = waiting == null ? null : lossOf(next);
        if (loss != null) {
            failStashed(context, loss.why());
        } else if (waiting != null) {
            waiting.returned(
                    context.asScala(),
                    Behavior.canonicalize(next, context.asScala().currentBehavior(), context));
            stashed = waiting.isEmpty() && stored == null ? null : waiting;
        }
        return next;
    }

    /** Finds what has followed from a handler that has dropped the result of its unstashing. */
    private void checkNested(TypedActorContext<Object> context, Behavior<Object> next) {
        Behavior<Object> dropped = nested == null || AkkaStash.isInSameState(nested, next) ? null : nested;
        if (dropped != null && !Behavior.isAlive(dropped)) {
            // The actor lives on, as in Akka, which has emptied the stash for that stop.
            if (stashed != null) {
                stashed.failMissing("an element before it in a stash has stopped its entity");
            }
        } else if (dropped != null && AkkaStash.isWriting(dropped)) {
            // The actor would ignore the end of that write, and use its sequence number again.
            throw new IllegalStateException("a persistent actor has written" + WITHIN_UNSTASHING);
        } else {
            hasDroppedRestart |= dropped != null;
        }
        // Only a stop gives the recovery permit back. The next life must find the handler's write.
        if (hasDroppedRestart
                && !AkkaStash.isWriting(
                        Behavior.canonicalize(next, context.asScala().currentBehavior(), context))) {
            throw new IllegalStateException("a persistent actor has restarted" + WITHIN_UNSTASHING);
        }
    }

    private void failStashed(TypedActorContext<Object> context, String why) {
        if (stashed != null) {
            UnstashGuard.logDropped(context.asJava().getSelf(), stashed.countDeferred(), "its actor has stopped");
            storedInStash = stashed.countWaiting();
            stashed.fail(why);
            stashed = null;
        }
    }

    /** Tells the region, and the courier of a stored message, what has become of a message. */
    private @Nullable Delivery<EntityMessage> handled(@Nullable Loss loss, boolean goesOn) {
        EntityMessage.Stored own = stored;
        stored = null;
        CompletionStage<?> work = confirmation;
        confirmation = null;
        Successors.Successor next = successor;
        successor = null;
        if (next != null && loss == null) {
            work = next.after(work == null ? CompletableFuture.completedStage(true) : work);
        } else if (next != null) {
            next.drop();
        }
        if (own != null && loss == null && work != null) {
            run.confirmAfter(entity, own, work);
        } else if (own != null && loss == null) {
            own.end(Ending.HANDLED);
        } else if (own != null && loss != null && !loss.equals(INTERRUPTED) && !loss.equals(NOT_WRITTEN)) {
            own.end(Ending.failed(loss));
        }
        return run.region.handled(entity, loss, goesOn);
    }

    @Override
    public SlotRun run() {
        return run;
    }

    /** An actor with a stop message decides by itself what it waits for. */
    @Override
    public @Nullable OpenAsks asks() {
        if (asks == null && run.region.type().settings().stopMessage() == null) {
            asks = new OpenAsks(isAsking -> run.region.asks(entity, isAsking));
        }
        return asks;
    }

    @Override
    public Behavior<Object> aroundStart(TypedActorContext<Object> context, PreStartTarget<Object> target) {
        run.busy().enter();
        Origin before = run.begin(this);
        try {
            return isValid() ? target.start(context) : expired();
        } catch (Throwable e) {
            return failed(context, e);
        } finally {
            run.end(before);
        }
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        Behavior<Object> before = context.asScala().currentBehavior();
        Behavior<Object> next = guard(context, message, target);
        if (thread != null && (!Behavior.isAlive(next) || AkkaStash.beginsToWait(before, next))) {
            nested = next;
        }
        return resume(context, AkkaStash.without(this, next));
    }

    private Behavior<Object> guard(TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        run.busy().enter();
        Origin before = run.begin(this);
        Thread outer = enter();
        try {
            if (!isValid()) {
                return expired();
            } else if (message instanceof StopSignal.Deadline) {
                run.region.reports().unfinished(context.asJava().getSelf());
                return Behaviors.stopped();
            } else if (message instanceof OpenAsks.Overdue) {
                Objects.requireNonNull(asks).overdue();
                return Behaviors.same();
            }
            Behavior<Object> current = context.asScala().currentBehavior();
            // Unstashing to same enters the actor again, and those messages have had their turn.
            Object due = outer == null
                    ? due(message, current)
                    : defers(message, Objects.requireNonNullElse(nested, current), null) ? null : message;
            Behavior<Object> next =
                    due == null ? Behaviors.same() : checkStashed(context, receive(context, due, target));
            if (message == Resume.INSTANCE && due != null && Behavior.isUnhandled(next)) {
                context.asScala().onUnhandled(due);
                return Behaviors.same();
            }
            return next;
        } catch (Throwable e) {
            if (outer != null && AkkaStash.isPersistent(context.asScala().currentBehavior())) {
                // The handler that unstashes would drop a stop, and go on.
                throw e;
            }
            return failed(context, e);
        } finally {
            thread = outer;
            run.end(before);
        }
    }

    /** Returns the thread that is in the actor already, as when it unstashes to same. */
    private @Nullable Thread enter() {
        Thread outer = thread;
        thread = Thread.currentThread();
        nested = outer == null ? null : nested;
        if (outer == null && stashed != null) {
            stashed.begins();
        }
        return outer;
    }

    /** Returns the message whose turn it is; null if all have to wait. */
    private @Nullable Object due(Object message, Behavior<Object> current) {
        if (message == Resume.INSTANCE) {
            return nextHeld();
        } else if ((!holds() && !AkkaStash.wouldTake(current)) || AkkaStash.isOwn(message)) {
            return message;
        }
        hold(message);
        return null;
    }

    private void hold(Object message) {
        held = held == null ? new ArrayDeque<>(2) : held;
        held.add(message);
    }

    private boolean holds() {
        return held != null || (stashed != null && stashed.hasDeferred());
    }

    private @Nullable Object nextHeld() {
        if (stashed != null && stashed.hasDeferred()) {
            Deferred next = stashed.nextDeferred();
            return next.guard == null ? next.element : next;
        }
        Object first = held == null ? null : held.poll();
        held = held == null || held.isEmpty() ? null : held;
        return first;
    }

    /**
     * Passes the waiting messages on once a write or a backoff has ended. They follow at once, as
     * from Akka's stash, since they can cancel a timer or a watch only while its message is still
     * in the mailbox.
     */
    private Behavior<Object> resume(TypedActorContext<Object> context, Behavior<Object> first) {
        if (resumes || thread != null) {
            return first;
        }
        Behavior<Object> next = first;
        while (holds() && Behavior.isAlive(next) && !entity.isHalted()) {
            Behavior<Object> now = Behavior.canonicalize(next, context.asScala().currentBehavior(), context);
            if (AkkaStash.isInBackoff(now) && held != null && held.contains(StopSignal.STOP)) {
                // Its messages have waited in the region, and go to the next life.
                return Behaviors.stopped();
            } else if (AkkaStash.wouldTake(now)) {
                break;
            }
            resumes = true;
            next = Behavior.interpretMessage(AkkaStash.become(context, this, now), context, Resume.INSTANCE);
            resumes = false;
        }
        if (isAtWork != (stashed != null && stashed.hasDeferred())) {
            isAtWork = !isAtWork;
            run.region.asks(entity, isAtWork);
        }
        return next;
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Only the region sends deliveries, and STOP is a marker.
    private Behavior<Object> receive(TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        AkkaStash.guardStashes(context.asScala(), run.leadership, true);
        if (message instanceof Delivery<?> delivery) {
            return handle(context, (Delivery<EntityMessage>) delivery, target);
        } else if (message == StopSignal.STOP) {
            WorkerSettings<?> settings = run.region.type().settings();
            return asks != null && asks.postpones(context.asJava(), settings.stopDeadline())
                    ? Behaviors.same()
                    : StopSignal.give(context, settings);
        }
        Object own = message instanceof StopSignal.Message stop ? stop.message() : message;
        if (stashed != null && AkkaStash.isOutage(own)) {
            stashed.excuse();
        }
        if (stashed != null && AkkaStash.isFailedWrite(own)) {
            stashed.failMoved(NOT_WRITTEN.why());
        }
        Behavior<Object> next = pass(context, own, target);
        if (writes) {
            Behavior<Object> now = Behavior.canonicalize(next, context.asScala().currentBehavior(), context);
            writes = !AkkaStash.isFailedWrite(own) && AkkaStash.isWriting(now);
            if (!writes) {
                if (afterWrite != null) {
                    afterWrite.run();
                    afterWrite = null;
                }
                handled(lossOfWrite(own, now), false);
            }
        }
        return next;
    }

    /** A failed write says nothing about the message. A rejection or an exception does. */
    private static @Nullable Loss lossOfWrite(Object end, Behavior<?> now) {
        if (AkkaStash.isFailedWrite(end)) {
            return AkkaStash.isRejectedWrite(end) ? REJECTED : NOT_WRITTEN;
        }
        // A supervisor has restarted the actor, waits to do so, or has stopped it.
        return AkkaStash.wouldTake(now) ? RESTARTED : lossOf(now);
    }

    private Behavior<Object> pass(TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        Consumer<Behavior<?>> took = stashed == null
                ? null
                : stashed.takes(message, context.asScala().currentBehavior());
        Behavior<Object> next = Behavior.start(
                switch (message) {
                    case Deferred due -> passOn(context, due);
                    case Terminated ended ->
                        AkkaStash.dequeue(context, ended) ? AkkaStash.signal(context, ended) : Behaviors.<Object>same();
                    default -> target.apply(context, message);
                },
                context);
        if (AkkaStash.isStranded(context.asScala().currentBehavior(), message, next)) {
            throw AkkaStash.stranded();
        }
        if (took != null) {
            took.accept(next);
        }
        return next;
    }

    /** Gives an element back to its guard. A restart around that drops it, like its stash. */
    private Behavior<Object> passOn(TypedActorContext<Object> context, Deferred due) {
        Behavior<Object> next = due.isLeftBehind() ? Behaviors.same() : AkkaStash.signal(context, due);
        if (!due.hasReturned) {
            int count = Objects.requireNonNull(stashed).dropWith(due);
            UnstashGuard.logDropped(context.asJava().getSelf(), count, "a supervisor has restarted its actor");
        } else if (Behavior.isUnhandled(next)) {
            context.asScala().onUnhandled(due.element);
        }
        return Behavior.isUnhandled(next) ? Behaviors.same() : next;
    }

    /**
     * Handles a message. Short ones that leave the behavior as it is follow each other without the
     * mailbox, which would pass the actor to another thread after every few.
     */
    @SuppressWarnings("ReferenceEquality") // Akka compares behaviors by identity.
    private Behavior<Object> handle(
            TypedActorContext<Object> context, Delivery<EntityMessage> first, ReceiveTarget<Object> target) {
        long begunNanos = run.region.nowNanos();
        Behavior<Object> next = Behaviors.same();
        Delivery<EntityMessage> delivery = first;
        for (int count = 1; delivery != null; count++) {
            if (run.region.isForCourier(run, entity, delivery)) {
                return Behaviors.same();
            }
            Object message;
            try {
                message = run.region.open(delivery);
            } catch (Packing.Refused refused) {
                // An interrupt says nothing about the message, which the next life gets.
                if (!run.busy().wasInterrupted() && take(delivery)) {
                    handled(refused.ofMessage(), false);
                }
                return Behaviors.same();
            }
            if (!isValid()) {
                // A slow serializer can outlast the session.
                return expired();
            } else if (!take(delivery)) {
                return Behaviors.same();
            }
            Behavior<Object> before = context.asScala().currentBehavior();
            Map<Object, List<@Nullable Object>> restarts = stored == null ? null : AkkaStash.restartsOf(before);
            next = stored == null
                    ? apply(context, message, delivery.content().trace(), target)
                    : applyStored(context, message, stored, target);
            writes = AkkaStash.isWriting(next);
            if (writes) {
                return next;
            }
            boolean goesOn = next == Behaviors.same()
                    && !holds()
                    && nested == null
                    && count < TURN
                    && run.region.nowNanos() - begunNanos < TURN_NANOS;
            boolean wasRestarted = restarts != null && AkkaStash.hasRestarted(restarts, before);
            delivery = handled(wasRestarted ? RESTARTED : lossOf(next), goesOn);
        }
        return next;
    }

    /**
     * Returns whether an error may come with one message each time. Akka would end the process for
     * it, and a stored message would then end one node after the other.
     */
    private static boolean isOfMessage(Throwable thrown) {
        return thrown instanceof LinkageError || thrown instanceof StackOverflowError;
    }

    static boolean isFatal(Throwable thrown) {
        return thrown instanceof Error && !NonFatal.apply(thrown) && !isOfMessage(thrown);
    }

    private boolean take(Delivery<EntityMessage> delivery) {
        boolean isTaken = run.region.take(entity, delivery);
        if (isTaken && delivery.content() instanceof EntityMessage.Stored own) {
            stored = own;
        }
        return isTaken;
    }

    /** A stored message that the behavior puts into a stash is not handled yet. */
    private Behavior<Object> applyStored(
            TypedActorContext<Object> context, Object message, EntityMessage.Stored own, ReceiveTarget<Object> target) {
        confirmation = stashed == null ? null : stashed.again(own);
        if (confirmation != null) {
            return Behaviors.same();
        }
        Behavior<Object> before = context.asScala().currentBehavior();
        StashedMessages waiting = stashed == null ? new StashedMessages(run, before) : stashed;
        stashed = waiting;
        Supplier<@Nullable CompletionStage<?>> end = waiting.follow(own, message, context.asScala(), before);
        Behavior<Object> next = apply(context, message, own.trace(), target);
        if (AkkaStash.isWriting(next)) {
            afterWrite = () -> awaitStash(waiting, own, end.get());
        } else {
            awaitStash(waiting, own, end.get());
        }
        return next;
    }

    /** @param work confirms the message from its stash; null if it is in none */
    private void awaitStash(StashedMessages waiting, EntityMessage.Stored own, @Nullable CompletionStage<?> work) {
        if (work == null) {
            stashed = stashed == null || stashed.isEmpty() ? null : stashed;
            return;
        }
        addConfirmation(work);
        if (successor != null) {
            // The change outlasts this delivery, as its reminder does in the stash.
            waiting.succeed(own, successor);
            successor = null;
        }
    }

    private Behavior<Object> apply(
            TypedActorContext<Object> context, Object message, String trace, ReceiveTarget<Object> target) {
        Tracing.Scope scope = Tracing.enter(trace);
        try {
            Behavior<Object> next = pass(context, message, target);
            if (!run.hasHandled) {
                run.hasHandled = true;
            }
            return next;
        } catch (Throwable e) {
            Loss loss = run.busy().wasInterrupted() ? INTERRUPTED : Loss.unknown(Reason.MACHINE, Packing.describe(e));
            boolean comesAgain = stored != null;
            if (stored != null && isFatal(e)) {
                stored.end(Ending.FATAL);
            }
            handled(loss, false);
            if (comesAgain && isOfMessage(e)) {
                throw new IllegalStateException("a reminder or a stored message has failed", e);
            }
            throw e;
        } finally {
            scope.close();
        }
    }

    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        Behavior<Object> next = AkkaStash.without(this, guard(context, signal, target));
        return signal instanceof PostStop ? next : resume(context, next);
    }

    private Behavior<Object> guard(TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        run.busy().enter(signal);
        Origin before = run.begin(this);
        Thread outer = enter();
        try {
            if (LeadershipInterceptor.beginsWork(signal) && !isValid()) {
                return expired();
            } else if (signal instanceof Terminated ended
                    && holds()
                    && !AkkaStash.awaits(context.asScala().currentBehavior(), ended.ref())) {
                // It must not overtake the last messages of that actor.
                AkkaStash.queue(context, ended);
                hold(ended);
                return Behaviors.same();
            } else if (signal instanceof PostStop) {
                failStashed(
                        context, "its entity has stopped with it in a stash, or within an unstashAll without Guards");
                reportStashed(context);
                if (successor != null) {
                    successor.drop();
                }
            }
            AkkaStash.guardStashes(context.asScala(), run.leadership, true);
            Consumer<Behavior<?>> took = unstashes(signal, context.asScala().currentBehavior());
            Behavior<Object> next = Behavior.start(target.apply(context, signal), context);
            took.accept(next);
            return signal instanceof PostStop ? next : checkStashed(context, next);
        } catch (Throwable e) {
            return failed(context, e);
        } finally {
            thread = outer;
            run.end(before);
        }
    }

    /** Akka drops the stashes of an actor that stops, and says nothing. */
    private void reportStashed(TypedActorContext<Object> context) {
        if (run.region.type().durability() == null) {
            int count = Stashes.countNear(context.asScala(), context.asScala().currentBehavior());
            for (int i = storedInStash; i < count; i++) {
                run.region.reports().lost(run.slot, LEFT_IN_STASH);
            }
        }
    }

    /** A supervisor that stops its actor passes the exception on in this way. */
    private static @Nullable Loss lossOf(Behavior<?> next) {
        return next instanceof FailedBehavior failed
                ? Loss.unknown(Reason.MACHINE, Packing.describe(failed.cause()))
                : null;
    }

    private Behavior<Object> expired() {
        run.region.expired(run);
        return Behaviors.stopped();
    }

    /** Leaves those errors to Akka for which it ends the process. */
    private Behavior<Object> failed(TypedActorContext<Object> context, Throwable thrown) {
        boolean mayComeAgain = isOfMessage(thrown) && (stored != null || stashed != null);
        if (thrown instanceof Error error && !NonFatal.apply(error) && !mayComeAgain) {
            throw error;
        }
        failStashed(context, Packing.describe(thrown));
        if (writes) {
            handled(Loss.unknown(Reason.MACHINE, Packing.describe(thrown)), false);
        }
        WorkerType<?> type = run.region.type();
        Throwable printable = ListenerCalls.printable(thrown);
        if (type.isEntities()) {
            LOG.error(
                    "entity failed, and starts again with its next message: entities={} id={}",
                    type.name(),
                    ShownText.one(id()),
                    printable);
        } else if (run.busy().wasInterrupted()) {
            LOG.warn("worker interrupted, because this node stops: worker={}", type.nameOf(run.slot), printable);
        } else {
            LOG.error("worker failed, and starts again: worker={} token={}", type.nameOf(run.slot), token(), printable);
        }
        return Behaviors.stopped();
    }
}
