package io.murmuration.lab.deploy;

/** What the runs count, besides their actions. */
enum Count {
    INSTANCES,
    WRITES,
    READS,
    CLUSTERS,
    CLUSTERS_FROM_FINAL_BACKUP,
    CLUSTERS_FROM_OTHER_BACKUP,
    CLUSTERS_FROM_REPLICA,
    RECOVERIES,
    TAKE_OVERS,
    LOCKS,
    ANSWERS_LOST,
    CALLS_LATE,
    /** Reads of a copy that lags, or of a deposed primary. */
    READS_STALE,
    /** Swaps that only a deposed primary has taken. */
    SWAPS_UNCONFIRMED,
    UNLISTED,
    RETURNS_TO_SUCCESSORS,
    /** Answers of a former cluster without a lease, which could not read the record. */
    ANSWERS_OF_FORMER,
    FAULTS_IN_CLAIM,
    HANDOVERS,
    REPLICAS_GIVEN_UP,
    FALSE_DEATHS,
    FAULTS_IN_FOUNDING,
    FAULTS_IN_HANDOVER,
    /** Voters that ended without a handover, because a fault kept them from a majority. */
    VOTERS_CUT_OFF,
    MAJORITIES_LOST,
    LASTING_RUNS,
    LEASED_RUNS
}
