package io.murmuration.gossip.crdt;

/**
 * What a member that takes part says of itself.
 *
 * @param hasCopy whether it has had the state of the cluster
 * @param leaves whether it is about to leave
 * @param expands whether it reads {@link Message.Abridged}
 * @param members the number of live members in its view, itself included
 * @param apart the number of members that it has for dead because of their silence alone
 */
record Standing(boolean hasCopy, boolean leaves, boolean expands, int members, int apart) {

    /** A member of milestone 3 says nothing. */
    static final Standing UNKNOWN = new Standing(false, false, false, 0, 0);

    boolean isKnown() {
        return members > 0;
    }
}
