package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One message ends each process that handles it, while others in other slots take long. */
class TrialsTest {

    private static final long MINUTE = 60_000;
    private static final String FATAL = "fatal";
    private static final Payload MESSAGE = new Payload(1, "", "", Bytes.of("text"));

    private record Task(long millis, Runnable work) {}

    /** The one message of each entity. */
    private final Map<String, Item> stored = new TreeMap<>();

    private final List<String> setAside = new ArrayList<>();
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::millis));
    private long now = 1;
    private long revision = 1;

    private void play(int slowOnes, long slowMillis) {
        for (int i = 0; i <= slowOnes; i++) {
            stored.put(i == 0 ? FATAL : "slow" + i, new Item(EntityKeys.message(i), 1, Pending.of(MESSAGE)));
        }
        while (!stored.isEmpty() && now < 600 * MINUTE) {
            Trials ofProcess = new Trials();
            stored.keySet().forEach(id -> new Slot(ofProcess, id, slowMillis).start());
            while (!tasks.isEmpty() && now < 600 * MINUTE) {
                Task task = tasks.remove();
                now = task.millis();
                task.work().run();
            }
        }
    }

    @Test
    void onlyThatOneIsSetAside() {
        play(200, MINUTE);

        assertThat(stored).isEmpty();
        assertThat(setAside).containsExactly(FATAL);
        assertThat(now).as("the others do not take turns one by one").isLessThan(30 * MINUTE);
    }

    @Test
    void aMessageThatNeverEndsHoldsNoOtherUpForGood() {
        play(1, 1_000 * MINUTE);

        assertThat(setAside).contains(FATAL);
    }

    @Test
    void outagesThatEndEachRunOfItsSlotSetNoMessageAside() {
        stored.put("slow", new Item(EntityKeys.message(0), 1, Pending.of(MESSAGE)));
        List<Trials> processes = List.of(new Trials(), new Trials(), new Trials());
        for (int run = 0; run < 30; run++) {
            Slot slot = new Slot(processes.get(run % 7 % 3), "slow", MINUTE);
            runFor(slot, 10_000);
            slot.isCutOff = true;
            slot.courier.stop();
        }
        runFor(new Slot(processes.get(0), "slow", MINUTE), 2 * MINUTE);

        assertThat(stored).isEmpty();
        assertThat(setAside).isEmpty();
    }

    @Test
    void aFatalMessageIsSetAsideAlthoughOneProcessAlwaysHandsItBackInTime() {
        stored.put(FATAL, new Item(EntityKeys.message(0), 1, Pending.of(MESSAGE)));
        Trials standIn = new Trials();
        for (int crashes = 0; crashes <= Item.MAX_FAILURES && setAside.isEmpty(); crashes++) {
            runFor(new Slot(new Trials(), FATAL, 0), MINUTE);
            Slot slot = new Slot(standIn, FATAL, 0);
            runFor(slot, 10_000);
            slot.courier.stop();
            if (setAside.isEmpty()) {
                slot.courier.writtenLast(FATAL, new EntityCommand.Result(revision, EntityCommand.Verdict.DONE, 0));
            }
        }

        assertThat(setAside).containsExactly(FATAL);
    }

    @ParameterizedTest
    @CsvSource({"9000, 6", "0, 26"})
    void aMessageThatCostsItsProcessTheSlotEachTimeIsSetAside(long frozenMillis, int expected) {
        stored.put("slow", new Item(EntityKeys.message(0), 1, Pending.of(MESSAGE)));
        Trials process = new Trials();
        int runs = 0;
        for (; runs < 100 && setAside.isEmpty(); runs++) {
            Slot slot = new Slot(process, "slow", MINUTE);
            runFor(slot, 10_000);
            now += frozenMillis;
            slot.isCutOff = true;
            slot.courier.noticeFreeze(now);
            slot.courier.stop();
        }

        assertThat(runs).isEqualTo(expected);
    }

    private void runFor(Slot slot, long millis) {
        tasks.clear();
        slot.start();
        for (long end = now + millis; !tasks.isEmpty() && tasks.element().millis() < end; ) {
            Task task = tasks.remove();
            now = task.millis();
            task.work().run();
        }
    }

    private void after(long millis, Runnable work) {
        tasks.add(new Task(now + millis, work));
    }

    /** A slot with one entity. */
    private final class Slot implements Courier.Effects {

        private final Trials trials;
        private final String own;
        private final long slowMillis;
        private final Courier courier =
                new Courier(id -> new Target("cart", 1, 0, id), Compare.leads("slot", 1), 2, now, this);

        private boolean isCutOff;

        Slot(Trials trials, String own, long slowMillis) {
            this.trials = trials;
            this.own = own;
            this.slowMillis = slowMillis;
        }

        void start() {
            courier.listed(new EntityQuery.Page(revision, List.of(new EntityQuery.Appointment(own, 0))), now);
            tick();
        }

        private void tick() {
            courier.tick(now);
            if (courier.size() > 0) {
                after(1_000, this::tick);
            }
        }

        @Override
        public void read(EntityQuery.Due query) {
            List<Item> items = query.heldDepth() == EntityQuery.Due.NONE_HELD ? List.of(stored.get(own)) : List.of();
            after(
                    1,
                    () -> courier.read(
                            own, new EntityQuery.Batch(revision, items, Courier.NEVER, EntityQuery.Caution.NONE), now));
        }

        @Override
        public void write(Step step) {
            if (isCutOff) {
                return;
            }
            Item item = stored.remove(own);
            Pending.Progress next = step.settlement().next();
            var result = new EntityCommand.Result(++revision, EntityCommand.Verdict.DONE, 0);
            if (next != null) {
                stored.put(own, new Item(item.name(), revision, new Pending(next, null, "", MESSAGE)));
            } else if (step.settlement().error() != null) {
                setAside.add(own);
            }
            after(1, () -> courier.written(own, result, now));
        }

        @Override
        public void deliver(String id, Item item, Step.Settlement settlement) {
            if (id.equals(FATAL)) {
                after(20_000, tasks::clear);
            } else {
                after(slowMillis, () -> courier.delivered(id, Ending.HANDLED, now));
            }
        }

        @Override
        public Trials trials() {
            return trials;
        }

        @Override
        public void withdraw(String id) {
            throw new IllegalStateException(id + " is durable");
        }

        @Override
        public void keep(String id, boolean isKept) {}

        @Override
        public void gaveUp(String id, Item item, String why) {}

        @Override
        public void postponed(String id, String why) {}
    }
}
