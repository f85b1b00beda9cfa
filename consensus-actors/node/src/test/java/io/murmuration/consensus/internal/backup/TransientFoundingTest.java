package io.murmuration.consensus.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.internal.node.GroupLogs;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.store.StoreCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TransientFoundingTest {

    private static final long CLUSTER = 77;
    private static final long NOON = 1_798_286_400_000_000L;
    private static final List<ReplicaAddress> FOUNDERS = List.of(founder(3), founder(1), founder(2));

    private static ReplicaAddress founder(long id) {
        return new ReplicaAddress(id, "n" + id, "n" + id + ":7200");
    }

    /** Returns a backup of an earlier release, with one key in the store and in a group. */
    private static byte[] backup() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        List<FrozenGroup> groups = List.of(
                new FrozenGroup(Coordination.STORE, 40, 4, 1, oneKey()), new FrozenGroup("memo", 9, 2, 1, oneKey()));
        new Backup(new Backup.Head(5, "old", Instant.EPOCH, true, List.of()), groups).writeTo(file);
        return file.toByteArray();
    }

    private static Chunks oneKey() {
        SessionTable sessions = new SessionTable();
        Store store = new Store(sessions);
        Txn put = Txn.of(Op.put("a", "kept"));
        store.apply(new Applied(1, 0, 0, 0), ByteBuffer.wrap(StoreCodec.encode(put)));
        return new GroupReplay(store, sessions)
                .beginning(List.of(founder(9).atLevel(FeatureLevel.ETCD)), store.freeze());
    }

    private static TransientFounding from(TransientFounding.Source backup) {
        return new TransientFounding(CLUSTER, FOUNDERS, NOON, backup, false, QuietTimes.NONE);
    }

    private static NodeDirectory accepted(MemoryDirectory disk) {
        NodeDirectory directory = disk.open();
        directory.storeAcceptance(new Acceptance("n1", CLUSTER, FOUNDERS));
        return directory;
    }

    @Test
    void aStoreThatOutgrowsTheHeapWhileItIsReadIsRefused() throws IOException {
        byte[] file = backup();
        NodeDirectory directory = accepted(new MemoryDirectory("n1"));

        assertThatIOException()
                .isThrownBy(() ->
                        from(() -> new ByteArrayInputStream(file)).found(directory, LogSettings.DEFAULT, 1, null, 10))
                .withMessageContaining("heap");
        assertThatIOException()
                .isThrownBy(() -> TransientFounding.tryOut(() -> new ByteArrayInputStream(file), 10))
                .withMessageContaining("heap");
    }

    private record Read(SnapshotMeta meta, Bytes content) {

        static Read of(SnapshotMeta meta, Chunks content) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (byte[] part = content.next(); part != null; part = content.next()) {
                all.writeBytes(part);
            }
            return new Read(meta, Bytes.wrap(all.toByteArray()));
        }

        static Read of(InitialSnapshot snapshot) {
            return of(snapshot.meta(), snapshot.content());
        }

        static Read of(NodeDirectory directory, String group, long replica) {
            GroupLogs logs = new GroupLogs(directory, LogSettings.DEFAULT);
            try (SegmentedLog log = logs.open(group, new ReplicaIdentity(CLUSTER, replica))) {
                SnapshotMeta meta = Objects.requireNonNull(log.snapshot());
                return of(meta, log.snapshots().open(meta).chunks());
            }
        }

        /** Returns the revision, the feature level and the values. */
        List<Object> state() {
            SessionTable sessions = new SessionTable();
            Store store = new Store(sessions);
            GroupReplay replay = new GroupReplay(store, sessions);
            var parts = List.of(content.toArray()).iterator();
            replay.read(() -> parts.hasNext() ? parts.next() : null, meta.index(), meta.term());
            byte[] all = store.query(ByteBuffer.wrap(StoreCodec.encode(Op.Range.of(KeyRange.ALL))));
            List<String> values = StoreCodec.decodeRange(all).entries().stream()
                    .map(entry -> entry.value().utf8())
                    .toList();
            return List.of(store.revision(), replay.end().level(), values);
        }
    }

    @Test
    void withoutABackupTheStoreIsEmptyAndBeginsAtTheClock() throws IOException {
        Read first = Read.of(new TransientFounding(CLUSTER, FOUNDERS, NOON, null, false, QuietTimes.NONE).snapshot());
        List<ReplicaAddress> sorted = List.of(founder(1), founder(2), founder(3));

        assertThat(first.meta()).isEqualTo(new SnapshotMeta(1, 1, Configuration.of(1, 2, 3)));
        assertThat(first.state()).containsExactly(NOON, FeatureLevel.NEWEST, List.of());
        assertThat(Read.of(new TransientFounding(CLUSTER, sorted, NOON, null, false, QuietTimes.NONE).snapshot()))
                .isEqualTo(first);
    }

    @Test
    void allFoundersGetTheSameStoreAndOneGetsTheGroups() throws IOException {
        byte[] file = backup();
        TransientFounding founding = from(() -> new ByteArrayInputStream(file));
        Read expected = Read.of(founding.snapshot());
        assertThat(expected.meta()).isEqualTo(new SnapshotMeta(40, 4, Configuration.of(1, 2, 3)));
        assertThat(expected.state()).containsExactly(NOON, FeatureLevel.NEWEST, List.of("kept"));

        for (long replica = 1; replica <= 3; replica++) {
            try (NodeDirectory directory = accepted(new MemoryDirectory("n"))) {
                founding.found(directory, LogSettings.DEFAULT, replica, replica == 2);

                assertThat(directory.standing()).isEqualTo(new Standing.Initialised(CLUSTER, replica));
                assertThat(Read.of(directory, Coordination.STORE, replica)).isEqualTo(expected);
                assertThat(directory.groups().contains("memo")).isEqualTo(replica == 2);
            }
        }
    }

    @Test
    void aFoundingThatBrokeOffIsCompleted() throws IOException {
        byte[] file = backup();
        TransientFounding whole = from(() -> new ByteArrayInputStream(file));
        MemoryDirectory disk = new MemoryDirectory("n");
        int[] reads = {0};
        TransientFounding breaking =
                from(() -> new ByteArrayInputStream(reads[0]++ < 2 ? file : Arrays.copyOf(file, file.length - 60)));
        try (NodeDirectory directory = accepted(disk)) {
            assertThatIOException().isThrownBy(() -> breaking.found(directory, LogSettings.DEFAULT, 1, true));
            assertThat(directory.groups()).containsExactly(Coordination.STORE);
        }

        try (NodeDirectory directory = disk.afterCrash().open()) {
            assertThat(directory.standing()).isInstanceOf(Standing.Accepted.class);
            whole.found(directory, LogSettings.DEFAULT, 1, true);
            whole.found(directory, LogSettings.DEFAULT, 1, true);

            assertThat(Read.of(directory, Coordination.STORE, 1)).isEqualTo(Read.of(whole.snapshot()));
            Read memo = Read.of(directory, "memo", 1);
            assertThat(memo.meta()).isEqualTo(new SnapshotMeta(9, 2, Configuration.of(1)));
            assertThat(memo.state()).containsExactly(1L, FeatureLevel.ETCD, List.of("kept"));
        }
    }

    @Test
    void aDamagedBackupChangesNothing() throws IOException {
        byte[] file = backup();
        try (NodeDirectory directory = accepted(new MemoryDirectory("n"))) {
            for (int at = 0; at < file.length; at += 3) {
                byte[] damaged = file.clone();
                damaged[at] ^= 0x41;
                assertThatIOException()
                        .as("byte %s", at)
                        .isThrownBy(() -> from(() -> new ByteArrayInputStream(damaged))
                                .found(directory, LogSettings.DEFAULT, 1, true));
            }
            assertThat(directory.groups()).isEmpty();
        }
    }

    @Test
    void aFounderOfAnEarlierReleaseIsRefused() {
        List<ReplicaAddress> mixed = List.of(founder(1), founder(2).atLevel(FeatureLevel.ETCD));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TransientFounding(CLUSTER, mixed, NOON, null, false, QuietTimes.NONE))
                .withMessageContaining("feature level 11");
    }
}
