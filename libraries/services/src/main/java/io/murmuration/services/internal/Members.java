package io.murmuration.services.internal;

import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The newest view of the members, and who wants to know when a member comes or goes. Thread-safe.
 */
public final class Members implements MembershipListener {

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile MembershipView view;

    private Members(MembershipView view) {
        this.view = view;
    }

    /**
     * Follows the members for as long as the node runs.
     *
     * @param needsJoin whether the node warns if it does not join
     */
    public static Members of(Membership membership, boolean needsJoin) {
        Members members = new Members(membership.view());
        if (needsJoin) {
            membership.listen(members, Runnable::run);
        } else {
            membership.listenIfJoined(members, Runnable::run);
        }
        return members;
    }

    /** Returns the newest view. */
    public MembershipView view() {
        return view;
    }

    /** Calls {@code listener} whenever a member comes or goes. */
    public void add(Runnable listener) {
        listeners.add(listener);
    }

    /** Runs {@code work} once, as soon as this node is a member. */
    public void whenJoined(Runnable work) {
        AtomicBoolean ran = new AtomicBoolean();
        Runnable check = () -> {
            if (view.byName().containsKey(view.self()) && !ran.getAndSet(true)) {
                work.run();
            }
        };
        listeners.add(check);
        check.run();
    }

    public void remove(Runnable listener) {
        listeners.remove(listener);
    }

    @Override
    public void onSnapshot(MembershipView snapshot) {
        view = snapshot;
        listeners.forEach(Runnable::run);
    }

    @Override
    public void onEvent(MembershipEvent event) {
        view = view.apply(event);
        boolean moves = event instanceof MembershipEvent.MemberChanged
                && !(event instanceof MembershipEvent.MemberSuspected)
                && !(event instanceof MembershipEvent.TagsChanged);
        if (moves) {
            listeners.forEach(Runnable::run);
        }
    }
}
