package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Latch;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.ReplicatedGroup;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.job.JobState;
import io.murmuration.consensus.store.EtcdStep;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What frees space, and what keeps a cluster working, goes on in a full store. */
@Tag("cluster")
class FullStoreTest {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final RateLimit DAILY = RateLimit.of(1, Duration.ofDays(1));

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 1 MiB"));
    private final Coordination node = cluster.node(1).coordination();
    private final Kv kv = node.kv();

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Sends requests at once, and returns how many the store had room for. */
    private long accepted(int count, IntFunction<CompletionStage<?>> request) {
        List<CompletableFuture<Boolean>> sent = IntStream.range(0, count)
                .mapToObj(i -> request.apply(i)
                        .handle((done, failure) -> {
                            if (failure != null) {
                                assertThat(failure).hasMessageContaining("the store is full");
                            }
                            return failure == null;
                        })
                        .toCompletableFuture())
                .toList();
        return sent.stream().filter(each -> cluster.await(each)).count();
    }

    private void fill(Function<String, CompletionStage<?>> put) {
        for (int size : new int[] {10_000, 1_000, 1}) {
            for (long accepted = 1; accepted > 0; ) {
                accepted = accepted(20, i -> put.apply("x".repeat(size)));
            }
        }
        cluster.time().advance(Duration.ofSeconds(1)); // the leader replicates the quota
    }

    private void fillWithKeys() {
        AtomicInteger number = new AtomicInteger();
        fill(value -> kv.put("data/" + number.getAndIncrement(), value));
    }

    private void awaitEmpty(Queue queue) {
        cluster.await("all items are done", () -> {
            var counts = cluster.await(queue.counts());
            return counts.ready() + counts.claimed() == 0;
        });
    }

    @Test
    void moreRefusalsThanTheWindowOfASessionLetNothingIn() {
        fillWithKeys();

        for (int i = 0; i < 50; i++) {
            assertThat(accepted(100, any -> kv.put("more", "x".repeat(1_000)))).isZero();
        }

        cluster.await(kv.delete(KeyRange.prefix(Bytes.of("data/"))));
        assertThat(accepted(1, any -> kv.put("more", "x"))).isOne();
    }

    @Test
    void aBacklogIsWorkedOffByConsumersThatStoreProgressAndPassItemsOn() {
        Queue mail = node.queue("mail");
        Queue sent = node.queue("sent");
        fill(mail::put);
        long items = cluster.await(mail.counts()).ready();
        sent.consume(Delivery::acknowledge);
        cluster.await("it is registered", () -> cluster.await(sent.counts()).consumers() == 1);

        mail.consume(item -> kv.commit(Txn.onlyIf(item.guard(), Op.put("saga/" + item.number(), "done")))
                .thenCompose(stored -> sent.put("receipt"))
                .thenCompose(passed -> item.acknowledge()));

        awaitEmpty(mail);
        assertThat(cluster.await(kv.delete(KeyRange.prefix(Bytes.of("saga/"))))).isEqualTo(items);
    }

    @Test
    void aQueueWithACapacityInBytesLeavesRoomForOthers() {
        Queue mail = node.queue("mail").withCapacityBytes(25_000).withPrefetch(1);
        cluster.await(mail.put("x".repeat(10_000)));
        cluster.await(mail.put("x".repeat(10_000)));

        assertThatThrownBy(() -> cluster.await(mail.put("x".repeat(10_000))))
                .hasMessageContaining("queue 'mail' is full");
        mail.consume(Delivery::acknowledge);
        awaitEmpty(mail);
        cluster.await(mail.put("x".repeat(20_000)));
    }

    @Test
    void allRecipesGoOnBesideAFloodOfRateLimits() {
        cluster.await(node.topic("news").publish("first"));
        fillWithKeys();
        AtomicInteger address = new AtomicInteger();
        long buckets = 0;
        for (long more = 1; more > 0 && buckets < 2_000; buckets += more) {
            more = accepted(500, i -> {
                String name = "address " + address.getAndIncrement();
                return node.rateLimiter(name, DAILY).tryAcquireAsync(1, Duration.ZERO);
            });
        }
        assertThat(buckets).as("their own room, and half of the margin").isBetween(700L, 1_900L);

        long lease = cluster.await(node.leases().grant(LONG));
        cluster.await(node.locks().submit(Acquire.exclusive("lock", lease, Bytes.of("me"))));
        EtcdStep lockOfEtcd = new EtcdStep.Put(new Op.Put(Bytes.of("lock/1"), Bytes.EMPTY, lease, false), false, false);
        cluster.await(kv.commitEtcdStep(
                new EtcdStep.If(List.of(Compare.absent(Bytes.of("lock/1"))), List.of(lockOfEtcd), List.of())));
        cluster.await(kv.commitRecipe(Txn.of(new Op.Put(Bytes.of("/_services/a/1"), Bytes.of("up"), lease, false))));
        CompletionStage<Void> first = node.barrier("start", 2).arrive(LONG);
        cluster.await(node.barrier("start", 2).arrive(LONG).thenCompose(second -> first));
        Latch latch = node.latch("done", 1);
        assertThat(cluster.await(latch.promise().thenCompose(Latch.Promise::countDown)))
                .isZero();
        cluster.await(latch.reset());
        cluster.await(node.idGenerator("orders").next());
        long good = cluster.await(node.config().publish("app", "good"));
        cluster.await(node.config().publish("app", "bad"));
        cluster.await(node.config().rollback("app", good));
        cluster.await(node.config().remove("app"));
        cluster.await(node.users().grant("ann", "root"));
        cluster.await(node.topic("news").retain(5, 1_000));
        node.topic("news")
                .withExecutor(Runnable::run)
                .subscribe("reader", new DurableTopic.Start.After(0), message -> {});
        cluster.await(
                "the position is stored",
                () -> cluster.await(node.topic("news").position("reader")).equals(OptionalLong.of(1)));
        // A job reads the wall clock: these are its writes.
        cluster.await(kv.commitJob(Txn.of(
                Op.put(JobState.key("report"), Bytes.of("state")),
                Op.put(JobHistory.key("report"), Bytes.of("runs")))));
        ReplicatedGroup<String, String> group = node.run(Memo.REPLICATED);
        assertThat(cluster.await(group.apply("started"))).isEqualTo("started");

        assertThat(accepted(1, i -> kv.put("more", "data"))).isZero();
    }

    @Test
    void transactionsThatDeleteMoreThanTheyPutAreAdmitted() {
        accepted(4, i -> kv.put("old/" + i, "x".repeat(200_000)));
        fillWithKeys();

        assertThat(accepted(3, i -> kv.commit(Txn.of(delete("old/" + i), put("new/" + i)))))
                .isEqualTo(3);
        fillWithKeys();
        List<EtcdStep> move =
                List.of(new EtcdStep.Delete(delete("old/3")), new EtcdStep.Put(put("new/3"), false, false));
        cluster.await(kv.commitEtcdStep(
                new EtcdStep.If(List.of(), List.of(new EtcdStep.If(List.of(), move, List.of())), List.of())));
    }

    @Test
    void transactionsThatDeleteTheSameKeyFreeItsSpaceOnce() {
        cluster.await(kv.put("old", "x".repeat(200_000)));
        fillWithKeys();

        assertThat(accepted(5, i -> kv.commit(Txn.of(delete("old"), put("new/" + i)))))
                .isEqualTo(1);
    }

    private static Op.Delete delete(String key) {
        return new Op.Delete(KeyRange.single(Bytes.of(key)), false);
    }

    private static Op.Put put(String key) {
        return new Op.Put(Bytes.of(key), Bytes.wrap(new byte[190_000]), 0, false);
    }

    @Test
    void aTopicWhoseRetentionJustFitsNeverStaysFull() {
        DurableTopic topic = node.topic("news");
        cluster.await(topic.retain(1_000, 910_000));
        String message = "x".repeat(10_000);
        int refused = 0;

        for (int i = 0; i < 130; i++) {
            if (accepted(1, once -> topic.publish(message)) == 0) {
                refused++;
                cluster.time().advance(Duration.ofSeconds(1));
                cluster.await(topic.publish(message));
            }
        }

        assertThat(refused).isPositive();
    }
}
