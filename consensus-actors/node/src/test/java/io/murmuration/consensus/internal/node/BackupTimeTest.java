package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.raft.Configuration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupTimeTest {

    @Test
    void theLastBackupsOfTwoReplicasNeverHaveOneTime() {
        Map<Instant, Long> writers = new HashMap<>();
        for (long now = 1_000; now < 1_010; now++) {
            for (long replica : List.of(7L, 10L, 13L)) {
                Instant time = BackupCollector.timeOf(now, replica, Configuration.of(7, 10, 13));

                assertThat(time.toEpochMilli()).isBetween(now - 2, now);
                assertThat(writers.computeIfAbsent(time, first -> replica)).isEqualTo(replica);
            }
        }
    }
}
