package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consul.internal.agent.Sweep;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.services.Services;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The routes below {@code kv}. */
@Tag("real-time")
@Tag("slow")
class KvRoutesTest {

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final TestPort one = new TestPort(cluster, cluster.node(1));
    private final TestPort two = new TestPort(cluster, cluster.node(2));
    private final Kv kv = cluster.node(3).coordination().kv();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void javaAndConsulShareKeysAndAWriteFromJavaResetsFlags() {
        one.put("kv/a?flags=18446744073709551615", "one");
        assertThat(two.get("kv/a").all("/Flags")).containsExactly("18446744073709551615");
        assertThat(cluster.await(kv.get("a")).orElseThrow().value().utf8()).isEqualTo("one");

        cluster.await(kv.put("a", "two"));

        assertThat(two.get("kv/a?raw").text()).isEqualTo("two");
        assertThat(two.get("kv/?recurse").all("/Flags")).containsExactly("0");
    }

    @Test
    void theFirstKeyOfAnEmptyStoreRaisesTheIndex() {
        long index = one.get("kv/a").index();
        CompletableFuture<TestPort.Reply> query = one.block("kv/a");

        cluster.await(kv.put("a", ""));

        assertThat(cluster.await(query).index()).isGreaterThan(index);
    }

    @Test
    void internalKeysAreNeitherShownNorWrittenNorDeleted() {
        one.register("{'Name':'web'}");
        cluster.await(kv.put("murmuration/own", ""));
        List.of("/", "/a", "m", "z").forEach(key -> cluster.await(kv.put(key, "")));

        assertThat(one.get("kv/?keys").all("")).containsExactly("/", "/a", "m", "z");
        assertThat(one.get("kv//_services/?recurse").status()).isEqualTo(404);
        assertThat(one.call("PUT", "kv//_consul/x", "").status()).isEqualTo(400);
        assertThat(one.call("DELETE", "kv/?recurse", "").text()).isEqualTo("true");

        assertThat(one.get("kv/?keys").all("")).isEmpty();
        assertThat(two.get("health/service/web?consistent").all("/Service/ID")).containsExactly("web");
        assertThat(cluster.await(kv.get("murmuration/own"))).isPresent();
    }

    @Test
    void anIndexOfOneNodeMissesNoDeletionAtAnother() {
        one.put("kv/t/a", "");
        one.put("kv/t/b", "");
        long index = one.get("kv/t/?keys").index();
        cluster.await(kv.put("other", ""));
        assertThat(one.get("kv/t/?keys&wait=1s&index=" + index).index()).isEqualTo(index);

        cluster.await(kv.delete("t/a"));
        TestPort.Reply reply = cluster.await(two.send("GET", "kv/t/?keys&index=" + index, ""), Duration.ofSeconds(1));

        assertThat(reply.all("")).containsExactly("t/b");
        assertThat(reply.index()).isGreaterThan(index);
    }

    @Test
    void anIndexFromAnotherStoreNeitherSpinsNorWaitsForLong() {
        long index = 999_999_999_999L;
        Map.of("kv/a", 4_000, "catalog/services", 300).forEach((path, millis) -> {
            one.get(path);
            CompletableFuture<TestPort.Reply> query = one.send("GET", path + "?index=" + index, "");
            cluster.time().advance(Duration.ofMillis(millis));
            assertThat(query).isNotDone();
            assertThat(cluster.await(query, Duration.ofSeconds(3)).index()).isLessThan(index);
        });
    }

    @Test
    void flagsThatCountNoMoreAreDeleted() {
        List.of("kept", "deleted", "written").forEach(key -> one.put("kv/" + key + "?flags=1", ""));
        one.call("DELETE", "kv/deleted", "");
        cluster.await(kv.put("written", "again"));
        ActorSystem<?> system = cluster.node(3).system();
        PortThread thread = new PortThread(system.executionContext(), Timing.of(system));

        cluster.await(new Sweep(
                        kv,
                        thread,
                        new CatalogView(kv, thread, "dc1", Services.get(system).members()),
                        () -> 0)
                .run());

        assertThat(cluster.await(kv.find(Op.Range.of(KeyRange.prefix(Beside.FLAGS.prefix())), ReadMode.LINEARIZABLE))
                        .entries())
                .extracting(entry -> entry.key().utf8())
                .containsExactly("/_consul/flags/kept");
    }
}
