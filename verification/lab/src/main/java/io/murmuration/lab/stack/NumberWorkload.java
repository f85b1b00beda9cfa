package io.murmuration.lab.stack;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.limit.PermitBatch;
import io.murmuration.consensus.limit.Take;
import io.murmuration.consensus.number.NumberChange;
import io.murmuration.consensus.number.NumberChange.Operation;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A client between two restarts that changes a counter, and takes ids and permits. */
final class NumberWorkload implements RecipeWorkload {

    static final RateLimit LIMIT = new RateLimit(1_000, Duration.ofSeconds(1), 200);

    private static final String NAME = "shared";
    private static final Operation[] CHANGES = {
        Operation.ADD,
        Operation.ADD,
        Operation.SET,
        Operation.COMPARE_AND_SET,
        Operation.DELETE,
        Operation.TAKE_IDS,
        Operation.TAKE_IDS,
        Operation.SKIP_IDS
    };

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private final PermitBatch<Long> batch = new PermitBatch<>(NAME, LIMIT);
    private int waiting;

    NumberWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("numbers/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload);
    }

    @Override
    public void run() {
        if (!cluster.plan().has(StackPlan.Feature.NUMBERS) || cluster.workIsDone()) {
            return;
        }
        if (session.id() == 0) {
            session.open(300L + random.nextInt(1_200), () -> {});
        } else if (random.nextInt(3) == 0) {
            change();
        } else {
            for (int calls = random.nextInt(20); calls > 0; calls--) {
                acquire(new Take.Ask(1 + random.nextInt(3), random.nextInt(8) == 0 ? 50 * StackPlan.MILLI : 0));
            }
            sendTake();
        }
    }

    private void change() {
        Operation operation = CHANGES[random.nextInt(CHANGES.length)];
        long operand = switch (operation) {
            case TAKE_IDS -> 1 + random.nextInt(10);
            case SKIP_IDS -> random.nextInt(300);
            default -> random.nextInt(5) - 2;
        };
        NumberChange change = new NumberChange(operation, NAME, operand, random.nextInt(5) - 2);
        cluster.oracle().numbers().asks(change);
        send(change.encode(), NumberChange.Result::decode, result -> {}, () -> {});
    }

    private void acquire(Take.Ask ask) {
        PermitBatch.Local local = batch.take(ask, clientWorkload.client().localNanos());
        if (local == PermitBatch.Local.UNKNOWN) {
            waiting++;
            batch.await(ask.permits(), ask);
        } else if (local == PermitBatch.Local.GRANTED) {
            cluster.tally().add(Count.PERMITS_FROM_BATCH);
            cluster.oracle().numbers().used(ask.permits());
        }
    }

    private void sendTake() {
        Take take = batch.next(clientWorkload.client().localNanos());
        if (take != null) {
            cluster.oracle().numbers().asks(take);
            send(
                    take.encode(),
                    Take.Taken::decode,
                    this::taken,
                    () -> waiting -= batch.failed().size());
        }
    }

    private void taken(Take.Taken taken) {
        for (PermitBatch.Decision<Long> each :
                batch.taken(taken, clientWorkload.client().localNanos())) {
            waiting--;
            if (each.granted()) {
                cluster.oracle().numbers().used(each.caller());
            }
        }
        sendTake();
    }

    private <T> void send(byte[] command, Function<byte[], T> decode, Consumer<T> answered, Runnable failed) {
        if (session.id() == 0) {
            failed.run();
            return;
        }
        Consumer<CoordinationException> refused = why -> {
            Invariant.NUMBERS.require(
                    why.reason() == Reason.UNKNOWN_SESSION, () -> clientWorkload.client() + " is refused: " + why);
            failed.run();
        };
        new CoreRequests(clientWorkload.lockRequests(), session.id())
                .send(
                        command,
                        body -> {
                            cluster.oracle().numbers().told(command, body);
                            return decode.apply(body);
                        },
                        answered,
                        refused);
    }

    @Override
    public void lost(long ended) {
        session.lost(ended);
    }

    @Override
    public @Nullable String inProgress() {
        return waiting == 0 ? null : waiting + " calls of " + clientWorkload.client() + " wait for permits";
    }
}
