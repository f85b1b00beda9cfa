package io.murmuration.consensus.machine;

/**
 * The kinds of growth that a full state still admits. Each kind that has keys has some room of its
 * own, which no other can take. Beyond that, the kinds share the {@linkplain
 * HeapEstimate#MARGIN_PART margin} of the limit.
 */
public enum Reserve {
    /** Ordinary data, which a full state refuses. */
    NONE(0, "data"),
    LOCKS(4, "locks"),
    /** Apart from locks, as each job and each worker needs one. */
    ELECTIONS(4, "elections"),
    SESSIONS(4, "sessions"),
    LEASES(4, "leases"),
    /** Consumers of queues; subscribers and retentions of topics. */
    CONSUMERS(4, "consumers and subscribers"),
    /** Jobs, and the names of workers and groups. */
    JOBS(4, "jobs and workers"),
    SERVICES(4, "services"),
    BARRIERS(4, "barriers and latches"),
    /** Users and roles, and the switch of the autopilot. */
    ADMINISTRATION(4, "users and roles"),
    CONFIGURATION(3, "configuration"),
    NUMBERS(2, "counters and ids"),
    LIMITS(2, "rate limits"),
    /** Who cannot connect can delete nothing. */
    TREE_SESSIONS(4, "sessions of ZooKeeper's clients"),
    /** Small keys that end with a session: the locks of clients of etcd and of ZooKeeper. */
    LEASED_KEYS(2, "small keys with a lease"),
    /**
     * What consumers of queues write before they acknowledge, the effects of stored messages, and
     * the containers for the locks of ZooKeeper's and Consul's clients. It has no room of its own.
     */
    WORK(3, "results of consumers"),
    /** Keys that a lock of Consul creates, and that stay after it. It has no room of its own. */
    RELEASED_KEYS(1, "keys that stay after their lock"),
    /** A transaction that deletes at least as much as it puts. It has no room of its own. */
    EXCHANGE(3, "transactions that free space");

    /** A key with a session and a larger value is ordinary data. */
    public static final int LEASED_VALUE_BYTES = 1_024;

    private static final long MAX_OWN_BYTES = 4 << 20;
    private static final long MAX_LOCK_BYTES = 32 << 20;

    private final int quarters;
    private final String label;

    Reserve(int quarters, String label) {
        this.quarters = quarters;
        this.label = label;
    }

    /**
     * Returns how much of the shared margin may be in use when this kind grows. Kinds that come in
     * floods leave a part to the others.
     */
    public long sharedBytes(long marginBytes) {
        return marginBytes / 4 * quarters;
    }

    /**
     * Returns the room of its own, in addition to the limit.
     *
     * @param heldBytes how much state fits the smallest heap
     * @param quotaBytes the limit: as much, or less if configured
     */
    public long ownBytes(long heldBytes, long quotaBytes) {
        return switch (this) {
            case NONE, WORK, RELEASED_KEYS, EXCHANGE -> 0;
            case LOCKS -> Math.min(MAX_LOCK_BYTES, heldBytes / 5);
            case ELECTIONS, SESSIONS, LEASES -> Math.min(MAX_OWN_BYTES, heldBytes / 32);
            default -> Math.min(MAX_OWN_BYTES, Math.min(heldBytes / 128, quotaBytes / 4));
        };
    }

    /** Returns what it is for, as messages name it. */
    public String label() {
        return label;
    }
}
