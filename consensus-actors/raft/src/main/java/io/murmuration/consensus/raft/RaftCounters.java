package io.murmuration.consensus.raft;

/** Counters of a replica since it started. To be read on the core's thread. */
public final class RaftCounters {

    long preCampaigns;
    long campaigns;
    long electionsWon;
    long stepDowns;
    long stalls;
    long messages;
    long votesGranted;
    long ignoredInLease;
    long ignoredMessages;
    long proposalsRefused;
    long snapshotsSent;
    long snapshotsRestored;
    long readRounds;
    long leaseReads;
    long readsRefused;
    long hintedCampaigns;

    RaftCounters() {}

    /** Pre-votes that it started. */
    public long preCampaigns() {
        return preCampaigns;
    }

    public long campaigns() {
        return campaigns;
    }

    public long electionsWon() {
        return electionsWon;
    }

    /** How often it stopped being the leader, for whatever reason. */
    public long stepDowns() {
        return stepDowns;
    }

    /** How often its own disk stalled. */
    public long stalls() {
        return stalls;
    }

    public long votesGranted() {
        return votesGranted;
    }

    /** Vote requests that were ignored because a leader was heard or had a lease. */
    public long ignoredInLease() {
        return ignoredInLease;
    }

    /**
     * Ignored messages: of an older term, from replicas outside the configuration, or unexpected.
     */
    public long ignoredMessages() {
        return ignoredMessages;
    }

    public long proposalsRefused() {
        return proposalsRefused;
    }

    public long snapshotsSent() {
        return snapshotsSent;
    }

    public long snapshotsRestored() {
        return snapshotsRestored;
    }

    /** Rounds of heartbeats sent because reads waited for them. */
    public long readRounds() {
        return readRounds;
    }

    /** Reads answered by a lease, without a round. */
    public long leaseReads() {
        return leaseReads;
    }

    /** Rejected reads: too many were waiting, or there was no leader. */
    public long readsRefused() {
        return readsRefused;
    }

    /** Campaigns started early because of a hint. */
    public long hintedCampaigns() {
        return hintedCampaigns;
    }

    /** Returns the messages received from others, or sent without waiting for the disk. */
    public long messages() {
        return messages;
    }
}
