package io.murmuration.lab.space;

import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.SnapshotFiles;
import io.murmuration.consensus.log.SnapshotReader;
import io.murmuration.consensus.log.SnapshotWriter;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.raft.SnapshotReceiver;
import io.murmuration.consensus.raft.SnapshotSender;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes, sends and receives the snapshot files of a replica, as the actors of the product do. */
final class Snapshots {

    private static final int PART_BYTES = 16 << 10;
    private static final SnapshotSender.Pace PACE =
            new SnapshotSender.Pace(PART_BYTES, 3 * PART_BYTES, 8 * PART_BYTES, 20, 400);

    private record Outgoing(SnapshotSender sender, SnapshotReader reader) {}

    private final Replica replica;
    private final SnapshotFiles files;
    private final SnapshotReceiver receiver;
    private final Map<Long, Outgoing> outgoing = new TreeMap<>();
    private @Nullable SnapshotWriter incoming;
    private boolean writing;

    Snapshots(Replica replica, SnapshotFiles files, long id) {
        this.replica = replica;
        this.files = files;
        receiver = new SnapshotReceiver(id, Long.MAX_VALUE);
    }

    boolean isWriting() {
        return writing;
    }

    /** Writes a snapshot of this replica, one part at a time. */
    void write(SnapshotMeta meta, Chunks content) {
        writing = true;
        step(meta, () -> write(files.begin(meta), content));
    }

    private void write(SnapshotWriter writer, Chunks content) {
        byte[] part = content.next();
        replica.writesSnapshot();
        if (part != null) {
            writer.write(part);
            step(writer.meta(), () -> write(writer, content));
        } else {
            writer.finish();
            writing = false;
            replica.count(Count.SNAPSHOTS_TAKEN);
            replica.note("has written the snapshot at " + writer.meta().index());
            replica.input((core, now) -> core.snapshotWritten(writer.meta(), true));
        }
    }

    private void step(SnapshotMeta meta, Runnable work) {
        replica.afterDisk(() -> {
            try {
                work.run();
            } catch (LogException | IllegalStateException failed) {
                writing = false;
                replica.count(Count.SNAPSHOTS_FAILED);
                replica.note("cannot write a snapshot: " + failed.getMessage());
                replica.input((core, now) -> core.snapshotWritten(meta, false));
            }
        });
    }

    void send(InstallSnapshot install) {
        close(install.to());
        try {
            SnapshotReader reader = files.open(install.snapshot());
            outgoing.put(install.to(), new Outgoing(new SnapshotSender(PACE, install, reader.totalBytes()), reader));
            replica.note("sends n" + install.to() + " " + reader.totalBytes() + " bytes of the snapshot at "
                    + install.snapshot().index());
        } catch (LogException deleted) {
            replica.afterDisk(() -> replica.input((core, now) -> core.snapshotSent(install.to(), false)));
        }
    }

    void tick() {
        if (receiver.tick(PACE)) {
            discardIncoming();
        }
        for (long peer : List.copyOf(outgoing.keySet())) {
            proceed(peer, SnapshotSender::tick);
        }
    }

    void onReply(SnapshotChunkReply reply) {
        proceed(reply.from(), sender -> sender.onReply(reply));
    }

    private void proceed(long peer, Consumer<SnapshotSender> input) {
        Outgoing transfer = outgoing.get(peer);
        if (transfer == null) {
            return;
        }
        SnapshotSender sender = transfer.sender;
        input.accept(sender);
        for (SnapshotSender.Range range = sender.next(); range != null; range = sender.next()) {
            replica.send(sender.chunk(range, transfer.reader.read(range.offset(), range.length())));
        }
        if (sender.isOver()) {
            close(peer);
            replica.input((core, now) -> core.snapshotSent(peer, sender.hasArrived()));
        }
    }

    private void close(long peer) {
        Outgoing transfer = outgoing.remove(peer);
        if (transfer != null) {
            transfer.reader.close();
        }
    }

    void onChunk(SnapshotChunk chunk) {
        SnapshotReceiver.Step step = receiver.onChunk(chunk);
        if (step == null) {
            return;
        }
        InstallSnapshot whole = step.complete();
        try {
            if (step.begin()) {
                discardIncoming();
                incoming = files.begin(chunk.snapshot());
            }
            SnapshotWriter writer = incoming;
            if (writer == null) {
                receiver.drop();
                return;
            }
            if (step.write()) {
                writer.write(chunk.bytes());
                replica.writesSnapshot();
            }
            if (whole != null) {
                writer.finish();
                incoming = null;
            }
        } catch (LogException | IllegalStateException failed) {
            replica.note("cannot store a snapshot: " + failed.getMessage());
            discardIncoming();
            receiver.drop();
            return;
        }
        replica.send(step.reply());
        if (whole != null) {
            replica.count(Count.SNAPSHOTS_RECEIVED);
            replica.note("has received the snapshot at " + whole.snapshot().index());
            replica.input((core, now) -> core.snapshotArrived(whole, now));
        }
    }

    private void discardIncoming() {
        if (incoming != null) {
            incoming.close();
            incoming = null;
        }
    }
}
