package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.Terminated;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.SerializationExtension;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.security.text.ShownText;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.control.NonFatal;

/**
 * Stands before the behavior of one life of an entity. It stops the entity once this node may no
 * longer lead its slot, opens envelopes, and tells the region which were taken.
 *
 * <p>It catches what the behavior throws: Akka would keep that exception for as long as the region
 * lives, since the region watches with a message of its own.
 */
final class EntityGuard extends BehaviorInterceptor<Object, Object> implements EntityContext {

    /** What the entities of one run of a slot share. */
    record Run(RegionActor.Shared<?> shared, ActorRef<Object> region, Leadership leadership, BusyThreads busy) {}

    /** An entity has taken its next message. */
    record Taken(Entity<EntityMessage, ActorRef<Object>> entity) {}

    /** An entity asks to be stopped. */
    record Passivate(Entity<EntityMessage, ActorRef<Object>> entity) {}

    /** An entity stops, because the session of its slot may have expired. */
    record Expired(int slot) {}

    private static final Logger LOG = LoggerFactory.getLogger(EntityGuard.class);
    private static final Failure INTERRUPTED =
            new Failure(Outcome.UNKNOWN, Reason.UNAVAILABLE, "it was interrupted, because its node stops");

    private final Run run;
    private final Entity<EntityMessage, ActorRef<Object>> entity;

    private EntityGuard(Run run, Entity<EntityMessage, ActorRef<Object>> entity) {
        super(Object.class);
        this.run = run;
        this.entity = entity;
    }

    static Behavior<Object> create(Run run, Entity<EntityMessage, ActorRef<Object>> entity) {
        EntityGuard guard = new EntityGuard(run, entity);
        return Behaviors.intercept(() -> guard, Behaviors.setup(guard::behavior));
    }

    private Behavior<Object> behavior(ActorContext<Object> context) {
        Behavior<Object> behavior = run.shared().type().behavior(this).unsafeCast();
        if (run.leadership().isValid()) {
            return behavior;
        }
        // A slow factory can outlast the session.
        run.region().tell(new Expired(entity.slot()));
        return LateBehaviors.discard(behavior, context);
    }

    @Override
    public String id() {
        return entity.id();
    }

    @Override
    public long token() {
        return run.leadership().epoch();
    }

    @Override
    public Compare guard() {
        return run.leadership().guard();
    }

    @Override
    public void passivate() {
        run.region().tell(new Passivate(entity));
    }

    @Override
    public Behavior<Object> aroundStart(TypedActorContext<Object> context, PreStartTarget<Object> target) {
        run.busy().enter();
        try {
            return run.leadership().isValid() ? target.start(context) : expired();
        } catch (Throwable e) {
            return failed(unlessFatal(e));
        } finally {
            run.busy().leave();
        }
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        if (!run.leadership().isValid()) {
            return expired();
        }
        @SuppressWarnings("unchecked") // only the region sends envelopes
        Envelope<EntityMessage> envelope = message instanceof Envelope ? (Envelope<EntityMessage>) message : null;
        Object opened = message;
        if (envelope != null) {
            try {
                opened = open(envelope, context);
            } catch (Throwable e) {
                run.region().tell(new Taken(entity));
                run.shared()
                        .drops()
                        .drop(
                                envelope,
                                Failure.dropped(Reason.MALFORMED, "the entity's node cannot read it: " + describe(e)));
                return Behaviors.same();
            }
            if (!run.leadership().isValid()) {
                // A slow serializer can outlast the session. The next life gets the message.
                return expired();
            }
            run.region().tell(new Taken(entity));
        }
        run.busy().enter();
        try {
            return target.apply(context, opened);
        } catch (Throwable e) {
            Throwable thrown = unlessFatal(e);
            if (envelope != null) {
                run.shared()
                        .drops()
                        .answer(
                                envelope,
                                run.busy().wasInterrupted()
                                        ? INTERRUPTED
                                        : new Failure(Outcome.UNKNOWN, Reason.MACHINE, describe(thrown)));
            }
            return failed(thrown);
        } finally {
            run.busy().leave();
        }
    }

    private Object open(Envelope<EntityMessage> envelope, TypedActorContext<Object> context) {
        EntityMessage content = Objects.requireNonNull(envelope.content());
        Object message = content instanceof EntityMessage.Plain plain
                ? plain.message()
                : content.open(SerializationExtension.get(context.asJava().getSystem()));
        return run.shared().type().type().cast(Objects.requireNonNull(message, "its serializer returned null"));
    }

    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        run.busy().enter(signal);
        try {
            return signal instanceof Terminated && !run.leadership().isValid()
                    ? expired()
                    : target.apply(context, signal);
        } catch (Throwable e) {
            return failed(unlessFatal(e));
        } finally {
            run.busy().leave();
        }
    }

    private Behavior<Object> expired() {
        run.region().tell(new Expired(entity.slot()));
        return Behaviors.stopped();
    }

    /** Returns the text of what the application threw. Only a lack of memory is passed on. */
    static String describe(Throwable thrown) {
        if (thrown instanceof OutOfMemoryError error) {
            throw error;
        }
        try {
            return String.valueOf(thrown.toString());
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Throwable e) {
            return thrown.getClass().getName() + ", whose message fails with "
                    + e.getClass().getName();
        }
    }

    /** Leaves those errors to Akka for which it ends the process. */
    private static Throwable unlessFatal(Throwable thrown) {
        if (thrown instanceof Error error && !NonFatal.apply(error)) {
            throw error;
        }
        return thrown;
    }

    private Behavior<Object> failed(Throwable thrown) {
        LOG.error(
                "entity failed, and starts again with its next message: entities={} id={}",
                run.shared().type().name(),
                ShownText.one(id()),
                ListenerCalls.printable(thrown));
        return Behaviors.stopped();
    }
}
