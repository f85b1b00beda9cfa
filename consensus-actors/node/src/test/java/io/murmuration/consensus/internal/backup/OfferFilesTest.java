package io.murmuration.consensus.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.internal.backup.OfferFiles.Left;
import io.murmuration.consensus.raft.ReplicaSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfferFilesTest {

    private static final long CLUSTER = 0xab;

    private final List<String> problems = new ArrayList<>();

    @TempDir
    private Path folder;

    private OfferFiles files() {
        return new TransientBackups(new FolderArbiter(folder), "shop", 2).offers();
    }

    private static Left left(String group, long replica) {
        Parking.Log log = new Parking.Log(replica, 3, 40, List.of(ReplicaSet.of(replica, 99)));
        return new Left(group, 1_000 * replica + group.charAt(0), new Parking.Offer("node:7100", log));
    }

    private List<Left> read(long cluster) throws IOException {
        return files().read(cluster, problems).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<Path> stored() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(each -> each.toString().endsWith(".offers"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aClusterReadsOnlyItsOwnOffers() throws IOException {
        files().write(CLUSTER, 1, Instant.EPOCH, List.of(left("a", 1), left("b", 1)));
        files().write(0xcab, 2, Instant.EPOCH, List.of(left("a", 2)));

        assertThat(read(CLUSTER)).containsExactly(left("a", 1), left("b", 1));
        assertThat(problems).isEmpty();
    }

    @Test
    void onlyTheFilesOfOtherClustersMakeRoom() throws IOException {
        int nodes = OfferFiles.KEPT_OF_OTHERS + 2;
        for (int node = 1; node <= nodes; node++) {
            files().write(CLUSTER, node, Instant.ofEpochSecond(node), List.of(left("a", node + 100)));
        }
        assertThat(read(CLUSTER)).hasSize(nodes);

        files().write(0xcab, 1, Instant.EPOCH, List.of(left("a", 1)));

        assertThat(read(CLUSTER)).hasSize(OfferFiles.KEPT_OF_OTHERS).startsWith(left("a", 103));
    }

    @Test
    void aRepeatedOfferCountsForTheLastFileThatHasIt() throws IOException {
        files().write(CLUSTER, 1, Instant.ofEpochSecond(1), List.of(left("a", 1), left("b", 1)));
        files().write(CLUSTER, 1, Instant.ofEpochSecond(2), List.of(left("a", 1)));
        files().write(CLUSTER, 1, Instant.ofEpochSecond(3), List.of(left("a", 1)));

        assertThat(OfferFiles.withoutRepeated(files().read(CLUSTER, problems)).values())
                .containsExactly(List.of(left("a", 1)), List.of(), List.of(left("b", 1)));
    }

    @Test
    void aDamagedFileIsNamedAndCostsNoOther() throws IOException {
        files().write(CLUSTER, 1, Instant.ofEpochSecond(1), List.of(left("a", 1)));
        files().write(CLUSTER, 2, Instant.ofEpochSecond(2), List.of(left("a", 2)));
        Path damaged = stored().get(0);
        byte[] whole = Files.readAllBytes(damaged);

        for (int place = 0; place < whole.length; place++) {
            byte[] bytes = whole.clone();
            bytes[place] ^= 1;
            Files.write(damaged, bytes);
            problems.clear();

            assertThat(read(CLUSTER)).containsExactly(left("a", 2));
            assertThat(problems).singleElement().asString().contains(damaged.toString());
        }
    }
}
