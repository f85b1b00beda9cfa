package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ExtensibleBehavior;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.DurableLife;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.entity.Delivery;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.security.text.ShownText;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link DurableLife} of one entity, and the handler of the application. */
final class DurableActor<M> extends ExtensibleBehavior<Object>
        implements LifeContext, DurableLife.Effects<Delivery<EntityMessage>> {

    private static final Logger LOG = LoggerFactory.getLogger(DurableActor.class);

    /** The store has answered. */
    private record Answer(Runnable take) {}

    private final LocalRegion<M> region;
    private final Durability<M, ?> durability;
    private final SlotRun run;
    private final Entity<EntityMessage, ActorRef<Object>> entity;
    private final ActorRef<Object> self;
    private final DurableLife<Delivery<EntityMessage>> life;

    /** The last decision about the current command. */
    private Effect effect = Effect.none();

    /** What the handler or a serializer has thrown in it; null if none has. */
    private @Nullable Throwable thrown;

    private boolean mustStop;

    private DurableActor(
            LocalRegion<M> region, SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity, ActorRef<Object> self) {
        this.region = region;
        this.run = run;
        this.entity = entity;
        this.self = self;
        durability = Objects.requireNonNull(region.type().durability());
        life = new DurableLife<>(region.store().target(entity.id()), run.leadership.guard(), this);
    }

    static Behavior<Object> create(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity) {
        return Behaviors.setup(context -> new DurableActor<>(run.region, run, entity, context.getSelf()));
    }

    @Override
    @SuppressWarnings("unchecked") // only the region sends deliveries
    public Behavior<Object> receive(TypedActorContext<Object> context, Object message) {
        run.busy().enter();
        Origin before = run.begin(run);
        try {
            if (message instanceof Answer answer) {
                answer.take().run();
            } else if (message instanceof Delivery<?> delivery) {
                offer((Delivery<EntityMessage>) delivery);
            } else {
                mustStop = true;
            }
        } finally {
            run.end(before);
        }
        return mustStop && !life.isBusy() ? Behaviors.stopped() : Behaviors.same();
    }

    @Override
    public Behavior<Object> receiveSignal(TypedActorContext<Object> context, Signal signal) {
        return Behaviors.same();
    }

    private void offer(Delivery<EntityMessage> delivery) {
        if (!region.isForCourier(run, entity, delivery)) {
            Step.Settlement settlement =
                    delivery.content() instanceof EntityMessage.Stored stored ? stored.settlement() : null;
            life.offer(new DurableLife.Offer<>(delivery, delivery.arrival(), settlement));
        }
    }

    @Override
    public void load(EntityQuery.Load query) {
        await(region.store().read(query, EntityCodec::decodeLoaded), life::loaded);
    }

    @Override
    public void write(Step step) {
        await(region.store().write(step), life::written);
    }

    private <T> void await(CompletionStage<T> answer, Consumer<T> then) {
        answer.whenComplete((value, failure) -> self.tell(new Answer(
                failure == null ? () -> then.accept(value) : () -> life.failed(GroupClient.reasonOf(failure)))));
    }

    @Override
    public boolean take(Delivery<EntityMessage> command) {
        if (!isValid()) {
            fenced();
            return false;
        }
        return region.take(entity, command);
    }

    @Override
    public DurableLife.Decision decide(Delivery<EntityMessage> command, @Nullable Bytes state) {
        effect = Effect.none();
        thrown = null;
        Tracing.Scope trace = Tracing.enter(command.content().trace());
        try {
            Durability.Handled handled = durability.handle(this, state, region.open(command));
            Step.Change change = region.store().change(handled.effect(), handled.state());
            effect = handled.effect();
            return new DurableLife.Decision(change, null);
        } catch (Packing.Refused refused) {
            return refused(refused.ofMessage(), true);
        } catch (Durability.Unfit unfit) {
            return refused(Loss.dropped(Reason.UNSUPPORTED, String.valueOf(unfit.getMessage())), false);
        } catch (Throwable e) {
            if (e instanceof Error error && EntityGuard.isFatal(error)) {
                if (command.content() instanceof EntityMessage.Stored stored) {
                    stored.end(Ending.FATAL);
                }
                throw error;
            }
            thrown = e;
            return refused(Loss.dropped(Reason.MACHINE, "its handler has thrown " + Packing.describe(e)), true);
        } finally {
            trace.close();
        }
    }

    private DurableLife.Decision refused(Loss loss, boolean isFaultOfCommand) {
        return DurableLife.Decision.refused(
                isFaultOfCommand && !run.busy().wasInterrupted() ? Ending.failed(loss) : Ending.postponed(loss));
    }

    @Override
    public void ended(Delivery<EntityMessage> command, Ending ending) {
        if (ending.loss() == null) {
            for (EffectPart part : effect.parts()) {
                if (part instanceof EffectPart.Reply<?> reply) {
                    reply.send();
                }
            }
        } else if (thrown != null && ending.kind() == Ending.Kind.FAILED) {
            LOG.error(
                    "handler of an entity failed, and nothing was saved: entities={} id={}",
                    region.type().name(),
                    ShownText.one(id()),
                    ListenerCalls.printable(thrown));
        }
        effect = Effect.none();
        thrown = null;
        if (command.content() instanceof EntityMessage.Stored stored) {
            stored.end(ending);
        }
        region.handled(entity, ending.loss(), false);
    }

    @Override
    public void fenced() {
        region.expired(run);
    }

    @Override
    public long arrivals() {
        return region.arrivals();
    }

    @Override
    public SlotRun run() {
        return run;
    }

    @Override
    public Entity<EntityMessage, ActorRef<Object>> entity() {
        return entity;
    }
}
