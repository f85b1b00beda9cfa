package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.queue.ItemState;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Answer;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueuedItem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues as commands of the store. */
class StoreQueueTest {

    private static final long SECOND = 1_000_000_000;
    private static final int CAPACITY = 100;
    private static final int CLAIMS_OF_SESSION = 40_000;

    private Store store = Stores.fresh();
    private long now = SECOND;

    private Answer run(QueueCommand command) {
        return QueueMessages.decodeAnswer(store.apply(at(), ByteBuffer.wrap(QueueMessages.encode(command))));
    }

    private Applied at() {
        return new Applied(1, now, 0, 0);
    }

    private void pass(long nanos) {
        now += nanos;
        while (store.dueNanos() <= now) {
            store.elapsed(at());
        }
    }

    private void put(String... contents) {
        run(new QueueCommand.Put(
                "q", CAPACITY, List.of(contents).stream().map(QueueItem::of).toList()));
    }

    private long subscribe(long session, int prefetch) {
        return run(new QueueCommand.Subscribe("q", session, prefetch, 10 * SECOND, 2, "node"))
                .number();
    }

    private List<KeyValue> claims(long consumer) {
        return Stores.find(store, Op.Range.of(QueueKey.claims("q", consumer))).entries();
    }

    private List<String> claimed(long consumer) {
        return claims(consumer).stream()
                .map(entry -> QueuedItem.of(entry).content().utf8())
                .toList();
    }

    private static Claim claim(KeyValue entry) {
        return QueueKey.claimOf(entry.key());
    }

    private List<Boolean> settle(long session, long consumer, Action action, long nanos, KeyValue... entries) {
        return run(new QueueCommand.Settle(
                        "q",
                        session,
                        consumer,
                        List.of(entries).stream()
                                .map(entry -> new Settlement(claim(entry), action, nanos))
                                .toList()))
                .held();
    }

    private List<String> items(ItemState state) {
        return Stores.find(store, Op.Range.of(QueueKey.items("q", state))).entries().stream()
                .map(entry -> QueuedItem.of(entry).content().utf8())
                .toList();
    }

    @Test
    void itemsAreDeliveredInTheirOrderToConsumersWithRoom() {
        put("a", "b", "c");
        long first = subscribe(1, 1);
        long second = subscribe(2, 2);
        assertThat(claimed(first)).containsExactly("a");
        assertThat(claimed(second)).containsExactly("b", "c");

        put("d", "e");
        assertThat(items(ItemState.READY)).containsExactly("d", "e");
        assertThat(settle(1, first, Action.ACKNOWLEDGE, 0, claims(first).get(0)))
                .containsExactly(true);
        assertThat(claimed(first)).containsExactly("d");
        assertThat(items(ItemState.READY)).containsExactly("e");
    }

    @Test
    void theHighestPriorityIsDeliveredFirst() {
        run(new QueueCommand.Put(
                "q",
                CAPACITY,
                List.of(
                        QueueItem.of("low"),
                        QueueItem.of("high").withPriority(255),
                        QueueItem.of("middle").withPriority(7),
                        QueueItem.of("high too").withPriority(255))));

        assertThat(items(ItemState.READY)).containsExactly("high", "high too", "middle", "low");
        assertThat(claimed(subscribe(1, 3))).containsExactlyInAnyOrder("high", "high too", "middle");
    }

    @Test
    void theShorterDelayEndsFirst() {
        long consumer = subscribe(1, 5);
        run(new QueueCommand.Put("q", CAPACITY, List.of(QueueItem.of("late").delayedBy(Duration.ofSeconds(50)))));
        run(new QueueCommand.Put("q", CAPACITY, List.of(QueueItem.of("soon").delayedBy(Duration.ofSeconds(3)))));

        pass(3 * SECOND);
        assertThat(claimed(consumer)).containsExactly("soon");
        pass(47 * SECOND);
        assertThat(claimed(consumer)).contains("late");
    }

    @Test
    void theItemsOfADeadConsumerGoToOthers() {
        put("a", "b");
        long dying = subscribe(1, 2);
        long next = subscribe(2, 1);
        assertThat(claimed(dying)).containsExactly("a", "b");

        store.sessionsEnded(at(), new long[] {1});

        assertThat(claimed(next)).containsExactly("a");
        assertThat(items(ItemState.READY)).containsExactly("b");
        assertThat(QueuedItem.of(claims(next).get(0)).deliveries()).isEqualTo(2);
    }

    @Test
    void aClaimThatLastsTooLongIsGivenToOthersAndItsAcknowledgementIsRefused() {
        put("a");
        long slow = subscribe(1, 1);
        KeyValue late = claims(slow).get(0);
        long other = subscribe(2, 1);
        pass(9 * SECOND);
        assertThat(settle(1, slow, Action.EXTEND, 5 * SECOND, late)).containsExactly(true);
        pass(4 * SECOND);
        assertThat(claimed(slow)).containsExactly("a");

        pass(SECOND);

        assertThat(settle(1, slow, Action.ACKNOWLEDGE, 0, late)).containsExactly(false);
        assertThat(claimed(slow).size() + claimed(other).size()).isOne();
    }

    private void resize(long session, long consumer, int threads, int prefetch, Settlement... settlements) {
        run(new QueueCommand.Resize("q", session, consumer, threads, prefetch, List.of(settlements)));
    }

    private List<Integer> deliveries(ItemState state) {
        return Stores.find(store, Op.Range.of(QueueKey.items("q", state))).entries().stream()
                .map(entry -> QueuedItem.of(entry).deliveries())
                .toList();
    }

    @Test
    void onlyItemsThatWereBegunCountADeliveryWhenTheirConsumerDies() {
        run(new QueueCommand.Put(
                "q", CAPACITY, List.of(QueueItem.of("good"), QueueItem.of("bad").withPriority(1))));
        put("good too");
        long consumer = subscribe(1, 1);
        resize(1, consumer, 1, 3);
        assertThat(claimed(consumer)).containsExactlyInAnyOrder("bad", "good", "good too");

        store.sessionsEnded(at(), new long[] {1});

        assertThat(items(ItemState.READY)).containsExactly("bad", "good", "good too");
        assertThat(deliveries(ItemState.READY)).containsExactly(1, 0, 0);
    }

    @Test
    void theNextItemIsBegunInTheEntryThatAcknowledgesTheOneBefore() {
        put("done", "begun", "waits");
        long consumer = subscribe(1, 1);
        resize(1, consumer, 1, 3);
        settle(1, consumer, Action.ACKNOWLEDGE, 0, claims(consumer).get(0));

        store.sessionsEnded(at(), new long[] {1});

        assertThat(items(ItemState.READY)).containsExactly("begun", "waits");
        assertThat(deliveries(ItemState.READY)).containsExactly(1, 0);
    }

    @Test
    void aThreadWhoseClaimEndedGetsNoItemUntilItIsFree() {
        put("too long", "next");
        long consumer = subscribe(1, 1);
        resize(1, consumer, 1, 1);

        pass(50 * SECOND);

        assertThat(claimed(consumer)).isEmpty();
        assertThat(items(ItemState.READY)).containsExactly("too long", "next");
        assertThat(deliveries(ItemState.READY)).containsExactly(1, 0);
        resize(1, consumer, 1, 1);
        assertThat(claimed(consumer)).containsExactly("too long");
    }

    @Test
    void whatWaitsBehindATaskLosesNothingWhenClaimsEnd() {
        put("too long", "a", "b");
        long consumer = subscribe(1, 1);
        resize(1, consumer, 1, 3);

        pass(10 * SECOND);

        assertThat(deliveries(ItemState.READY)).containsExactly(1, 0, 0);
    }

    @Test
    void afterAnUnclearDeathNobodyGetsMoreItemsThanThreads() {
        put("a", "b");
        long dying = subscribe(1, 1);
        resize(1, dying, 1, 2);
        long other = subscribe(2, 1);
        resize(2, other, 1, 5);

        store.sessionsEnded(at(), new long[] {1});

        assertThat(claimed(other)).containsExactly("a");
        assertThat(items(ItemState.READY)).containsExactly("b");
    }

    @Test
    void returnedItemsGoToOthersAsIfNeverDelivered() {
        put("long", "next");
        long busy = subscribe(1, 1);
        resize(1, busy, 1, 2);
        long idle = subscribe(2, 1);

        resize(1, busy, 1, 1, new Settlement(claim(claims(busy).get(1)), Action.RETURN, 0));

        assertThat(claimed(busy)).containsExactly("long");
        assertThat(claimed(idle)).containsExactly("next");
        assertThat(QueuedItem.of(claims(idle).get(0)).deliveries()).isOne();
    }

    @Test
    void aConsumerThatWantsNoMoreGetsNothingWithItsLastAcknowledgement() {
        put("last", "for others");
        long closing = subscribe(1, 1);

        resize(1, closing, 1, 0, new Settlement(claim(claims(closing).get(0)), Action.ACKNOWLEDGE, 0));

        assertThat(items(ItemState.READY)).containsExactly("for others");
    }

    @Test
    void aConsumerGetsItemsAgainHoweverManyOthersOfItsSessionHave() {
        put("too long", "next");
        long late = subscribe(1, 1);
        resize(1, late, 1, 1);
        pass(10 * SECOND);
        long last = 0;
        for (int claims = 1; claims < CLAIMS_OF_SESSION; claims += 1_000) {
            int size = Math.min(1_000, CLAIMS_OF_SESSION - claims);
            last = run(new QueueCommand.Subscribe("other", 1, size, 10 * SECOND, 2, "node"))
                    .number();
        }
        assertThat(Stores.refused(() -> subscribe(1, 1))).returns(Reason.TOO_LARGE, refused -> refused.reason());

        resize(1, late, 1, 1);

        assertThat(claimed(late)).containsExactly("too long");
        resize(1, late, 1, 16);
        assertThat(claimed(late)).hasSize(1);
        run(new QueueCommand.Unsubscribe("other", 1, last));
        resize(1, late, 1, 16);
        assertThat(claimed(late)).hasSize(2);
    }

    @Test
    void aStrangerCannotAcknowledge() {
        put("a");
        long owner = subscribe(1, 1);
        long stranger = subscribe(2, 1);
        KeyValue claimed = claims(owner).get(0);
        long before = store.revision();

        assertThat(settle(2, stranger, Action.ACKNOWLEDGE, 0, claimed)).containsExactly(false);
        assertThat(settle(2, owner, Action.ACKNOWLEDGE, 0, claimed)).containsExactly(false);
        assertThat(store.revision()).isEqualTo(before);
        assertThat(claimed(owner)).containsExactly("a");
    }

    @Test
    void anItemThatFailsTooOftenIsDeadUntilItIsMadeReadyAgain() {
        put("poison");
        long consumer = subscribe(1, 1);
        settle(1, consumer, Action.RETRY, 3 * SECOND, claims(consumer).get(0));
        assertThat(items(ItemState.DELAYED)).containsExactly("poison");
        pass(3 * SECOND);
        settle(1, consumer, Action.RETRY, 0, claims(consumer).get(0));
        assertThat(items(ItemState.DEAD)).containsExactly("poison");

        assertThat(run(new QueueCommand.Move("q", ItemState.DEAD, true, 10)).number())
                .isOne();
        assertThat(QueuedItem.of(claims(consumer).get(0)).deliveries()).isOne();
    }

    @Test
    void oneDeadItemIsRetriedOrDeletedAmongOthers() {
        put("one", "two", "three", "four");
        long consumer = subscribe(1, 4);
        long first = QueuedItem.of(claims(consumer).get(0)).number();
        for (int delivery = 1; delivery <= 2; delivery++) {
            claims(consumer).forEach(claim -> settle(1, consumer, Action.RETRY, 0, claim));
        }
        assertThat(items(ItemState.DEAD)).containsExactly("one", "two", "three", "four");

        assertThat(run(new QueueCommand.MoveDead("q", first + 1, false)).number())
                .isOne();
        assertThat(run(new QueueCommand.MoveDead("q", first + 2, true)).number())
                .isOne();

        assertThat(items(ItemState.DEAD)).containsExactly("one", "four");
        assertThat(QueuedItem.of(claims(consumer).get(0)))
                .returns(first + 2, QueuedItem::number)
                .returns(1, QueuedItem::deliveries);
        assertThat(run(new QueueCommand.MoveDead("q", first + 2, true)).number())
                .isZero();
    }

    @Test
    void onlyLaterCommandsNeedAHigherLevel() {
        for (QueueCommand command : List.of(
                new QueueCommand.Move("queue", ItemState.DEAD, true, 6), new QueueCommand.Unsubscribe("q", 6, 6))) {
            assertThat(store.levelOf(ByteBuffer.wrap(QueueMessages.encode(command))))
                    .isEqualTo(FeatureLevel.RECIPES);
        }
        byte[] dead = QueueMessages.encode(new QueueCommand.MoveDead("queue", 1, true));
        assertThat(store.levelOf(ByteBuffer.wrap(dead))).isEqualTo(FeatureLevel.DEAD_ITEMS);
        byte[] resize = QueueMessages.encode(new QueueCommand.Resize("queue", 1, 1, 1, 1, List.of()));
        assertThat(store.levelOf(ByteBuffer.wrap(resize))).isEqualTo(FeatureLevel.BEGUN_ITEMS);
    }

    @Test
    void aFullQueueRefusesItemsAndSaysHowManyItHas() {
        put(IntStream.range(0, CAPACITY - 1).mapToObj(Integer::toString).toArray(String[]::new));
        long before = store.revision();

        assertThat(Stores.refused(() -> put("a", "b")))
                .hasMessage("queue 'q' is full: it has 99 items, and 100 are allowed")
                .returns(Reason.QUOTA, refused -> refused.reason());
        assertThat(store.revision()).isEqualTo(before);
        put("a");
    }

    @Test
    void aCapacityInBytesCountsItemsInEveryStateAlsoAfterARestore() {
        QueueCommand bounded = new QueueCommand.Put("q", CAPACITY, 1_100, List.of(QueueItem.of("x".repeat(44))));
        put("a".repeat(44), "b".repeat(44));
        run(new QueueCommand.Put("q", CAPACITY, List.of(QueueItem.of("c").delayedBy(Duration.ofDays(1)))));
        run(new QueueCommand.Put("q2", CAPACITY, List.of(QueueItem.of("of another queue"))));
        subscribe(1, 1);
        Store restored = Stores.fresh();
        restored.restore(store.freeze());
        store = restored;

        assertThat(Stores.refused(() -> run(bounded)))
                .hasMessage("queue 'q' is full: its items take 857 bytes, and 1100 are allowed")
                .returns(Reason.QUOTA, refused -> refused.reason());
        run(new QueueCommand.Move("q", ItemState.READY, false, 1));
        run(bounded);
        assertThat(Stores.refused(() -> run(new QueueCommand.Put("new", 9, 256, List.of(QueueItem.of("x"))))))
                .returns(Reason.TOO_LARGE, refused -> refused.reason());
        assertThat(store.levelOf(ByteBuffer.wrap(QueueMessages.encode(bounded))))
                .isEqualTo(FeatureLevel.QUEUE_BYTES);
    }

    @Test
    void queuesAreCountedInTheOrderOfTheirNames() {
        put("a", "b", "c");
        run(new QueueCommand.Put("another", 9, List.of(QueueItem.of("later").delayedBy(Duration.ofSeconds(1)))));
        subscribe(1, 1);

        List<QueueCounts> counts =
                QueueMessages.decodeCounts(store.query(ByteBuffer.wrap(QueueMessages.encodeCountsAfter(""))));
        assertThat(counts)
                .containsExactly(new QueueCounts("another", 0, 1, 0, 0, 0), new QueueCounts("q", 2, 0, 1, 0, 1));
        assertThat(QueueMessages.decodeCounts(store.query(ByteBuffer.wrap(QueueMessages.encodeCountsAfter("another")))))
                .hasSize(1);
    }

    /** Compares random commands with {@link NaiveQueue}, also across snapshots. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    @Tag("slow")
    void queuesBehaveLikeANaiveOne(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        NaiveQueue naive = new NaiveQueue();
        for (int step = 0; step < 600; step++) {
            String done = step(naive, random);
            assertThat(describe(naive))
                    .as("seed %d, step %d: %s", seed, step, done)
                    .isEqualTo(describe(store));
            if (random.nextInt(40) == 0) {
                long hash = store.hash();
                store = Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);
                assertThat(store.hash()).isEqualTo(hash);
            }
        }
    }

    private String step(NaiveQueue naive, SplittableRandom random) {
        long next = store.revision() + 1;
        long session = 1L + random.nextInt(3);
        List<Long> consumers = List.copyOf(naive.consumers.keySet());
        long consumer = consumers.isEmpty() ? 77 : consumers.get(random.nextInt(consumers.size()));
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> {
                List<QueueItem> items = new ArrayList<>();
                for (int i = random.nextInt(4); i >= 0; i--) {
                    items.add(new QueueItem(
                            Bytes.of(next + "-" + i),
                            random.nextInt(3),
                            Duration.ofNanos(random.nextInt(3) == 0 ? random.nextInt(9) * SECOND / 2 : 0)));
                }
                QueueCommand.Put put = new QueueCommand.Put("q", 10_000, items);
                run(put);
                naive.put(put, next, now);
                yield put.toString();
            }
            case 3 -> {
                QueueCommand.Subscribe subscribe = new QueueCommand.Subscribe(
                        "q", session, 1 + random.nextInt(3), 2 * SECOND, 1 + random.nextInt(3), "n");
                run(subscribe);
                naive.subscribe(subscribe, next, now);
                yield subscribe.toString();
            }
            case 4, 5, 6, 7 -> settle(naive, random, session, consumer);
            case 8 -> {
                QueueCommand.Unsubscribe unsubscribe = new QueueCommand.Unsubscribe("q", session, consumer);
                run(unsubscribe);
                naive.unsubscribe(unsubscribe, next, now);
                yield unsubscribe.toString();
            }
            case 9 -> random.nextInt(3) == 0 ? moveDead(naive, random) : move(naive, random);
            case 10 -> {
                store.sessionsEnded(at(), new long[] {session});
                naive.sessionEnded(session, next, now);
                yield "session " + session + " ended";
            }
            default -> {
                now += random.nextInt(3) * SECOND / 2;
                store.elapsed(at());
                naive.elapsed(next, now);
                yield "time " + now;
            }
        };
    }

    private String settle(NaiveQueue naive, SplittableRandom random, long session, long consumer) {
        List<Settlement> settlements = new ArrayList<>();
        for (NaiveQueue.Item item : naive.items) {
            if (random.nextInt(3) == 0 && item.token > 0) {
                Action action = List.of(Action.values()).get(random.nextInt(4));
                settlements.add(
                        new Settlement(new Claim(item.token, item.number), action, SECOND * (1 + random.nextInt(3))));
            }
        }
        if (settlements.isEmpty() || settlements.size() > 128) {
            return "nothing";
        }
        long next = store.revision() + 1;
        if (random.nextBoolean()) {
            int threads = random.nextInt(3);
            QueueCommand.Resize resize =
                    new QueueCommand.Resize("q", session, consumer, threads, random.nextInt(4), settlements);
            assertThat(run(resize).held()).isEqualTo(naive.resize(resize, next, now));
            return resize.toString();
        }
        settlements.removeIf(each -> each.action() == Action.RETURN);
        if (settlements.isEmpty()) {
            return "nothing";
        }
        QueueCommand.Settle settle = new QueueCommand.Settle("q", session, consumer, settlements);
        assertThat(run(settle).held()).isEqualTo(naive.settle(settle, next, now));
        return settle.toString();
    }

    private String move(NaiveQueue naive, SplittableRandom random) {
        ItemState from =
                List.of(ItemState.READY, ItemState.DELAYED, ItemState.DEAD).get(random.nextInt(3));
        QueueCommand.Move move = new QueueCommand.Move(
                "q", from, from != ItemState.READY && random.nextBoolean(), 1 + random.nextInt(3));
        long next = store.revision() + 1;
        run(move);
        naive.move(move, next, now);
        return move.toString();
    }

    private String moveDead(NaiveQueue naive, SplittableRandom random) {
        List<Long> numbers =
                naive.items.stream().map(item -> item.number).sorted().toList();
        long item = numbers.isEmpty() ? 1 : numbers.get(random.nextInt(numbers.size()));
        QueueCommand.MoveDead move = new QueueCommand.MoveDead("q", item, random.nextBoolean());
        long next = store.revision() + 1;
        assertThat(run(move).number()).isEqualTo(naive.moveDead(move, next, now));
        return move.toString();
    }

    private static List<String> describe(NaiveQueue naive) {
        return naive.items.stream().map(NaiveQueue.Item::toString).sorted().toList();
    }

    private static List<String> describe(Store store) {
        List<String> found = new ArrayList<>();
        for (ItemState state : ItemState.values()) {
            for (KeyValue entry :
                    Stores.find(store, Op.Range.of(QueueKey.items("q", state))).entries()) {
                QueuedItem item = QueuedItem.of(entry);
                boolean claimed = state == ItemState.CLAIMED;
                found.add(state + " " + item.content() + " delivered " + item.deliveries() + " consumer "
                        + (claimed ? QueueKey.consumerOf(entry.key()) : 0) + " token "
                        + (claimed ? claim(entry).token() : 0));
            }
        }
        return found.stream().sorted().toList();
    }
}
