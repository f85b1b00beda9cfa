package io.murmuration.membership;

import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** State of the membership that other threads read. Each field has one writer. */
final class PublishedView {

    /** Whether the node has seeds other than itself; unknown until its join begins. */
    enum Seeds {
        UNKNOWN,
        NONE,
        OTHERS
    }

    /** The dead members whose ports have refused their observers. */
    private final Map<String, NodeId> crashed = new ConcurrentHashMap<>();

    private volatile Seeds seeds = Seeds.UNKNOWN;
    private volatile MembershipView view;
    private volatile @Nullable NodeId self;
    private volatile boolean isJoinPlanned;
    private volatile Runnable onChange = () -> {};
    private volatile Consumer<String> onUse = user -> {};

    /** Creates a view without members. */
    PublishedView(Identity identity) {
        String name = identity.knownName().orElse("");
        this.view = new MembershipView(0, 0, name, Collections.emptySortedMap(), false);
        this.self = identity.knownName().map(Identity::create).orElse(null);
    }

    MembershipView view() {
        return view;
    }

    NodeId self() {
        NodeId known = self;
        if (known == null) {
            throw new IllegalStateException("this node has no configured name, and its port is not known yet: wait "
                    + "for join(), or set murmuration.membership.name");
        }
        return known;
    }

    Seeds seeds() {
        return seeds;
    }

    /** Called by the actor that owns the protocol. */
    void seeds(Seeds known) {
        seeds = known;
    }

    /** Returns whether the node has never known another member, and has seeds that may be some. */
    boolean awaitsSeeds() {
        return seeds != Seeds.NONE && view.byName().size() <= 1;
    }

    /** Called by the actor that owns the protocol, for each event. */
    void happened(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberFailed failed
                && failed.evidence().refused()) {
            crashed.put(failed.member().name(), failed.member().id());
        } else if (event instanceof MembershipEvent.MemberChanged change) {
            crashed.remove(change.member().name());
        } else if (event instanceof MembershipEvent.MemberRemoved removed) {
            crashed.remove(removed.id().name());
        }
    }

    /** Returns the names of the members that are dead as far as their silence tells. */
    Set<String> apart() {
        return view.members().stream()
                .filter(member ->
                        member.state() == MemberState.DEAD && !member.id().equals(crashed.get(member.name())))
                .map(Member::name)
                .collect(Collectors.toSet());
    }

    boolean hasSelf() {
        return self != null;
    }

    /** Called by the subscriptions actor, after it has informed the subscribers. */
    void view(MembershipView changed) {
        view = changed;
        onChange.run();
    }

    /** Sets what is called after each change of the view. */
    void onChange(Runnable action) {
        onChange = action;
    }

    /** Notes that {@code user}, such as "a subscriber", needs members. */
    void usedBy(String user) {
        onUse.accept(user);
    }

    /** Notes that a join has begun, or that the toolkit itself is going to join. */
    void joinIsPlanned() {
        isJoinPlanned = true;
    }

    boolean isJoinPlanned() {
        return isJoinPlanned;
    }

    /** Sets what is called when something needs members. */
    void onUse(Consumer<String> action) {
        onUse = action;
    }

    /** Called by the actor that owns the protocol. */
    void self(NodeId changed) {
        self = changed;
    }
}
