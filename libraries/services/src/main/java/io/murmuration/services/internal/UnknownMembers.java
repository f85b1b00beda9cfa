package io.murmuration.services.internal;

import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.services.api.ServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that have instances in a first read of the catalogue, and that this node does not
 * know. They have died before it joined, as gossip tells nobody of the dead, or it is about to hear
 * of them. Their instances stay in the store until their sessions end. Thread-safe.
 */
public final class UnknownMembers {

    /** A node that has joined hears of all live members within this time. */
    private static final Duration NEWS = Duration.ofSeconds(2);

    private final Members members;

    /** The uids of their processes, by name. */
    private volatile Map<String, Long> unknown = Map.of();

    private volatile boolean isOver;

    public UnknownMembers(Members members) {
        this.members = members;
    }

    /**
     * Takes the instances of the first read.
     *
     * @param over called when members are no longer awaited, if there are any
     */
    public void find(Stream<ServiceInstance> instances, Timing timing, Runnable over) {
        MembershipView view = members.view();
        if (view.byName().containsKey(view.self())) {
            unknown = instances
                    .filter(each -> each.uid() != 0 && !view.byName().containsKey(each.node()))
                    .collect(Collectors.toUnmodifiableMap(ServiceInstance::node, ServiceInstance::uid, Math::max));
        }
        if (!unknown.isEmpty()) {
            timing.after(NEWS, () -> {
                isOver = true;
                over.run();
            });
        }
    }

    /** Says whether this node may yet hear of one, so that it is too early for an answer. */
    public boolean areAwaited() {
        return !isOver && !members.view().byName().keySet().containsAll(unknown.keySet());
    }

    /** Says whether an instance is of such a member, which is still unknown. */
    public boolean own(ServiceInstance instance) {
        Long uid = unknown.get(instance.node());
        return uid != null
                && instance.uid() != 0
                && instance.uid() <= uid
                && !members.view().byName().containsKey(instance.node());
    }
}
