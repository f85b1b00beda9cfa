package io.murmuration.lab.durable;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.durable.Courier;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Item;
import io.murmuration.consensus.durable.Payload;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.durable.Target;
import io.murmuration.consensus.durable.Trials;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.store.Bounds;
import io.murmuration.consensus.store.Store;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** The cost of taking a slot over depends only on the reminders of that slot. */
@Tag("lab")
class ManyEntitiesTest implements Courier.Effects {

    private static final int REMINDERS_OF_A_SLOT = 1_000;
    private static final long TOMORROW = 86_400_000;
    private static final Bytes STATE = Bytes.of("{}");

    private final Trials trials = new Trials();
    private final Store store = new Store(session -> true, new Bounds(4L << 30, 1 << 20));
    private final Grant grant = LockMessages.decode(
            apply(LockMessages.encode(Acquire.candidate("slot", 0, Bytes.EMPTY, 1, Bytes.of("node")))));
    private final Compare guard = Compare.leads("slot", grant.token());

    private byte[] apply(byte[] command) {
        return store.apply(new Applied(store.revision() + 1, 0, 0, 0), ByteBuffer.wrap(command));
    }

    /** A tenth of the entities have a reminder. */
    private void fill(String type, int entities, int slots) {
        Step.Reminder reminder = new Step.Reminder("r", Pending.at(TOMORROW, null, new Payload(1, "", "", STATE)));
        for (int i = 0; i < entities; i++) {
            Step.Change change =
                    new Step.Change(false, STATE, i < entities / 10 ? List.of(reminder) : List.of(), List.of());
            apply(EntityCodec.encode(new Step(new Target(type, slots, 0, "id-" + i), guard, 0, null, change)));
        }
    }

    /** Returns the bytes that store and courier allocate for each reminder of a slot. */
    private long takeOver(String type, int slots) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Courier courier = new Courier(id -> new Target(type, slots, 0, id), guard, 8, 0, this);
        for (String after = ""; after != null; ) {
            byte[] query = EntityCodec.encode(new EntityQuery.Agenda(type, 0, after, 0));
            EntityQuery.Page page = EntityCodec.decodePage(store.query(ByteBuffer.wrap(query)));
            courier.listed(page, 0);
            List<EntityQuery.Appointment> all = page.appointments();
            after = all.isEmpty() ? null : all.get(all.size() - 1).id();
        }
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        courier.tick(TOMORROW - 1);
        assertThat(courier.size()).isBetween(REMINDERS_OF_A_SLOT / 2, 2 * REMINDERS_OF_A_SLOT);
        return allocated / courier.size();
    }

    private void assertTakeOverCostsTheSame(int entities, TestReporter reporter) {
        int slots = entities / 10 / REMINDERS_OF_A_SLOT;
        fill("few", entities / 10, slots / 10);
        takeOver("few", slots / 10);
        long few = takeOver("few", slots / 10);
        fill("many", entities, slots);
        long many = takeOver("many", slots);

        reporter.publishEntry("bytes for each reminder of a slot", few + ", and " + many + " with " + entities);
        assertThat(many).isLessThan(few * 5 / 4);
    }

    @Test
    void takingASlotOverCostsNoMoreAmongTenTimesAsManyEntities(TestReporter reporter) {
        assertTakeOverCostsTheSame(100_000, reporter);
    }

    @Test
    @Tag("slow")
    void thatHoldsForAMillion(TestReporter reporter) {
        assertTakeOverCostsTheSame(1_000_000, reporter);
    }

    @Override
    public void read(EntityQuery.Due query) {
        throw new AssertionError("nothing is due");
    }

    @Override
    public void deliver(String id, Item item, Step.Settlement settlement) {
        throw new AssertionError("nothing is due");
    }

    @Override
    public void withdraw(String id) {
        throw new IllegalStateException(id + " is durable");
    }

    @Override
    public void keep(String id, boolean isKept) {
        throw new AssertionError("nothing is kept alive");
    }

    @Override
    public void write(Step step) {
        throw new AssertionError("an idle slot writes");
    }

    @Override
    public Trials trials() {
        return trials;
    }

    @Override
    public void gaveUp(String id, Item item, String why) {
        throw new AssertionError(why);
    }

    @Override
    public void postponed(String id, String why) {
        throw new AssertionError(why);
    }
}
