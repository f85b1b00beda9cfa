package io.murmuration.lab.stack;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The kinds of faults. */
enum StackFault implements Fault.Kind {
    /** A share of the messages between replicas, and of requests and responses, is lost. */
    LOSS,
    /** Packets from and to one node are delayed. */
    DELAY,
    /** A share of the messages between replicas arrives twice. */
    DUPLICATION,
    /** A share of the messages between replicas is delayed. */
    REORDERING,
    /** Packets from one node to some others are lost. */
    ONE_WAY_CUT,
    /** Two sides cannot reach each other. Both have clients. */
    PARTITION,
    /** Connections break, and packets in flight are lost with them. */
    CONNECTIONS_BREAK,
    /** A node's process is paused; its clock continues. */
    PAUSE,
    /** A client's process is paused; its clock continues. */
    CLIENT_PAUSE,
    /** A monotonic clock changes its rate. */
    CLOCK,
    /** A wall clock jumps by up to an hour, forward or back. */
    WALL_JUMP,
    /** A node's process is killed; everything it wrote stays. */
    KILL,
    /** A client's process is killed; a new one replaces it. */
    CLIENT_KILL,
    /** A machine loses power, and everything that was not synced. */
    POWER_LOSS,
    /** A machine loses power, and the unsynced writes are torn. */
    TORN_WRITE,
    /** A disk does not respond for some time. */
    DISK_STALL,
    /**
     * A firewall resets all connections of a client that runs on, and at worst membership takes
     * that for a crash.
     */
    FIREWALL;

    @Override
    public long maxMillis(SplittableRandom random) {
        return switch (this) {
            case KILL -> random.nextBoolean() ? 60 : 1_200;
            case PAUSE, DISK_STALL -> 900;
            case CONNECTIONS_BREAK, WALL_JUMP, CLIENT_KILL, FIREWALL -> 20;
            case CLIENT_PAUSE, PARTITION -> 2_500;
            default -> 1_500;
        };
    }
}
