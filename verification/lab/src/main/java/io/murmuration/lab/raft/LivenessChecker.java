package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.StorageAppended;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.Role;
import java.util.Arrays;

/**
 * Checks what a replica must do even during faults: send no heartbeats while its disk has stalled,
 * step down when it has lost its majority, and follow a leader that it hears. Starts again with
 * each restart. Counts the replica's ticks, as the core does.
 */
final class LivenessChecker {

    private final RaftSettings settings;
    private final String name;
    private final long[] heardAt;
    private long ticks;
    private int writes;
    private long waitingTicks;
    private int anyWrites;
    private long busyTicks;
    private long longestBusyTicks;
    private long leaderTicks;
    private boolean hinted;
    private boolean wasLeader;
    private long termBefore;
    private boolean mustFollow;

    LivenessChecker(RaftSettings settings, String name, int capacity) {
        this.settings = settings;
        this.name = name;
        heardAt = new long[capacity];
    }

    /** Called before the core processes a tick. */
    void tick() {
        ticks++;
        leaderTicks++;
        waitingTicks = writes > 0 ? waitingTicks + 1 : 0;
        busyTicks = anyWrites > 0 ? busyTicks + 1 : 0;
    }

    /** Called after the core has processed a tick. */
    void ticked(Raft core) {
        boolean leads = core.role() == Role.LEADER;
        if (leads && !wasLeader) {
            resetSilence();
        }
        wasLeader = leads;
        if (leads && settings.switches().checkQuorum()) {
            Configuration now = core.configuration();
            Invariant.LEADER_HAS_QUORUM.require(
                    hearsMajority(now.voters(), core.id()) && hearsMajority(now.outgoing(), core.id()),
                    () -> name + " leads term " + core.term() + " of " + now
                            + " but has not heard from a majority for a long time");
        }
    }

    private boolean hearsMajority(ReplicaSet voters, long self) {
        int heard = 0;
        for (int i = 0; i < voters.size(); i++) {
            long id = voters.at(i);
            boolean lately = ticks - heardAt[SimulatedReplica.indexOf(id)]
                    <= 2L * settings.elections().electionTicks();
            heard += id == self || lately ? 1 : 0;
        }
        return voters.isEmpty() || 2 * heard > voters.size();
    }

    /**
     * Resets the time since which followers are silent, after a transfer or a configuration change.
     */
    void resetSilence() {
        Arrays.fill(heardAt, ticks);
    }

    /** Called when membership reports the leader as dead. The replica may act on it. */
    void hinted() {
        hinted = true;
    }

    /** Called before the core processes a message. */
    void receives(RaftMessage message, Raft core) {
        termBefore = core.term();
        mustFollow = settings.switches().checkQuorum()
                && core.role() == Role.FOLLOWER
                && core.leader() != 0
                && leaderTicks < settings.elections().electionTicks()
                && !hinted;
    }

    /** Called after the core has processed a message. */
    void received(RaftMessage message, Raft core) {
        if (message instanceof RequestVote request && !request.transfer()) {
            Invariant.LEADER_IS_HEEDED.require(
                    !mustFollow || core.term() == termBefore,
                    () -> name + " hears its leader but follows another candidate to term " + core.term() + ": "
                            + request);
        } else if (message.term() == core.term() && core.leader() == message.from() && isOfLeader(message)) {
            leaderTicks = 0;
            hinted = false;
        } else if (message instanceof RaftMessage.TransferLeadership) {
            resetSilence();
        } else if (message.term() == core.term() && isReply(message)) {
            heardAt[SimulatedReplica.indexOf(message.from())] = ticks;
        }
    }

    private static boolean isOfLeader(RaftMessage message) {
        return message instanceof RaftMessage.AppendEntries
                || message instanceof RaftMessage.Heartbeat
                || message instanceof RaftMessage.InstallSnapshot;
    }

    private static boolean isReply(RaftMessage message) {
        return message instanceof RaftMessage.AppendReply || message instanceof RaftMessage.HeartbeatReply;
    }

    /** Called when a write is passed to the disk. */
    void writes(StorageAppend append) {
        writes += isLong(append) ? 1 : 0;
        anyWrites++;
    }

    /** Called when a write is durable. */
    void stored(StorageAppend append) {
        writes -= isLong(append) ? 1 : 0;
        anyWrites--;
        if (append.responses().stream().anyMatch(StorageAppended.class::isInstance)) {
            longestBusyTicks = Math.max(longestBusyTicks, busyTicks);
            busyTicks = 0;
            waitingTicks = 0;
        }
    }

    private static boolean isLong(StorageAppend append) {
        return append.snapshot() != null || !append.entries().isEmpty();
    }

    /**
     * Called when a message is sent that did not wait for the disk. A disk may take three times as
     * long as its longest write so far, within ten times the limit. The only voter may always send.
     */
    void sends(RaftMessage message, Raft core) {
        long least = settings.elections().stallTicks();
        long limit = Math.max(least, Math.min(10 * least, 3 * longestBusyTicks));
        boolean alone = core.configuration().voters().size() == 1;
        Invariant.STALLED_IS_SILENT.require(
                limit == 0 || alone || waitingTicks <= limit || !(message instanceof RaftMessage.Heartbeat),
                () -> name + " sends a heartbeat although its disk has not responded for " + waitingTicks + " ticks");
    }
}
