package io.murmuration.lab.stack;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.barrier.BarrierCommand;
import io.murmuration.consensus.barrier.BarrierCommand.Answer;
import io.murmuration.consensus.barrier.BarrierMessages;
import io.murmuration.consensus.barrier.LatchState;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client between two restarts that counts latches down, promises to do so, waits for them and
 * resets them.
 */
final class LatchWorkload implements RecipeWorkload {

    private static final String LATCH = "start";
    private static final int TOTAL = 3;

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private @Nullable Waiting waiting;

    LatchWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("latches/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload);
    }

    @Override
    public void run() {
        boolean over = cluster.workIsDone() && waiting == null;
        if (!cluster.plan().has(StackPlan.Feature.LATCHES) || over) {
            return;
        }
        if (session.id() == 0) {
            session.open(300L + random.nextInt(1_200), () -> {});
            return;
        }
        if (waiting == null && random.nextInt(3) == 0) {
            waiting = new Waiting();
            waiting.read();
        }
        // Whoever still waits in the end counts down alone.
        int choice = cluster.workIsDone() ? 0 : random.nextInt(12);
        if (choice < 2) {
            send(new BarrierCommand.Count(LATCH, TOTAL, 1 + choice, 0, 0), answer -> {});
        } else if (choice == 2) {
            promise();
        } else if (choice == 3) {
            send(new BarrierCommand.Reset(LATCH), answer -> {});
        }
    }

    private void promise() {
        long under = session.id();
        send(new BarrierCommand.Promise(LATCH, TOTAL, under, clientWorkload.clientName()), answer -> {
            BarrierCommand.Count count = new BarrierCommand.Count(LATCH, TOTAL, 1, under, answer.number());
            clientWorkload.client().later(random.nextInt(300) * StackPlan.MILLI, () -> send(count, counted -> {}));
        });
    }

    private CoreRequests requests() {
        return new CoreRequests(clientWorkload.lockRequests(), session.id());
    }

    private void send(BarrierCommand command, Consumer<Answer> answered) {
        if (session.id() == 0) {
            return;
        }
        byte[] encoded = BarrierMessages.encode(command);
        cluster.oracle().latches().asks(command, encoded);
        requests()
                .send(
                        encoded,
                        body -> {
                            cluster.oracle().latches().told(encoded, body);
                            return BarrierMessages.decodeAnswer(body);
                        },
                        answered,
                        refused -> Invariant.LATCHES.require(
                                refused.reason() == Reason.UNKNOWN_SESSION || refused.reason() == Reason.NOT_HOLDER,
                                () -> clientWorkload.client() + " cannot use a latch: " + refused));
    }

    /**
     * Waits until the latch is open or broken: reads its key, then follows it, as the product does.
     */
    private final class Waiting {

        private final CoreRequests requests = requests();
        private final KeyRange key = KeyRange.single(LatchState.key(LATCH));

        void read() {
            requests.read(key, found -> {
                requests.watch(key, found.revision() + 1, this::changed, this::read);
                found.entries().forEach(this::seen);
            });
        }

        private void changed(WatchEvent.Changed changed) {
            for (WatchEvent.Change change : changed.changes()) {
                if (!change.isDelete()) {
                    seen(change.entry());
                }
            }
        }

        private void seen(KeyValue entry) {
            LatchState state = LatchState.of(entry);
            if (waiting == this && (state.isOpen() || state.isBroken())) {
                cluster.oracle().latches().over(entry.modRevision(), state.isOpen());
                waiting = null;
                requests.unwatch();
            }
        }
    }

    @Override
    public void lost(long ended) {
        session.lost(ended);
    }

    @Override
    public @Nullable String inProgress() {
        return waiting == null ? null : clientWorkload.client() + " waits for a latch";
    }
}
