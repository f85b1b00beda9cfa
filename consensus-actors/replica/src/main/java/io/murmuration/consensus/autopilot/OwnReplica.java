package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.List;
import java.util.function.Predicate;

/** A replica of this node, with the configuration that it has published last. */
public record OwnReplica(long id, Configuration configuration, List<ReplicaAddress> addresses) {

    /** Returns whether the leader may take this replica's vote when its node leaves. */
    boolean mayBeRelieved(int wanted) {
        int voters = configuration.voters().size();
        return configuration.isJoint()
                || !configuration.learners().isEmpty()
                || voters > wanted
                || (voters == 2 && wanted > 2);
    }

    /** Returns whether an arbiter may let it go on without the other voter. */
    boolean isOneOfTwo() {
        return !configuration.isJoint() && configuration.voters().size() == 2 && configuration.isVoter(id);
    }

    /** Returns the replicas that do not vote. */
    List<Long> learners() {
        return addresses.stream()
                .map(ReplicaAddress::replica)
                .filter(configuration::isLearner)
                .toList();
    }

    /**
     * Returns whether most of the voters that it knows are live members.
     *
     * @param forGood whether this replica never returns. If it votes, it then also counts on dead
     *     members, which may only be paused
     */
    boolean majorityMayAnswer(MembershipView view, boolean forGood) {
        boolean needed = forGood && configuration.isVoter(id);
        return (needed || !view.isolated())
                && hasMajority(view, member -> member.isLive() || (needed && member.state() == MemberState.DEAD));
    }

    /** Returns whether most of the voters that it knows are such members. */
    public boolean hasMajority(MembershipView view, Predicate<Member> counts) {
        long there = addresses.stream()
                .filter(each -> configuration.voters().contains(each.replica()))
                .flatMap(each -> view.member(each.node()).stream())
                .filter(counts)
                .count();
        return 2 * there > configuration.voters().size();
    }
}
