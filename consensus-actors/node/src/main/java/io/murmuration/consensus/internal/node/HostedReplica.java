package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.autopilot.JoinRetry;
import io.murmuration.consensus.autopilot.OwnReplica;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Role;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One replica of a node, with what it has published last. Only {@link ReplicaHost} changes it. */
final class HostedReplica {

    final String name;

    /** The node's own replica id, or another one if the log of that one was lost. */
    final long replica;

    final ActorRef<RaftActor.Command> actor;
    final ActorRef<AutopilotActor.Command> autopilot;
    final JoinRetry admission = new JoinRetry();
    final ReplicaSearch search = new ReplicaSearch();

    /** Null for the store. */
    final @Nullable Replicated<?, ?> replicated;

    /** Whether it takes part: no other process was found with its id. */
    boolean active;

    /** Why its log cannot be used; empty if it can. */
    String outdated = "";

    /** Whether it has stopped after an error. Its heap may then have more than its files. */
    boolean hasFailed;

    /** Whether its log waits for space. */
    boolean diskFull;

    /** Whether that disk is really full, and does not just hang. */
    boolean lacksSpace;

    /** Whether it acknowledges nothing more, and ends when its writes have. */
    boolean isDraining;
    /** It was removed from the group, and has not been reported as a member again. */
    boolean out;

    Configuration configuration = Configuration.EMPTY;
    List<ReplicaAddress> addresses = List.of();
    GroupEvent.@Nullable LeaderChanged leader;

    private boolean unheard;

    HostedReplica(
            String name,
            @Nullable Replicated<?, ?> replicated,
            long replica,
            ActorRef<RaftActor.Command> actor,
            ActorRef<AutopilotActor.Command> autopilot) {
        this.name = name;
        this.replicated = replicated;
        this.replica = replica;
        this.actor = actor;
        this.autopilot = autopilot;
    }

    OwnReplica own() {
        return new OwnReplica(replica, configuration, addresses);
    }

    /** Returns whether most of the voters that it knows are such members. */
    boolean hasMajority(MembershipView view, Predicate<Member> counts) {
        return own().hasMajority(view, counts);
    }

    /** Notes whether the replica takes part, and hears from its group. */
    void take(GroupEvent event) {
        active |= event instanceof GroupEvent.Active;
        if (event instanceof GroupEvent.QuorumLost) {
            admission.unheard();
            unheard = true;
        } else if (event instanceof GroupEvent.QuorumRegained) {
            admission.heard();
            unheard = false;
        } else if (event instanceof GroupEvent.DiskFull || event instanceof GroupEvent.DiskFreed) {
            diskFull = event instanceof GroupEvent.DiskFull;
            lacksSpace = event instanceof GroupEvent.DiskFull full && full.why().startsWith(GroupEvent.DiskFull.WORDS);
        }
    }

    boolean hearsLeader() {
        return !unheard && leader != null && leader.leader() != 0;
    }

    /** Returns the nodes of the voters; in a joint configuration, those of the new half. */
    List<String> votingNodes() {
        return addresses.stream()
                .filter(each -> configuration.voters().contains(each.replica()))
                .map(ReplicaAddress::node)
                .toList();
    }

    /** Returns whether it leads, and has applied all entries of earlier terms. */
    boolean isReadyLeader() {
        return leader != null && leader.role() == Role.LEADER && leader.ready();
    }

    boolean isOnlyVoter() {
        return !configuration.isJoint() && configuration.voters().size() == 1 && configuration.isVoter(replica);
    }

    /** A replica that is removed also hears no leader, while its node waits for an heir. */
    boolean followsRemoval(GroupEvent event) {
        return event instanceof GroupEvent.Removed
                || (event instanceof GroupEvent.QuorumLost && !configuration.contains(replica));
    }

    /** Returns what listeners are told about an event of the store's replica; null if nothing. */
    @Nullable
    CoordinationEvent translate(GroupEvent event) {
        return switch (event) {
            case GroupEvent.LeaderChanged changed ->
                new CoordinationEvent.LeaderChanged(
                        nodeOf(changed.leader()), changed.leader() == replica, changed.term());
            case GroupEvent.QuorumLost lost -> new CoordinationEvent.QuorumLost(Duration.ofNanos(lost.silentNanos()));
            case GroupEvent.QuorumRegained regained ->
                new CoordinationEvent.QuorumRegained(Duration.ofNanos(regained.lostNanos()));
            case GroupEvent.Reconfigured changed ->
                new CoordinationEvent.MembersChanged(
                        changed.addresses(), changed.configuration().toString());
            case GroupEvent.Removed _ ->
                new CoordinationEvent.Waiting(
                        "this node's replica was removed from the group: it asks to join again while the node runs");
            case GroupEvent.Diverged diverged ->
                new CoordinationEvent.Stopped("this node's state differs from that of the other nodes at entry "
                        + diverged.index() + ": keep its directory for analysis, and start it with an empty one");
            default -> null;
        };
    }

    private String nodeOf(long id) {
        for (ReplicaAddress address : addresses) {
            if (address.replica() == id) {
                return address.node();
            }
        }
        return id == 0 ? "" : Long.toHexString(id);
    }

    /** Returns the event that names the leader of the store; null while its node is unknown. */
    @Nullable
    CoordinationEvent knownLeader() {
        GroupEvent.LeaderChanged led = leader;
        return led == null || addresses.stream().noneMatch(address -> address.replica() == led.leader())
                ? null
                : translate(led);
    }

    void drain() {
        if (!isDraining) {
            isDraining = true;
            actor.tell(RaftActor.Wake.DRAIN);
        }
    }
}
