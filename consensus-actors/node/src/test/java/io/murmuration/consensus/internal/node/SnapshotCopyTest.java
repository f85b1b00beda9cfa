package io.murmuration.consensus.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.machine.Chunks;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SnapshotCopyTest {

    private static Chunks of(String... parts) {
        Queue<String> left = new ArrayDeque<>(List.of(parts));
        return () -> left.isEmpty() ? null : left.remove().getBytes(UTF_8);
    }

    @Test
    void eachRangeIsReadAcrossParts() {
        SnapshotCopy copy = new SnapshotCopy(of("abc", "d", "efgh"), 8);

        assertThat(copy.totalBytes()).isEqualTo(8);
        for (int from = 0; from <= 8; from++) {
            for (int count = 0; count <= 9; count++) {
                assertThat(new String(copy.read(from, count), UTF_8))
                        .isEqualTo("abcdefgh".substring(from, Math.min(8, from + count)));
            }
        }
    }

    @Test
    void anEndlessContentIsRefusedAtTheLimit() {
        assertThatThrownBy(() -> new SnapshotCopy(() -> new byte[3], 8)).hasMessageContaining("the 8 bytes");
    }
}
