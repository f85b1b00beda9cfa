package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.RaftMessage.AppendReply;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.HeartbeatReply;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;

/**
 * Describes a message in one line: {@code r1 > r2 term 3 append after 3/17: 2 entries, commit 16}.
 */
public final class MessageText {

    private MessageText() {}

    static String of(RaftMessage message) {
        return "r" + message.from() + " > r" + message.to() + "  term " + message.term() + "  " + content(message);
    }

    /** Describes a message without its sender, receiver and term. */
    public static String content(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            return "append after " + append.prevTerm() + "/" + append.prevIndex() + ": "
                    + append.entries().size() + " entries, commit " + append.commit();
        }
        if (message instanceof AppendReply reply) {
            return reply.reject()
                    ? "rejects append after " + reply.index() + ", hint " + reply.hintTerm() + "/" + reply.hintIndex()
                    : "appended up to " + reply.index();
        }
        if (message instanceof Heartbeat beat) {
            return "heartbeat, commit " + beat.commit() + (beat.round() == 0 ? "" : ", round " + beat.round())
                    + (beat.leaseNanos() == 0 ? "" : ", requests a lease");
        }
        if (message instanceof HeartbeatReply reply) {
            return "heartbeat reply" + (reply.round() == 0 ? "" : ", round " + reply.round());
        }
        if (message instanceof RequestVote request) {
            return (request.preVote() ? "requests a pre-vote" : "requests a vote")
                    + (request.transfer() ? ", leadership transfer" : "") + "; log ends with "
                    + request.lastTerm() + "/" + request.lastIndex();
        }
        if (message instanceof VoteReply reply) {
            return (reply.reject() ? "rejects the " : "grants the ") + (reply.preVote() ? "pre-vote" : "vote");
        }
        if (message instanceof SnapshotChunk chunk) {
            return "snapshot up to " + chunk.snapshot().index() + ", bytes from " + chunk.offset() + " of "
                    + chunk.totalBytes();
        }
        return message.toString();
    }
}
