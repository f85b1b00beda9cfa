package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.RateLimiter;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.membership.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node shows of topics, caches, shared state, counters and rate limits. */
@Tag("real-time")
@Tag("slow")
class TopicRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static String ask(String method, String path) throws IOException {
        return NODE.ask(200, method, path, "").toString().replace("\"", "");
    }

    private static String metrics() throws IOException {
        try (RawRequest answer = NODE.open("GET", "/metrics", "")) {
            return answer.body();
        }
    }

    private static void until(Callable<String> text, String part) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(text.call()).contains(part));
    }

    @Test
    void aStuckSubscriberIsListedCountedAndTheHeadlineUntilItsMessageIsSkipped() throws IOException {
        DurableTopic orders = NODE.coordination().topic("orders");
        MemoryNode.get(orders.publish("poison"));
        orders.subscribe("billing", DurableTopic.Start.oldest(), message -> {
            throw new IOException("no such article");
        });

        until(() -> ask("GET", "/topics"), "last: java.io.IOException: no such article");
        until(TopicRoutesTest::metrics, "murmuration_subscriber_stuck{subscriber=\"billing\",topic=\"orders\"} 1");
        until(() -> ask("GET", "/console/now"), "The subscriber billing of orders is stuck.");

        assertThat(ask("POST", "/topics/skip?name=orders&subscriber=billing")).contains("skipped:true,position:1");
        assertThat(ask("GET", "/topics?name=orders")).contains("lag:0,failures:0,stuck:}");
        assertThat(ask("POST", "/topics/skip?name=orders&subscriber=billing")).contains("skipped:false");
    }

    @Test
    void aPositionThatStaysWhileMessagesWaitIsStuck() {
        StuckSubscribers stalls = new StuckSubscribers();
        DurableTopic.Report topic = new DurableTopic.Report("t", 1, 9, 9, List.of());
        long limit = StuckSubscribers.STUCK.toNanos();

        assertThat(stalls.why(topic, new DurableTopic.SubscriberReport("s", 1, 8, 0, ""), 0))
                .isEmpty();
        assertThat(stalls.why(topic, new DurableTopic.SubscriberReport("s", 2, 7, 0, ""), limit))
                .isEmpty();
        assertThat(stalls.why(topic, new DurableTopic.SubscriberReport("s", 2, 7, 0, ""), 2 * limit))
                .contains("hangs, or runs nowhere");
    }

    @Test
    void aLookOfLongAgoDoesNotShowThatASubscriberWorks() {
        StuckSubscribers stalls = new StuckSubscribers();
        DurableTopic.Report topic = new DurableTopic.Report("t", 1, 9, 9, List.of());
        DurableTopic.SubscriberReport lags = new DurableTopic.SubscriberReport("s", 8, 1, 0, "");

        stalls.why(topic, new DurableTopic.SubscriberReport("s", 8, 0, 0, ""), 0);
        stalls.why(topic, lags, Duration.ofMinutes(1).toNanos());

        assertThat(stalls.hasNeverWorked(topic, lags)).isTrue();
    }

    @Test
    void whatThisNodeCachesSharesAndLimitsIsListed() throws Exception {
        Membership membership = NODE.membership();
        membership.topic("prices").subscribe(message -> {});
        membership
                .<String, String>cache("users", Duration.ofMinutes(1), new ConcurrentHashMap<>())
                .get("ann", key -> "Ann");
        membership.shared().counter("visits").add(4);
        RateLimiter mails = NODE.coordination().rateLimiter("mails", RateLimit.of(1, Duration.ofHours(1)));
        assertThat(List.of(mails.tryAcquire(), mails.tryAcquire())).containsExactly(true, false);

        assertThat(ask("GET", "/events/topics")).contains("{name:prices,listeners:1,waiting:0}");
        assertThat(ask("GET", "/caches")).contains("{name:users,kept:1,");
        assertThat(ask("GET", "/shared")).contains("{type:counter,name:visits,number:4}");
        assertThat(ask("GET", "/limits")).contains("{name:mails,granted:1,refused:1}");
        assertThat(metrics())
                .contains(
                        "murmuration_cache_kept_total{cache=\"users\"} 1",
                        "murmuration_rate_limit_refused_total{name=\"mails\"} 1");
    }

    @Test
    void allCountersAreListedAndAHundredHaveMetrics() throws IOException {
        IntStream.range(0, 130)
                .mapToObj(i -> NODE.coordination().counter("c" + i).add(2))
                .toList()
                .forEach(MemoryNode::get);

        assertThat(ask("GET", "/counters/list?prefix=c12&limit=1")).contains("count:11,counters:[{name:c12,value:2}]");
        until(TopicRoutesTest::metrics, "murmuration_counters_left_out 30");
    }

    @Test
    void aNameThatIsNotEscapedAsUtf8IsRefused() throws IOException {
        assertThat(NODE.ask(400, "POST", "/counters?name=m%FCller", "").toString())
                .contains("not escaped as UTF-8");
        assertThat(ask("GET", "/counters?name=m%C3%BCller")).contains("name:müller");
    }

    @Test
    void theFirstLookNamesASubscriberThatRunsNowhereAndAJobThatIsOverdue() throws IOException {
        DurableTopic topic = NODE.coordination().topic("my mails");
        DurableTopic.Subscription gone = topic.subscribe("sender", DurableTopic.Start.now(), message -> {});
        MemoryNode.get(gone.started());
        gone.close();
        MemoryNode.get(topic.publish("waits"));
        JobHistory late = new JobHistory("PT1S", Instant.EPOCH, Instant.EPOCH, 0, "");
        MemoryNode.get(NODE.coordination().kv().commitJob(Txn.of(Op.put(JobHistory.key("sweep"), late.encode()))));

        until(() -> ask("GET", "/console/now"), "See whether sender advances: murmuration topic list 'my mails'");
        assertThat(ask("GET", "/console/now")).contains("murmuration job reset sweep");

        MemoryNode.get(NODE.coordination().resetJob("sweep"));
        MemoryNode.get(topic.delete());
        until(() -> ask("GET", "/console/now"), "All is well");
        assertThat(ask("GET", "/topics?name=nosuch")).contains("topics:[]");
    }
}
