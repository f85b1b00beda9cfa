package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.client.ClientCore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a client between two restarts. It requests locks, holds them for a while, writes
 * under their guard, and releases them or cancels waiting requests. The product's own code acquires
 * and releases them.
 */
final class LockWorkload {

    private static final int MAX_HOLDS = 3;

    /** The reasons for which a request may fail here. */
    private static final Set<Reason> EXPECTED =
            EnumSet.of(Reason.MALFORMED, Reason.UNKNOWN_SESSION, Reason.OVERLOADED, Reason.DEADLINE, Reason.NO_QUORUM);

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final LockGenerator generator;
    private final OwnSession session;
    private final List<Hold> holds = new ArrayList<>();

    /** Number of holds per ticket: a reentrant lock has several. */
    private final Map<Long, Integer> reliedOn = new TreeMap<>();

    LockWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("locks/" + clientWorkload.clientName());
        generator = new LockGenerator(clientWorkload.clientName(), random);
        session = new OwnSession(clientWorkload, cluster.plan().has(StackPlan.Feature.ENDS_ON_CRASH));
    }

    void run(ClientCore core, long now) {
        if (!cluster.plan().has(StackPlan.Feature.LOCKS)) {
            return;
        }
        if (!cluster.workIsDone()) {
            if (session.id() == 0) {
                session.open(300L + random.nextInt(1_200), () -> {});
            } else if (holds.size() < MAX_HOLDS && random.nextInt(3) == 0) {
                start(generator.next(session.id()), now);
            }
        }
        for (Hold hold : List.copyOf(holds)) {
            hold.proceed(core, now);
        }
    }

    private void start(Acquire request, long now) {
        Hold hold = new Hold(request, now);
        holds.add(hold);
        hold.acquisition().start(now);
    }

    /** One lock request, from its start until its lock is released. */
    private final class Hold extends CoreClaim {

        private long nextNanos;
        private boolean relies;
        private boolean reentered;

        Hold(Acquire request, long now) {
            super(clientWorkload.lockRequests(), request);
            nextNanos = now + (50 + random.nextInt(1_500)) * StackPlan.MILLI;
        }

        void proceed(ClientCore core, long now) {
            if (now - nextNanos >= 0 || (acquisition().isHeld() && !isValid())) {
                stopRelying();
                acquisition().withdraw(CoordinationException.refused(Reason.DEADLINE, "stopped waiting"));
                acquisition().release();
            } else if (acquisition().isHeld() && !reentered && !acquisition().hasLimit() && random.nextInt(6) == 0) {
                reentered = true;
                start(generator.again(request()), now);
                cluster.tally().add(Count.LOCKS_REENTERED);
            } else if (acquisition().isHeld() && random.nextInt(3) == 0) {
                long under = random.nextBoolean() ? request().session() : 0;
                clientWorkload.command(core, generator.guardedWrite(guard()), under, now);
                cluster.tally().add(Count.GUARDED_WRITES);
            }
        }

        private Compare guard() {
            String name = request().names().get(0);
            long token = acquisition().token();
            return request().space() == LockSpace.LOCKS ? Compare.holds(name, token) : Compare.leads(name, token);
        }

        @Override
        public void held() {
            nextNanos = nowNanos() + random.nextInt(400) * StackPlan.MILLI;
            // The session of one that was taken for crashed may have ended while the grant was on
            // its way, and another may hold the lock. Only its token counts.
            if (isValid() && !clientWorkload.client().mayEndEarly(request().session())) {
                relies = true;
                reliedOn.merge(ticket(), 1, Integer::sum);
                cluster.oracle().locks().told(ticket(), acquisition().token());
            }
            if (acquisition().hasLimit()) {
                long left = Math.max(0, acquisition().holdUntilNanos() - nowNanos());
                later(left, () -> acquisition().elapsed(nowNanos()));
            }
        }

        void stopRelying() {
            if (relies) {
                relies = false;
                if (reliedOn.merge(ticket(), -1, Integer::sum) == 0) {
                    cluster.oracle().locks().letGo(ticket());
                }
            }
        }

        private void end() {
            stopRelying();
            holds.remove(this);
        }

        @Override
        public void notFree() {
            end();
        }

        @Override
        public void failed(CoordinationException why) {
            cluster.tally().add(Count.LOCKS_REFUSED);
            Invariant.LOCKS.require(
                    EXPECTED.contains(why.reason()),
                    () -> clientWorkload.client() + " was refused " + request() + ": " + why.getMessage());
            if (acquisition().isOver()) {
                end();
            }
        }

        @Override
        public void lost() {
            end();
        }

        @Override
        public void over(@Nullable CoordinationException why) {
            boolean expired = why != null
                    && why.reason() == Reason.NOT_HOLDER
                    && acquisition().hasLimit();
            Invariant.LOCKS.require(
                    why == null || expired || why.reason() == Reason.UNKNOWN_SESSION,
                    () -> clientWorkload.client() + " cannot release " + request() + ": " + why);
            end();
        }
    }

    /** Ends all requests of a lost session. */
    void lost(long ended) {
        if (session.lost(ended)) {
            CoordinationException why = CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost");
            List.copyOf(holds).forEach(hold -> hold.acquisition().sessionLost(why));
        }
    }

    /** Drops all requests: the process has ended. */
    void end() {
        holds.forEach(Hold::stopRelying);
        holds.clear();
    }

    /**
     * Called when the group has just removed this request. A client must know by its own clock that
     * its lock may be gone.
     */
    void removed(long ticket) {
        for (Hold hold : holds) {
            // A holder that was taken for crashed does not know; only its token is void.
            if (hold.ticket() == ticket
                    && (!hold.isValid()
                            || clientWorkload
                                    .client()
                                    .mayEndEarly(hold.request().session()))) {
                hold.stopRelying();
            }
        }
    }

    /** Describes a request in progress, or returns null if there is none. */
    @Nullable
    String inProgress() {
        return holds.isEmpty()
                ? null
                : clientWorkload.client() + " has not finished " + holds.get(0).request();
    }
}
