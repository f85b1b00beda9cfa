package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.bootstrap.Rollbacks;
import io.murmuration.consensus.entity.Loss;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a courier stores about a repeated reminder that a former holder of its slot has left. */
class CourierTest implements Courier.Effects {

    private static final long LATER = 100_000;

    private final List<String> written = new ArrayList<>();
    private final List<Integer> heldDepths = new ArrayList<>();
    private final Trials trials = new Trials();
    private final Courier courier =
            new Courier(id -> new Target("cart", 1, 0, id), Compare.leads("slot", 1), 2, 10, this);
    private Rollbacks rollbacks = Rollbacks.NONE;
    private long lastingRevision = Courier.NEVER;

    private void inherit(int failures) {
        inherit(3, new Pending.Progress(5, 5, failures), MissedTicks.LATEST);
    }

    private void meet(long revision, Pending.Progress progress, MissedTicks missed) {
        Pending reminder = new Pending(
                progress, new Pending.Repetition(1_000, missed), "", new Payload(1, "", "", Bytes.of("tick")));
        courier.listed(new EntityQuery.Page(7, List.of(new EntityQuery.Appointment("ann", 5))), LATER);
        Item item = new Item(EntityKeys.reminder("r"), revision, reminder);
        courier.read("ann", new EntityQuery.Batch(7, List.of(item), Courier.NEVER, EntityQuery.Caution.NONE), LATER);
    }

    private void inherit(long revision, Pending.Progress progress, MissedTicks missed) {
        meet(revision, progress, missed);
        courier.written("ann", new EntityCommand.Result(8, EntityCommand.Verdict.DONE, 0), LATER);
    }

    @Test
    void aMoveTakesTheFailureBack() {
        inherit(2);
        courier.stop();

        assertThat(written).containsExactly("3 failures", "delivered", "2 failures");
    }

    @Test
    void whatIsHandledAsItsSlotStopsIsSettled() {
        inherit(2);
        courier.deliveredLast("ann", Ending.HANDLED);
        courier.stop();

        assertThat(written).containsExactly("3 failures", "delivered", "0 failures");
    }

    @Test
    void soDoesAStoreThatHasNoRoomForTheOutcome() {
        inherit(2);
        courier.delivered("ann", Ending.failed(Loss.unknown(Reason.MACHINE, "it has thrown")), LATER);
        courier.failed("ann", CoordinationException.refused(Reason.QUOTA, "the store is full"), LATER);

        assertThat(written).containsExactly("3 failures", "delivered", "3 failures", "2 failures");
    }

    @Test
    void aHandlerThatHasReturnedAndOnlyLacksRoomLosesAllItsFailures() {
        inherit(3);
        courier.delivered("ann", Ending.postponed(Loss.dropped(Reason.QUOTA, "the store is full")), LATER);

        assertThat(written).containsExactly("4 failures", "delivered", "0 failures");
    }

    @ParameterizedTest
    @CsvSource({"TRY, delivered", "TURN, 4 failures"})
    void whatWaitsForAnotherReleaseIsTriedAgainOnlyInItsTurn(EntityQuery.Caution caution, String next) {
        inherit(3);
        courier.delivered("ann", Ending.postponed(Loss.dropped(Reason.UNSUPPORTED, "it is too new")), LATER);
        courier.written("ann", new EntityCommand.Result(9, EntityCommand.Verdict.DONE, 0), LATER);

        courier.tick(LATER + 1_000);
        Pending reminder = new Pending(new Pending.Progress(5, 5, 3), null, "", new Payload(1, "", "", Bytes.EMPTY));
        List<Item> again = List.of(new Item(EntityKeys.reminder("r"), 9, reminder));
        courier.read("ann", new EntityQuery.Batch(9, again, Courier.NEVER, caution), LATER + 1_000);

        assertThat(written).containsExactly("4 failures", "delivered", "3 failures", next);
    }

    @Test
    void aRetryThatOnlyLacksRoomTakesTheFailuresOfItsHandlerBack() {
        meet(9, new Pending.Progress(5, 5, 2), MissedTicks.LATEST);
        courier.delivered("ann", Ending.postponed(Loss.dropped(Reason.QUOTA, "the store is full")), LATER);

        assertThat(written).containsExactly("delivered", "0 failures");
    }

    @Test
    void whatWaitsForItsTurnLooksTwiceASecond() {
        Pending suspect = new Pending(new Pending.Progress(0, 0, 3), null, "", new Payload(1, "", "", Bytes.EMPTY));
        List<Item> items = List.of(new Item(EntityKeys.message(1), 3, suspect));
        courier.listed(new EntityQuery.Page(7, List.of(new EntityQuery.Appointment("ann", 0))), LATER);

        for (long now = LATER; now < LATER + 5_000; now += 500) {
            courier.read("ann", new EntityQuery.Batch(7, items, Courier.NEVER, EntityQuery.Caution.WAIT), now);
            assertThat(courier.nextMillis()).isLessThanOrEqualTo(now + 500);
            courier.tick(now + 500);
        }
    }

    @Test
    void theStopThatFollowsAFatalErrorDoesNot() {
        inherit(2);
        courier.convict("ann");
        courier.stop();

        assertThat(written).containsExactly("3 failures", "delivered");
    }

    @Test
    void itIsSetAsideWithAllItsTicksIfItHasEndedTooManyNodes() {
        inherit(Item.MAX_FAILURES);

        assertThat(written).containsExactly("set aside");
    }

    @Test
    void aMissedTickIsLeftOut() {
        inherit(3, Pending.Progress.at(5), MissedTicks.SKIP);

        assertThat(written).containsExactly("0 failures");
    }

    @Test
    void theTickAfterItIsOnTrial() {
        inherit(8, Pending.Progress.at(1_005), MissedTicks.SKIP);

        assertThat(written).containsExactly("1 failures", "delivered");
    }

    @Test
    void aTickThatMayHaveCausedTwoRollbacksIsNotLeftOut() {
        rollbacks = new Rollbacks(2_000, 4_000, 6_000);
        inherit(3, Pending.Progress.at(5), MissedTicks.SKIP);

        assertThat(written).containsExactly("1 failures", "delivered");
    }

    @ParameterizedTest
    @CsvSource({"NONE, delivered", "TRY, 1 failures", "WAIT, ''"})
    void inACrashLoopANewMessageGetsTheCautionThatTheStoreNames(EntityQuery.Caution caution, String first) {
        Item message = new Item(EntityKeys.message(1), 11, Pending.of(new Payload(1, "", "", Bytes.EMPTY)));
        lastingRevision = 10;
        courier.listed(new EntityQuery.Page(7, List.of(new EntityQuery.Appointment("ann", 0))), LATER);
        courier.read("ann", new EntityQuery.Batch(11, List.of(message), Courier.NEVER, caution), LATER);

        assertThat(String.join(", ", written)).isEqualTo(first);
    }

    @Test
    void aLaterTickIsNotOnTrial() {
        meet(9, Pending.Progress.at(2_005), MissedTicks.SKIP);

        assertThat(written).containsExactly("delivered");
    }

    @Test
    void aTickThatHasFailedIsNotLeftOut() {
        inherit(3, new Pending.Progress(5, 5, 1), MissedTicks.SKIP);

        assertThat(written).containsExactly("2 failures", "delivered");
    }

    @Test
    void anItemThatWaitsForItsTrialIsVisitedAsSoonAsThereIsRoom() {
        trials.begin("another", 3, LATER);
        meet(3, new Pending.Progress(5, 5, 3), MissedTicks.LATEST);
        courier.tick(LATER + 1);
        assertThat(heldDepths).hasSize(1);

        trials.end("another");
        courier.tick(LATER + 2);

        assertThat(heldDepths).hasSize(2);
    }

    @Test
    void remindersPassAMessageThatWaitsForAnotherRelease() {
        Item message = new Item(EntityKeys.message(1), 8, Pending.of(new Payload(1, "", "", Bytes.EMPTY)));
        courier.listed(new EntityQuery.Page(7, List.of(new EntityQuery.Appointment("ann", 0))), LATER);
        courier.read("ann", new EntityQuery.Batch(8, List.of(message), Courier.NEVER, EntityQuery.Caution.NONE), LATER);
        courier.delivered("ann", Ending.postponed(Loss.dropped(Reason.UNSUPPORTED, "it is too new")), LATER);

        assertThat(heldDepths).containsExactly(EntityQuery.Due.NONE_HELD, Pending.Source.DEEPEST);
    }

    @Test
    void remindersPassAMessageThatCannotBeSetAsideInAFullStore() {
        Pending spent = new Pending(
                new Pending.Progress(0, 0, Item.MAX_FAILURES), null, "", new Payload(1, "", "", Bytes.EMPTY));
        Item message = new Item(EntityKeys.message(1), 8, spent);
        courier.listed(new EntityQuery.Page(7, List.of(new EntityQuery.Appointment("ann", 0))), LATER);
        courier.read("ann", new EntityQuery.Batch(8, List.of(message), Courier.NEVER, EntityQuery.Caution.NONE), LATER);
        courier.failed("ann", CoordinationException.refused(Reason.QUOTA, "the store is full"), LATER);

        assertThat(heldDepths).containsExactly(EntityQuery.Due.NONE_HELD, Pending.Source.DEEPEST);
    }

    @Override
    public void write(Step step) {
        Pending.Progress next = step.settlement().next();
        written.add(next == null ? "set aside" : next.failures() + " failures");
    }

    @Override
    public void deliver(String id, Item item, Step.Settlement settlement) {
        written.add("delivered");
    }

    @Override
    public void read(EntityQuery.Due query) {
        heldDepths.add(query.heldDepth());
    }

    @Override
    public void withdraw(String id) {
        throw new IllegalStateException(id + " is durable");
    }

    @Override
    public void keep(String id, boolean isKept) {}

    @Override
    public Trials trials() {
        return trials;
    }

    @Override
    public Rollbacks rollbacks() {
        return rollbacks;
    }

    @Override
    public long lastingRevision() {
        return lastingRevision;
    }

    @Override
    public void gaveUp(String id, Item item, String why) {}

    @Override
    public void postponed(String id, String why) {}
}
