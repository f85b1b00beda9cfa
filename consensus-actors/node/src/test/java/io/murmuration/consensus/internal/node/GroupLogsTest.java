package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The id of a node's replica in an application's group. It is the node's own, until a log under
 * that id was lost.
 */
class GroupLogsTest {

    private static final long CLUSTER = 0xc1;
    private static final ReplicaAddress SELF = new ReplicaAddress(7, "node", "host:1");
    private static final GroupBootstrap OF_OTHERS = new GroupBootstrap(8, true);

    private final NodeDirectory directory = NodeDirectory.inMemory("node");
    private final GroupLogs logs = new GroupLogs(directory, new LogSettings(1 << 20, 1 << 20, 1 << 20, 1 << 20, 1));

    private long host(GroupBootstrap founding) {
        try (SegmentedLog log = logs.host("counter", CLUSTER, SELF, founding)) {
            return log.recovery().identity().replicaId();
        }
    }

    @Test
    void foundersAndNewReplicasUseTheNodesReplicaId() {
        assertThat(host(OF_OTHERS)).isEqualTo(SELF.replica());
        assertThat(host(OF_OTHERS)).isEqualTo(SELF.replica());

        directory.setGroupAside("counter");
        assertThat(host(new GroupBootstrap(SELF.replica(), false))).isEqualTo(SELF.replica());
    }

    @Test
    void aReplicaWhoseLogWasSetAsideGetsANewIdEvenAfterACrash() {
        host(OF_OTHERS);
        directory.setGroupAside("counter");

        long another = host(OF_OTHERS);

        assertThat(another).isNotEqualTo(SELF.replica());
        assertThat(host(OF_OTHERS)).isEqualTo(another);
    }

    @Test
    void aLogWithADamagedIdentityIsLeftToItsOpening(@TempDir Path folder) throws IOException {
        try (NodeDirectory onDisk = NodeDirectory.open(folder)) {
            GroupLogs files = new GroupLogs(onDisk, logs.settings());
            files.host("counter", CLUSTER, SELF, OF_OTHERS).close();
            Path identity = folder.resolve("groups/counter/identity");
            byte[] bytes = Files.readAllBytes(identity);
            bytes[bytes.length - 1] ^= 1;
            Files.write(identity, bytes);

            assertThat(files.replicaOf("counter")).isZero();
            assertThatThrownBy(() -> files.host("counter", CLUSTER, SELF, OF_OTHERS))
                    .isInstanceOf(DamagedLogException.class);
        }
    }

    @Test
    void aFounderWhoseLogIsGoneDoesNotCreateTheGroupAgain() {
        assertThatThrownBy(() -> host(new GroupBootstrap(SELF.replica(), true)))
                .isInstanceOf(DamagedLogException.class)
                .satisfies(gone -> assertThat(logs.setAside("counter", String.valueOf(gone.getMessage())))
                        .contains("this node cannot use its log of group 'counter': it joins"));
    }
}
