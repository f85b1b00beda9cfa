package io.murmuration.lab.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.record.RaftReplay;
import io.murmuration.lab.simulation.Timeline;
import io.murmuration.membership.internal.record.RecordPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("lab")
@Tag("simulations")
class RecordedStackTest {

    @TempDir
    Path folder;

    /** Parts are small, so that they begin at any moment of the protocol. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3, 17})
    void everyPartOfARecordIsReplayed(long seed) throws IOException {
        StackCluster cluster = new StackCluster(StackPlan.draw(seed), Timeline.NONE);
        cluster.record(folder, 8 * 60_000);
        cluster.run();

        int parts = 0;
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                RaftReplay replay = new RaftReplay(RecordPart.read(file));
                try {
                    while (replay.next()) {
                        assertThat(replay.core().term()).isNotNegative();
                    }
                } catch (RuntimeException e) {
                    throw new AssertionError(file + ", step " + replay.steps() + ": " + replay.input(), e);
                }
                for (long replica : replay.core().configuration().replicas().toArray()) {
                    assertThat(replay.nodes().get(replica))
                            .as("%s: its node", file)
                            .isEqualTo("n" + replica);
                }
                parts++;
            }
        }
        assertThat(parts).isGreaterThan(2);
    }
}
