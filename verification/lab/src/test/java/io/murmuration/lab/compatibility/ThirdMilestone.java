package io.murmuration.lab.compatibility;

import static io.murmuration.lab.compatibility.EtcdGateway.base64;
import static io.murmuration.lab.compatibility.MilestoneData.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.murmuration.bucket4j.Bucket4jMurmuration;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.JobStatus;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.RateLimiter;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.ReplicatedGroup;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.topic.Retention;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * What the stored data has from milestone 3 on: how it was written, and what a later release has to
 * find in it. Nothing here depends on the day on which it is read.
 */
final class ThirdMilestone {

    private static final int LEVEL = 10;
    private static final long YEAR_SECONDS = Duration.ofDays(365).toSeconds();
    private static final String LEASE = "{'ID':4711,'keys':true}";
    private static final String TOKEN_FILE = "etcd-token";

    private ThirdMilestone() {}

    /** Fills the store of {@code node}, and leaves a token of etcd's port in {@code folder}. */
    static void write(Murmuration node, Path folder) throws IOException, InterruptedException {
        Coordination coordination = node.coordination();
        Kv kv = coordination.kv();
        get(kv.put("/shop/colour", "red"));
        get(kv.put("/shop/colour", "green"));
        get(kv.putSequential(Bytes.of("/kept/"), Bytes.of("first")));
        get(kv.putSequential(Bytes.of("/forgotten/"), Bytes.of("first")));
        get(kv.delete(KeyRange.prefix(Bytes.of("/forgotten/"))));
        assertThat(get(kv.deleteCounters(Bytes.of("/forgotten/")))).isOne();
        long token =
                coordination.locks().lock("tape").acquire(Duration.ofMinutes(1)).token();
        get(kv.put("/tape-token", Long.toString(token)));

        get(coordination.counter("visits").add(42));
        get(coordination.atomicValue("owner").set("ann"));
        get(coordination.idGenerator("orders").take(100));
        assertThat(limiter(node).tryAcquire(7, Duration.ZERO)).isTrue();
        assertThat(bucket(node).tryConsume(7)).isTrue();
        writeTopic(coordination.topic("news"));
        get(diary(node).apply("written"));

        Services services = Services.get(node.system());
        String id = get(services.registerExternal(
                        ServiceDefinition.of("search", 9002).as("two").at("10.0.0.2"), Health.PASSING, 0))
                .id();
        assertThat(get(services.beginMaintenance("search", id, "repair"))).isTrue();
        Files.writeString(folder.resolve(TOKEN_FILE), writeAsEtcd(new EtcdGateway(node)));
    }

    /** Leaves three messages, and a subscriber that has read the first two. */
    private static void writeTopic(DurableTopic news) {
        get(news.retain(500, 1 << 20));
        get(news.publishAll(List.of(Bytes.of("one"), Bytes.of("two"))));
        DurableTopic.Subscription reader = news.subscribe("reader", DurableTopic.Start.oldest(), message -> {});
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> reader.position() == 2);
        get(reader.stop());
        get(news.publish("three"));
    }

    private static String writeAsEtcd(EtcdGateway etcd) throws IOException, InterruptedException {
        etcd.call("lease/grant", "{'ID':4711,'TTL':" + YEAR_SECONDS + "}");
        etcd.call("kv/put", "{'key':'" + base64("/shop/leased") + "','value':'" + base64("a year") + "','lease':4711}");
        String put = "{'request_put':{'key':'" + base64("/shop/large") + "','value':'" + base64(large()) + "'}}";
        etcd.call("kv/txn", "{'success':[{'request_txn':{'success':[" + put + "]}}]}");
        etcd.call("kv/compaction", "{'revision':2}");
        etcd.call("auth/user/add", "{'name':'root','password':'battery staple'}");
        etcd.call("auth/role/add", "{'name':'root'}");
        etcd.call("auth/user/grant", "{'user':'root','role':'root'}");
        etcd.call("auth/user/add", "{'name':'bob','password':'open sesame'}");
        etcd.call("auth/user/grant", "{'user':'bob','role':'clerk'}");
        etcd.call("auth/enable", "{}");
        return etcd.login("bob", "open sesame");
    }

    /** Returns a value that only etcd's port accepts, as it has more than 1 MiB. */
    private static String large() {
        return "x".repeat(1_100_000);
    }

    /** Checks a node with a stored directory: sessions, leases and numbers go on. */
    static void checkReopened(Murmuration node, Path folder) throws IOException, InterruptedException {
        Coordination coordination = node.coordination();
        long token = tapeToken(coordination);
        assertThat(get(coordination.locks().list("tape"))).singleElement().returns(token, LockEntry::token);
        assertThat(get(coordination.idGenerator("orders").next())).isEqualTo(101);
        assertThat(get(coordination.kv().status()).oldestRevision()).isEqualTo(2);
        assertThat(get(coordination.kv().get("/shop/colour")).orElseThrow().version())
                .isEqualTo(2);

        EtcdGateway etcd = checkAll(node);
        etcd.use(Files.readString(folder.resolve(TOKEN_FILE)));
        assertThat(etcd.call("kv/range", "{'key':'" + base64("/shop/leased") + "'}")
                        .at("/kvs/0/lease")
                        .asLong())
                .isEqualTo(4711);
        JsonNode lease = etcd.call("lease/timetolive", LEASE);
        assertThat(lease.path("grantedTTL").asLong()).isEqualTo(YEAR_SECONDS);
        assertThat(lease.path("TTL").asLong()).isBetween(YEAR_SECONDS - 3_600, YEAR_SECONDS);
        assertThat(lease.path("keys")).map(JsonNode::asText).containsExactly(base64("/shop/leased"));
    }

    /** Checks a restored node: sessions and leases have ended, and numbers are higher. */
    static void checkRestored(Murmuration node) throws IOException, InterruptedException {
        Coordination coordination = node.coordination();
        long token = tapeToken(coordination);
        assertThat(coordination
                        .locks()
                        .lock("disk")
                        .acquire(Duration.ofMinutes(1))
                        .token())
                .isGreaterThan(token + 1_000_000);
        assertThat(get(coordination.idGenerator("orders").next())).isGreaterThan(1_000_000);
        assertThat(get(coordination.kv().get("/shop/leased"))).isEmpty();

        assertThat(checkAll(node).call("lease/timetolive", LEASE).path("TTL").asLong())
                .isEqualTo(-1);
    }

    private static long tapeToken(Coordination coordination) {
        return Long.parseLong(
                get(coordination.kv().get("/tape-token")).orElseThrow().value().utf8());
    }

    /** Returns etcd's port, at which root is logged in. */
    private static EtcdGateway checkAll(Murmuration node) throws IOException, InterruptedException {
        Coordination coordination = node.coordination();
        assertThat(get(coordination.admin().status()).level()).isGreaterThanOrEqualTo(LEVEL);
        assertThat(get(coordination.counter("visits").increment())).isEqualTo(43);
        assertThat(get(coordination.atomicValue("owner").get())).contains("ann");
        assertThat(limiter(node).tryAcquire(4, Duration.ZERO)).isFalse();
        assertThat(limiter(node).tryAcquire(3, Duration.ZERO)).isTrue();
        assertThat(bucket(node).getAvailableTokens()).isEqualTo(3);
        assertThat(get(diary(node).apply(", read"))).isEqualTo("written, read");
        assertThat(get(coordination.jobs()))
                .singleElement()
                .extracting(JobStatus::succeeded)
                .matches(at -> at.isPresent());
        assertThat(get(Services.get(node.system()).list("search")))
                .singleElement()
                .satisfies(two -> assertThat(two.maintenance()).isEqualTo("repair"));
        checkSequences(coordination.kv());
        checkTopic(coordination.topic("news"));
        return checkEtcd(new EtcdGateway(node));
    }

    private static void checkSequences(Kv kv) {
        assertThat(get(kv.deleteCounters(Bytes.of("/forgotten/")))).isZero();
        get(kv.putSequential(Bytes.of("/kept/"), Bytes.of("second")));
        assertThat(get(kv.find(Op.Range.of(KeyRange.prefix(Bytes.of("/kept/"))), ReadMode.LINEARIZABLE))
                        .entries())
                .map(entry -> entry.value().utf8())
                .containsExactly("first", "second");
    }

    private static void checkTopic(DurableTopic news) throws InterruptedException {
        assertThat(get(news.status())).isEqualTo(new DurableTopic.Status(1, 3, new Retention(500, 1 << 20)));
        assertThat(get(news.position("reader"))).hasValue(2);
        BlockingQueue<String> read = new LinkedBlockingQueue<>();
        DurableTopic.Subscription reader =
                news.subscribe("reader", DurableTopic.Start.oldest(), message -> read.add(message.text()));
        assertThat(read.poll(60, TimeUnit.SECONDS)).isEqualTo("three");
        get(reader.stop());
        assertThat(get(news.publish("four"))).isGreaterThan(3);
    }

    private static EtcdGateway checkEtcd(EtcdGateway etcd) throws IOException, InterruptedException {
        String large = "{'key':'" + base64("/shop/large") + "'}";
        assertThat(etcd.post("kv/range", large).body()).contains("user name is empty");
        etcd.login("bob", "open sesame");
        assertThat(etcd.call("kv/range", large).at("/kvs/0/value").asText().equals(base64(large())))
                .isTrue();
        assertThat(etcd.post("kv/put", large).body()).contains("permission denied");
        etcd.login("root", "battery staple");
        assertThat(etcd.call("auth/user/list", "{}").path("users"))
                .map(JsonNode::asText)
                .containsExactly("ann", "bob", "root");
        return etcd;
    }

    /** Has 10 permits, and gains one in 36 days of the store's own time. */
    private static RateLimiter limiter(Murmuration node) {
        return node.coordination().rateLimiter("mail", RateLimit.of(10, Duration.ofDays(360)));
    }

    /** Has 10 tokens. Bucket4j refills by the wall clock, so the next one takes a century. */
    private static Bucket bucket(Murmuration node) {
        BucketConfiguration ten = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(10).refillIntervally(1, Duration.ofDays(36_500)))
                .build();
        return Bucket4jMurmuration.builder(node)
                .expirationAfterWrite(ExpirationAfterWriteStrategy.none())
                .build()
                .getProxy("ann", () -> ten);
    }

    /** Returns a group of the application, whose state is all the text that it was given. */
    static ReplicatedGroup<String, String> diary(Murmuration node) {
        return node.coordination()
                .run(Replicated.of("diary", Diary::new, new Texts()))
                .within(Duration.ofMinutes(1));
    }

    private static final class Diary implements Replicated.Machine<String, String> {

        private String text = "";

        @Override
        public String apply(String more) {
            text += more;
            return text;
        }

        @Override
        public String answer(String question) {
            return text;
        }

        @Override
        public byte[] snapshot() {
            return text.getBytes(UTF_8);
        }

        @Override
        public void restore(byte[] snapshot) {
            text = new String(snapshot, UTF_8);
        }
    }

    private static final class Texts implements Replicated.Codec<String, String> {

        @Override
        public byte[] encode(String command) {
            return command.getBytes(UTF_8);
        }

        @Override
        public String decode(byte[] command) {
            return new String(command, UTF_8);
        }

        @Override
        public byte[] encodeAnswer(String answer) {
            return encode(answer);
        }

        @Override
        public String decodeAnswer(byte[] answer) {
            return decode(answer);
        }
    }
}
