package io.murmuration.lease.internal;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import java.util.List;
import java.util.Set;

/** This node in Akka's cluster. Commands return at once, and take effect later. */
interface ClusterNode {

    UniqueAddress self();

    /** Returns the members that are not down, as this node sees them; none before it has joined. */
    Set<UniqueAddress> members();

    /** Returns whether this node was downed or removed. It never becomes a member again. */
    boolean hasEnded();

    /** Asks these nodes, until one that is a member admits this one. Replaces an earlier call. */
    void join(List<Address> others);

    /** Becomes the first member of a new cluster. A member ignores it. */
    void found();

    void down();
}
