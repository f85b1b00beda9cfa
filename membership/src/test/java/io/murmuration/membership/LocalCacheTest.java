package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class LocalCacheTest {

    private static TestNode a;
    private static TestNode b;

    // tag::cache
    static final class Prices {

        private final Map<Long, String> database;
        private final LocalCache<Long, String> cache;

        Prices(Map<Long, String> database, Membership membership, ConcurrentMap<Object, Object> entries) {
            this.database = database;
            this.cache = membership.cache("prices", Duration.ofMinutes(5), entries);
        }

        String price(long article) {
            return cache.get(article, database::get);
        }

        void change(long article, String price) {
            database.put(article, price);
            cache.invalidate(article); // after the commit
        }
    }
    // end::cache

    @BeforeAll
    static void start() {
        a = TestNode.start("a", "").joined();
        b = TestNode.start("b", "").joined(a);
        for (TestNode node : new TestNode[] {a, b}) {
            node.awaitLive("a", "b");
            node.membership.topic("first");
            node.membership.topicStats();
        }
    }

    @AfterAll
    static void stop() {
        a.close();
        b.close();
    }

    private static LocalCache<String, String> cache(TestNode node, String name) {
        return node.membership.cache(name, Duration.ofHours(1), new ConcurrentHashMap<>());
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    @Test
    void aWriteOfOneNodeRemovesThatEntryOnTheOthers() {
        Map<Long, String> database = new ConcurrentHashMap<>(Map.of(1L, "old", 2L, "cached"));
        Prices writer = new Prices(database, a.membership, new ConcurrentHashMap<>());
        Prices reader = new Prices(database, b.membership, new ConcurrentHashMap<>());
        assertThat(writer.price(1) + reader.price(1) + reader.price(2)).isEqualTo("oldoldcached");
        database.remove(2L);

        writer.change(1, "new");

        assertThat(writer.price(1)).isEqualTo("new");
        until(() -> reader.price(1).equals("new"));
        assertThat(reader.price(2)).isEqualTo("cached");
    }

    @Test
    void callersShareALoadUntilItIsInvalidatedAndThenItIsNotKept() {
        LocalCache<String, String> reader = cache(b, "slow");
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletionStage<String> first = reader.getAsync("k", key -> slow);
        CompletionStage<String> second = reader.getAsync("k", key -> CompletableFuture.completedFuture("unused"));

        cache(a, "slow").invalidate("k");
        until(() -> reader.stats().invalidations() == 1);
        CompletionStage<String> third = reader.getAsync("k", key -> CompletableFuture.completedFuture("new"));
        slow.complete("old");

        assertThat(TestNode.get(first) + TestNode.get(second) + TestNode.get(third))
                .isEqualTo("oldoldnew");
        assertThat(reader.getIfPresent("k")).isEqualTo("new");
        assertThat(reader.stats().discarded()).isEqualTo(1);
    }

    @Test
    void aMemberThatFailsClearsTheCacheSinceItMayHaveWritten() {
        try (TestNode reader = TestNode.start("reader", "").joined()) {
            LocalCache<String, String> cache;
            try (TestNode writer = TestNode.start("writer", "").joined(reader)) {
                reader.awaitLive("reader", writer.name());
                until(() -> reader.membership.view().live().size() == 2);
                cache = cache(reader, "c");
                cache(writer, "c").invalidate("known");
                until(() -> cache.stats().invalidations() == 1);
                cache.get("k", key -> "old");
                assertThat(cache.getIfPresent("k")).isEqualTo("old");
            }
            until(() -> cache.getIfPresent("k") == null);
        }
    }

    @Test
    void aFailedLoadAndNullAreNotKeptAndALoaderMayAskForItsOwnKey() {
        LocalCache<String, String> cache = cache(a, "odd");

        assertThatThrownBy(() -> cache.get("k", key -> key.substring(2))).isInstanceOf(IndexOutOfBoundsException.class);
        assertThat(cache.get("k", key -> null)).isNull();
        assertThat(cache.get("k", key -> cache.get(key, inner -> "v"))).isEqualTo("v");
    }

    @Test
    void aClosedCacheKeepsNothingAndFreesItsName() {
        LocalCache<String, String> cache = cache(a, "closed");
        cache.get("k", key -> "first");
        assertThatThrownBy(() -> cache(a, "closed")).hasMessageContaining("'cache:closed' already");

        cache.close();

        assertThat(cache.get("k", key -> "second")).isEqualTo("second");
        assertThat(cache.getIfPresent("k")).isNull();
        assertThat(cache(a, "closed").get("k", key -> "third")).isEqualTo("third");
    }

    @Test
    void listenersThatHoldAllThreadsForBlockingWorkDelayNoInvalidation() throws InterruptedException {
        String two = "akka.actor.default-blocking-io-dispatcher.thread-pool-executor.fixed-pool-size = 2";
        CompletableFuture<Void> release = new CompletableFuture<>();
        CountDownLatch held = new CountDownLatch(2);
        try (TestNode reader = TestNode.start("reader", two).joined();
                TestNode writer = TestNode.start("writer", "").joined(reader)) {
            writer.awaitLive("reader", "writer");
            LocalCache<String, String> cache = cache(reader, "c");
            LocalCache<String, String> written = cache(writer, "c");
            for (int i = 0; i < 2; i++) {
                reader.membership.topic("busy").subscribe(message -> {
                    held.countDown();
                    release.join();
                });
            }
            reader.membership.topic("busy").publish("work");
            assertThat(held.await(30, TimeUnit.SECONDS)).isTrue();

            try {
                written.invalidate("k");
                until(() -> cache.stats().invalidations() == 1);
            } finally {
                release.complete(null);
            }
        }
    }

    @Test
    void ofTwoValuesThatArePutIfAbsentTheFirstStays() {
        LocalCache<String, String> cache = cache(a, "absent");

        assertThat(cache.putIfAbsent("k", "first")).isNull();
        assertThat(cache.putIfAbsent("k", "second")).isEqualTo("first");
        assertThat(a.membership.cacheStats().get("absent").kept()).isEqualTo(1);
    }
}
