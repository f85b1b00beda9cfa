package io.murmuration.membership.member;

import java.util.Optional;

/**
 * A member as one node sees it at one moment.
 *
 * @param id its name and the uid of its process
 * @param incarnation how often it has refuted that it is suspected or dead, from 0. A leave
 *     adds a million if the member misses others, which may take it for dead
 * @param state its state
 * @param attributes what it publishes about itself
 */
public record Member(NodeId id, long incarnation, MemberState state, Attributes attributes) {

    /** Returns the member's name. */
    public String name() {
        return id.name();
    }

    /** Returns where the member receives gossip. */
    public Address address() {
        return attributes.address();
    }

    /** Returns the member's tags. */
    public Tags tags() {
        return attributes.tags();
    }

    /** Returns the member's address for {@code purpose}, such as {@code akka}. */
    public Optional<String> endpoint(String purpose) {
        return Optional.ofNullable(attributes.endpoints().get(purpose));
    }

    /** Returns whether the member is live: alive or suspected. */
    public boolean isLive() {
        return state.isLive();
    }
}
