package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.AtomicCounter;
import io.murmuration.consensus.AtomicValue;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.IdGenerator;
import io.murmuration.consensus.RateLimiter;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.rights.Area;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counters, values, ids and rate limits on three nodes. */
@Tag("real-time")
@MurmurationTest
class NumbersTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private static void assertFails(Cluster cluster, CompletionStage<?> stage, Reason reason) {
        assertThatThrownBy(() -> cluster.await(stage))
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    // tag::numbers
    static void count(Coordination coordination, Consumer<String> out) {
        coordination.counter("visits").increment().thenAccept(visits -> out.accept("visit " + visits));

        coordination.atomicValue("phase").compareAndSet(null, "open").thenAccept(set -> out.accept("opened: " + set));

        IdGenerator orders = coordination.idGenerator("orders"); // keep it: it has a block of ids
        orders.next().thenAccept(id -> out.accept("order " + id));
    }
    // end::numbers

    // tag::rate-limit
    static int status(RateLimiter everybody, Coordination coordination, String user) throws InterruptedException {
        RateLimiter own = coordination.rateLimiter("logins/" + user, RateLimit.of(5, Duration.ofMinutes(1)));
        return own.tryAcquire() && everybody.tryAcquire() ? 200 : 429;
    }

    static RateLimiter everybody(Coordination coordination) {
        return coordination.rateLimiter("logins", RateLimit.perSecond(10_000));
    }
    // end::rate-limit

    @Test
    void theSnippetsCountAndLimitAcrossNodes(Cluster cluster) {
        List<String> out = new CopyOnWriteArrayList<>();
        for (int node = 1; node <= 2; node++) {
            count(cluster.node(node).coordination(), out::add);
            int lines = 3 * node;
            cluster.await("all is told", () -> out.size() == lines);
        }
        List<Integer> answers = new ArrayList<>();
        for (int call = 0; call < 6; call++) {
            Coordination node = cluster.node(1 + call % 3).coordination();
            CompletableFuture<Integer> answer = CompletableFuture.supplyAsync(() -> {
                try {
                    return status(everybody(node), node, "ann #1\n");
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            answers.add(cluster.await(answer));
        }

        assertThat(out)
                .containsExactlyInAnyOrder(
                        "visit 1", "opened: true", "order 1", "visit 2", "opened: false", "order 1001");
        assertThat(answers).containsExactly(200, 200, 200, 200, 200, 429);
    }

    @Test
    void eachIncrementCountsOnceWhileTheLeaderDies(Cluster cluster) {
        Node leader = cluster.leader();
        AtomicCounter counter = cluster.follower().coordination().counter("c");
        List<Long> seen = new CopyOnWriteArrayList<>();
        Coordination.Listening watch = cluster.await(counter.watch(seen::add));
        List<CompletionStage<Long>> calls = new ArrayList<>();
        IntStream.range(0, 100).forEach(call -> calls.add(counter.increment()));
        cluster.await(calls.get(0));
        IntStream.range(0, 100).forEach(call -> calls.add(counter.increment()));
        cluster.faults().crash(leader);

        assertThat(calls.stream().map(cluster::await).sorted())
                .isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
        assertThat(cluster.await(counter.compareAndSet(199, 0))).isFalse();
        assertThat(cluster.await(counter.delete())).isEqualTo(200);
        cluster.await("the watcher has all", () -> seen.size() == 202);
        watch.close();
        assertThat(cluster.await(counter.set(7))).isZero();
        cluster.time().advance(SECOND);
        assertThat(seen)
                .isEqualTo(
                        LongStream.rangeClosed(0, 201).map(n -> n % 201).boxed().toList());
    }

    @Test
    void aWatcherWhoseChangesWereCompactedGoesOnWithTheCurrentValue(Cluster cluster) {
        Node away = cluster.follower();
        Coordination other = cluster.leader().coordination();
        List<Optional<String>> seen = new CopyOnWriteArrayList<>();
        cluster.await(away.coordination().atomicValue("v").watch(seen::add));
        cluster.time().advance(SECOND);
        cluster.faults().isolate(away);
        cluster.time().advance(Duration.ofSeconds(20));
        List.of("a", "b", "c")
                .forEach(text -> cluster.await(other.atomicValue("v").set(text)));
        cluster.await(other.kv().compact(cluster.await(other.kv().put("later", ""))));
        cluster.faults().heal();

        cluster.await("the current value is told", () -> seen.size() == 2);
        cluster.await(other.atomicValue("v").delete());
        cluster.await("the next change is told", () -> seen.size() == 3);
        assertThat(seen).containsExactly(Optional.empty(), Optional.of("c"), Optional.empty());
    }

    @Test
    void aWatchThatItsCallerGaveUpOnTellsNothing(Cluster cluster) {
        Node away = cluster.follower();
        AtomicCounter counter = away.coordination().counter("c").within(Cluster.PATIENCE);
        List<Long> seen = new CopyOnWriteArrayList<>();
        cluster.faults().isolate(away);

        counter.watch(seen::add).toCompletableFuture().cancel(false);
        counter.watch(seen::add).toCompletableFuture().completeExceptionally(new TimeoutException());
        cluster.faults().heal();
        cluster.await(counter.increment());
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(seen).isEmpty();
    }

    @Test
    void aValueIsSetOnlyIfItIsAsExpectedAndEmptyIsNotAbsent(Cluster cluster) {
        AtomicValue value = cluster.node(1).coordination().atomicValue("v");

        assertThat(cluster.await(value.compareAndSet("", "a"))).isFalse();
        assertThat(cluster.await(value.set(""))).isEmpty();
        assertThat(cluster.await(value.compareAndSet(null, "a"))).isFalse();
        assertThat(cluster.await(value.compareAndSet("", "ä"))).isTrue();
        assertThat(cluster.await(value.set("b"))).contains("ä");
        assertThat(cluster.await(value.compareAndSet("b", null))).isTrue();
        assertThat(cluster.await(value.get())).isEmpty();
    }

    @Test
    void idsAreUniqueAscendAndTakeFewRequests(Cluster cluster) {
        Coordination first = cluster.node(1).coordination();
        cluster.await(first.idGenerator("ids").skipTo(500));
        long before = cluster.await(first.kv().put("a", ""));
        List<List<CompletionStage<Long>>> calls = cluster.nodes().stream()
                .map(node -> node.coordination().idGenerator("ids").withBlockSize(7))
                .map(ids ->
                        IntStream.range(0, 10_000).mapToObj(call -> ids.next()).toList())
                .toList();

        List<List<Long>> ids = new ArrayList<>();
        for (List<CompletionStage<Long>> ofNode : calls) {
            cluster.await(ofNode.get(ofNode.size() - 1));
            ids.add(ofNode.stream()
                    .map(call -> call.toCompletableFuture().join())
                    .toList());
        }

        assertThat(ids).allSatisfy(ofNode -> assertThat(ofNode).isSorted());
        assertThat(ids.stream()
                        .flatMap(List::stream)
                        .filter(id -> id > 500)
                        .distinct()
                        .count())
                .isEqualTo(30_000);
        assertThat(cluster.await(first.kv().put("a", "")) - before).isLessThan(3_000);
    }

    @Test
    void aGeneratorSkipsInItsOwnBlockToo(Cluster cluster) {
        IdGenerator ids = cluster.node(1).coordination().idGenerator("ids");
        cluster.await(ids.next());

        for (long inUse : List.of(500L, 5_000L)) {
            cluster.await(ids.skipTo(inUse));
            assertThat(cluster.await(ids.next())).isEqualTo(inUse + 1);
        }
    }

    @Test
    void withoutAMajorityCallsFailAndLaterOnesSucceed(Cluster cluster) {
        Node alone = cluster.follower();
        IdGenerator ids =
                alone.coordination().idGenerator("ids").withBlockSize(2).within(SECOND);
        RateLimiter limiter =
                alone.coordination().rateLimiter("r", RateLimit.perSecond(10)).within(SECOND);
        assertThat(cluster.await(ids.next())).isOne();
        cluster.faults().isolate(alone);

        assertThat(cluster.await(ids.next())).isEqualTo(2);
        for (CompletionStage<?> call : List.of(
                ids.next(), ids.next(), limiter.tryAcquireAsync(1, SECOND), limiter.tryAcquireAsync(1, SECOND))) {
            assertThatThrownBy(() -> cluster.await(call, SECOND.multipliedBy(2)))
                    .isInstanceOf(CoordinationException.class);
        }
        cluster.faults().heal();
        cluster.await(alone.coordination().kv().within(Cluster.PATIENCE).put("back", ""));
        assertThat(cluster.await(ids.next())).isGreaterThan(2);
        assertThat(cluster.await(limiter.tryAcquireAsync(1, Duration.ZERO))).isTrue();
    }

    @Test
    void aCallerWaitsForItsTurnAndNotForOneThatIsGone(Cluster cluster) {
        RateLimit limit = RateLimit.of(1, Duration.ofSeconds(10));
        Node dies = cluster.follower();
        RateLimiter limiter = cluster.leader().coordination().rateLimiter("r", limit);
        assertThat(cluster.await(limiter.tryAcquireAsync(1, Duration.ZERO))).isTrue();
        Duration begun = cluster.time().elapsed();
        CompletionStage<Boolean> never =
                dies.coordination().rateLimiter("r", limit).tryAcquireAsync(1, Duration.ofDays(9));
        cluster.time().advance(SECOND);
        cluster.faults().leave(dies);

        assertThat(cluster.await(limiter.tryAcquireAsync(1, Duration.ofSeconds(10))))
                .isFalse();
        Duration turn = cluster.time().elapsed().minus(begun).plus(limiter.retryAfter(1));
        assertThat(turn).as("however long leaving took").isBetween(Duration.ofMillis(19_900), Duration.ofSeconds(21));
        assertThat(cluster.await(limiter.tryAcquireAsync(1, Duration.ofSeconds(30))))
                .isTrue();
        assertThat(cluster.time().elapsed().minus(begun)).isBetween(Duration.ofMillis(19_900), Duration.ofSeconds(21));
        assertThat(never.toCompletableFuture())
                .as("a node that has ended lets nobody wait")
                .isCompletedExceptionally();
        cluster.time().advance(Duration.ofSeconds(13));
        assertThat(cluster.await(cluster.leader().coordination().kv().get("/_limits/r")))
                .isEmpty();
    }

    @Test
    void aLoweredLimitBeginsWithAnEmptyBucketAtWorst(Cluster cluster) {
        Duration period = Duration.ofSeconds(10);
        RateLimiter old = cluster.node(1).coordination().rateLimiter("r", RateLimit.of(10_000, period));
        RateLimiter lowered = cluster.node(2).coordination().rateLimiter("r", RateLimit.of(5, period));
        assertThat(cluster.await(old.tryAcquireAsync(9_000, Duration.ZERO))).isTrue();

        assertThat(cluster.await(lowered.tryAcquireAsync(1, Duration.ZERO))).isFalse();
        assertThat(lowered.retryAfter(1)).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(2));
        cluster.time().advance(period);
        assertThat(cluster.await(lowered.tryAcquireAsync(5, Duration.ZERO))).isTrue();
        assertThat(cluster.await(lowered.tryAcquireAsync(1, Duration.ZERO))).isFalse();
    }

    @Test
    void badInputIsRefused(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        RateLimiter limiter = node.rateLimiter("r", RateLimit.perSecond(10));

        for (String name : List.of("", "ä".repeat(129), "\ud800")) {
            assertThatThrownBy(() -> node.counter(name)).hasMessageContaining("the name of a counter");
        }
        assertThatThrownBy(() -> RateLimit.perSecond(0)).hasMessageContaining("0 permits");
        assertThatThrownBy(() -> RateLimit.of(1, Duration.ofDays(1)).withBurst(400))
                .hasMessageContaining("burst of 400");
        assertFails(cluster, limiter.tryAcquireAsync(11, SECOND), Reason.MALFORMED);
        assertFails(cluster, limiter.tryAcquireAsync(-1, SECOND), Reason.MALFORMED);
        assertFails(cluster, node.idGenerator("i").take(0), Reason.MALFORMED);
        assertFails(cluster, node.idGenerator("i").skipTo(-1), Reason.MALFORMED);
        assertFails(cluster, node.kv().put("/_counters/c", "many"), Reason.MALFORMED);
        assertThat(cluster.await(limiter.tryAcquireAsync(10, Duration.ofSeconds(Long.MAX_VALUE))))
                .isTrue();
    }

    @Test
    void aUserNeedsTheRightToEach(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        List<Permission> rights = List.of(Area.COUNTER, Area.VALUE, Area.ID, Area.LIMIT).stream()
                .map(area -> new Permission(area.ranges("shop/").get(0), true, true))
                .toList();
        cluster.await(node.users().allow("shop", rights));
        cluster.await(node.users().grant("ann", "shop"));
        Coordination ann = node.as(Caller.user("ann", "here"));

        for (String name : List.of("shop/a", "bank/a")) {
            for (CompletionStage<?> call : List.of(
                    ann.counter(name).increment(),
                    ann.counter(name).watch(number -> {}),
                    ann.atomicValue(name).set("a"),
                    ann.idGenerator(name).next(),
                    ann.rateLimiter(name, RateLimit.perSecond(1)).tryAcquireAsync(1, SECOND))) {
                if (name.startsWith("shop/")) {
                    assertThat(cluster.await(call)).isNotNull();
                } else {
                    assertFails(cluster, call, Reason.PERMISSION_DENIED);
                }
            }
        }
    }

    @Test
    void aGeneratorThatHasSkippedGivesIdsAfterItsDeletion(Cluster cluster) {
        IdGenerator ids = cluster.node(1).coordination().idGenerator("deleted");
        cluster.await(ids.skipTo(1_000_000_000_000L));
        cluster.await(cluster.node(1).coordination().idGenerator("deleted").delete());

        assertThat(cluster.await(ids.next())).isEqualTo(1);
    }
}
