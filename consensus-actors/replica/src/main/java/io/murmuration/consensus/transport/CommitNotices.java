package io.murmuration.consensus.transport;

import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.wire.Packet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back appends without entries for up to a millisecond. A leader sends them when it commits,
 * so that followers learn of it. If the next entries follow within that time, they say the same,
 * and the message is left out: with one write after the other, each costs a follower one message
 * instead of two.
 */
final class CommitNotices {

    static final long WAIT_NANOS = 1_000_000;

    private final EventLoop loop;
    private final Consumer<Packet> sender;
    private Packet.@Nullable ToReplica waiting;
    private boolean timed;

    /** @param sender sends a packet at once */
    CommitNotices(EventLoop loop, Consumer<Packet> sender) {
        this.loop = loop;
        this.sender = sender;
    }

    /**
     * Sends a packet, now or later.
     *
     * @param isAwaited whether a client of the peer waits until that learns of the commit
     */
    void send(Packet packet, boolean isAwaited) {
        if (packet instanceof Packet.ToReplica message && message.message() instanceof AppendEntries append) {
            Packet.ToReplica former = waiting;
            waiting = null;
            if (former != null && former.group() != message.group()) {
                sender.accept(former);
            }
            if (append.entries().isEmpty() && !isAwaited) {
                hold(message);
                return;
            }
        }
        sender.accept(packet);
    }

    private void hold(Packet.ToReplica message) {
        waiting = message;
        if (!timed) {
            timed = true;
            loop.schedule(WAIT_NANOS, this::release);
        }
    }

    private void release() {
        timed = false;
        Packet.ToReplica late = waiting;
        waiting = null;
        if (late != null) {
            sender.accept(late);
        }
    }

    /** Returns whether no message is held back. */
    boolean isEmpty() {
        return waiting == null;
    }

    /** Drops what is held back. */
    void clear() {
        waiting = null;
    }
}
