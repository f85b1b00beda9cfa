package io.murmuration.consensus;

import java.time.Duration;

/**
 * The entities of one type on this node, as they were up to half a second ago.
 *
 * @param name of the type
 * @param slots in the whole cluster
 * @param slotsHere that run on this node
 * @param slotsUnplaced that run nowhere, are stopping, or run on a node that does not answer. Their
 *     messages wait
 * @param active entities on this node, without those that are stopping
 * @param started entities since this node started
 * @param waiting messages: for a slot, for another node, or for their entity
 * @param dropped messages of this node since it started
 * @param refusal why this node may neither run nor reach the entities; empty if it may
 * @param unknown messages of this node since it started, which may have been handled or not
 * @param setAside reminders and stored messages that this node has given up since it started
 * @param late for how long the oldest reminder or stored message of its slots has been due
 */
public record EntityStats(
        String name,
        int slots,
        int slotsHere,
        int slotsUnplaced,
        int active,
        long started,
        int waiting,
        long dropped,
        String refusal,
        long unknown,
        long setAside,
        Duration late) {

    /** Makes figures without unknown and stored messages. */
    public EntityStats(
            String name,
            int slots,
            int slotsHere,
            int slotsUnplaced,
            int active,
            long started,
            int waiting,
            long dropped,
            String refusal) {
        this(name, slots, slotsHere, slotsUnplaced, active, started, waiting, dropped, refusal, 0, 0, Duration.ZERO);
    }
}
