package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.durable.Courier;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Item;
import io.murmuration.consensus.durable.Payload;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.durable.Target;
import io.murmuration.consensus.durable.Trials;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store and a courier whose wall clock is wrong for some seconds. */
class WrongClockTest implements Courier.Effects {

    private static final long DAY = 86_400_000;
    private static final Target ANN = new Target("cart", 1, 0, "ann");
    private static final Payload MESSAGE = new Payload(1, "", "", Bytes.EMPTY);

    private final Trials trials = new Trials();
    private final Store store = Stores.fresh();
    private final Compare guard = Compare.leads(
            "slot",
            LockMessages.decode(Stores.apply(
                            store, LockMessages.encode(Acquire.candidate("slot", 0, Bytes.EMPTY, 1, Bytes.of("node")))))
                    .token());
    private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
    private long now = 10 * DAY;
    private Courier courier = started();
    private int deliveries;
    private int failures;

    private Courier started() {
        Courier next = new Courier(id -> ANN, guard, 2, now, this);
        next.listed(EntityCodec.decodePage(query(new EntityQuery.Agenda("cart", 0, "", now))), now);
        return next;
    }

    private byte[] query(EntityQuery query) {
        return store.query(ByteBuffer.wrap(EntityCodec.encode(query)));
    }

    private EntityCommand.Result apply(EntityCommand command) {
        EntityKeys keys = new EntityKeys("cart");
        long next = store.revision() + 1;
        byte[] answer = store.apply(new Applied(next, 0, now, 0), ByteBuffer.wrap(EntityCodec.encode(command)));
        store.read(next, Long.MAX_VALUE, (revision, changes) -> {
            List<WatchEvent.Change> own = changes.stream()
                    .filter(change -> change.entry().key().startsWith(keys.pending()))
                    .toList();
            answers.add(() -> courier.changed(keys, new WatchEvent.Changed(revision, own), now));
        });
        return EntityCodec.decodeResult(answer);
    }

    /** Returns the deliveries in that time. */
    private int pass(int seconds) {
        int before = deliveries;
        for (int i = 0; i < 10 * seconds; i++) {
            now += 100;
            courier.tick(now);
            while (!answers.isEmpty()) {
                answers.remove().run();
            }
        }
        return deliveries - before;
    }

    private void tickEverySecond(MissedTicks missed) {
        Pending value = Pending.at(now + 1_000, new Pending.Repetition(1_000, missed), MESSAGE);
        apply(new Step(ANN, guard, Step.ANY, null, Step.Change.of(new Step.Reminder("r", value))));
    }

    @ParameterizedTest
    @CsvSource({"LATEST, false", "LATEST, true", "SKIP, false", "SKIP, true"})
    void aRepeatedReminderGoesOnAfterAClockThatWasAhead(MissedTicks missed, boolean moves) {
        tickEverySecond(missed);
        now += DAY;
        courier = started();
        answers.removeFirst();
        pass(3);
        now -= DAY;
        courier = moves ? started() : courier;

        assertThat(pass(20)).isBetween(19, 21);
    }

    @Test
    void aClockThatWasBehindLeavesNoMissedTicks() {
        tickEverySecond(MissedTicks.ALL);
        now -= DAY;
        pass(3);
        now += DAY;

        assertThat(pass(20)).isBetween(20, 24);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageThatHasFailedUnderAClockThatWasAheadComesAgain(boolean moves) {
        failures = 2;
        now += DAY;
        apply(new EntityCommand.Send(ANN, "", MESSAGE, now));
        assertThat(pass(2)).isEqualTo(2);
        now -= DAY;
        courier = moves ? started() : courier;

        assertThat(pass(3)).isEqualTo(1);
    }

    @Override
    public void read(EntityQuery.Due query) {
        answers.add(() -> courier.read("ann", EntityCodec.decodeBatch(query(query)), now));
    }

    @Override
    public void deliver(String id, Item item, Step.Settlement settlement) {
        Ending ending =
                ++deliveries <= failures ? Ending.failed(Loss.dropped(Reason.MACHINE, "thrown")) : Ending.HANDLED;
        answers.add(() -> courier.delivered(id, ending, now));
    }

    @Override
    public void write(Step step) {
        EntityCommand.Result result = apply(step);
        answers.add(() -> courier.written("ann", result, now));
    }

    @Override
    public void withdraw(String id) {}

    @Override
    public void keep(String id, boolean isKept) {}

    @Override
    public Trials trials() {
        return trials;
    }

    @Override
    public void gaveUp(String id, Item item, String why) {}

    @Override
    public void postponed(String id, String why) {}
}
