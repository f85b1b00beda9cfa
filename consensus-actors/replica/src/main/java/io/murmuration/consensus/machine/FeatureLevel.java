package io.murmuration.consensus.machine;

/**
 * The features that a release supports, as one growing number. A group moves to a level when all of
 * its replicas have reported that they support it, so no replica ever has to apply a command that
 * it does not know. The level of a group never decreases. The Raft thesis (§4) leaves this to the
 * application.
 */
public final class FeatureLevel {

    /** Supported by every release; the level of a replica that reports none. */
    public static final int FIRST = 1;

    /** Locks and elections as commands of the store, and transaction guards on their holders. */
    public static final int LOCKS = 2;

    /** A guard over an empty range has the same result as one on a key that does not exist. */
    public static final int EMPTY_RANGES = 3;

    /**
     * The message of a failed command of an application's state machine is not part of the state
     * that replicas compare.
     */
    public static final int FAILED_COMMANDS = 3;

    /**
     * Replicas of an application's state machine compare their states, and the majority's state
     * wins.
     */
    public static final int COMPARED_STATES = 3;

    /**
     * Queues, barriers and latches, and transactions on the keys of services, jobs and rollouts.
     */
    public static final int RECIPES = 4;

    /** One dead item of a queue is retried or deleted. */
    public static final int DEAD_ITEMS = 5;

    /** Requests of users, and their rights. */
    public static final int RIGHTS = 6;

    /** A node removes its replicas from all groups when it is asked to. */
    public static final int DECOMMISSION = 6;

    /** A delivery of an item counts when its task begins. */
    public static final int BEGUN_ITEMS = 7;

    /** The store has a history of each job. */
    public static final int JOB_HISTORY = 7;

    /** Counters of sequential keys can be deleted. */
    public static final int DELETED_COUNTERS = 7;

    /** Snapshots have the owners of sessions. */
    public static final int SESSION_OWNERS = 8;

    /** Atomic numbers and rate limits. */
    public static final int NUMBERS = 9;

    /** What the API of etcd needs: its transactions, larger values, longer leases, its users. */
    public static final int ETCD = 10;

    /**
     * A store that was restored, recovered or founded as transient counts ids and items from the
     * wall clock on. It begins at this level.
     */
    public static final int CLOCK_NUMBERS = 11;

    /** A leader relieves replicas whose nodes advertise that they leave. */
    public static final int HANDOVER = 11;

    /** A queue has a capacity in bytes. */
    public static final int QUEUE_BYTES = 12;

    /** Keys and the history are counted by the heap that they take in this release. */
    public static final int PACKED_KEYS = 12;

    /** The description of a worker changes when no session has the former one. */
    public static final int DESCRIPTIONS = 13;

    /** Commands that are applied only after all earlier ones of their session. */
    public static final int IN_ORDER = 14;

    /** The tree of nodes for clients of ZooKeeper. */
    public static final int TREE = 14;

    /** Locks on the paths of a tree. */
    public static final int TREE_LOCKS = 15;

    /** Copies of linked sites. */
    public static final int SITES = 15;

    /** Registrations and flags of Consul's port. */
    public static final int CONSUL = 15;

    /** The cluster has a record at its arbiter, and the store keeps {@link QuietTimes}. */
    public static final int ARBITER = 16;

    /** Sessions, locks and transactions of Consul's port. */
    public static final int CONSUL_SESSIONS = 16;

    /**
     * ZooKeeper's tree has paths of more than 4,000 bytes, keeps empty containers for a minute, and
     * knows the longest time-out that its ports allow.
     */
    public static final int TREE_LIMITS = 16;

    /** The options of a repeated request for a lock take effect, or are refused. */
    public static final int REPEATED_OPTIONS = 16;

    /** A command reads the toolkit's keys and the copies of sites by the rights of a query. */
    public static final int RESERVED_READS = 16;

    /** Entities store states, reminders and messages. */
    public static final int ENTITIES = 16;

    /** A lower rate limit does not wait for the permits that a higher one has handed out. */
    public static final int LOWERED_LIMITS = 16;

    /** A publication can require that other documents do not exist. */
    public static final int ABSENT_DOCUMENTS = 16;

    /** The store keeps the group of an application while no transient node runs it. */
    public static final int PARKED_GROUPS = 16;

    /** The highest level that this release supports. */
    public static final int NEWEST = ARBITER;

    /** The highest level that can be encoded. */
    public static final int MOST = 999;

    private FeatureLevel() {}
}
