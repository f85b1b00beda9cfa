package io.murmuration.consensus.store;

import static io.murmuration.consensus.number.NumberChange.Operation.SKIP_IDS;
import static io.murmuration.consensus.number.NumberChange.Operation.TAKE_IDS;
import static io.murmuration.consensus.store.Stores.NOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.number.NumberChange;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueMessages;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The numbers of a store that follows another one. */
class StoreSuccessionTest {

    private static final long SECOND = 1_000_000;
    private static final long STEP = 1L << 40;
    private static final long APART = 500_000_000_000L;

    private static Store copyOf(Store store) {
        return Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);
    }

    private static Store at(long micros, Store former) {
        return Stores.following(former, new RevisionContinuation(micros, false));
    }

    private static long change(Store store, NumberChange.Operation operation, String name, long operand) {
        byte[] command = new NumberChange(operation, name, operand, 0).encode();
        return NumberChange.Result.decode(Stores.apply(store, command)).after();
    }

    private static long id(Store store, String generator) {
        return change(store, TAKE_IDS, generator, 1);
    }

    /** Puts two items, and returns the number of the first. */
    private static long items(Store store) {
        QueueCommand put = new QueueCommand.Put("q", 1_000, List.of(QueueItem.of("a"), QueueItem.of("b")));
        return QueueMessages.decodeAnswer(Stores.apply(store, QueueMessages.encode(put)))
                .number();
    }

    private static long publish(Store store) {
        ConfigEdit edit = new ConfigEdit.Set("limits", ConfigEdit.ANY, Bytes.of("x"));
        byte[] command = ConfigCodec.encode(new Publication(List.of(edit), "test", 5));
        return ConfigCodec.decodePublished(Stores.apply(store, command))
                .versions()
                .get(0);
    }

    private static String sequential(Store store) {
        Stores.apply(store, new Op.PutSequential(Bytes.of("s/"), Bytes.EMPTY, 0));
        List<String> keys = Stores.keys(
                Stores.find(store, Op.Range.of(KeyRange.prefix(Bytes.of("s/")))).entries());
        return keys.get(keys.size() - 1);
    }

    /** Takes a revision, a version of a key and of a document, an id, and the number of an item. */
    private static long[] work(Store store) {
        long revision = Stores.put(store, "a", "x");
        long version = Objects.requireNonNull(store.keys().get(Bytes.of("a"))).version;
        return new long[] {revision, version, publish(store), id(store, "orders"), items(store)};
    }

    @Test
    void aBackupThatIsRestoredAgainAndAgainRepeatsNoNumber() {
        Store store = Stores.fresh();
        work(store);
        Store backup = copyOf(store);
        long[] seen = work(store);
        long seenOfNew = id(store, "new");
        for (int life = 1; life <= 6; life++) {
            store = at(NOON + life * SECOND, backup);
            assertThat(store.revision()).isEqualTo(NOON + life * SECOND);
            if (life == 3) {
                backup = copyOf(store);
            }
            for (int round = 0; round < 20; round++) {
                long[] next = work(store);
                for (int kind = 0; kind < next.length; kind++) {
                    assertThat(next[kind]).as("kind %s, life %s", kind, life).isBetween(seen[kind] + 1, 1L << 53);
                }
                seen = next;
            }
            assertThat(id(store, "new")).isGreaterThan(seenOfNew);
            seenOfNew = id(store, "new");
        }
    }

    @Test
    void anEmptyStoreBeginsAtTheClockAlsoForGeneratorsThatAreMadeAfterARestart() {
        Store store = at(NOON, Stores.fresh());
        assertThat(Stores.keys(store)).isEmpty();
        assertThat(Stores.put(store, "a", "x")).isEqualTo(NOON + 1);
        assertThat(items(store)).isEqualTo(NOON + 1);

        Store restarted = copyOf(store);

        assertThat(id(restarted, "late")).isEqualTo(NOON + 1);
        assertThat(items(restarted)).isEqualTo(NOON + 3);
    }

    @Test
    void numbersThatAreAheadOfTheClockTakeTheStep() {
        Store former = at(NOON, Stores.fresh());
        long id = id(former, "orders");
        long item = items(former) + 1;

        Store store = at(NOON - SECOND, former);

        assertThat(store.revision()).isEqualTo(former.revision() + STEP);
        assertThat(id(store, "orders")).isGreaterThan(id + STEP);
        assertThat(id(store, "new")).isGreaterThan(NOON + STEP);
        assertThat(items(store)).isGreaterThan(item + STEP);
    }

    @Test
    void rangesThatAreApartKeepTheirDistanceThroughEveryKindOfMove() {
        Store store = Stores.fresh();
        change(store, SKIP_IDS, "phone", APART);
        id(store, "phone");
        id(store, "web");
        long seen = 1;
        long[] clocks = {NOON, NOON + SECOND, NOON + 2 * SECOND, NOON - SECOND, NOON + 9 * STEP, NOON + 20 * STEP};
        for (int life = 0; life < clocks.length; life++) {
            store = Stores.following(store, new RevisionContinuation(clocks[life], life % 3 == 2));

            long web = id(store, "web");
            assertThat(web).as("life %s", life).isGreaterThan(seen).isBetween(clocks[life], 1L << 53);
            assertThat(id(store, "phone")).as("life %s", life).isEqualTo(web + APART);
            assertThat(id(store, "new in " + life)).as("life %s", life).isEqualTo(web - life - 1);
            seen = web;
        }
    }

    @Test
    void aBackupWithRangesThatIsRestoredTwiceRepeatsNoIdOfEither() {
        Store backup = at(NOON, Stores.fresh());
        change(backup, SKIP_IDS, "phone", NOON + APART);
        Store first = at(NOON + SECOND, copyOf(backup));
        long phone = change(first, TAKE_IDS, "phone", SECOND);
        long web = change(first, TAKE_IDS, "web", SECOND);

        Store second = at(NOON + 2 * SECOND, backup);

        assertThat(id(second, "phone")).isGreaterThan(phone);
        assertThat(id(second, "web")).isGreaterThan(web);
    }

    @Test
    void aGeneratorThatIsFasterThanTheClockRepeatsNoIdIfTheBackupShowsIt() {
        Store former = at(NOON, Stores.fresh());
        change(former, TAKE_IDS, "fast", NumberChange.BLOCK);
        Store backup = copyOf(former);
        long lost = change(former, TAKE_IDS, "fast", NumberChange.BLOCK);

        Store store = at(NOON + SECOND, backup);

        assertThat(store.revision()).isEqualTo(NOON + SECOND);
        assertThat(id(store, "fast")).isGreaterThan(lost);
    }

    @Test
    void orderlyRestartsMoveIdsOnlyAsFarAsTheClock() {
        Store store = Stores.fresh();
        change(store, SKIP_IDS, "phone", APART);
        for (int life = 1; life <= 10; life++) {
            store = Stores.following(store, new RevisionContinuation(NOON + life * SECOND, true));
        }

        assertThat(id(store, "web")).isEqualTo(NOON + 10 * SECOND + 1);
        assertThat(id(store, "phone")).isEqualTo(NOON + 10 * SECOND + APART + 1);
    }

    @Test
    void aGeneratorThatWouldOverflowHasNoIdsLeftAndHarmsNoOther() {
        Store former = Stores.fresh();
        change(former, SKIP_IDS, "full", Long.MAX_VALUE - 5);
        id(former, "near");

        Store store = at(NOON, former);

        assertThat(Stores.refused(() -> id(store, "full")).reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(store.revision()).isEqualTo(NOON);
        assertThat(id(store, "near")).isEqualTo(NOON + STEP + 2);
    }

    @Test
    void aStoreThatAnEarlierReleaseRestoredDerivesItsNumbersFromTheRevision() {
        Store store = Stores.fresh();
        Stores.put(store, "a", "x");
        long moved = 7 * STEP;
        RecoveryOffsets earlier = new RecoveryOffsets(0, 0, moved, 0, 0, 0);
        store = Stores.restored(Stores.drain(new StoreSnapshot(store.keys().freeze(), earlier)), Bounds.INITIAL);

        assertThat(id(store, "new")).isEqualTo(moved + 1);
        long item = items(store);
        assertThat(item).isEqualTo((moved + 3) * 256).isGreaterThan(NOON);
        assertThat(items(at(NOON, store))).as("behind the items that wait").isGreaterThan(item + STEP);
    }

    @Test
    void sequentialKeysAndDocumentsHaveNoGapIfNoWriteWasLost() {
        Store former = Stores.fresh();
        sequential(former);
        publish(former);

        Store complete = Stores.following(former, new RevisionContinuation(NOON, true));

        assertThat(complete.revision()).isEqualTo(NOON);
        assertThat(sequential(complete)).isEqualTo("s/0000000002");
        assertThat(publish(complete)).isEqualTo(2);
        assertThat(sequential(at(NOON, former))).isEqualTo("s/0010000002");
    }

    @Test
    void aClockOutOfRangeIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new RevisionContinuation(-1, false));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RevisionContinuation(1_000 * NOON, false))
                .withMessageContaining("set the clock");
    }
}
