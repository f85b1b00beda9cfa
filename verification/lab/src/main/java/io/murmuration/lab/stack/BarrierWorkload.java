package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.barrier.Arrival;
import io.murmuration.consensus.barrier.BarrierCommand;
import io.murmuration.consensus.barrier.BarrierMessages;
import io.murmuration.consensus.barrier.Party;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A client between two restarts as a party of barriers. It waits for others, for a while, and
 * leaves again. The product's {@link Arrival} decides.
 */
final class BarrierWorkload implements RecipeWorkload {

    private static final int PARTIES = 2;

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private @Nullable Run current;

    BarrierWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("barriers/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload);
    }

    @Override
    public void run() {
        if (!cluster.plan().has(StackPlan.Feature.BARRIERS) || cluster.workIsDone()) {
            return;
        }
        if (session.id() == 0) {
            session.open(300L + random.nextInt(1_200), () -> {});
        } else if (current == null && random.nextInt(3) == 0) {
            Run next = new Run(random.nextBoolean());
            current = next;
            next.arrival.start();
            next.requests.later(
                    (20 + random.nextInt(1_000)) * StackPlan.MILLI,
                    () -> next.arrival.withdraw(
                            CoordinationException.refused(Reason.DEADLINE, "the others did not arrive")));
        }
    }

    /** One use of a barrier. */
    private final class Run implements Arrival.Effects {

        private final CoreRequests requests = new CoreRequests(clientWorkload.lockRequests(), session.id());
        private final boolean isDouble;
        private final Arrival arrival;

        Run(boolean isDouble) {
            this.isDouble = isDouble;
            arrival = new Arrival(
                    new BarrierCommand.Arrive(
                            isDouble ? "double" : "single",
                            isDouble,
                            PARTIES,
                            session.id(),
                            clientWorkload.clientName()),
                    this);
        }

        @Override
        public void send(BarrierCommand command) {
            byte[] encoded = BarrierMessages.encode(command);
            cluster.oracle().barriers().asks(command, encoded);
            requests.send(encoded, BarrierMessages::decodeAnswer, arrival::answered, arrival::refused);
        }

        @Override
        public void watch(Bytes key, long fromRevision) {
            KeyRange range = KeyRange.single(key);
            requests.watch(range, fromRevision, this::changed, () -> read(range));
        }

        private void changed(WatchEvent.Changed changed) {
            for (WatchEvent.Change change : changed.changes()) {
                arrival.seen(change.isDelete() ? null : Party.of(change.entry()));
            }
        }

        private void read(KeyRange range) {
            requests.read(range, found -> {
                watch(range.from(), found.revision() + 1);
                arrival.seen(
                        found.entries().isEmpty()
                                ? null
                                : Party.of(found.entries().get(0)));
            });
        }

        @Override
        public boolean isSessionValid() {
            return requests.isSessionValid();
        }

        @Override
        public void arrived() {
            cluster.oracle().barriers().arrived(arrival.number());
            if (isDouble) {
                requests.later(random.nextInt(200) * StackPlan.MILLI, arrival::leave);
            }
        }

        @Override
        public void left() {
            cluster.tally().add(Count.PARTIES_LEFT);
        }

        @Override
        public void failed(CoordinationException why) {
            if (why.reason() == Reason.DEADLINE && !isDouble) {
                cluster.oracle().barriers().late(arrival.number());
            }
            Invariant.BARRIERS.require(
                    why.reason() == Reason.DEADLINE
                            || why.reason() == Reason.BROKEN
                            || why.reason() == Reason.UNKNOWN_SESSION,
                    () -> clientWorkload.client() + " cannot use a barrier: " + why);
        }

        @Override
        public void over() {
            requests.unwatch();
            current = null;
        }
    }

    /** Ends the wait of a lost session. */
    @Override
    public void lost(long ended) {
        Run open = current;
        if (session.lost(ended) && open != null) {
            open.arrival.refused(CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost"));
        }
    }

    @Override
    public @Nullable String inProgress() {
        Run open = current;
        return open == null ? null : clientWorkload.client() + " waits: " + open.arrival;
    }
}
