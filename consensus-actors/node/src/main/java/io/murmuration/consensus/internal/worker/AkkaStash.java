package io.murmuration.consensus.internal.worker;

import akka.actor.ActorCell;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Signal;
import akka.actor.typed.Terminated;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.AbstractSupervisor;
import akka.actor.typed.internal.BehaviorImpl;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.RestartSupervisor;
import akka.actor.typed.internal.ResumeSupervisor;
import akka.actor.typed.internal.StashBufferImpl;
import akka.actor.typed.internal.adapter.ActorAdapter;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.scaladsl.ActorContext;
import akka.actor.typed.scaladsl.StashBuffer;
import io.murmuration.consensus.Leadership;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.Product;
import scala.Tuple2;
import scala.collection.Set;

/**
 * Says when Akka would only stash a message: while a persistent actor recovers or writes, and while
 * a supervisor waits to restart its actor. There the message would be out of reach. It could not
 * move with its slot, would vanish if the actor stopped, and would be handled without a look at the
 * session. So it waits before the guard meanwhile.
 *
 * <p>Akka has no API for this. {@code StopSignalTest} holds what this class assumes.
 */
final class AkkaStash {

    private static final Field RESTARTING = field(RestartSupervisor.class, "restartingInProgress");
    private static final Field INITIAL = field(RestartSupervisor.class, "initial");
    private static final Field COUNT = field(RestartSupervisor.class, "restartCount");
    private static final Field DEADLINE = field(RestartSupervisor.class, "deadline");
    private static final Field QUEUED = field(ActorCell.class, "terminatedQueued");
    private static final Field BEHAVIOR = field(ActorAdapter.class, "behavior");
    private static final Field RECEIVER = field(StashBufferImpl.class, "currentBehaviorWhenUnstashInProgress");
    private static final String HANDLING = "$HandlingCommands";

    private static final String PERSISTENCE = Behavior.class.getPackageName().replace("actor.typed", "persistence.");
    private static final Pattern FAILED_WRITE =
            Pattern.compile("\\$(WriteMessageFailure|WriteMessageRejected|UpsertFailure|DeleteFailure)$");

    private static final Pattern OUTAGE = Pattern.compile(
            "\\$(WriteMessage|ReplayMessages|Upsert|Delete|Get)Failure$|\\$(LoadSnapshotFailed|RecoveryTickEvent)$");

    /** The events of other replicas are internal too, but Akka stashes them like commands. */
    private static final Pattern OWN_NAME = Pattern.compile(Pattern.quote(PERSISTENCE)
            + "(\\w+(Protocol|Permitter)\\$.*|\\w+(Success|Failure)|typed\\.(state\\.)?internal\\..*)"
            + "(?<!ReplicatedEventEnvelope|PublishedEventImpl|GetState)");

    private static final ClassValue<Boolean> OWN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return OWN_NAME.matcher(type.getName()).matches();
        }
    };

    /** Akka's own supervisor takes the other failures of a write. */
    private static final Pattern ENDED_WRITE =
            Pattern.compile("(SaveSnapshot(Success|Failure)|WriteMessageRejected|\\$(Upsert|Delete)Success\\$)$");

    /** The fields that lead from the interceptor of a persistent actor to its stashes. */
    private record Way(Field state, Field ofEffects, Field ofWrites, Field setup, Field handler) {}

    private static final ClassValue<Way> WAYS = new ClassValue<>() {
        @Override
        protected Way computeValue(Class<?> interceptor) {
            Field state = field(interceptor, "stashState$1");
            Field setup = field(interceptor, "Setup$1");
            return new Way(
                    state,
                    field(state.getType(), "_userStashBuffer"),
                    field(state.getType(), "_internalStashBuffer"),
                    setup,
                    field(setup.getType(), "commandHandler"));
        }
    };

    /** Takes the place of the behavior that a supervisor starts again. */
    private static final class GuardedStart extends BehaviorImpl.DeferredBehavior<Object> {

        private final Behavior<Object> initial;
        private final Leadership leadership;

        /** Null unless the actor is a guarded child. */
        private final @Nullable SlotRun ofChild = Origin.CURRENT.get() instanceof SlotRun run ? run : null;

        GuardedStart(Behavior<Object> initial, Leadership leadership) {
            this.initial = initial;
            this.leadership = leadership;
        }

        @Override
        public Behavior<Object> apply(TypedActorContext<Object> context) {
            if (leadership.isValid()) {
                return initial;
            } else if (ofChild != null) {
                ofChild.region.expired(ofChild);
            }
            return Behaviors.stopped();
        }
    }

    private AkkaStash() {}

    static Field field(Class<?> owner, String name) {
        return Arrays.stream(owner.getDeclaredFields())
                .filter(field -> field.getName().endsWith(name) && field.trySetAccessible())
                .findAny()
                .orElseThrow(() -> new IllegalStateException("this version of Akka is not supported"));
    }

    /**
     * Guards the stashes that Akka keeps for an actor: those of its persistence, and that of a
     * backoff. Akka empties each within one message, and offers no place for a check between two.
     *
     * @param isHeld whether messages wait before a guard. Only the stash of effects then fills as a
     *     rule, and the others are left alone while they are empty
     */
    static void guardStashes(ActorContext<?> actor, Leadership leadership, boolean isHeld) {
        guardRestarts(actor.currentBehavior(), leadership);
        for (Behavior<?> each = actor.currentBehavior();
                each instanceof InterceptorImpl<?, ?> outer;
                each = outer.nestedBehavior()) {
            Object interceptor = outer.interceptor();
            if (isOfPersistence(interceptor)) {
                Way way = WAYS.get(interceptor.getClass());
                Object state = Objects.requireNonNull(read(way.state(), interceptor));
                if (read(way.ofEffects(), state) instanceof StashBufferImpl<?> plain) {
                    write(way.ofEffects(), state, UnstashGuard.around(plain, leadership, actor));
                }
                if (read(way.ofWrites(), state) instanceof StashBufferImpl<?> plain && (!isHeld || plain.nonEmpty())) {
                    write(way.ofWrites(), state, UnstashGuard.around(plain, leadership, actor));
                }
            } else if (restartOf(interceptor) instanceof Tuple2<?, ?> restart
                    && restart._1() instanceof StashBufferImpl<?> plain
                    && (!isHeld || plain.nonEmpty())) {
                Object guarded = UnstashGuard.around(plain, leadership, actor);
                write(RESTARTING, interceptor, new Tuple2<>(guarded, restart._2()));
            }
        }
    }

    /** Lets the supervisors within a behavior begin no {@code setup} after the session. */
    static void guardRestarts(Behavior<?> behavior, Leadership leadership) {
        for (Behavior<?> each = behavior; each instanceof InterceptorImpl<?, ?> outer; each = outer.nestedBehavior()) {
            if (outer.interceptor() instanceof RestartSupervisor<?, ?> supervisor
                    && read(INITIAL, supervisor) instanceof Behavior<?> initial
                    && !(initial instanceof GuardedStart)) {
                write(INITIAL, supervisor, new GuardedStart(initial.unsafeCast(), leadership));
            }
        }
    }

    /**
     * Returns whether the supervisor for this failure resumes. That has then logged it.
     *
     * @param thrower null for the innermost behavior
     */
    static boolean resumes(ActorContext<?> actor, Throwable failure, @Nullable Object thrower) {
        AbstractSupervisor<?, ?> nearest = null;
        for (Behavior<?> each = actor.currentBehavior();
                each instanceof InterceptorImpl<?, ?> outer
                        && !outer.interceptor().equals(thrower);
                each = outer.nestedBehavior()) {
            if (outer.interceptor() instanceof AbstractSupervisor<?, ?> supervisor
                    && supervisor.isInstanceOfTheThrowableClass(failure)) {
                nearest = supervisor;
            }
        }
        if (nearest instanceof ResumeSupervisor) {
            nearest.log(actor, failure);
            return true;
        }
        return false;
    }

    /**
     * Returns whether a persistent actor has resumed where it would never take a command again: at
     * the end of a write or a recovery, which it goes on waiting for, or without its interceptor.
     */
    @SuppressWarnings("ReferenceEquality") // Akka compares behaviors by identity.
    static boolean isStranded(Behavior<?> before, Object message, Behavior<?> next) {
        if (!mayResume(before)) {
            return false;
        }
        Behavior<?> state = innermost(before);
        boolean stays = next == Behaviors.same() || innermost(next) == state;
        return (stays && isOwn(message) && !isInBackoff(before) && endsWait(message, state))
                || (isOwn(innermost(next)) && state(next).endsWith(HANDLING) && !isPersistent(next));
    }

    static IllegalStateException stranded() {
        return new IllegalStateException("a persistent actor cannot resume after this failure");
    }

    private static boolean mayResume(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && (outer.interceptor() instanceof ResumeSupervisor || mayResume(outer.nestedBehavior()));
    }

    private static boolean endsWait(Object message, Behavior<?> state) {
        String name = message.getClass().getName();
        if (name.endsWith("$WriteMessageSuccess") && state(state).endsWith("$PersistingEvents")) {
            Object written = read(field(state.getClass(), "eventCounter"), state);
            return Objects.equals(written, read(field(state.getClass(), "numberOfEvents"), state));
        }
        return state(state).endsWith(".Recovering")
                ? name.endsWith("$GetSuccess")
                : isWriteState(state(state)) && ENDED_WRITE.matcher(name).find();
    }

    /** Does what a persistent actor in this state does at the end of a command. */
    static Object unstashNext(Behavior<?> state) throws ReflectiveOperationException {
        Object running = Objects.requireNonNull(read(field(state.getClass(), "$outer"), state));
        return running.getClass().getMethod("tryUnstashOne", Behavior.class).invoke(running, state);
    }

    /**
     * The places in which a persistent actor keeps the messages that its application stashes.
     *
     * @param stash is filled by its effects
     * @param handler of its commands, which may have further stashes
     */
    record Persistent(StashBuffer<?> stash, Object handler) {}

    /** Returns null for another actor. */
    static @Nullable Persistent persistentIn(Behavior<?> behavior) {
        if (!(behavior instanceof InterceptorImpl<?, ?> outer)) {
            return null;
        } else if (!isOfPersistence(outer.interceptor())) {
            return persistentIn(outer.nestedBehavior());
        }
        Way way = WAYS.get(outer.interceptor().getClass());
        Object state = Objects.requireNonNull(read(way.state(), outer.interceptor()));
        Object setup = Objects.requireNonNull(read(way.setup(), outer.interceptor()));
        return new Persistent(
                (StashBuffer<?>) Objects.requireNonNull(read(way.ofEffects(), state)),
                Objects.requireNonNull(read(way.handler(), setup)));
    }

    static boolean wouldTake(Behavior<?> behavior) {
        return isInBackoff(behavior)
                || (isPersistent(behavior) && !state(behavior).endsWith(HANDLING));
    }

    /** Returns whether a persistent actor writes events, its state or a snapshot. */
    static boolean isWriting(Behavior<?> behavior) {
        if (!isPersistent(behavior) || isInBackoff(behavior)) {
            return false;
        }
        return isWriteState(state(behavior));
    }

    /**
     * Returns whether a persistent actor goes on to write or recover. A backoff does not count, as
     * its supervisor keeps that outside of the behavior.
     */
    static boolean beginsToWait(Behavior<?> before, Behavior<?> next) {
        return isPersistent(before) && wouldTake(next) && !isInBackoff(next);
    }

    @SuppressWarnings("ReferenceEquality") // Akka compares behaviors by identity.
    static boolean isInSameState(Behavior<?> one, Behavior<?> other) {
        return innermost(one) == innermost(other);
    }

    private static boolean isWriteState(String state) {
        return state.contains("$Persisting") || state.endsWith("$StoringSnapshot");
    }

    /** Returns whether a message is one of Akka's persistence, which its stash does not take. */
    static boolean isOwn(Object message) {
        return OWN.get(message.getClass());
    }

    /** Returns whether it is such a message, and carries no command. */
    static boolean isOfWrite(Object message) {
        return isOwn(message) && !message.getClass().getName().endsWith("IncomingCommand");
    }

    /** Returns an element of a stash without the wrapper that Akka's persistence gives it. */
    static Object commandOf(Object element) {
        return element instanceof Product wrapper && isOwn(element) && wrapper.productArity() == 1
                ? wrapper.productElement(0)
                : element;
    }

    static boolean isFailedWrite(Object message) {
        return isOwn(message)
                && FAILED_WRITE.matcher(message.getClass().getName()).find();
    }

    /** Returns whether a message says that a journal or a store has failed, or is late. */
    static boolean isOutage(Object message) {
        return isOwn(message) && OUTAGE.matcher(message.getClass().getName()).find();
    }

    static boolean isRejectedWrite(Object message) {
        return isOwn(message) && message.getClass().getName().endsWith("$WriteMessageRejected");
    }

    private static String state(Behavior<?> behavior) {
        return innermost(behavior).getClass().getName();
    }

    /** Lets Akka count a notice as queued again, so that {@code unwatch} withdraws it. */
    static void queue(TypedActorContext<Object> actor, Terminated notice) {
        cellOf(actor).terminatedQueuedFor(Adapter.toClassic(notice.ref()), Option.empty());
    }

    /** Takes such a notice out again. Returns false if it was withdrawn. */
    static boolean dequeue(TypedActorContext<Object> actor, Terminated notice) {
        var ended = Adapter.toClassic(notice.ref());
        // An entry with a message is that of a later watchWith.
        boolean isQueued = read(QUEUED, cellOf(actor)) instanceof scala.collection.Map<?, ?> all
                && all.exists(entry -> entry.equals(new Tuple2<>(ended, Option.empty())));
        if (isQueued) {
            cellOf(actor).unwatch(ended);
        }
        return isQueued;
    }

    private static ActorCell cellOf(TypedActorContext<Object> actor) {
        return (ActorCell) Adapter.toClassic(actor.asJava());
    }

    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void write(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Gives a signal to the behavior behind the guard of an actor. */
    static Behavior<Object> signal(TypedActorContext<Object> actor, Signal signal) {
        Behavior<?> inside = ((InterceptorImpl<?, ?>) actor.asScala().currentBehavior()).nestedBehavior();
        return Behavior.interpretSignal(inside.unsafeCast(), actor, signal);
    }

    /**
     * Does now what Akka does with the result of a guard when the actor returns.
     *
     * @return the behavior of the actor, with its guard
     */
    static Behavior<Object> become(TypedActorContext<Object> actor, EntityGuard guard, Behavior<Object> next) {
        Behavior<Object> whole = new InterceptorImpl<>(guard, without(guard, next));
        write(BEHAVIOR, cellOf(actor).actor(), whole);
        return whole;
    }

    /**
     * Takes a guard out of the behavior that it returns. An unstashing to {@code same} returns the
     * whole actor, and Akka would keep that inner copy, with other interceptors before it.
     */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Each takes what the guard passes on.
    static Behavior<Object> without(Object guard, Behavior<Object> next) {
        if (!(next instanceof InterceptorImpl<?, ?> any)) {
            return next;
        }
        var outer = (InterceptorImpl<Object, Object>) any;
        Behavior<Object> nested = without(guard, outer.nestedBehavior());
        return guard.equals(outer.interceptor())
                ? nested
                : nested == outer.nestedBehavior() ? next : outer.replaceNested(nested);
    }

    /** Returns the behavior that gets the next element of a stash which is being emptied. */
    static Behavior<?> receiverOf(StashBufferImpl<?> stash) {
        return read(RECEIVER, stash) instanceof Behavior<?> receiver ? receiver : Behaviors.same();
    }

    /** Returns whether a supervisor waits for the end of this child before its restart. */
    static boolean awaits(Behavior<?> behavior, ActorRef<?> child) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && ((restartOf(outer.interceptor()) instanceof Tuple2<?, ?> restart
                                && restart._2() instanceof Set<?> children
                                && children.exists(child::equals))
                        || awaits(outer.nestedBehavior(), child));
    }

    private static Behavior<?> innermost(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer ? innermost(outer.nestedBehavior()) : behavior;
    }

    static boolean isPersistent(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && (isOfPersistence(outer.interceptor()) || isPersistent(outer.nestedBehavior()));
    }

    private static boolean isOfPersistence(Object interceptor) {
        return !(interceptor instanceof EntityGuard) && isOwn(interceptor);
    }

    static boolean isInBackoff(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && (restartOf(outer.interceptor()) != null || isInBackoff(outer.nestedBehavior()));
    }

    /**
     * Returns, for each supervisor within a behavior that has restarted it, something that changes
     * at each restart. Without a limit for restarts, Akka's count stays at 1, and its deadline is
     * new each time.
     */
    static Map<Object, List<@Nullable Object>> restartsOf(Behavior<?> behavior) {
        Map<Object, List<@Nullable Object>> marks = new HashMap<>();
        try {
            for (Behavior<?> each = behavior;
                    each instanceof InterceptorImpl<?, ?> outer;
                    each = outer.nestedBehavior()) {
                if (outer.interceptor() instanceof RestartSupervisor<?, ?> supervisor && COUNT.getInt(supervisor) > 0) {
                    marks.put(supervisor, Arrays.asList(COUNT.get(supervisor), DEADLINE.get(supervisor)));
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return marks;
    }

    /** Compares with an earlier result of {@link #restartsOf}. Supervisors may come and go. */
    static boolean hasRestarted(Map<Object, List<@Nullable Object>> before, Behavior<?> behavior) {
        return !before.entrySet().containsAll(restartsOf(behavior).entrySet());
    }

    /** Returns the stash and the children of a supervisor that waits to restart; else null. */
    private static @Nullable Object restartOf(Object interceptor) {
        return interceptor instanceof RestartSupervisor ? read(RESTARTING, interceptor) : null;
    }
}
