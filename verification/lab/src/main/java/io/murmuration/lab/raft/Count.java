package io.murmuration.lab.raft;

/** Counters other than the common ones, and those of faults, messages and role changes. */
enum Count {
    ACKNOWLEDGED,
    ELECTIONS,
    CONFIG_CHANGES,
    JOINT_CONFIGS,
    TRANSFERS,
    HINTS,
    SNAPSHOTS_TAKEN,
    SNAPSHOTS_INSTALLED,
    TRUNCATIONS,
    CRASHES,
    WRITES_LOST,
    TORN_WRITES,
    REPLACED,
    READS,
    LEASE_READS,
    FOLLOWER_READS,
    LEASES_REFUSED,
    PROPOSALS_REFUSED,
    STALLS
}
