package io.murmuration.membership;

import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.util.Collections;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** State of the membership that other threads read. Each field has one writer. */
final class PublishedView {

    private volatile MembershipView view;
    private volatile @Nullable NodeId self;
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

    /** Sets what is called when something needs members. */
    void onUse(Consumer<String> action) {
        onUse = action;
    }

    /** Called by the actor that owns the protocol. */
    void self(NodeId changed) {
        self = changed;
    }
}
