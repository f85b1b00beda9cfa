package io.murmuration.consensus;

/**
 * The entities of one type on this node, as they were up to half a second ago.
 *
 * @param name of the type
 * @param slots in the whole cluster
 * @param slotsHere that run on this node
 * @param slotsUnplaced that run nowhere, or on a node that is suspected to have failed. Their
 *     messages wait
 * @param active entities on this node, without those that are stopping
 * @param started entities since this node started
 * @param waiting messages: for a slot, for another node, or for their entity
 * @param dropped messages since this node started
 * @param refusal why this node may neither run nor reach the entities; empty if it may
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
        String refusal) {}
