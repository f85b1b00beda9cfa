package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.MissedTicks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a courier stores about a repeated reminder that a former holder of its slot has left. */
class CourierTest implements Courier.Effects {

    private static final long LATER = 100_000;

    private final List<String> written = new ArrayList<>();
    private final Trials trials = new Trials();
    private final Courier courier =
            new Courier(id -> new Target("cart", 1, 0, id), Compare.leads("slot", 1), 2, 10, this);

    private void inherit(int failures) {
        Pending reminder = new Pending(
                new Pending.Progress(5, 5, failures),
                new Pending.Repetition(1_000, MissedTicks.LATEST),
                "",
                new Payload(1, "", "", Bytes.of("tick")));
        courier.listed(new EntityQuery.Page(7, List.of(new EntityQuery.Appointment("ann", 5))), LATER);
        Item item = new Item(EntityKeys.reminder("r"), 3, reminder);
        courier.read("ann", new EntityQuery.Batch(7, List.of(item), Courier.NEVER), LATER);
        courier.written("ann", new EntityCommand.Result(8, EntityCommand.Verdict.DONE, 0), LATER);
    }

    @Test
    void aMoveTakesTheFailureBack() {
        inherit(2);
        courier.stop();

        assertThat(written).containsExactly("3 failures", "delivered", "2 failures");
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
    public void read(EntityQuery.Due query) {}

    @Override
    public void withdraw(String id) {
        throw new IllegalStateException(id + " is durable");
    }

    @Override
    public void keep(String id, boolean isKept) {}

    @Override
    public boolean beginTrial(Object trial, int failures, long nowMillis) {
        return trials.begin(trial, failures, nowMillis);
    }

    @Override
    public void endTrial(Object trial) {
        trials.end(trial);
    }

    @Override
    public void gaveUp(String id, Item item, String why) {}

    @Override
    public void postponed(String id, String why) {}
}
