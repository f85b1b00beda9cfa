package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.internal.node.SnapshotActor.Opened;
import io.murmuration.consensus.internal.node.SnapshotActor.PartRead;
import io.murmuration.consensus.internal.node.SnapshotActor.PartWritten;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.SnapshotReceiver;
import io.murmuration.consensus.raft.SnapshotSender;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Snapshots that one replica is sending or receiving. Only its actor uses it. */
final class SnapshotTransfers {

    /** The heap limits the store more closely; this is for the groups of applications. */
    private static final long MAX_BYTES = 64L << 30;

    /** Receives the result of a transfer. */
    @FunctionalInterface
    interface Ended {
        void ended(long peer, boolean arrived);
    }

    private final ActorRef<SnapshotActor.Command> files;
    private final Consumer<RaftMessage> send;
    private final SnapshotReceiver receiver;
    private final SnapshotSender.Pace pace;
    private final Map<Long, InstallSnapshot> opening = new TreeMap<>();
    private final Map<Long, SnapshotSender> senders = new TreeMap<>();
    private final Map<Long, Boolean> ended = new TreeMap<>();

    SnapshotTransfers(
            long replica, SnapshotSender.Pace pace, ActorRef<SnapshotActor.Command> files, Consumer<RaftMessage> send) {
        this.pace = pace;
        this.files = files;
        this.send = send;
        receiver = new SnapshotReceiver(replica, MAX_BYTES);
    }

    /** @param content null if the snapshot has a file */
    void begin(InstallSnapshot install, @Nullable Chunks content) {
        senders.remove(install.to());
        opening.put(install.to(), install);
        files.tell(new SnapshotActor.Open(install, content));
    }

    void onOpened(Opened opened) {
        long peer = opened.install().to();
        if (!opening.remove(peer, opened.install())) {
            return;
        }
        if (opened.totalBytes() < 0) {
            ended.put(peer, false);
            return;
        }
        SnapshotSender sender = new SnapshotSender(pace, opened.install(), opened.totalBytes());
        senders.put(peer, sender);
        push(peer, sender);
    }

    private void push(long peer, SnapshotSender sender) {
        for (SnapshotSender.Range range = sender.next(); range != null; range = sender.next()) {
            files.tell(new SnapshotActor.Read(peer, range));
        }
    }

    void onPartRead(PartRead part) {
        SnapshotSender sender = senders.get(part.peer());
        byte[] bytes = part.bytes();
        if (sender == null) {
            return;
        }
        if (bytes == null) {
            end(part.peer(), false);
        } else if (bytes.length == part.range().length()) {
            send.accept(sender.chunk(part.range(), bytes));
        }
    }

    void onReply(SnapshotChunkReply reply) {
        SnapshotSender sender = senders.get(reply.from());
        if (sender != null) {
            sender.onReply(reply);
            push(reply.from(), sender);
            endIfOver(reply.from(), sender);
        }
    }

    void tick() {
        if (receiver.tick(pace)) {
            files.tell(new SnapshotActor.Discard());
        }
        if (senders.isEmpty()) {
            return;
        }
        for (long peer : List.copyOf(senders.keySet())) {
            SnapshotSender sender = senders.get(peer);
            if (sender != null) {
                sender.tick();
                push(peer, sender);
                endIfOver(peer, sender);
            }
        }
    }

    private void endIfOver(long peer, SnapshotSender sender) {
        if (sender.isOver()) {
            end(peer, sender.hasArrived());
        }
    }

    private void end(long peer, boolean arrived) {
        senders.remove(peer);
        files.tell(new SnapshotActor.Close(peer));
        ended.put(peer, arrived);
    }

    /** Reports each finished transfer once. */
    void ended(Ended listener) {
        while (!ended.isEmpty()) {
            Map.Entry<Long, Boolean> next = ended.entrySet().iterator().next();
            ended.remove(next.getKey());
            listener.ended(next.getKey(), next.getValue());
        }
    }

    void onChunk(SnapshotChunk chunk) {
        SnapshotReceiver.Step step = receiver.onChunk(chunk);
        if (step != null) {
            files.tell(new SnapshotActor.WritePart(step, chunk));
        }
    }

    /** Returns the snapshot if it is complete on disk now. */
    @Nullable
    InstallSnapshot onPartWritten(PartWritten part) {
        if (!part.written()) {
            receiver.drop();
            return null;
        }
        send.accept(part.step().reply());
        return part.step().complete();
    }
}
