package io.murmuration.lab.actors;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The kinds of faults, and of events that must cost no message. */
enum Trouble implements Fault.Kind {
    /** A node stops in order, and starts again. */
    STOP(true, 4_000),
    /** All nodes do that, one after the other. */
    ROLLING_UPDATE(true, 1_000),
    /** A node loses the tag that lets it run slots. */
    TAG_LOST(true, 4_000),
    /** Gossip suspects nodes that are well. */
    WRONG_GOSSIP(true, 8_000),
    BURST(true, 1),
    SLOW_ACTORS(true, 3_000),
    SLOW_SERIALIZER(true, 3_000),
    /** A node stops with little time for its actors and links, while the next one is slow. */
    HASTY_STOP(false, 3_000),
    CRASH(false, 12_000),
    QUICK_RESTART(false, 1_000),
    PAUSE(false, 12_000),
    /** A node reaches neither the others nor the store. */
    ISOLATION(false, 12_000),
    STORE_CUT(false, 10_000),
    /** The remoting of a node fails in one direction or in both, while its session lives. */
    REMOTING_BLOCKED(false, 20_000),
    /** Frames from one node to another are lost. */
    ONE_WAY_CUT(false, 15_000),
    /** Connections break again and again: frames are lost, and some arrive out of order. */
    CONNECTIONS_BREAK(false, 6_000),
    /** The frames of a node arrive seconds late. */
    SLOW_LINK(false, 8_000),
    /** A node learns seconds late where slots run. */
    SLOW_WATCH(false, 8_000),
    FAILING_SERIALIZER(false, 3_000),
    /** Actors throw, in a message or as they start. */
    FAILING_ACTORS(false, 3_000);

    /** A region forgets a link that has been silent for a minute. */
    static final long FORGETTING_MILLIS = 55_000;

    final boolean isOrderly;
    private final long maxMillis;

    Trouble(boolean isOrderly, long maxMillis) {
        this.isOrderly = isOrderly;
        this.maxMillis = maxMillis;
    }

    /** Returns whether messages wait for other reasons than a move. */
    boolean delays() {
        return !isOrderly || this == BURST || this == SLOW_ACTORS || this == SLOW_SERIALIZER;
    }

    @Override
    public long maxMillis(SplittableRandom random) {
        boolean cuts = this == REMOTING_BLOCKED || this == ONE_WAY_CUT || this == PAUSE;
        return cuts && random.nextInt(12) == 0 ? 2 * FORGETTING_MILLIS : maxMillis;
    }
}
