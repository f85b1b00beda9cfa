package io.murmuration.consensus.store;

import static io.murmuration.consensus.number.NumberChange.Operation.ADD;
import static io.murmuration.consensus.number.NumberChange.Operation.COMPARE_AND_SET;
import static io.murmuration.consensus.number.NumberChange.Operation.DELETE;
import static io.murmuration.consensus.number.NumberChange.Operation.SET;
import static io.murmuration.consensus.number.NumberChange.Operation.SKIP_IDS;
import static io.murmuration.consensus.number.NumberChange.Operation.TAKE_IDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.limit.Take;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.number.NumberChange;
import io.murmuration.consensus.number.NumberChange.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The commands of counters, ids and rate limits. */
class StoreNumberTest {

    private static final long SECOND = 1_000_000_000;
    private static final RateLimit THREE = RateLimit.perSecond(3);
    private static final Take.Ask ONE = new Take.Ask(1, 0);

    private Store store = Stores.fresh();
    private int level = FeatureLevel.NEWEST;

    private Result change(NumberChange.Operation operation, String name, long operand, long expected) {
        return Result.decode(Stores.apply(store, new NumberChange(operation, name, operand, expected).encode()));
    }

    private List<Long> waits(String name, long nanos, RateLimit limit, Take.Ask... asks) {
        Applied at = new Applied(1, nanos, 0, 0, level);
        if (store.dueNanos() <= nanos) {
            store.elapsed(at);
        }
        byte[] command = new Take(name, limit, List.of(asks), 0).encode();
        return Take.Taken.decode(store.apply(at, ByteBuffer.wrap(command))).waitsNanos();
    }

    @Test
    void whatChangesNoNumberTakesNoRevision() {
        assertThat(change(ADD, "c", 0, 0)).isEqualTo(new Result(0, 0));
        assertThat(change(COMPARE_AND_SET, "c", 5, 1)).isEqualTo(new Result(0, 0));
        assertThat(change(DELETE, "c", 0, 0)).isEqualTo(new Result(0, 0));
        assertThat(store.revision()).isZero();

        assertThat(change(COMPARE_AND_SET, "c", -5, 0)).isEqualTo(new Result(0, -5));
        assertThat(store.keys().get(Bytes.of("/_counters/c")).value()).hasToString("-5");
    }

    @Test
    void aNumberDoesNotOverflow() {
        change(SET, "c", Long.MIN_VALUE, 0);
        change(SKIP_IDS, "c", Long.MAX_VALUE - 1, 0);

        assertThat(Stores.refused(() -> change(ADD, "c", -1, 0)).reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(Stores.refused(() -> change(TAKE_IDS, "c", 2, 0)).reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(change(TAKE_IDS, "c", 1, 0).after()).isEqualTo(Long.MAX_VALUE);
        assertThat(change(ADD, "c", 0, 0).after()).isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void aFullStoreHasNoNewNumberOrBucketAndChangesThoseThatExist() {
        store = Stores.fresh(new Bounds(1 << 16, 1 << 16));
        waits("old", 0, THREE, ONE);
        int[] made = {0};
        assertThat(Stores.refused(() -> {
                            while (made[0] < 1_000) {
                                change(ADD, "c" + made[0]++, 1, 0);
                            }
                        })
                        .reason())
                .isEqualTo(Reason.QUOTA);

        assertThat(Stores.refused(() -> waits("new", 0, THREE, ONE)).reason()).isEqualTo(Reason.QUOTA);
        assertThat(change(ADD, "c0", 1, 0).after()).isEqualTo(2);
        assertThat(waits("old", 0, THREE, ONE)).containsExactly(0L);
    }

    @Test
    void noIdIsHandedOutAgainAfterABackupWasRestored() {
        change(TAKE_IDS, "old", 10, 0);
        change(ADD, "visits", 10, 0);
        Store backup = Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);
        long lost = change(TAKE_IDS, "old", NumberChange.BLOCK, 0).after();
        long lostOfNew = change(TAKE_IDS, "new", NumberChange.BLOCK, 0).after();

        store = Stores.following(backup, new RevisionContinuation(Stores.NOON, false));

        assertThat(change(TAKE_IDS, "old", 1, 0).after()).isGreaterThan(lost);
        assertThat(change(TAKE_IDS, "new", 1, 0).after()).isGreaterThan(lostOfNew);
        assertThat(change(ADD, "visits", 0, 0).after()).isEqualTo(10);
    }

    @Test
    void aBucketHasItsWholeBurstAndThenItsRate() {
        assertThat(waits("b", 0, THREE, ONE, ONE, ONE, ONE)).containsExactly(0L, 0L, 0L, 333_333_334L);
        long revision = store.revision();

        assertThat(waits("b", 333_333_333, THREE, ONE)).containsExactly(1L);
        assertThat(store.revision()).as("a refusal changes nothing").isEqualTo(revision);
        assertThat(waits("b", 333_333_334, THREE, ONE)).containsExactly(0L);
    }

    @Test
    void thoseWhoWaitGetTheirPermitsInOrderAndOthersAfterThem() {
        RateLimit limit = RateLimit.perSecond(10);
        Take.Ask all = new Take.Ask(10, 2 * SECOND);

        assertThat(waits("b", 0, limit, all, all, all, all, ONE))
                .containsExactly(0L, SECOND, 2 * SECOND, 3 * SECOND, 21 * SECOND / 10);
    }

    @Test
    void aLowerLimitBeginsWithAnEmptyBucketAtWorst() {
        RateLimit low = RateLimit.of(10, Duration.ofMinutes(1));
        waits("b", 0, RateLimit.of(10_000, Duration.ofHours(1)), new Take.Ask(10_000, 0));

        assertThat(waits("b", 0, low, ONE)).containsExactly(6 * SECOND);
        store = Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);
        assertThat(waits("b", 6 * SECOND, low, ONE, ONE)).containsExactly(0L, 6 * SECOND);
        assertThat(waits("b", 6 * SECOND, RateLimit.of(1, Duration.ofMinutes(1)), ONE))
                .containsExactly(60 * SECOND);
    }

    @Test
    void aLowerLimitComesAfterThoseWhoWaitAndNoLater() {
        Take.Ask all = new Take.Ask(1_000, 9 * SECOND);
        waits("b", 0, RateLimit.perSecond(1_000), all, all, all);

        assertThat(waits("b", 0, RateLimit.perSecond(1), ONE)).containsExactly(3 * SECOND);
    }

    @Test
    void callsWithALowerLimitGiveNoPermitsBackToTheHigherOne() {
        RateLimit high = RateLimit.of(1_000, Duration.ofSeconds(1_000));
        waits("b", 0, high, new Take.Ask(1_000, 0));
        assertThat(waits("b", 0, high.withBurst(1), ONE)).containsExactly(SECOND);
        assertThat(waits("b", SECOND, high.withBurst(1), ONE)).containsExactly(0L);

        assertThat(waits("b", 100 * SECOND, high, new Take.Ask(99, 0), ONE)).containsExactly(0L, SECOND);
        store.elapsed(new Applied(1, store.dueNanos(), 0, 0));
        assertThat(Stores.keys(store)).isEmpty();
    }

    @Test
    void whatAHigherLimitTookCountsInFullAtAnOlderLevel() {
        level = FeatureLevel.SITES;
        waits("b", 0, RateLimit.of(100, Duration.ofDays(1)), new Take.Ask(100, 0));

        assertThat(waits("b", 0, RateLimit.perSecond(10), ONE)).containsExactly(91 * SECOND / 10);
        assertThat(waits("b", 91 * SECOND / 10, RateLimit.perSecond(10), ONE)).containsExactly(0L);
    }

    @Test
    void callsThatALowerLimitRefusesDoNotSlowTheBucketDown() {
        RateLimit high = RateLimit.perSecond(1_000);
        Take.Ask all = new Take.Ask(1_000, 0);
        waits("b", 0, high, all);

        assertThat(waits("b", 0, THREE, ONE).get(0)).isPositive();
        assertThat(waits("b", SECOND / 2, high, all)).containsExactly(SECOND / 2);
        assertThat(waits("b", SECOND, THREE, new Take.Ask(3, 0), ONE)).containsExactly(0L, SECOND / 3 + 1);
    }

    @Test
    void aRefusedCallWithAHigherRateDoesNotFillTheBucket() {
        RateLimit hourly = RateLimit.of(1, Duration.ofHours(1));
        waits("b", 0, hourly, ONE);

        assertThat(waits("b", 0, RateLimit.perSecond(1), ONE)).containsExactly(SECOND);
        assertThat(waits("b", 1_800 * SECOND, hourly, ONE)).containsExactly(1_800 * SECOND);
    }

    @Test
    void bucketsThatAreFullLeaveNothingBehindAlsoAfterASnapshot() {
        for (int user = 0; user < 20_000; user++) {
            waits("user/" + user, 0, THREE, ONE);
        }
        waits("slow", 0, RateLimit.of(1, Duration.ofMinutes(1)), ONE);
        store = Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);

        while (store.dueNanos() <= 59 * SECOND) {
            store.elapsed(new Applied(1, 59 * SECOND, 0, 0));
        }
        assertThat(Stores.keys(store)).containsExactly("/_limits/slow");
        store.elapsed(new Applied(1, store.dueNanos(), 0, 0));
        assertThat(Stores.keys(store)).isEmpty();
        assertThat(store.dueNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void commandsAndBucketsKeepTheirBytesAndNeedTheirLevel() {
        byte[] number = new NumberChange(COMPARE_AND_SET, "c", 2, 1).encode();
        byte[] take =
                new Take("b", new RateLimit(3, Duration.ofSeconds(1), 4), List.of(new Take.Ask(1, 5)), 2).encode();
        String limit = "0000000000000003" + "000000003b9aca00" + "0000000000000004";
        store.apply(new Applied(1, 7, 0, 0), ByteBuffer.wrap(take));

        assertThat(HexFormat.of().formatHex(number))
                .isEqualTo("100102000163" + "0000000000000002" + "0000000000000001");
        assertThat(HexFormat.of().formatHex(take))
                .isEqualTo("1101000162" + limit + "00000001" + "0000000000000001" + "0000000000000005"
                        + "0000000000000002");
        assertThat(HexFormat.of()
                        .formatHex(store.keys()
                                .get(Bytes.of("/_limits/b"))
                                .entry()
                                .value()
                                .toArray()))
                .isEqualTo("01" + "0000000000000007" + "4008000000000000" + limit);
        assertThat(List.of(number, take))
                .allMatch(command -> store.levelOf(ByteBuffer.wrap(command)) > FeatureLevel.SESSION_OWNERS);
    }

    @Test
    void damagedCommandsAreRefusedOrApplied() {
        SplittableRandom random = new SplittableRandom(34);
        List<byte[]> sound = List.of(
                new NumberChange(TAKE_IDS, "c", 2, 1).encode(), new Take("b", THREE, List.of(ONE, ONE), 2).encode());
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] whole = sound.get(round % 2);
            byte[] bytes = Arrays.copyOf(whole, whole.length - (random.nextInt(8) == 0 ? 1 : 0));
            bytes[2 + random.nextInt(bytes.length - 2)] = (byte) random.nextInt();
            long revision = store.revision();
            if (store.apply(new Applied(1, round * SECOND, 0, 0), ByteBuffer.wrap(bytes))[0] != 0) {
                refused++;
                assertThat(store.revision()).as("round %d", round).isEqualTo(revision);
            }
            assertThat(store.dueNanos()).as("round %d", round).isPositive();
        }
        assertThat(refused).isBetween(2_000, 18_000);
    }
}
