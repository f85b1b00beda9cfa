package io.murmuration.membership.swim;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import java.util.List;

/**
 * Receives the effects of a call of {@link Swim}. In production that is the actor, in tests a
 * buffer or the simulator. Effects come in the order of their causes.
 */
public interface Effects {

    /** Sends {@code packet}; it may be lost. */
    void send(Address to, Packet packet);

    /** Publishes a change of the view. */
    void publish(MembershipEvent event);

    /**
     * Publishes a change of a group. If the member of an entry recovers, the entry is published
     * again as joined.
     */
    void publishGroup(GroupChange change);

    /** This node is now a member. Called once, and again after {@link #renewUid}. */
    void up();

    /** This node was refused, and does not try again. */
    void refused(Address by, RefuseReason reason, String detail);

    /** The cluster knew a higher uid for this node's name. This node now has the id {@code id}. */
    void renewUid(NodeId id);

    /** A newer process has taken this node's name. No more effects follow. */
    void superseded(NodeId by);

    /** This node has left. {@code acknowledged} members have acknowledged it. */
    void left(int acknowledged);

    /** The address does not answer. If it has a host name, that name may have a new IP address. */
    default void unanswered(Address address) {}

    /** This node now observes these members. See {@link Swim#connectionBroken}. */
    default void observes(List<NodeId> subjects) {}

    /** Something to log. No reaction is needed. */
    void note(Note note);

    /** An entry was added to its group, or removed from it. */
    record GroupChange(Rumour.GroupEntry entry, boolean present) {}

    /** Information for the log. */
    sealed interface Note {

        /** No seed has answered so far. The node keeps trying. */
        record SeedsSilent(int seeds, long forMillis) implements Note {}

        /** A packet was refused because of its header. */
        record PacketRefused(Address from, RefuseReason reason, String detail) implements Note {}

        /** Another node was refused. */
        record JoinRefused(Address from, NodeId id, RefuseReason reason, String detail) implements Note {}

        /**
         * Two live nodes have the same name. This node keeps the one at {@code held} in its view.
         */
        record NameShared(String name, Address held, Address other) implements Note {}

        /** This node now writes another protocol version to its cluster. */
        record VersionWritten(int version) implements Note {}

        /** This process was paused for {@code millis}. */
        record Paused(long millis) implements Note {}

        /** This node has refuted a suspicion or declaration of death by {@code by}. */
        record Refuted(long incarnation, String by) implements Note {}
    }
}
