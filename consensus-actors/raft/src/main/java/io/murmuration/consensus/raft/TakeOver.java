package io.murmuration.consensus.raft;

import io.murmuration.consensus.raft.ConfigChange.ChangeType;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the survivor of two voters go on alone, with the vote of an arbiter outside the group. The
 * survivor seals itself: it begins a term and votes for itself, so that the other voter can neither
 * commit in an earlier term nor lead this one. With the arbiter's vote it leads the term, whose
 * first entry makes it the only voter.
 */
final class TakeOver {

    private static final long PAGE_BYTES = 1 << 20;

    /** With more committed entries to apply, the log is not searched for changes. */
    private static final long MAX_UNAPPLIED = 4_096;

    private final Replica replica;
    private final Replication replication;
    private final Election election;

    /**
     * The term that this process has begun by a seal; 0 = none. A stored term and vote are no seal:
     * an earlier process may have led that term, and sent entries that it had not stored.
     */
    private long sealedTerm;

    private boolean durable;

    TakeOver(Replica replica, Replication replication, Election election) {
        this.replica = replica;
        this.replication = replication;
        this.election = election;
    }

    /** See {@link Raft#configurationsAhead}. */
    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read it, and a copy would cost time.
    List<Configuration> configurationsAhead(RaftLog log) {
        if (log.unstable().snapshot() != null || log.committed() - log.applied() > MAX_UNAPPLIED) {
            return List.of();
        }
        List<Configuration> ahead = new ArrayList<>(List.of(replica.tracker.configuration()));
        long from = log.applied() + 1;
        while (from <= log.lastIndex()) {
            List<Entry> page = log.entriesFrom(from, PAGE_BYTES);
            if (page.isEmpty()) {
                return List.of();
            }
            for (Entry entry : page) {
                if (entry.type() == EntryType.CONFIGURATION) {
                    ahead.add(after(ahead.get(ahead.size() - 1), entry));
                }
            }
            from += page.size();
        }
        return ahead;
    }

    private static Configuration after(Configuration before, Entry entry) {
        try {
            return ConfigChanger.apply(before, ConfigChange.decode(entry.payload()));
        } catch (ConfigChangeException impossible) {
            // Every replica skips this change.
            return before;
        }
    }

    /** See {@link Raft#changeOfSurvivor}. */
    @Nullable
    ConfigChange changeOfSurvivor(RaftLog log) {
        if (replica.tracker.configuration().voters().size() != 2) {
            return null;
        }
        List<Configuration> ahead = configurationsAhead(log);
        if (ahead.isEmpty() || !ahead.stream().allMatch(this::needsThisReplica)) {
            return null;
        }
        ReplicaSet others = ahead.get(ahead.size() - 1).voters().without(replica.id());
        return others.isEmpty()
                ? ConfigChange.of(ChangeType.UPDATE, replica.id())
                : ConfigChange.of(ChangeType.ADD_LEARNER, others.at(0));
    }

    /** The leader may still commit by the voters before a joint configuration. */
    private boolean needsThisReplica(Configuration configuration) {
        return !configuration.isJoint()
                && configuration.voters().size() <= 2
                && configuration.voters().contains(replica.id());
    }

    void seal() {
        if (holdsSeal() || election.hearsLeader() || !election.mayCampaign()) {
            return;
        }
        replica.becomeFollower(replica.term + 1, Replica.NONE);
        replica.vote = replica.id();
        sealedTerm = replica.term;
        durable = false;
        replica.outbox.sendDurably(new VoteReply(replica.id(), replica.id(), sealedTerm, false, false));
    }

    /** Notes the own vote, which arrives when it is durable. */
    void onVoteReply(VoteReply reply) {
        durable |= reply.from() == replica.id() && reply.term() == sealedTerm && !reply.preVote();
    }

    /** Ends the seal: both voters may have sealed this term, and the other has taken over. */
    void leaderHeard() {
        sealedTerm = 0;
    }

    /** A pre-vote changes neither term nor vote, and so keeps the seal. */
    private boolean holdsSeal() {
        return sealedTerm != 0 && sealedTerm == replica.term;
    }

    boolean isSealed() {
        return holdsSeal() && durable;
    }

    void takeOver(long term, ConfigChange change) {
        if (isSealed() && term == sealedTerm && replica.isPromotable()) {
            sealedTerm = 0;
            replica.takeOver(change);
            replication.broadcastAppend();
        }
    }
}
