package io.murmuration.consensus.internal.worker;

import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What workers need to know of the membership: the tags of this node, whether it has left, and
 * which nodes are suspected. A suspicion is only a hint: the link decides whether a node gets
 * messages. Thread-safe.
 */
final class MemberWatch implements MembershipListener {

    /** @param suspected the addresses of the actors of nodes that are not alive */
    private record Known(Map<String, String> tags, boolean hasLeft, Set<String> suspected) {}

    private final Membership membership;
    private final Runnable changed;
    private MembershipView view;
    private volatile Known known;

    MemberWatch(Membership membership, Runnable changed) {
        this.membership = membership;
        this.changed = changed;
        view = membership.view();
        known = known(view);
    }

    @Override
    public synchronized void onSnapshot(MembershipView snapshot) {
        look(snapshot);
    }

    @Override
    public synchronized void onEvent(MembershipEvent event) {
        MembershipView next = view.apply(event);
        // Only this node and members that are not alive matter, and most events are about others.
        if (event instanceof MembershipEvent.MemberChanged change
                && !change.member().name().equals(next.self())
                && isUnsuspected(change.member())
                && view.member(change.member().name())
                        .map(before -> isUnsuspected(before) && hasSameAddress(before, change.member()))
                        .orElse(true)) {
            view = next;
        } else {
            look(next);
        }
    }

    private boolean isUnsuspected(Member member) {
        return member.state() == MemberState.ALIVE
                && member.endpoint(Attributes.AKKA)
                        .filter(known.suspected()::contains)
                        .isEmpty();
    }

    private static boolean hasSameAddress(Member before, Member now) {
        return before.endpoint(Attributes.AKKA).equals(now.endpoint(Attributes.AKKA));
    }

    private void look(MembershipView now) {
        view = now;
        Known next = known(now);
        if (!next.equals(known)) {
            known = next;
            changed.run();
        }
    }

    private Known known(MembershipView now) {
        Set<String> suspected = addresses(now, false);
        // Another member may use the address now.
        suspected.removeAll(addresses(now, true));
        Optional<Member> self = now.member(membership.self().name());
        return new Known(
                self.map(Member::tags).orElse(membership.settings().tags()).values(),
                self.filter(member -> member.state() == MemberState.LEFT).isPresent(),
                suspected);
    }

    private static Set<String> addresses(MembershipView view, boolean alive) {
        return view.members().stream()
                .filter(member -> (member.state() == MemberState.ALIVE) == alive)
                .flatMap(member -> member.endpoint(Attributes.AKKA).stream())
                .collect(Collectors.toSet());
    }

    /** Returns why this node may not run a worker; empty if it may. */
    String obstacle(WorkerSettings<?> settings) {
        Known now = known;
        if (now.hasLeft()) {
            return "this node has left the membership";
        }
        return settings.admits(now.tags()) ? "" : "this node no longer has the tag";
    }

    /** @param path of an actor, or the address of a node's actors */
    boolean isSuspected(String path) {
        Set<String> suspected = known.suspected();
        return !suspected.isEmpty() && suspected.contains(Places.address(path));
    }
}
