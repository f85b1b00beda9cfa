package io.murmuration.services.catalog;

import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.services.api.ServiceInstance;
import org.jspecify.annotations.Nullable;

/**
 * Which instances clients use: those that are neither critical nor in maintenance, and whose member
 * is not declared dead. The last is each node's own decision, without a write: it applies as soon
 * as the verdict arrives, and is undone if the member recovers.
 */
public final class Rotation {

    private Rotation() {}

    /**
     * Returns whether the member of the instance is alive, as far as the view says. An instance
     * that lives in the member's own process is gone when the member has left or runs as a newer
     * process. A program beside it may go on.
     */
    public static boolean isAlive(ServiceInstance instance, MembershipView view) {
        @Nullable Member member = view.byName().get(instance.node());
        if (member == null || member.id().uid() < instance.uid()) {
            return true;
        }
        boolean inProcess = instance.uid() != 0;
        if (inProcess && (member.id().uid() > instance.uid() || member.state() == MemberState.LEFT)) {
            return false;
        }
        return member.state() != MemberState.DEAD;
    }
}
