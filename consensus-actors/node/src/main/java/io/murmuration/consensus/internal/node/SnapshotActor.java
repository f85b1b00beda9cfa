package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.SnapshotFiles;
import io.murmuration.consensus.log.SnapshotReader;
import io.murmuration.consensus.log.SnapshotWriter;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.raft.SnapshotReceiver;
import io.murmuration.consensus.raft.SnapshotSender;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes snapshot files, on a dispatcher for blocking work. */
final class SnapshotActor extends AbstractBehavior<SnapshotActor.Command> {

    sealed interface Command permits Write, Open, Read, Close, WritePart, Discard {}

    /** Writes a snapshot of this replica; answered by {@link Written}. */
    record Write(SnapshotMeta meta, Chunks content) implements Command {}

    /** Opens a snapshot to be sent, or copies one without a file; answered by {@link Opened}. */
    record Open(InstallSnapshot install, @Nullable Chunks content) implements Command {}

    /** Reads a part for a peer; answered by {@link PartRead}. */
    record Read(long peer, SnapshotSender.Range range) implements Command {}

    /** Closes the snapshot of a peer: its transfer is over. */
    record Close(long peer) implements Command {}

    /** Writes a part that arrived; answered by {@link PartWritten}. */
    record WritePart(SnapshotReceiver.Step step, SnapshotChunk chunk) implements Command {}

    /** Deletes the parts that have arrived: no more will follow. */
    record Discard() implements Command {}

    /** @param problem empty if it is on disk */
    record Written(SnapshotMeta meta, String problem) implements RaftActor.Command {}

    /** @param totalBytes negative if it could not be opened */
    record Opened(InstallSnapshot install, long totalBytes) implements RaftActor.Command {}

    @SuppressWarnings("ArrayRecordComponent") // handed on once; nobody compares it
    record PartRead(long peer, SnapshotSender.Range range, byte @Nullable [] bytes) implements RaftActor.Command {}

    record PartWritten(SnapshotReceiver.Step step, boolean written) implements RaftActor.Command {}

    /** @param defers whether a snapshot is written when it is read, {@link SnapshotFiles#defer} */
    static Behavior<Command> create(SnapshotFiles files, boolean defers, ActorRef<RaftActor.Command> owner) {
        return Behaviors.setup(context -> new SnapshotActor(context, files, defers, owner));
    }

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotActor.class);

    private final SnapshotFiles files;
    private final boolean defers;
    private final ActorRef<RaftActor.Command> owner;
    private final Map<Long, SnapshotReader> readers = new TreeMap<>();
    private final Map<Long, SnapshotCopy> copies = new TreeMap<>();
    private @Nullable SnapshotWriter incoming;

    private SnapshotActor(
            ActorContext<Command> context, SnapshotFiles files, boolean defers, ActorRef<RaftActor.Command> owner) {
        super(context);
        this.files = files;
        this.defers = defers;
        this.owner = owner;
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Write.class, this::onWrite)
                .onMessage(Open.class, this::onOpen)
                .onMessage(Read.class, this::onRead)
                .onMessage(Close.class, this::onClose)
                .onMessage(WritePart.class, this::onReceive)
                .onMessage(Discard.class, discard -> onDiscard())
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    private Behavior<Command> onWrite(Write write) {
        String problem = "";
        try {
            if (defers) {
                files.defer(write.meta(), write.content());
            } else {
                write(write.meta(), write.content());
            }
        } catch (RuntimeException e) {
            problem = e.getMessage() == null ? e.toString() : e.getMessage();
        }
        owner.tell(new Written(write.meta(), problem));
        return this;
    }

    private void write(SnapshotMeta meta, Chunks content) {
        try (SnapshotWriter writer = files.begin(meta)) {
            content.writeTo(writer::write);
            writer.finish();
        }
    }

    private Behavior<Command> onOpen(Open open) {
        close(open.install().to());
        if (open.content() != null) {
            owner.tell(new Opened(open.install(), copy(open.install().to(), open.content())));
            return this;
        }
        try {
            SnapshotReader reader = files.open(open.install().snapshot());
            readers.put(open.install().to(), reader);
            owner.tell(new Opened(open.install(), reader.totalBytes()));
        } catch (RuntimeException e) {
            owner.tell(new Opened(open.install(), -1));
        }
        return this;
    }

    private long copy(long peer, Chunks content) {
        try {
            SnapshotCopy copy = new SnapshotCopy(content, Runtime.getRuntime().maxMemory() / 5);
            copies.put(peer, copy);
            return copy.totalBytes();
        } catch (RuntimeException e) {
            LOG.warn("a new replica waits until this node can write a snapshot: reason={}", e.getMessage());
            return -1;
        }
    }

    private Behavior<Command> onRead(Read read) {
        SnapshotReader reader = readers.get(read.peer());
        SnapshotCopy copy = copies.get(read.peer());
        byte[] bytes = copy == null
                ? null
                : copy.read(read.range().offset(), read.range().length());
        if (reader != null) {
            try {
                bytes = reader.read(read.range().offset(), read.range().length());
            } catch (LogException e) {
                LOG.warn("snapshot cannot be read: reason={}", e.getMessage());
            }
        }
        owner.tell(new PartRead(read.peer(), read.range(), bytes));
        return this;
    }

    private Behavior<Command> onClose(Close close) {
        close(close.peer());
        return this;
    }

    private void close(long peer) {
        copies.remove(peer);
        SnapshotReader reader = readers.remove(peer);
        if (reader != null) {
            reader.close();
        }
    }

    private Behavior<Command> onReceive(WritePart part) {
        SnapshotReceiver.Step step = part.step();
        boolean written = true;
        try {
            if (step.begin()) {
                discardIncoming();
                incoming = files.begin(part.chunk().snapshot());
            }
            SnapshotWriter writer = incoming;
            if (writer == null) {
                written = false;
            } else {
                if (step.write()) {
                    writer.write(part.chunk().bytes());
                }
                if (step.complete() != null) {
                    writer.finish();
                    incoming = null;
                }
            }
        } catch (RuntimeException e) {
            LOG.warn("received snapshot cannot be written: reason={}", e.getMessage());
            discardIncoming();
            written = false;
        }
        owner.tell(new PartWritten(step, written));
        return this;
    }

    private Behavior<Command> onDiscard() {
        discardIncoming();
        return this;
    }

    private void discardIncoming() {
        SnapshotWriter writer = incoming;
        if (writer != null) {
            incoming = null;
            writer.close();
        }
    }

    private Behavior<Command> onPostStop() {
        discardIncoming();
        readers.values().forEach(SnapshotReader::close);
        return this;
    }
}
