package io.murmuration.membership.swim;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.util.List;

/** An input of {@link Swim}, as a value: what a record of the protocol consists of. */
public sealed interface SwimInput {

    /** Receives each input before the protocol handles it. */
    @FunctionalInterface
    interface Listener {

        /** Called at the start of a call; the state of the protocol is still that before it. */
        void taken(SwimInput input, long nowNanos);
    }

    /** Time has passed. */
    record Tick() implements SwimInput {

        static final Tick TICK = new Tick();
    }

    /** See {@link Swim#ran}. */
    record Ran() implements SwimInput {

        static final Ran RAN = new Ran();
    }

    /** See {@link Swim#join}. */
    record Join(List<Address> seeds) implements SwimInput {}

    /** See {@link Swim#seeds}. */
    record Seeds(List<Address> seeds) implements SwimInput {}

    /** See {@link Swim#receive}. */
    record Received(Address from, Packet packet) implements SwimInput {}

    /** See {@link Swim#receiveUnreadable}. */
    record Unreadable(Address from, Packet.Header header, boolean join) implements SwimInput {}

    /** See {@link Swim#connectionBroken}. */
    record ConnectionBroken(NodeId subject, boolean refuses) implements SwimInput {}

    /** See {@link Swim#leave}. */
    record Leave() implements SwimInput {}

    /** See {@link Swim#updateTags}. */
    record UpdateTags(Tags tags) implements SwimInput {}

    /** See {@link Swim#updateEndpoint}. */
    record UpdateEndpoint(String purpose, String where) implements SwimInput {}

    /** See {@link Swim#remove}. */
    record Remove(String name) implements SwimInput {}

    /** See {@link Swim#joinGroup}. */
    record JoinGroup(String key, String ref) implements SwimInput {}

    /** See {@link Swim#leaveGroup}. */
    record LeaveGroup(long number) implements SwimInput {}
}
