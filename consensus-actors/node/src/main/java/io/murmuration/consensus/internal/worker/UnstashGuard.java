package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.StashBufferImpl;
import akka.actor.typed.internal.UnstashException;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import akka.actor.typed.scaladsl.ActorContext;
import io.murmuration.consensus.Leadership;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the leadership before each message of a stash. Akka passes these straight to the behavior
 * that unstashes them, so the guard around the actor does not see them.
 */
public final class UnstashGuard extends BehaviorInterceptor<Object, Object> {

    /**
     * An element that has left its stash while Akka would only have stashed it again. It has passed
     * the interceptors around that stash already, so it returns to its guard as a signal.
     */
    static final class Deferred implements Signal {

        final Object element;

        /** Null if it was unstashed to {@code same}, which Akka passes to the whole actor. */
        final @Nullable UnstashGuard guard;

        /** Stays false if a restart has replaced its guard. */
        boolean hasReturned;

        Deferred(Object element, @Nullable UnstashGuard guard) {
            this.element = element;
            this.guard = guard;
        }

        boolean isLeftBehind() {
            return guard != null && guard.isReplaced;
        }
    }

    /** Ends Akka's loop over a stash. */
    private static final class SessionEnded extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final Logger LOG = LoggerFactory.getLogger(UnstashGuard.class);

    private final Leadership leadership;
    private final StashBuffer<?> stash;

    /** The behavior behind this guard. */
    private Behavior<Object> current = Behaviors.same();

    /** How many of its elements are {@link Deferred}. */
    private int deferred;

    /** It stays meanwhile, as a restart within the unstashing would take an inner guard away. */
    private boolean isUnstashing = true;

    private boolean isLeftOut;

    /** Whether a supervisor around it has restarted the actor. */
    private boolean isReplaced;

    /** Whether the stash is that of a backoff, whose supervisor has no behavior meanwhile. */
    private final boolean isOfBackoff;

    private UnstashGuard(Leadership leadership, StashBuffer<?> stash, boolean isOfBackoff) {
        super(Object.class);
        this.isOfBackoff = isOfBackoff;
        this.leadership = leadership;
        this.stash = stash;
    }

    public static <M> Behavior<M> unstashAll(
            StashBuffer<M> stash,
            Behavior<M> behavior,
            Function<akka.actor.typed.javadsl.ActorContext<?>, Leadership> leadership) {
        Function<akka.actor.typed.javadsl.ActorContext<?>, Behavior<M>> unstash = actor ->
                unstashAll(stash, behavior, new UnstashGuard(leadership.apply(actor), stash, false), actor.getSelf());
        ActorContext<?> owner = Stashes.ownerOf(stash);
        // The handlers of a persistent actor cannot return a behavior.
        return owner != null && AkkaStash.isPersistent(owner.currentBehavior())
                ? unstash.apply(owner.asJava())
                : Behaviors.setup(unstash::apply);
    }

    private static <M> Behavior<M> unstashAll(
            StashBuffer<M> stash, Behavior<M> behavior, UnstashGuard guard, ActorRef<?> actor) {
        Behavior<Object> any = behavior.unsafeCast();
        try {
            return stash.unstash(Behaviors.intercept(() -> guard, any).narrow(), stash.size(), guard::admit);
        } catch (SessionEnded ended) {
            return drop(actor, stash, stash.size() + 1).narrow();
        } catch (Throwable e) {
            // The supervisor that catches this may be gone when the actor returns.
            EntityGuard.unstashingFailed(e instanceof UnstashException<?> wrapper ? wrapper.cause() : e);
            throw e;
        } finally {
            guard.isUnstashing = false;
        }
    }

    /** Runs before each element. Akka leaves this guard out of an unstashing to {@code same}. */
    private <M> M admit(M element) {
        if (isLeftOut && !leadership.isValid()) {
            throw new SessionEnded();
        } else if (stash instanceof StashBufferImpl<?> plain) {
            // The guard around the actor sees a new supervisor only after the unstashing.
            AkkaStash.guardRestarts(AkkaStash.receiverOf(plain), leadership);
        }
        return element;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Akka compares behaviors by identity.
    public Behavior<Object> aroundStart(TypedActorContext<Object> context, PreStartTarget<Object> target) {
        Behavior<Object> started = target.start(context);
        isLeftOut = started == Behaviors.same();
        EntityGuard.unstashesTo(started);
        return note(started);
    }

    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        if (signal instanceof Deferred due && equals(due.guard)) {
            due.hasReturned = true;
            deferred--;
            return pass(context, due.element, () -> Behavior.interpretMessage(current, context, due.element));
        }
        if (LeadershipInterceptor.beginsWork(signal) && !leadership.isValid()) {
            return stop(context, stash.size());
        }
        isReplaced |= signal instanceof PreRestart;
        return note(Behavior.start(target.apply(context, signal), context));
    }

    @SuppressWarnings("ReferenceEquality") // Akka compares behaviors by identity.
    private Behavior<Object> note(Behavior<Object> next) {
        current = next == Behaviors.same() || Behavior.isUnhandled(next) ? current : next;
        return next;
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        // It outlasts a restart within an unstashing to same, which returns the whole actor.
        isReplaced = false;
        return pass(context, message, () -> target.apply(context, message));
    }

    private Behavior<Object> pass(
            TypedActorContext<Object> context, Object message, Supplier<Behavior<Object>> handler) {
        if (EntityGuard.defers(message, current, this)) {
            deferred++;
            return Behaviors.same();
        } else if (leadership.isValid()) {
            Consumer<Behavior<?>> took = EntityGuard.unstashes(message, current);
            Behavior<Object> next = Behavior.start(handler.get(), context);
            took.accept(next);
            return note(next);
        }
        return stop(context, stash.size() + 1);
    }

    private Behavior<Object> stop(TypedActorContext<Object> context, int dropped) {
        if (isOfBackoff && isUnstashing) {
            // Akka would give this only to the behavior from before the unstashing.
            Behavior.interpretSignal(current, context, PostStop.instance());
        }
        return drop(context.asJava().getSelf(), stash, dropped);
    }

    /** Returns a stash that does the same when Akka empties it, for persistence or a backoff. */
    static Object around(StashBuffer<?> stash, Leadership leadership, ActorContext<?> actor) {
        Class<?> type = akka.actor.typed.scaladsl.StashBuffer.class;
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, new OfAkka(stash, leadership, actor));
    }

    /**
     * Persistence unstashes the next command as the last step of one that writes nothing. A few
     * hundred of those would overflow the stack, which ends the process, so this makes a loop.
     */
    private static final class OfAkka implements InvocationHandler {

        private final StashBuffer<?> stash;
        private final Leadership leadership;
        private final ActorContext<?> actor;
        private boolean isUnstashing;
        private boolean goesOn;

        OfAkka(StashBuffer<?> stash, Leadership leadership, ActorContext<?> actor) {
            this.stash = stash;
            this.leadership = leadership;
            this.actor = actor;
        }

        @Override
        @SuppressWarnings("unchecked") // Akka's own stashes take any object.
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            try {
                return switch (method.getName()) {
                    case "unstash" -> unstash(method, arguments);
                    case "unstashAll" ->
                        unstashAll(
                                (StashBuffer<Object>) stash,
                                (Behavior<Object>) arguments[0],
                                new UnstashGuard(leadership, stash, true),
                                actor.self());
                    default -> method.invoke(stash, arguments);
                };
            } catch (InvocationTargetException e) {
                if (method.getName().equals("stash")) {
                    EntityGuard.overflows(e.getTargetException());
                }
                throw e.getTargetException();
            }
        }

        /** The first argument is the behavior that gets the command. */
        private Object unstash(Method method, Object[] arguments) throws ReflectiveOperationException {
            goesOn = true;
            if (isUnstashing) {
                return arguments[0];
            }
            isUnstashing = true;
            try {
                while (goesOn && stash.nonEmpty() && Behavior.isAlive((Behavior<?>) arguments[0])) {
                    if (!leadership.isValid()) {
                        return drop(actor.self(), stash, stash.size());
                    }
                    goesOn = false;
                    arguments[0] = unstashOne(method, arguments);
                }
                return arguments[0];
            } finally {
                isUnstashing = false;
            }
        }

        /**
         * Resumes here after a failure. The supervisor would leave the other commands in the stash,
         * and go on without the interceptor of the persistence, so that the next message fails.
         */
        private Object unstashOne(Method method, Object[] arguments) throws ReflectiveOperationException {
            Consumer<Behavior<?>> took = EntityGuard.unstashes(stash.head(), Behaviors.same());
            try {
                Object next = method.invoke(stash, arguments);
                took.accept(Behaviors.same());
                return next;
            } catch (InvocationTargetException e) {
                if (!(e.getCause() instanceof UnstashException<?> failure && AkkaStash.resumes(actor, failure, null))) {
                    throw e;
                }
                took.accept(Behaviors.same());
                return AkkaStash.unstashNext(failure.behavior());
            }
        }
    }

    private static Behavior<Object> drop(ActorRef<?> actor, StashBuffer<?> stash, int count) {
        stash.clear();
        logDropped(actor, count, "the session of its worker may have expired");
        return Behaviors.stopped();
    }

    static void logDropped(ActorRef<?> actor, int count, String why) {
        if (count > 0) {
            LOG.warn("stashed messages dropped: actor={} count={} reason={}", actor.path(), count, why);
        }
    }

    /** Akka drops a guard with the same one inside it, so they do not pile up. */
    @Override
    public boolean isSame(BehaviorInterceptor<Object, Object> other) {
        return equals(other) || (!isUnstashing && deferred == 0 && ((Object) other) instanceof UnstashGuard);
    }
}
