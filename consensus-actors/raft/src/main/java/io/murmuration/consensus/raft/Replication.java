package io.murmuration.consensus.raft;

import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.RaftMessage.AppendReply;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import java.util.List;

/**
 * Log replication (Raft §5.3, §7). The leader sends to each peer as its {@link Progress} allows,
 * without waiting for its own disk (thesis §10.2.1). A follower appends the entries that match its
 * log.
 *
 * <p>Many learners get their entries in place of a heartbeat, or when they ask for a read index. So
 * a write costs no message for them.
 */
final class Replication {

    private final Replica replica;
    private long heartbeats;

    Replication(Replica replica) {
        this.replica = replica;
    }

    /** Sends to every peer the entries that it lacks; an empty message if it lacks none. */
    void broadcastAppend() {
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            if (peer.id != replica.id() && !peer.awaitsBatch()) {
                send(peer, true);
            }
        }
    }

    /** Sends to every peer the entries that it lacks, if there are any. */
    void sendMissing() {
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            if (peer.id != replica.id() && !peer.awaitsBatch()) {
                send(peer, false);
            }
        }
    }

    /**
     * Sends each of many learners its batch, or else a heartbeat. One that lacks nothing gets only
     * as many of those as it needs to hear this leader within each election timeout.
     */
    void sendBatches() {
        RaftSettings.Elections elections = replica.settings.elections();
        int every = Math.max(1, (elections.electionTicks() - 1) / elections.heartbeatTicks());
        heartbeats++;
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            if (peer.batched && peer.id != replica.id()) {
                peer.heartbeat(replica.log.lastIndex());
                boolean streams = peer.state == Progress.State.REPLICATE;
                boolean hasAll = peer.match == replica.log.lastIndex() && !peer.canBumpCommit(replica.log.committed());
                // A probe is sent again after the reply to a heartbeat, and so is a lost batch.
                if (!streams || (hasAll ? (heartbeats + i) % every == 0 : !sendBatch(peer, false))) {
                    sendHeartbeat(peer, 0, 0);
                }
            }
        }
    }

    /** Tells the learners that a configuration leaves out, since they get no further batch. */
    void sendLastBatches(Configuration next) {
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            if (peer.awaitsBatch() && !next.contains(peer.id)) {
                sendBatch(peer, true);
            }
        }
    }

    /** Handles a request for a read index: a client of that replica may wait for the entries. */
    void onReadIndex(long asker) {
        Progress peer = replica.tracker.get(asker);
        if (peer != null && peer.awaitsBatch()) {
            peer.recentActive = true;
            sendBatch(peer, peer.canBumpCommit(replica.log.committed()));
        }
    }

    private boolean sendBatch(Progress peer, boolean evenIfEmpty) {
        peer.batchEnd = replica.log.lastIndex();
        boolean sent = send(peer, evenIfEmpty);
        sendRest(peer);
        return sent;
    }

    private void sendRest(Progress peer) {
        boolean more = true;
        while (more) {
            more = !peer.awaitsBatch() && send(peer, false);
        }
    }

    /**
     * Sends the next entries, or a snapshot if they are compacted.
     *
     * @param evenIfEmpty whether a message without entries is useful, for its commit index or as a
     *     probe
     * @return whether anything was sent
     */
    boolean send(Progress peer, boolean evenIfEmpty) {
        if (peer.isPaused()) {
            return false;
        }
        long prevIndex = peer.next - 1;
        long prevTerm = replica.log.term(prevIndex);
        if (prevTerm == LogStore.NO_TERM) {
            return sendSnapshot(peer);
        }
        List<Entry> entries = List.of();
        // If the window is full, an empty message is sent: if all messages before it were lost, its
        // reply lets the replication continue.
        if (peer.state != Progress.State.REPLICATE || !peer.inflight.isFull()) {
            entries = replica.log.entriesFrom(peer.next, replica.settings.flow().maxMessageBytes());
            if (entries.isEmpty() && peer.next <= replica.log.lastIndex()) {
                return sendSnapshot(peer);
            }
        }
        if (entries.isEmpty() && !evenIfEmpty) {
            return false;
        }
        long commit = replica.log.committed();
        replica.outbox.send(
                new AppendEntries(replica.id(), peer.id, replica.term, prevIndex, prevTerm, entries, commit));
        peer.sentEntries(entries.size(), Entry.payloadBytes(entries));
        peer.sentCommit(commit);
        return true;
    }

    private boolean sendSnapshot(Progress peer) {
        // A snapshot is expensive, and would be wasted on a peer that is down.
        if (!peer.recentActive) {
            return false;
        }
        SnapshotMeta snapshot = replica.log.snapshot();
        if (snapshot == null) {
            return false;
        }
        peer.becomeSnapshot(snapshot.index());
        replica.counters.snapshotsSent++;
        replica.outbox.send(new InstallSnapshot(replica.id(), peer.id, replica.term, snapshot));
        return true;
    }

    /** Sends a heartbeat, with the commit index as far as the peer has the entries. */
    void sendHeartbeat(Progress peer, long round, long leaseNanos) {
        // Never beyond what the peer is known to have: its later entries may differ from the
        // committed ones.
        long commit = Math.min(peer.match, replica.log.committed());
        replica.outbox.send(new Heartbeat(replica.id(), peer.id, replica.term, commit, round, leaseNanos));
        peer.sentCommit(commit);
    }

    /** Appends a leader's entries, and replies how far the logs agree. */
    void onAppendEntries(AppendEntries message) {
        RaftLog log = replica.log;
        // Committed entries agree with the log of every later leader (thesis §3.6). They need no
        // comparison, and may be compacted already.
        if (message.prevIndex() < log.committed()) {
            accept(message.from(), log.committed());
            return;
        }
        long last = log.tryAppend(message.prevIndex(), message.prevTerm(), message.entries(), message.commit());
        if (last >= 0) {
            accept(message.from(), last);
            return;
        }
        // The last index where the logs may agree. The terms exclude many entries, so that the
        // leader need not probe each of them (thesis p. 22, from both sides).
        long hint = log.findConflictByTerm(Math.min(message.prevIndex(), log.lastIndex()), message.prevTerm());
        long hintTerm = Math.max(0, log.term(hint));
        replica.outbox.sendDurably(
                new AppendReply(replica.id(), message.from(), replica.term, message.prevIndex(), true, hint, hintTerm));
    }

    void onHeartbeat(Heartbeat heartbeat) {
        replica.log.commitTo(heartbeat.commit());
        replica.outbox.send(
                new RaftMessage.HeartbeatReply(replica.id(), heartbeat.from(), replica.term, heartbeat.round()));
    }

    void accept(long leader, long index) {
        // The leader counts this reply towards a commit, so the entries must survive a crash of
        // this replica (thesis §3.8).
        replica.outbox.sendDurably(new AppendReply(replica.id(), leader, replica.term, index, false, 0, 0));
    }

    /**
     * Handles an acknowledgement of a peer, or of this leader's own disk.
     *
     * @return whether the commit index moved
     */
    boolean onAppendReply(AppendReply reply, Progress peer) {
        peer.recentActive = true;
        if (reply.reject()) {
            rejected(reply, peer);
            return false;
        }
        // A probe may succeed without a new match index. The peer must leave PROBE all the same.
        boolean probed = peer.match == reply.index() && peer.state == Progress.State.PROBE;
        if (!peer.maybeUpdate(reply.index()) && !probed) {
            return false;
        }
        switch (peer.state) {
            case PROBE -> peer.becomeReplicate();
            case SNAPSHOT -> {
                // It may have caught up without the snapshot.
                if (peer.match + 1 >= replica.log.firstIndex()) {
                    peer.becomeProbe();
                    peer.becomeReplicate();
                }
            }
            case REPLICATE -> peer.inflight.freeUpTo(reply.index());
        }
        boolean moved = tryCommit();
        boolean self = peer.id == replica.id();
        if (moved) {
            // Followers would otherwise learn the commit index only with the next entry or
            // heartbeat.
            broadcastAppend();
        } else if (!self && !peer.awaitsBatch() && peer.canBumpCommit(replica.log.committed())) {
            send(peer, true);
        }
        if (!self) {
            sendRest(peer);
        }
        return moved;
    }

    private void rejected(AppendReply reply, Progress peer) {
        long next = reply.hintIndex();
        if (reply.hintTerm() > 0) {
            next = replica.log.findConflictByTerm(next, reply.hintTerm());
        }
        if (peer.maybeDecreaseTo(reply.index(), next)) {
            if (peer.state == Progress.State.REPLICATE) {
                peer.becomeProbe();
            }
            send(peer, true);
        }
    }

    /** Commits what a majority has, if it is of this leader's term. */
    boolean tryCommit() {
        Progress alone = replica.isTakingOver() ? replica.tracker.get(replica.id()) : null;
        return replica.log.tryCommit(alone == null ? replica.tracker.committed() : alone.match, replica.term);
    }

    /** Resumes sending to a peer that answered. */
    void onHeartbeatReply(Progress peer) {
        // A probe or its reply may have been lost. Unless a heartbeat reply ends the pause, the
        // peer gets no entries for the rest of the term.
        peer.recentActive = true;
        peer.paused = false;
        long owed = peer.awaitsBatch() ? peer.next - 1 : replica.log.lastIndex();
        if (peer.match < owed || peer.state == Progress.State.PROBE) {
            send(peer, true);
        }
    }

    /** Handles a message to this peer that could not be delivered: others may be lost too. */
    void onUnreachable(Progress peer) {
        if (peer.state == Progress.State.REPLICATE) {
            peer.becomeProbe();
        }
    }

    /** Handles the end of sending a snapshot, successful or not. */
    void onSnapshotReport(Progress peer, boolean arrived) {
        if (peer.state == Progress.State.SNAPSHOT) {
            if (!arrived) {
                // The probe must start at the match index, not after a snapshot that the peer
                // lacks.
                peer.pendingSnapshot = 0;
            }
            peer.becomeProbe();
            // It replies when it has installed the snapshot, or to the next heartbeat.
            peer.paused = true;
        }
    }
}
