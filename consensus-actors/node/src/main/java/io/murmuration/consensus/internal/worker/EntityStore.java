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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The requests of one type of entities to the store. Thread-safe. */
final class EntityStore {

    private final WorkerType<?> type;
    private final WorkerNode node;
    private final GroupClient store;

    /**
     * The calls that keep their order, and so fail behind one that has failed.
     *
     * @param reminder its name; null for the messages to the entity
     */
    private record Subject(String id, @Nullable String reminder) {}

    /** The order of a subject, and the number of its calls that are under way. */
    private record Line(GroupClient order, int calls) {

        Line plus(int more) {
            return new Line(order, calls + more);
        }
    }

    /** The subjects that have calls under way. */
    private final Map<Subject, Line> lines = new ConcurrentHashMap<>();

    EntityStore(WorkerType<?> type, WorkerNode node, GroupClient store) {
        this.type = type;
        this.node = node;
        this.store = store;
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
            return writeInOrder(
                    new Subject(id, null),
                    EntityGuard.call(
                            type.name(),
                            new EntityCommand.Send(
                                    target(id), messageId, payload(message, Tracing.current()), node.wallMillis())));
        } catch (Packing.Refused refused) {
            return CompletableFuture.failedStage(refused.exception());
        }
    }

    CompletionStage<Void> keepAlive(EntityContext entity, boolean wanted) {
        return change(entity, new Step.Reminder("", wanted ? Pending.KEEP_ALIVE : null));
    }

    /** Sets or cancels a reminder outside of an effect. */
    CompletionStage<Void> change(EntityContext entity, Step.Reminder reminder) {
        Step step = new Step(target(entity.id()), entity.guard(), Step.ANY, null, Step.Change.of(reminder));
        return writeInOrder(new Subject(entity.id(), reminder.name()), EntityGuard.call(type.name(), step));
    }

    /** Ends a reminder with its change of itself, unless it was cancelled or replaced meanwhile. */
    CompletionStage<Void> replace(EntityContext entity, Step.Settlement end, Step.Reminder reminder) {
        return writeInOrder(
                new Subject(entity.id(), reminder.name()),
                new Step(target(entity.id()), entity.guard(), Step.ANY, end, Step.Change.of(reminder)));
    }

    private CompletionStage<Void> writeInOrder(Subject subject, EntityCommand command) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        GroupClient order = lines.compute(
                        subject, (same, line) -> line == null ? new Line(store.inOrder(), 1) : line.plus(1))
                .order();
        order.command(() -> EntityCodec.encode(command), answer -> answer).whenComplete((answer, failure) -> {
            // An order ends with its last call, and with one that fails.
            lines.computeIfPresent(
                    subject,
                    (same, line) -> !line.order().equals(order)
                            ? line
                            : failure != null || line.calls() == 1 ? null : line.plus(-1));
            node.system().executionContext().execute(() -> complete(written, answer, failure));
        });
        return written;
    }

    private static void complete(CompletableFuture<Void> written, byte[] answer, @Nullable Throwable failure) {
        try {
            if (failure != null) {
                written.completeExceptionally(GroupClient.reasonOf(failure));
            } else if (EntityCodec.decodeResult(answer).verdict() != EntityCommand.Verdict.FENCED) {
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
                        theirs.target(send.id()), "", theirs.payload(send.message(), send.trace()), node.wallMillis()));
            } else if (!(part instanceof EffectPart.Reply)) {
                reminders.add(reminder(part));
            }
        }
        return new Step.Change(effect.deletes(), state, reminders, sends);
    }

    Step.Reminder reminder(EffectPart part) throws Packing.Refused {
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
        // A message that cannot be read would fail only when its sender has long gone on.
        EntityMessage.Packed packed = node.packing().packExactly(message, type.type(), trace);
        return new Payload(packed.serializer(), packed.manifest(), trace, Bytes.wrap(packed.bytes()));
    }
}
