package io.murmuration.etcd.internal.watch;

import static io.murmuration.etcd.internal.watch.WatchRig.PROGRESS;
import static io.murmuration.etcd.internal.watch.WatchRig.below;
import static io.murmuration.etcd.internal.watch.WatchRig.cancel;
import static io.murmuration.etcd.internal.watch.WatchRig.events;
import static io.murmuration.etcd.internal.watch.WatchRig.key;
import static io.murmuration.etcd.internal.watch.WatchRig.open;
import static io.murmuration.etcd.internal.watch.WatchRig.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.proto.WatchCreateRequest.FilterType;
import io.murmuration.etcd.internal.proto.WatchResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tests share a cluster, and each has keys of its own. */
@Tag("real-time")
@Tag("slow")
class WatchServiceTest {

    private static Cluster cluster;

    private final WatchRig rig = new WatchRig(cluster, cluster.follower(), 20_000, 16 << 20);

    @BeforeAll
    static void start() {
        cluster = Cluster.start(ClusterSettings.of(3));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void requestsAreAnsweredInTheirOrderWithTheIdsOfEtcd() {
        var stream = rig.stream()
                .request(open(key("a").setWatchId(1)))
                .request(open(key("a").setStartRevision(1_000_000)))
                .request(open(key("a")))
                .request(open(key("a").setWatchId(2)))
                .request(open(key("b").setRangeEnd(ByteString.copyFromUtf8("b"))))
                .request(cancel(7))
                .request(cancel(1))
                .request(open(key("a").setWatchId(1)));
        stream.await(6);

        assertThat(stream.responses)
                .extracting(each -> each.getWatchId()
                        + (each.getCreated() ? " created" : "")
                        + (each.getCanceled() ? " canceled " + each.getCancelReason() : ""))
                .containsExactly(
                        "1 created",
                        "0 created",
                        "2 created",
                        "-1 created canceled mvcc: duplicate watch ID provided on the WatchStream",
                        "-1 created canceled mvcc: watcher range is empty",
                        "1 canceled ",
                        "1 created");
    }

    @Test
    void aWatchBeginsAfterTheWritesThatOtherNodesHaveAcknowledgedAndOutlivesItsRequests() {
        long before = cluster.await(cluster.leader().coordination().kv().put("now", "before"));
        var stream = rig.watch(key("now"));
        stream.endRequests();
        rig.put("now", "after");
        stream.await(1);

        assertThat(stream.responses.get(0).getHeader().getRevision()).isEqualTo(before);
        assertThat(texts(stream)).containsExactly("now=after");
    }

    @Test
    void aWatchOfTheFutureWaitsForItsRevisionAndACancelledOneGetsNothing() {
        long now = rig.put("future", "0");
        var later = rig.watch(key("future").setStartRevision(now + 2));
        var cancelled = rig.watch(key("future")).request(cancel(0));
        cancelled.await(1);
        rig.put("future", "1");
        rig.put("future", "2");
        rig.settle();

        assertThat(texts(later)).containsExactly("future=2");
        assertThat(texts(cancelled)).isEmpty();
    }

    @Test
    void filtersAndPreviousValuesAreThoseOfEachWatch() {
        var puts = rig.watch(key("f").addFilters(FilterType.NODELETE));
        var deletes = rig.watch(key("f").addFilters(FilterType.NOPUT).setPrevKv(true));
        var nothing = rig.watch(key("f").addFilters(FilterType.NOPUT).addFilters(FilterType.NODELETE));
        rig.put("f", "1");
        rig.put("f", "2");
        cluster.await(rig.kv.delete("f"));
        rig.settle();

        assertThat(texts(puts)).containsExactly("f=1", "f=2");
        assertThat(texts(deletes)).containsExactly("-f<2");
        assertThat(nothing.responses).hasSize(1);
    }

    @Test
    void compactionEndsOlderWatchesAndTakesThePreviousValuesOfItsRevision() {
        rig.watch(key("c").setPrevKv(true));
        long first = rig.put("c", "1");
        rig.put("c", "2");
        rig.put("c", "3");
        cluster.await(rig.kv.compact(first + 1));

        WatchResponse end =
                rig.watch(key("c").setStartRevision(first).setPrevKv(true)).await(1);
        var kept = rig.watch(key("c").setStartRevision(first + 1).setPrevKv(true));
        kept.await(1);

        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getCompactRevision()).isEqualTo(first + 1);
        assertThat(texts(kept)).containsExactly("c=2", "c=3<2");
    }

    @Test
    void reservedKeysAreLeftOutUnlessTheRangeBeginsAtThem() {
        var all = rig.watch(key("").setRangeEnd(ByteString.copyFrom(new byte[1])));
        var reserved = rig.watch(key("/_").setRangeEnd(ByteString.copyFromUtf8("/`")));
        cluster.await(cluster.leader().coordination().latch("done", 2).countDown());
        rig.put("/plain", "1");
        rig.settle();

        assertThat(texts(all)).containsExactly("/plain=1");
        assertThat(texts(reserved)).isNotEmpty().allMatch(text -> text.startsWith("/_"));
    }

    @Test
    void historyComesInBatchesOfAThousandRevisions() {
        long first = rig.put("history/first", "") + 1;
        cluster.await(CompletableFuture.allOf(IntStream.range(0, 2_100)
                .mapToObj(i -> rig.kv.put("history/" + i, "").toCompletableFuture())
                .toArray(CompletableFuture[]::new)));

        var stream = rig.watch(below("history").setStartRevision(first));
        rig.settle();

        assertThat(stream.responses).extracting(WatchResponse::getEventsCount).containsExactly(0, 1_000, 1_000, 100);
    }

    @Test
    void aLargeRevisionHasAllPreviousValuesAndIsSplitOnRequest() {
        for (int i = 0; i < 5; i++) {
            rig.put("large/" + i, "v".repeat(900_000));
        }
        var whole = rig.watch(below("large").setPrevKv(true));
        var split = rig.watch(below("large").setPrevKv(true).setFragment(true));
        cluster.await(rig.kv.delete(KeyRange.prefix(Bytes.of("large/"))));
        whole.await(1);
        rig.put("large/next", "");
        rig.settle();

        assertThat(whole.responses.get(1).getEventsList())
                .extracting(event -> event.getPrevKv().getValue().size())
                .containsExactly(900_000, 900_000, 900_000, 900_000, 900_000);
        assertThat(split.responses)
                .extracting(each -> each.getEventsCount() + (each.getFragment() ? "+" : ""))
                .containsExactly("0", "2+", "2+", "1", "1");
    }

    @Test
    void aRequestForProgressIsAnsweredWithinMillisecondsWithTheNewestRevision() {
        var stream = rig.watch(key("idle"));
        long newest = cluster.await(cluster.leader().coordination().kv().put("other", ""));
        Duration before = cluster.time().elapsed();

        WatchResponse progress = stream.request(PROGRESS).await(1);

        assertThat(progress.getWatchId()).isEqualTo(-1);
        assertThat(progress.getHeader().getRevision()).isEqualTo(newest);
        assertThat(cluster.time().elapsed().minus(before)).isLessThan(Duration.ofMillis(50));
    }

    @Test
    void onlyQuietWatchesThatHaveAskedAreNotified() {
        var stream = rig.stream()
                .request(open(key("quiet").setProgressNotify(true)))
                .request(open(key("busy").setProgressNotify(true)))
                .request(open(key("quiet")))
                .request(open(key("quiet").setProgressNotify(true).setStartRevision(1_000_000)));
        stream.await(3);
        long newest = rig.put("busy", "");

        cluster.time().advance(WatchRig.INTERVAL.multipliedBy(2).plusSeconds(1));
        stream.cancel();

        assertThat(stream.responses.subList(5, stream.responses.size()))
                .allMatch(each -> each.getHeader().getRevision() == newest)
                .extracting(WatchResponse::getWatchId)
                .containsExactly(0L, 0L, 1L);
    }

    @Test
    void watchesOfOneSelectionShareAFeedAndItsEventsOnceTheyHaveCaughtUp() {
        long first = rig.put("shared/a", "1");
        var one = rig.watch(below("shared"));
        rig.put("shared/a", "2");
        rig.settle();
        var other = rig.watch(below("shared").setStartRevision(first));
        rig.settle();
        rig.put("shared/a", "3");
        rig.settle();

        assertThat(rig.service.feeds.count()).isEqualTo(1);
        assertThat(texts(other)).containsExactly("shared/a=1", "shared/a=2", "shared/a=3");
        assertThat(events(other).get(2)).isSameAs(events(one).get(1));
    }

    @Test
    void aClientThatDoesNotReadHoldsLittleMemoryAndLosesNothing() {
        WatchRig small = new WatchRig(cluster, cluster.follower(), 100, 100_000);
        var slow = small.watch(below("slow"));
        slow.full(true);
        for (int i = 0; i < 50; i++) {
            small.put("slow/" + i, "v".repeat(10_000));
        }
        small.settle();
        assertThat(small.service.feeds.bytes()).isBetween(1L, 70_000L);
        assertThat(slow.responses).hasSize(1);

        slow.full(false);
        cluster.await("all events", () -> events(slow).size() >= 50);

        assertThat(events(slow))
                .extracting(event -> event.getKv().getKey().toStringUtf8())
                .isEqualTo(IntStream.range(0, 50).mapToObj(i -> "slow/" + i).toList());
    }

    @Test
    void aCrowdedPortSendsALargeEventToOneStreamAfterTheOther() {
        var streams =
                IntStream.range(0, 10).mapToObj(i -> rig.watch(key("crowd"))).toList();
        streams.forEach(stream -> stream.crowded = true);

        rig.put("crowd", "v".repeat(1_000_000));
        rig.settle();

        assertThat(streams).filteredOn(stream -> stream.responses.size() == 2).hasSizeBetween(1, 4);
        streams.forEach(stream -> stream.await(1));
    }

    @Test
    void streamsOfACrowdedPortTakeTurnsAndWhatIsReadDelaysNobody() {
        var streams =
                IntStream.range(0, 3).mapToObj(i -> rig.watch(key("turns"))).toList();
        for (var stream : streams) {
            stream.crowded = true;
            stream.full(true);
        }
        for (int i = 0; i < 4; i++) {
            rig.put("turns", "v".repeat(900_000));
        }
        streams.forEach(stream -> stream.full(false));

        streams.get(2).await(1);
        assertThat(streams).allMatch(stream -> stream.responses.size() == 2);
        streams.get(2).full(false);
        cluster.time().advance(Duration.ZERO);
        assertThat(streams.get(2).responses).hasSize(3);
        streams.forEach(stream -> stream.await(4));
    }

    @Test
    void aClientThatHasNotReadWhatIsCompactedIsToldSo() {
        WatchRig small = new WatchRig(cluster, cluster.follower(), 100, 10_000);
        var slow = small.watch(key("late"));
        slow.full(true);
        long last = 0;
        for (int i = 0; i < 10; i++) {
            last = small.put("late", "v".repeat(2_000));
        }
        cluster.await(small.kv.compact(last));
        small.settle();
        slow.full(false);
        small.settle();

        assertThat(slow.responses.get(slow.responses.size() - 1).getCompactRevision())
                .isEqualTo(last);
        assertThat(small.service.watches).isZero();
    }

    @Test
    void watchesBeyondTheLimitsAreRefusedUntilOthersEnd() {
        WatchRig small = new WatchRig(cluster, cluster.follower(), 5, 10_000);
        var first = small.stream();
        IntStream.range(0, 5).forEach(i -> first.request(open(key("k" + i))));
        assertThat(first.await(4).getCancelReason()).contains("on this stream (limit 4)");
        var second = small.watch(key("k")).request(open(key("k")));
        assertThat(second.await(1).getCancelReason()).contains("at this node (limit 5)");

        first.cancel();

        assertThat(second.request(open(key("k"))).await(2).getCanceled()).isFalse();
    }

    @Test
    void elevenThousandWatchesOfDifferentKeysWork() {
        var stream = rig.stream();
        IntStream.range(0, 11_000).forEach(i -> stream.request(open(key("many/" + i))));
        stream.await(10_999);
        rig.put("many/10999", "last");

        assertThat(stream.await(11_000).getWatchId()).isEqualTo(10_999);
        assertThat(stream.request(PROGRESS).await(11_001).getWatchId()).isEqualTo(-1);
        stream.cancel();
        rig.settle();
        assertThat(rig.service.feeds.count()).isZero();
    }

    @Test
    void aSenderWhoIsRefusedLosesOnlyThatWatch() {
        var stream = rig.watch(key("allowed"));
        rig.gatekeeper = (call, request) -> {
            throw EtcdException.server(Code.UNAUTHENTICATED, "invalid auth token");
        };

        WatchResponse refusal = stream.request(open(key("other"))).await(1);
        rig.put("allowed", "1");
        stream.await(2);

        assertThat(refusal.getWatchId()).isEqualTo(-1);
        assertThat(refusal.getCancelReason())
                .isEqualTo("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
        assertThat(texts(stream)).containsExactly("allowed=1");
    }

    @Test
    void aWatchEndsInsteadOfSendingAnEventWithoutItsPreviousValue() {
        WatchRig small = new WatchRig(cluster, cluster.follower(), 100, 100_000);
        for (int i = 0; i < 9; i++) {
            small.put("beyond/" + i, "v".repeat(900_000));
        }
        var watch = small.watch(below("beyond").setPrevKv(true));
        cluster.await(small.kv.delete(KeyRange.prefix(Bytes.of("beyond/"))));

        assertThat(watch.await(1).getCanceled()).isTrue();
        assertThat(watch.responses).allMatch(each -> each.getEventsCount() == 0);
    }
}
