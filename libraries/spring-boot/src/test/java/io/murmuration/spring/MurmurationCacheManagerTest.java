package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.murmuration.membership.LocalCache;
import io.murmuration.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("real-time")
@Tag("slow")
class MurmurationCacheManagerTest {

    private static final String CACHE = "prices in €";

    private static ConfigurableApplicationContext first;
    private static ConfigurableApplicationContext second;
    private static Prices here;
    private static Prices there;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    @EnableCaching
    @Import({Prices.class, WarmUp.class})
    static class Shop {

        // tag::spring-cache
        @Bean
        CacheManager cacheManager(Membership membership) {
            CaffeineCacheManager local = new CaffeineCacheManager();
            local.setCacheSpecification("maximumSize=10000");
            return new MurmurationCacheManager(local, membership, Duration.ofMinutes(5));
        }
        // end::spring-cache
    }

    static class Prices {

        @Cacheable(cacheNames = CACHE, key = "#p0")
        public String find(long article, Supplier<String> database) {
            return database.get();
        }

        @Cacheable(cacheNames = CACHE, key = "#p0", sync = true)
        public String findOnce(long article, Supplier<String> database) {
            return database.get();
        }

        @Cacheable(cacheNames = CACHE, key = "#p0")
        public CompletableFuture<String> findLater(long article, CompletableFuture<String> database) {
            return database;
        }

        @Cacheable(cacheNames = CACHE, key = "#p0", sync = true)
        public CompletableFuture<String> findOnceLater(long article, CompletableFuture<String> database) {
            return database;
        }

        @CachePut(cacheNames = CACHE, key = "#p0")
        public String save(long article, Supplier<String> database) {
            return database.get();
        }

        @CacheEvict(cacheNames = CACHE, key = "#p0")
        public Mono<String> change(long article) {
            return Mono.just("changed");
        }

        @CacheEvict(cacheNames = CACHE, key = "#p0", beforeInvocation = true)
        public Flux<String> changeInSteps(long article) {
            return Flux.just("begun", "changed");
        }

        @CachePut(cacheNames = CACHE, key = "#p0")
        public Mono<String> saveLater(long article) {
            return Mono.just("saved");
        }

        @CacheEvict(CACHE)
        public void changed(long article) {}

        @CacheEvict(cacheNames = CACHE, allEntries = true)
        public void allChanged() {}
    }

    /** Calls a method before the manager exists, so that the proxy has kept its advice. */
    static class WarmUp {

        WarmUp(Prices prices) {
            prices.change(0).block();
        }
    }

    /** Has transactions, and no data. */
    private static final class ReactiveDatabase extends AbstractReactiveTransactionManager {

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return this;
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    @BeforeAll
    static void start() {
        first = Applications.start(Shop.class, "murmuration.membership.name=a", "akka.actor.provider=local");
        Membership seed = first.getBean(Membership.class);
        until(() -> seed.view().member("a").isPresent());
        second = Applications.start(
                Shop.class,
                "murmuration.membership.name=b",
                "murmuration.membership.seeds="
                        + seed.view().member("a").orElseThrow().address(),
                "akka.actor.provider=local");
        until(() -> seed.view().live().size() == 2
                && second.getBean(Membership.class).view().live().size() == 2);
        for (ConfigurableApplicationContext context : new ConfigurableApplicationContext[] {first, second}) {
            context.getBean(Membership.class).topic("first").publish("the channel has the view");
            context.getBean(CacheManager.class).getCache(CACHE);
        }
        here = first.getBean(Prices.class);
        there = second.getBean(Prices.class);
    }

    @AfterAll
    static void stop() {
        second.close();
        first.close();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    /** Returns when this instance has processed all earlier invalidations of the other one. */
    private static void awaitThere() {
        Cache cache = first.getBean(CacheManager.class).getCache(CACHE);
        until(() -> cache.get("marker", () -> "") != null && cache.get("marker") != null);
        second.getBean(CacheManager.class).getCache(CACHE).evict("marker");
        until(() -> cache.get("marker") == null);
    }

    private static String overtaken(long article) {
        there.changed(article);
        awaitThere();
        return "old";
    }

    @Test
    void evictionsAndPutsReachTheOtherInstanceAndLoadsDoNot() {
        for (long article = 1; article <= 3; article++) {
            here.find(article, () -> "old");
            there.find(article, () -> "old");
        }

        there.changed(1);
        there.save(2, () -> "saved");
        awaitThere();

        assertThat(here.find(1, () -> "new")).isEqualTo("new");
        assertThat(here.find(2, () -> "new")).isEqualTo("new");
        assertThat(here.find(3, () -> "new")).isEqualTo("old");
        assertThat(there.find(2, () -> "new")).isEqualTo("saved");
        there.allChanged();
        awaitThere();
        assertThat(here.find(3, () -> "new")).isEqualTo("new");
    }

    @Test
    void aValueWhoseInvalidationCameDuringItsMethodIsNotKept() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        here.find(10, () -> overtaken(10));
        here.findOnce(11, () -> overtaken(11));
        here.save(12, () -> overtaken(12));
        CompletableFuture<String> later = here.findLater(13, slow);
        CompletableFuture<String> onceLater = here.findOnceLater(14, slow);
        overtaken(13);
        slow.complete(overtaken(14));

        assertThat(later.join() + onceLater.join()).isEqualTo("oldold");
        for (long article = 10; article <= 14; article++) {
            assertThat(here.find(article, () -> "new"))
                    .as("article %d", article)
                    .isEqualTo("new");
        }
    }

    @Test
    void aCacheOfCaffeineWithoutSpringDropsALoadThatAClearHasOvertaken() {
        LocalCache<Long, String> reader = caffeine(first);
        LocalCache<Long, String> writer = caffeine(second);

        reader.get(1L, article -> {
            writer.invalidateAll();
            until(() -> reader.stats().invalidations() == 1);
            return "old";
        });

        assertThat(reader.get(1L, article -> "new")).isEqualTo("new");
        assertThat(reader.getIfPresent(1L)).isEqualTo("new");
    }

    private static LocalCache<Long, String> caffeine(ConfigurableApplicationContext context) {
        return context.getBean(Membership.class)
                .cache(
                        "plain",
                        Duration.ofMinutes(5),
                        Caffeine.newBuilder().maximumSize(10_000).build().asMap());
    }

    @Test
    void nullAndTheValuesOfFuturesAreKeptAndExceptionsArePassedOn() {
        CompletableFuture<String> kept = CompletableFuture.completedFuture("kept");
        here.find(20, () -> null);
        here.findLater(21, kept).join();
        here.findOnceLater(22, kept).join();

        assertThat(here.findOnce(20, () -> "loaded")).isNull();
        assertThat(here.findOnceLater(21, new CompletableFuture<>())).isCompletedWithValue("kept");
        assertThat(here.findLater(22, new CompletableFuture<>())).isCompletedWithValue("kept");
        assertThatThrownBy(() -> here.findOnce(23, () -> "".substring(1)))
                .isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void aPutIsAWriteAlsoAfterALoadOfItsKeyHasFailedOnTheSameThread() {
        here.find(30, () -> "old");
        assertThatThrownBy(() -> there.find(30, () -> "".substring(1))).isInstanceOf(IndexOutOfBoundsException.class);

        there.save(30, () -> "new");
        awaitThere();

        assertThat(here.find(30, () -> "new")).isEqualTo("new");
    }

    @Test
    void whatWasLoadedBeforeATransactionEndedIsInvalidatedAgain() {
        new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
                .executeWithoutResult(transaction -> {
                    there.save(40, () -> "rolled back");
                    awaitThere();
                    here.find(40, () -> "old");
                    transaction.setRollbackOnly();
                });
        awaitThere();

        assertThat(here.find(40, () -> "new")).isEqualTo("new");
        assertThat(there.find(40, () -> "new")).isEqualTo("new");
    }

    @Test
    void whatWasLoadedBeforeAReactiveTransactionEndedIsInvalidatedAgain() {
        TransactionalOperator.create(new ReactiveDatabase())
                .execute(transaction -> Flux.concat(there.change(50), there.changeInSteps(51), there.saveLater(52))
                        .doOnComplete(() -> {
                            awaitThere();
                            for (long article = 50; article <= 52; article++) {
                                here.find(article, () -> "old");
                                assertThat(there.find(article, () -> "old")).isEqualTo("old");
                            }
                        }))
                .blockLast();
        awaitThere();

        for (long article = 50; article <= 52; article++) {
            assertThat(List.of(here.find(article, () -> "new"), there.find(article, () -> "new")))
                    .as("article %d", article)
                    .containsOnly("new");
        }
    }

    @Test
    void aReactivePutOutsideOfATransactionIsKept() {
        there.saveLater(55).block();

        assertThat(there.find(55, () -> "loaded")).isEqualTo("saved");
    }

    @Test
    void oneCallerOfPutIfAbsentWinsAndTheOthersGetItsValue() {
        CacheManager manager = second.getBean(CacheManager.class);
        CyclicBarrier together = new CyclicBarrier(3);
        int keys = 500;
        List<CompletableFuture<Integer>> callers = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> {
                            int wins = 0;
                            for (int key = 0; key < keys; key++) {
                                Cache cache = manager.getCache("claims");
                                meet(together);
                                wins += cache.putIfAbsent(key, "claimed") == null ? 1 : 0;
                            }
                            return wins;
                        },
                        Thread::startVirtualThread))
                .limit(together.getParties())
                .toList();

        assertThat(callers.stream().mapToInt(CompletableFuture::join).sum()).isEqualTo(keys);
        assertThat(manager.getCache("claims").putIfAbsent(0, "late").get()).isEqualTo("claimed");
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await(30, TimeUnit.SECONDS);
        } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void putIfAbsentStoresAtOnceInATransactionAndInvalidatesTheOtherInstance() {
        here.find(60, () -> "old");
        Cache cache = second.getBean(CacheManager.class).getCache(CACHE);

        new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
                .executeWithoutResult(transaction -> {
                    assertThat(cache.putIfAbsent(60L, "first")).isNull();
                    assertThat(cache.putIfAbsent(60L, "second").get()).isEqualTo("first");
                });
        awaitThere();

        assertThat(here.find(60, () -> "new")).isEqualTo("new");
    }
}
