package io.murmuration.consensus.internal.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.group.GroupEffects;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.MemoryLog;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import io.murmuration.membership.internal.record.RecordClock;
import io.murmuration.membership.internal.record.RecordFolder;
import io.murmuration.membership.internal.record.RecordPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftReplayTest {

    private static final List<ReplicaAddress> VOTERS =
            List.of(new ReplicaAddress(1, "a", "a:1"), new ReplicaAddress(2, "b", "b:1"));

    private final MemoryLog log = new MemoryLog(new SnapshotMeta(1, 1, Configuration.of(1, 2)));
    private final ArrayDeque<StorageAppend> writes = new ArrayDeque<>();

    @Test
    void aTakeOverIsReplayed(@TempDir Path path) throws IOException {
        log.store(new StorageAppend(new HardState(1, 0, 1), List.of(), null, List.of(), true));
        GroupSettings settings = new GroupSettings(
                GroupSettings.STORE, 9, VOTERS.get(0), 0, RaftSettings.of(1), 50_000_000, GroupSettings.Limits.DEFAULT);
        Effects effects = new Effects();
        SessionTable sessions = new SessionTable();
        GroupReplica replica = new GroupReplica(
                settings,
                new GroupReplica.Parts(new Store(sessions), sessions, WatchService.none(effects)),
                log,
                effects);
        replica.start(1, 0);
        RecordFolder folder = RecordFolder.written(path, 1 << 24, new RecordClock(() -> 0, () -> 0));
        RaftRecorder recorder = RaftRecorder.of(settings, replica, () -> folder);

        replica.seal(0);
        settle(replica);
        replica.takeOver(2, 0);
        settle(replica);
        recorder.close();
        folder.close();

        try (Stream<Path> files = Files.walk(path)) {
            RaftReplay replay = new RaftReplay(RecordPart.read(
                    files.filter(Files::isRegularFile).findFirst().orElseThrow()));
            while (replay.next()) {
                assertThat(replay.core().term()).isEqualTo(2);
            }
            assertThat(replay.core().role()).isEqualTo(Role.LEADER);
            assertThat(replay.core().configuration()).isEqualTo(Configuration.of(ReplicaSet.of(1), ReplicaSet.of(2)));
        }
    }

    private void settle(GroupReplica replica) {
        while (replica.turn(0, 0) || !writes.isEmpty()) {
            for (StorageAppend append = writes.poll(); append != null; append = writes.poll()) {
                log.store(append);
                replica.stored(append, 0);
            }
        }
    }

    /** The other voter is gone, and there are no clients. */
    private final class Effects implements GroupEffects {

        @Override
        public void store(StorageAppend append) {
            writes.add(append);
        }

        @Override
        public Chunks openSnapshot(SnapshotMeta meta) {
            return GroupReplica.initialSnapshot(VOTERS);
        }

        @Override
        public void stop(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void send(RaftMessage message) {}

        @Override
        public void sendSnapshot(RaftMessage.InstallSnapshot install) {}

        @Override
        public void writeSnapshot(SnapshotMeta meta, Chunks content) {}

        @Override
        public void compact(long upTo) {}

        @Override
        public void publish(GroupEvent event) {}

        @Override
        public void respond(long origin, Response response) {}
    }
}
