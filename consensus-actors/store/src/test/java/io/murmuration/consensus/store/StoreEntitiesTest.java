package io.murmuration.consensus.store;

import static io.murmuration.consensus.durable.EntityQuery.Caution.TRY;
import static io.murmuration.consensus.durable.EntityQuery.Caution.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.EntityQuery.Caution;
import io.murmuration.consensus.durable.Item;
import io.murmuration.consensus.durable.Payload;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.durable.Target;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of entities, at the store itself. */
class StoreEntitiesTest {

    private static final long MINUTE = 60_000_000_000L;
    private static final long HOUR = 60 * MINUTE;
    private static final Payload MESSAGE = new Payload(1, "", "", Bytes.of("x".repeat(100)));

    private final Store store = Stores.fresh();
    private long backedUp;

    private void apply(long logNanos, EntityCommand command) {
        EntityCodec.decodeResult(store.apply(
                new Applied(store.revision() + 1, logNanos, 0, 0), ByteBuffer.wrap(EntityCodec.encode(command))));
    }

    private long pending(String type) {
        byte[] query = EntityCodec.encode(new EntityQuery.Count(type));
        return EntityCodec.decodeUsage(store.query(ByteBuffer.wrap(query))).pending();
    }

    @Test
    void anIdCountsForAnHourAndThenAnew() {
        List<Long> stored = new ArrayList<>();
        for (long nanos : new long[] {0, HOUR - 1, HOUR, HOUR + 1, 2 * HOUR - 1, 2 * HOUR}) {
            apply(nanos, new EntityCommand.Send(new Target("cart", 1, 0, "ann"), "nightly", MESSAGE, 0));
            stored.add(pending("cart"));
        }

        assertThat(stored).containsExactly(1L, 1L, 2L, 2L, 2L, 3L);
    }

    @Test
    void expiredIdsGoWithoutAnotherCommandAlsoAfterARestore() {
        for (int i = 0; i < 2_500; i++) {
            apply(
                    i,
                    new EntityCommand.Send(new Target(i % 2 == 0 ? "cart" : "cart2", 1, 0, "ann"), "" + i, MESSAGE, 0));
        }
        apply(HOUR, new EntityCommand.Send(new Target("cart", 1, 0, "ann"), "0", MESSAGE, 0));
        Store restored = Stores.fresh();
        restored.restore(store.freeze());

        for (Store each : List.of(store, restored)) {
            assertThat(each.dueNanos()).isBetween(HOUR, HOUR + MINUTE);
            assertThat(idsAfter(each, HOUR + MINUTE))
                    .as("the id that was used again")
                    .isEqualTo(1);
            assertThat(idsAfter(each, 2 * HOUR + MINUTE)).isZero();
            assertThat(each.dueNanos()).isEqualTo(Long.MAX_VALUE);
        }
        assertThat(restored.hash()).isEqualTo(store.hash());
    }

    private static long idsAfter(Store store, long logNanos) {
        while (store.dueNanos() <= logNanos) {
            store.elapsed(new Applied(store.revision() + 1, logNanos, 0, 0));
        }
        return store.recipeKeys().count(KeyRange.prefix(Bytes.of("/_entities/cart#i/")))
                + store.recipeKeys().count(KeyRange.prefix(Bytes.of("/_entities/cart2#i/")));
    }

    private Compare leads() {
        Grant grant = LockMessages.decode(Stores.apply(
                store, LockMessages.encode(Acquire.candidate("slot", 0, Bytes.EMPTY, 1, Bytes.of("node")))));
        return Compare.leads("slot", grant.token());
    }

    private List<Item> read(EntityQuery.Due due) {
        return EntityCodec.decodeBatch(store.query(ByteBuffer.wrap(EntityCodec.encode(due))))
                .items();
    }

    private static EntityCommand.Send send(Target to, String text) {
        return new EntityCommand.Send(to, "", new Payload(1, text, "", Bytes.EMPTY), 0);
    }

    @Test
    void aDeeperMessagePassesOnlyThoseOfOtherSenders() {
        Compare guard = leads();
        Target desk = new Target("cart", 1, 0, "desk");
        BiConsumer<Target, Step.Settlement> answers = (from, of) -> apply(
                0,
                new Step(
                        from,
                        guard,
                        0,
                        of,
                        new Step.Change(
                                false, null, List.of(), List.of(send(desk, from.id() + (of == null ? 1 : 2))))));
        Target ann = new Target("cart", 1, 0, "ann");
        Target bob = new Target("cart", 1, 0, "bob");
        apply(0, send(desk, "outside"));
        answers.accept(ann, null);
        apply(
                0,
                new Step(
                        desk,
                        guard,
                        0,
                        null,
                        new Step.Change(false, null, List.of(), List.of(send(ann, ""), send(bob, "")))));
        for (Target each : List.of(ann, bob)) {
            Item item = read(new EntityQuery.Due(each, 1)).get(0);
            answers.accept(each, new Step.Settlement(item.name(), item.revision(), null, null));
        }

        assertThat(read(new EntityQuery.Due(desk, 1, 0)))
                .extracting(Item::describe)
                .containsExactly("message ann1", "message ann2", "message bob2");
        assertThat(read(new EntityQuery.Due(desk, 1, 1)))
                .extracting(Item::describe)
                .containsExactly("message bob2");
    }

    private static Step.Reminder reminder(long periodMillis) {
        var repetition = periodMillis == 0 ? null : new Pending.Repetition(periodMillis, MissedTicks.LATEST);
        return new Step.Reminder("r", Pending.at(5, repetition, MESSAGE));
    }

    @Test
    void aReminderComesBehindTheEarlierMessagesThatCanBeDelivered() {
        Target ann = new Target("cart", 1, 0, "ann");
        apply(0, new Step(ann, leads(), 0, null, Step.Change.of(reminder(0))));
        apply(0, send(ann, "early"));
        apply(0, new EntityCommand.Send(ann, "", MESSAGE, 6));

        assertThat(read(new EntityQuery.Due(ann, 9)))
                .extracting(Item::describe)
                .containsExactly("message early", "reminder 'r'", "a message");
        assertThat(read(new EntityQuery.Due(ann, 9, 0)))
                .extracting(Item::describe)
                .containsExactly("reminder 'r'");
    }

    @Test
    void aReminderWaitsForEarlierMessagesThatDoNotFitIntoTheBatch() {
        Target ann = new Target("cart", 1, 0, "ann");
        apply(0, new Step(ann, leads(), 0, null, Step.Change.of(reminder(0))));
        for (int i = 0; i < 17; i++) {
            apply(0, send(ann, "early"));
        }

        assertThat(read(new EntityQuery.Due(ann, 9))).hasSize(16).noneMatch(Item::isReminder);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReminderThatComesAgainCannotGrowItsTypeBeyondTheQuota(boolean setsItself) {
        Compare guard = leads();
        Target ann = new Target("cart", 1, 2_000, "ann");
        apply(0, new Step(ann, guard, 0, null, Step.Change.of(reminder(setsItself ? 0 : 1))));
        apply(0, new EntityCommand.Send(new Target("cart", 1, 0, "bob"), "", MESSAGE, 0));
        BiConsumer<Integer, Boolean> tick = (bytes, isLast) -> {
            Item item = read(new EntityQuery.Due(ann, 9)).get(0);
            var next = setsItself ? null : item.value().progress();
            List<Step.Reminder> reminders =
                    isLast ? List.of(new Step.Reminder("r", null)) : setsItself ? List.of(reminder(0)) : List.of();
            var change = new Step.Change(false, Bytes.of("x".repeat(bytes)), reminders, List.of());
            apply(
                    0,
                    new Step(
                            ann,
                            guard,
                            Step.ANY,
                            new Step.Settlement(item.name(), item.revision(), next, null),
                            change));
        };
        tick.accept(500, false);

        assertThat(Stores.refused(() -> tick.accept(1_400, false)).reason()).isEqualTo(Reason.QUOTA);
        for (int i = 0; i < 10; i++) {
            apply(0, new EntityCommand.Send(new Target("cart", 1, 0, "bob"), "", MESSAGE, 0));
        }
        tick.accept(500, false);
        tick.accept(506, false);
        tick.accept(1_400, true);
        assertThat(read(new EntityQuery.Due(ann, 9))).isEmpty();
    }

    @Test
    void aRefusalNamesTheIdsThatTakeTheQuota() {
        Target ann = new Target("cart", 1, 0, "ann");
        apply(0, new EntityCommand.Send(ann, "payment-17", MESSAGE, 0));
        apply(0, new EntityCommand.Send(ann, "payment-18", MESSAGE, 0));

        EntityCommand.Send next = new EntityCommand.Send(new Target("cart", 1, 400, "ann"), "", MESSAGE, 0);
        assertThat(Stores.refused(() -> apply(0, next))).hasMessageContaining("2 ids of messages");
    }

    @Test
    void aMessageIsPassedOnToATypeThatIsFull() {
        Target from = new Target("left", 1, 0, "ann");
        EntityCommand.Send next = new EntityCommand.Send(new Target("full", 1, 400, "bob"), "", MESSAGE, 0);
        Compare guard = leads();
        apply(0, new EntityCommand.Send(from, "", MESSAGE, 0));
        apply(0, new EntityCommand.Send(new Target("full", 1, 0, "eve"), "", MESSAGE, 0));
        Item item = read(new EntityQuery.Due(from, 1)).get(0);
        Step.Change change = new Step.Change(false, null, List.of(), List.of(next));

        assertThat(Stores.refused(() -> apply(0, new Step(from, guard, 0, null, change)))
                        .reason())
                .isEqualTo(Reason.QUOTA);
        apply(0, new Step(from, guard, 0, new Step.Settlement(item.name(), item.revision(), null, null), change));

        assertThat(List.of(pending("left"), pending("full"))).containsExactly(0L, 2L);
    }

    private Caution inCrashLoop(Target entity, long nowMillis) {
        EntityQuery.Due due = new EntityQuery.Due(entity, nowMillis, -1, backedUp);
        return EntityCodec.decodeBatch(store.query(ByteBuffer.wrap(EntityCodec.encode(due))))
                .caution();
    }

    /** Stores the failures of the first message of an entity, or with 0 its end. */
    private void settle(Compare guard, Target entity, int failures) {
        Item item = read(new EntityQuery.Due(entity, 1)).get(0);
        Pending.Progress next = failures == 0 ? null : new Pending.Progress(0, 0, failures);
        Step.Settlement settlement = new Step.Settlement(item.name(), item.revision(), next, null);
        apply(0, new Step(entity, guard, Step.ANY, settlement, Step.Change.NONE));
    }

    @Test
    void inACrashLoopTheLastTriesOfAllTypesTakeTurns() {
        Compare guard = leads();
        Target ann = new Target("left", 1, 0, "ann");
        Target bob = new Target("right", 1, 0, "bob");
        Target eve = new Target("left", 1, 0, "eve");
        List<Target> all = List.of(ann, bob, eve);
        all.forEach(each -> apply(0, new EntityCommand.Send(each, "", MESSAGE, 0)));
        settle(guard, ann, 3);
        settle(guard, bob, 4);
        settle(guard, eve, 2);
        backedUp = store.revision();
        assertThat(all).map(each -> inCrashLoop(each, 0)).containsExactly(WAIT, Caution.TURN, WAIT);

        settle(guard, bob, 5);
        assertThat(inCrashLoop(ann, 100_000)).as("a turn waits for its backup").isEqualTo(WAIT);
        settle(guard, bob, 0);
        assertThat(all).map(each -> inCrashLoop(each, 100_000)).containsExactly(Caution.TURN, WAIT, WAIT);

        assertThat(inCrashLoop(eve, 129_999)).isEqualTo(WAIT);
        assertThat(inCrashLoop(eve, 130_000)).as("the turn has expired").isEqualTo(TRY);
        apply(MINUTE, new EntityCommand.Send(bob, "", MESSAGE, 0));
        assertThat(inCrashLoop(eve, 130_000)).isEqualTo(Caution.NONE);
    }

    @Test
    void aTurnWhoseNodeHasGoneEndsSoonAfterABackupHasItsTrial() {
        Compare guard = leads();
        Target ann = new Target("left", 1, 0, "ann");
        Target bob = new Target("right", 1, 0, "bob");
        apply(0, new EntityCommand.Send(ann, "", MESSAGE, 0));
        settle(guard, ann, 3);
        assertThat(inCrashLoop(bob, 0)).isEqualTo(WAIT);
        settle(guard, ann, 4);
        backedUp = store.revision();

        assertThat(List.of(100_000, 129_999, 130_000))
                .map(now -> inCrashLoop(bob, now))
                .containsExactly(WAIT, WAIT, TRY);
    }
}
