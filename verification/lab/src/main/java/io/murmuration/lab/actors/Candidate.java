package io.murmuration.lab.actors;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import io.murmuration.consensus.worker.LeadershipLifecycle.Phase;
import io.murmuration.consensus.worker.LeadershipValidity;
import io.murmuration.lab.actors.Store.Request;
import io.murmuration.lab.actors.Store.Session;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node's part in one election, which it may leave and enter again. */
abstract class Candidate implements LeadershipLifecycle.Effects {

    final Node node;
    final int election;
    private final Bytes value;
    private LeadershipLifecycle lifecycle = new LeadershipLifecycle(ActorsPlan.LIFECYCLE, this);
    private LeadershipValidity validity = new LeadershipValidity();
    private @Nullable Request request;
    private boolean isWanted;
    private long wakeNanos = Long.MAX_VALUE;

    Candidate(Node node, int election, Bytes value) {
        this.node = node;
        this.election = election;
        this.value = value;
    }

    /** Passes an input to the lifecycle, and arranges its next tick. */
    void run(Consumer<LeadershipLifecycle> input) {
        input.accept(lifecycle);
        Phase phase = phase();
        if (phase == Phase.WORKING || phase == Phase.RESTING || phase == Phase.STOPPING) {
            long nanos = Math.max(1, lifecycle.wakeNanos(node.nowNanos()) - node.nowNanos());
            long dueNanos = node.cluster.nowNanos() + nanos;
            if (dueNanos < wakeNanos) {
                wakeNanos = dueNanos;
                node.after(nanos, () -> wake(dueNanos));
            }
        }
    }

    private void wake(long dueNanos) {
        if (dueNanos == wakeNanos) {
            wakeNanos = Long.MAX_VALUE;
            run(each -> each.tick(node.nowNanos()));
        }
    }

    Phase phase() {
        return lifecycle.phase();
    }

    boolean isOut() {
        return phase() == Phase.OUT || phase() == Phase.LEFT;
    }

    LeadershipValidity validity() {
        return validity;
    }

    Request request() {
        return Objects.requireNonNull(request);
    }

    long sessionId() {
        return request == null ? 0 : request.session.id;
    }

    void begin() {
        isWanted = true;
        if (phase() == Phase.LEFT) {
            lifecycle = new LeadershipLifecycle(ActorsPlan.LIFECYCLE, this);
        }
        run(LeadershipLifecycle::begin);
    }

    void leave(String why) {
        isWanted = false;
        if (phase() != Phase.LEFT) {
            run(each -> each.leave(why, node.nowNanos()));
        }
    }

    /** The node has opened or renewed its session. */
    void renewed(Session session) {
        if (request != null) {
            run(each -> each.renewed(node.local(session.validUntilNanos), node.nowNanos()));
        } else if (phase() == Phase.WAITING) {
            ask();
        }
    }

    void sessionLost() {
        if (request != null) {
            request = null;
            validity.end();
            run(each -> each.lost(node.nowNanos()));
        }
    }

    @Override
    public void ask() {
        Session session = node.session();
        if (session != null) {
            Request next = new Request(session, election, value, this::granted);
            request = next;
            node.toStore(() -> node.cluster.store.add(next));
        }
    }

    private void granted(Request held) {
        if (held == request && phase() == Phase.WAITING) {
            validity = new LeadershipValidity();
            run(each -> each.granted(held.token, node.local(held.session.validUntilNanos), node.nowNanos()));
        }
    }

    @Override
    public void release() {
        validity.end();
        Request last = request;
        if (last == null) {
            node.after(0, () -> released(null));
        } else {
            node.toStore(() -> {
                node.cluster.store.remove(last);
                node.fromStore(() -> released(last));
            });
        }
    }

    private void released(@Nullable Request last) {
        if (last == request) {
            request = null;
            run(LeadershipLifecycle::released);
        }
    }

    @Override
    public void left() {
        node.after(0, () -> {
            if (isWanted) {
                begin();
            }
        });
    }
}
