package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.limit.Take;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.number.NumberChange;
import io.murmuration.consensus.number.NumberChange.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A counter, a generator of ids and a token bucket, by models of their own. */
final class NumberOracle {

    /** The model has no fractions: its bucket counts the time that permits take to come. */
    private static final long PERMIT_NANOS = NumberWorkload.LIMIT.period().toNanos() / NumberWorkload.LIMIT.permits();

    private static final long BURST_NANOS = NumberWorkload.LIMIT.burst() * PERMIT_NANOS;

    private final StackCluster cluster;
    private final Map<Bytes, Record> asked = new HashMap<>();

    /** How often each command was sent, and not applied yet. */
    private final Map<Bytes, Integer> open = new HashMap<>();

    /** Answers that were given and have not reached a client. */
    private final Map<Bytes, List<Bytes>> untold = new HashMap<>();

    private long counter;
    private long lastId;

    /** The log time at which the bucket is full. */
    private long fullNanos;

    /** Permits that the bucket has handed out, and that no caller has used. */
    private long unused;

    NumberOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    void asks(NumberChange change) {
        asks(change, change.encode());
    }

    void asks(Take take) {
        asks(take, take.encode());
    }

    private void asks(Record command, byte[] encoded) {
        asked.put(Bytes.wrap(encoded), command);
        open.merge(Bytes.wrap(encoded), 1, Integer::sum);
    }

    /** Called when the first replica has applied a command, of whatever part. */
    void applied(Applied at, byte[] encoded, byte[] answer, @Nullable Changed made) {
        Bytes bytes = Bytes.wrap(encoded);
        Record command = asked.get(bytes);
        if (command == null) {
            return;
        }
        Invariant.EXACTLY_ONCE.require(open.merge(bytes, -1, Integer::sum) >= 0, () -> command + " is applied again");
        untold.computeIfAbsent(bytes, none -> new ArrayList<>()).add(Bytes.copyOf(answer));
        if (command instanceof Take take) {
            taken(take, Take.Taken.decode(answer), at.logNanos());
        } else if (command instanceof NumberChange change) {
            Result expected = expected(change);
            Result got = Result.decode(answer);
            Invariant.NUMBERS.require(
                    got.equals(expected) && (made != null || got.before() == got.after()),
                    () -> change + " was answered with " + got + ", not " + expected);
            cluster.tally().add(Count.NUMBERS_CHANGED);
        }
    }

    private Result expected(NumberChange change) {
        long counted = counter;
        long handedOut = lastId;
        switch (change.operation()) {
            case ADD -> counter += change.operand();
            case SET -> counter = change.operand();
            case COMPARE_AND_SET -> counter = counter == change.expected() ? change.operand() : counter;
            case DELETE -> counter = 0;
            case TAKE_IDS -> lastId += change.operand();
            case SKIP_IDS -> lastId = Math.max(lastId, change.operand());
            case DELETE_IDS -> lastId = 0;
        }
        return change.operation().name().endsWith("IDS") ? new Result(handedOut, lastId) : new Result(counted, counter);
    }

    private void taken(Take take, Take.Taken taken, long nowNanos) {
        fullNanos = Math.max(fullNanos, nowNanos);
        for (int i = 0; i < take.asks().size(); i++) {
            Take.Ask ask = take.asks().get(i);
            long wait = Math.max(0, fullNanos + ask.permits() * PERMIT_NANOS - BURST_NANOS - nowNanos);
            long told = taken.waitsNanos().get(i);
            // The product rounds up.
            Invariant.RATE_LIMITS.require(
                    told == wait || told == wait + 1, () -> ask + " is to wait " + told + " ns, not " + wait);
            if (told <= ask.patienceNanos()) {
                handOut(ask.permits());
            } else {
                cluster.tally().add(Count.PERMITS_REFUSED);
            }
        }
        long held = Math.max(0, nowNanos + BURST_NANOS - fullNanos);
        Invariant.RATE_LIMITS.require(
                taken.batch() <= Math.min(take.batch(), held / PERMIT_NANOS)
                        && taken.batch() >= Math.min(take.batch(), (held - 1) / PERMIT_NANOS),
                () -> take + " got " + taken + " from a bucket with " + held / PERMIT_NANOS);
        handOut(taken.batch());
    }

    private void handOut(long permits) {
        fullNanos += permits * PERMIT_NANOS;
        unused += permits;
    }

    /** Called when a caller has got permits. */
    void used(long permits) {
        unused -= permits;
        Invariant.RATE_LIMITS.require(unused >= 0, () -> "callers got more permits than the bucket has handed out");
    }

    /** Called when a client was given this answer to its command. */
    void told(byte[] command, byte[] answer) {
        Invariant.NUMBERS.require(
                untold.getOrDefault(Bytes.wrap(command), new ArrayList<>()).remove(Bytes.wrap(answer)),
                () -> "a client got an answer that was never given, or not to it");
    }
}
