package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest
class ValueLimitTest {

    private static final int LIMIT = 1 << 20;
    private static final Bytes KEY = Bytes.of("limit");

    private static Bytes value(int size) {
        byte[] value = new byte[size];
        new Random(size).nextBytes(value);
        return Bytes.wrap(value);
    }

    @Test
    void aValueAtTheLimitIsReplicatedAndALargerOneIsRefused(Cluster cluster) {
        long revision = cluster.await(cluster.follower().coordination().kv().put(KEY, value(LIMIT)));

        for (Node node : cluster.nodes()) {
            assertThatThrownBy(() -> cluster.await(node.coordination().kv().put(KEY, value(LIMIT + 1))))
                    .isInstanceOfSatisfying(CoordinationException.class, refused -> {
                        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_DONE);
                        assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE);
                    });
        }

        cluster.time().advance(Duration.ofSeconds(1));
        // An isolated node can only return its own data.
        cluster.nodes().forEach(cluster.faults()::isolate);
        for (Node node : cluster.nodes()) {
            Reading own =
                    cluster.await(node.coordination().kv().find(Op.Range.of(KEY), new ReadMode.AtLeast(revision)));
            assertThat(own.revision()).isEqualTo(revision);
            assertThat(own.first()).map(KeyValue::value).contains(value(LIMIT));
        }
    }
}
