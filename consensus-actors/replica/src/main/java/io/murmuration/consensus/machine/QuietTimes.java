package io.murmuration.consensus.machine;

import java.util.function.ToLongFunction;

/**
 * For how long holders may rely on what a cluster has granted: the longest TTL plus delay of each
 * kind, in milliseconds. A successor that may lack writes grants nothing of a kind for that time.
 */
public record QuietTimes(long locks, long elections, long etcd, long zookeeper, long consul) {

    /** What is granted. */
    public enum Kind {
        LOCKS,
        ELECTIONS,
        ETCD,
        ZOOKEEPER,
        CONSUL
    }

    public static final QuietTimes NONE = new QuietTimes(0, 0, 0, 0, 0);

    /**
     * The times of the default settings. A record has at least these, so such grants never wait.
     */
    public static final QuietTimes LEAST = new QuietTimes(10_000, 5_000, 0, 0, 0);

    public static QuietTimes of(ToLongFunction<Kind> millis) {
        return new QuietTimes(
                millis.applyAsLong(Kind.LOCKS),
                millis.applyAsLong(Kind.ELECTIONS),
                millis.applyAsLong(Kind.ETCD),
                millis.applyAsLong(Kind.ZOOKEEPER),
                millis.applyAsLong(Kind.CONSUL));
    }

    public static QuietTimes of(Kind kind, long millis) {
        return of(each -> each == kind ? millis : 0);
    }

    public long millis(Kind kind) {
        return switch (kind) {
            case LOCKS -> locks;
            case ELECTIONS -> elections;
            case ETCD -> etcd;
            case ZOOKEEPER -> zookeeper;
            case CONSUL -> consul;
        };
    }

    /** Returns the longer time of each kind. */
    public QuietTimes max(QuietTimes other) {
        return of(kind -> Math.max(millis(kind), other.millis(kind)));
    }

    /** Returns the shorter time of each kind. */
    public QuietTimes min(QuietTimes other) {
        return of(kind -> Math.min(millis(kind), other.millis(kind)));
    }

    /** Returns whether no time of the other one is longer. */
    public boolean covers(QuietTimes other) {
        return locks >= other.locks
                && elections >= other.elections
                && etcd >= other.etcd
                && zookeeper >= other.zookeeper
                && consul >= other.consul;
    }
}
