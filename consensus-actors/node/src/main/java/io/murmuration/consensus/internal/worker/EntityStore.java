package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Effect;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Payload;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.durable.Target;
import io.murmuration.consensus.internal.client.GroupClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The requests of one type of entities to the store. Thread-safe. */
final class EntityStore {

    private final WorkerType<?> type;
    private final WorkerNode node;
    private final GroupClient store;

    /** Keeps the order of the calls that the application does not wait for. */
    private final AtomicReference<GroupClient> ordered;

    EntityStore(WorkerType<?> type, WorkerNode node, GroupClient store) {
        this.type = type;
        this.node = node;
        this.store = store;
        ordered = new AtomicReference<>(store.inOrder());
    }

    GroupClient client() {
        return store;
    }

    Target target(String id) {
        return new Target(type.name(), type.slots(), type.durability() != null, type.quotaBytes(), id);
    }

    <T> CompletionStage<T> read(EntityQuery query, Function<byte[], T> decode) {
        return store.query(ReadMode.LINEARIZABLE, () -> EntityCodec.encode(query), decode);
    }

    CompletionStage<EntityCommand.Result> write(EntityCommand command) {
        return store.command(() -> EntityCodec.encode(command), EntityCodec::decodeResult);
    }

    /** Stores a message. */
    CompletionStage<Void> send(String id, String messageId, Object message) {
        try {
            return writeInOrder(new EntityCommand.Send(target(id), messageId, payload(message, Tracing.current())));
        } catch (Packing.Refused refused) {
            return CompletableFuture.failedStage(refused.exception());
        }
    }

    /** Sets or cancels a reminder outside of an effect. */
    CompletionStage<Void> change(EntityContext entity, EffectPart part) {
        try {
            return change(entity, reminder(part));
        } catch (Packing.Refused refused) {
            return CompletableFuture.failedStage(refused.exception());
        }
    }

    CompletionStage<Void> keepAlive(EntityContext entity, boolean wanted) {
        return change(entity, new Step.Reminder("", wanted ? Pending.KEEP_ALIVE : null));
    }

    private CompletionStage<Void> change(EntityContext entity, Step.Reminder reminder) {
        return writeInOrder(new Step(target(entity.id()), entity.guard(), Step.ANY, null, Step.Change.of(reminder)));
    }

    private CompletionStage<Void> writeInOrder(EntityCommand command) {
        GroupClient order = Objects.requireNonNull(ordered.get());
        CompletableFuture<Void> written = new CompletableFuture<>();
        order.command(() -> EntityCodec.encode(command), answer -> answer).whenComplete((answer, failure) -> {
            if (failure != null) {
                // An order ends with a write that the store has not answered.
                ordered.compareAndSet(order, store.inOrder());
            }
            node.system().executionContext().execute(() -> complete(written, answer, failure));
        });
        return written;
    }

    private static void complete(CompletableFuture<Void> written, byte[] answer, @Nullable Throwable failure) {
        try {
            if (failure != null) {
                written.completeExceptionally(GroupClient.reasonOf(failure));
            } else if (EntityCodec.decodeResult(answer).verdict() == EntityCommand.Verdict.DONE) {
                written.complete(null);
            } else {
                throw CoordinationException.refused(Reason.NOT_HOLDER, "the slot of the entity has moved");
            }
        } catch (CoordinationException refused) {
            written.completeExceptionally(refused);
        }
    }

    /** Returns what an effect changes. It calls the serializers of the application. */
    Step.Change change(Effect effect, @Nullable Bytes state) throws Packing.Refused {
        List<Step.Reminder> reminders = new ArrayList<>();
        List<EntityCommand.Send> sends = new ArrayList<>();
        for (EffectPart part : effect.parts()) {
            if (part instanceof EffectPart.Send<?> send) {
                EntityStore theirs = send.sender().storeFor(send.id());
                sends.add(new EntityCommand.Send(
                        theirs.target(send.id()), "", theirs.payload(send.message(), send.trace())));
            } else if (!(part instanceof EffectPart.Reply)) {
                reminders.add(reminder(part));
            }
        }
        return new Step.Change(effect.deletes(), state, reminders, sends);
    }

    private Step.Reminder reminder(EffectPart part) throws Packing.Refused {
        if (!(part instanceof EffectPart.Remind remind)) {
            return new Step.Reminder(((EffectPart.Forget) part).name(), null);
        }
        long millis = remind.delay().toMillis();
        MissedTicks missed = remind.missed();
        Pending.Repetition repetition = missed == null ? null : new Pending.Repetition(millis, missed);
        Payload message = payload(remind.message(), remind.trace());
        return new Step.Reminder(remind.name(), Pending.at(node.wallMillis() + millis, repetition, message));
    }

    private Payload payload(Object message, String trace) throws Packing.Refused {
        if (!type.type().isInstance(message)) {
            throw new Packing.Refused(
                    Reason.MALFORMED,
                    "a " + message.getClass().getName() + " is no "
                            + type.type().getName());
        }
        EntityMessage.Packed packed = node.packing().pack(message, "", trace);
        // A message that cannot be read would fail only when its sender has long gone on.
        node.packing().open(packed, type.type());
        return new Payload(packed.serializer(), packed.manifest(), trace, Bytes.wrap(packed.bytes()));
    }
}
