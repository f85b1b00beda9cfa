package io.murmuration.consensus.internal.node;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.TestNode;
import io.murmuration.membership.Recording;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Timeout(120)
class RecordingTest {

    private static void run(Path folder, String enabled) {
        String settings =
                "murmuration { consensus.expect = 1, record { enabled = " + enabled + ", dir = \"" + folder + "\" } }";
        try (TestNode node = TestNode.joined("a", settings, List.of())) {
            get(node.coordination.kv().put("key", "value"));
            assertThat(Recording.of(node.kit.system()).isEnabled()).isEqualTo(enabled.equals("on"));
        }
    }

    @Test
    void aNodeRecordsMembershipAndGroups(@TempDir Path folder) {
        run(folder, "on");

        Awaitility.await("both records")
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(folder.resolve("a"))
                        .isDirectoryContaining("glob:**membership-*.rec")
                        .isDirectoryContaining("glob:**group-store-*.rec"));
    }

    @Test
    void aNodeRecordsNothingIfTheSettingsSaySo(@TempDir Path folder) {
        run(folder, "off");

        assertThat(folder).isEmptyDirectory();
    }
}
