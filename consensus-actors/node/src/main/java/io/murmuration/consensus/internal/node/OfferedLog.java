package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a log from the node that {@linkplain Parking offers} it.
 *
 * <pre>
 *   request   CopyState for the group: the replica of the log, and a part from 1
 *   answer    empty while the log is read, and then   8 term   8 index   8 bytes of all   part
 *             for part 0, which shows that the node still offers it: 8 bytes of all, if known
 * </pre>
 */
final class OfferedLog {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);
    private static final int HEAD_BYTES = 3 * Long.BYTES;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration ANSWER = Duration.ofSeconds(15);

    /** The node goes on reading then, and is asked again later. */
    private static final int MOST_PAUSES = 50;

    /** The line from one node, which the copies of its logs share. */
    static final class Line {

        /** A spool is a list, and equals another one with the same parts. */
        final Set<Spool> copies = Collections.newSetFromMap(new IdentityHashMap<>());

        private final String endpoint;
        private final PartTurns turns;
        private final AtomicLong silences = new AtomicLong();

        Line(String endpoint, LongSupplier nanos) {
            this.endpoint = endpoint;
            turns = new PartTurns(nanos);
        }

        /** If the node does not answer one question, those that wait behind it fail too. */
        private CompletionStage<Void> ask(
                long bytesLeft, Supplier<CompletionStage<byte[]>> question, Consumer<byte[]> then, Executor actor) {
            long before = silences.get();
            return turns.send(bytesLeft, () -> {
                if (silences.get() != before) {
                    throw new IllegalStateException("the node at " + endpoint + " does not answer");
                }
                return question.get()
                        .whenComplete((answer, failure) -> {
                            if (failure != null && !isRefusal(GroupClient.causeOf(failure))) {
                                silences.incrementAndGet();
                            }
                        })
                        .thenAcceptAsync(then, actor);
            });
        }

        private static boolean isRefusal(Throwable cause) {
            return cause instanceof CoordinationException refused && refused.reason() == Reason.CHANGE_REFUSED;
        }
    }

    private final GroupClient group;
    private final Line line;
    private final Parking.Log log;
    private final Executor actor;
    private final BooleanSupplier isNeeded;
    private final CompletableFuture<Spool> copied = new CompletableFuture<>();

    /** 0 before the first part. A replica that has run may have the same end, and other parts. */
    private long bytes;

    private long announced;
    private int pauses;
    private LongSupplier heapBytes = () -> 0;

    /** @param isNeeded is asked in the actor */
    OfferedLog(GroupClient group, Line line, Parking.Log log, Executor actor, BooleanSupplier isNeeded) {
        this.group = group.within(ANSWER);
        this.line = line;
        this.log = log;
        this.actor = actor;
        this.isNeeded = isNeeded;
    }

    /** Returns the answer with one part of a log. */
    static byte[] answer(State state, long number) {
        byte[] part = state.parts().get(Math.toIntExact(number - 1));
        return ByteBuffer.allocate(HEAD_BYTES + part.length)
                .putLong(state.log().term())
                .putLong(state.log().index())
                .putLong(state.parts().bytes())
                .put(part)
                .array();
    }

    /**
     * Adds all parts, and completes in the actor.
     *
     * @param first the answer for part 0. A log of unknown size comes last
     * @param heapBytes what all copies of this node hold in the heap
     */
    CompletionStage<Spool> copyTo(Spool parts, byte[] first, LongSupplier heapBytes) {
        announced =
                first.length == Long.BYTES ? Math.max(1, ByteBuffer.wrap(first).getLong()) : Long.MAX_VALUE;
        this.heapBytes = heapBytes;
        watch();
        if (!copied.isDone()) {
            askForNext(parts);
        }
        return copied;
    }

    /** A node that stops has no time to wait for an answer. */
    private void watch() {
        if (!isNeeded.getAsBoolean()) {
            copied.completeExceptionally(new IllegalStateException("this node no longer waits for the log"));
        } else if (!copied.isDone()) {
            group.timing().after(PAUSE, () -> actor.execute(this::watch));
        }
    }

    private void askForNext(Spool parts) {
        int next = parts.size() + 1;
        line.ask(
                        bytes == 0 ? announced : bytes - parts.bytes(),
                        () -> copied.isDone()
                                ? CompletableFuture.completedStage(new byte[0])
                                : group.body(
                                        (core, deadline, now) -> core.askAt(
                                                line.endpoint,
                                                id -> new Request.CopyState(id, log.replica(), next),
                                                deadline,
                                                now),
                                        done -> done.body()),
                        answer -> take(answer, parts),
                        actor)
                .exceptionallyAsync(
                        failure -> {
                            copied.completeExceptionally(failure);
                            return null;
                        },
                        actor);
    }

    private void take(byte[] answer, Spool parts) {
        if (copied.isDone()) {
            return;
        } else if (answer.length == 0 && ++pauses > MOST_PAUSES) {
            throw new IllegalStateException("the node at " + line.endpoint + " still reads it from its disk");
        } else if (answer.length == 0) {
            group.timing().after(PAUSE, () -> askForNext(parts));
            return;
        }
        ByteBuffer head = ByteBuffer.wrap(answer);
        boolean isOffered = head.getLong() == log.term() && head.getLong() == log.index();
        long all = head.getLong();
        if (!isOffered || (bytes != 0 && bytes != all)) {
            throw new IllegalStateException("the log has changed since it was offered");
        }
        if (bytes == 0) {
            LOG.info("copying an offered log: from={} bytes={}", line.endpoint, all);
        }
        bytes = all;
        parts.add(Arrays.copyOfRange(answer, HEAD_BYTES, answer.length));
        if (heapBytes.getAsLong() > Runtime.getRuntime().maxMemory() / 4) {
            throw new IllegalStateException(
                    "neither the disk of this node nor its heap has room for the log's " + bytes + " bytes");
        } else if (parts.bytes() < bytes) {
            askForNext(parts);
        } else {
            copied.complete(parts);
        }
    }
}
