package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/** The state of another region, kept for as long as the link to it lasts. */
final class Peer<C> {

    private static final int CONGESTED_TICKS = 10;

    final String place;
    final Link<Item<C>> link;

    /** The messages that it has got and not settled or returned, by their numbers. */
    final Map<Long, Message<C>> open = new LinkedHashMap<>();

    long openBytes;

    /** The lanes that wait for their turn on the link. */
    final ArrayDeque<Lane<C>> lanes = new ArrayDeque<>();

    /** The number of messages that have ended as unknown, and that it may still have. */
    int abandoned;

    boolean isSuspected;
    boolean isLeaving;

    /** Whether it has sent its last frame. */
    boolean hasClosed;

    boolean isForgotten;

    Peer(String place, Link<Item<C>> link) {
        this.place = place;
        this.link = link;
    }

    /**
     * Returns whether its messages wait, since their replies would pile up. A silent one may be
     * dead.
     */
    boolean isCongested() {
        return link.isCongested() && !isForgotten && !isSuspected && link.silentTicks() < CONGESTED_TICKS;
    }

    boolean takesMessages() {
        return !isLeaving && link.isAnswering() && link.hasRoom();
    }
}
