package io.murmuration.consul.internal.session;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails the reads of keys and sessions while this node cannot prove that sessions live. Consul's
 * clients learn of a lost lock only by such a read, and take its silence for good news. The time is
 * shorter than any session lasts, so it serves those without checks too. For the port's thread.
 */
final class HolderReads {

    private static final Logger LOG = LoggerFactory.getLogger(HolderReads.class);
    private static final Bytes KV = Bytes.of("/v1/kv/");
    private static final Bytes SESSION = Bytes.of("/v1/session/");

    /** A new read has this time, as a leader may be back before the next renewal shows it. */
    private static final Duration GRACE = Duration.ofMillis(150);

    private static final Duration LOOK = Duration.ofMillis(50);
    private static final String WHY = "no leader has heard of this node for " + NodeLease.TRUSTED.toSeconds()
            + " s, so the sessions of its clients may end";

    private record Read(long sinceNanos, CompletableFuture<Answer> answer) {}

    private final PortThread thread;
    private final NodeLease lease;
    private final Set<Read> open = new LinkedHashSet<>();
    private boolean refuses;
    private boolean isClosed;

    HolderReads(PortThread thread, NodeLease lease) {
        this.thread = thread;
        this.lease = lease;
    }

    CompletionStage<Answer> answer(Request request, Function<Request, CompletionStage<Answer>> routes) {
        if (!request.method().equals("GET")
                || request.has("stale")
                || !(request.path().startsWith(KV) || request.path().startsWith(SESSION))) {
            return routes.apply(request);
        }
        CompletableFuture<Void> due = new CompletableFuture<>();
        var _ = request.gone().thenRun(() -> due.complete(null));
        Read read = new Read(thread.nowNanos(), new CompletableFuture<>());
        routes.apply(request.until(due)).whenComplete((made, failure) -> {
            if (failure == null) {
                read.answer.complete(made);
            } else {
                read.answer.completeExceptionally(failure);
            }
        });
        open.add(read);
        return read.answer.whenComplete((made, failure) -> {
            open.remove(read);
            due.complete(null);
        });
    }

    /** Looks whenever the trust in the lease may have ended, from now on. */
    void look() {
        if (isClosed) {
            return;
        }
        Duration left = lease.trusted();
        boolean isOver = left.isNegative() || left.isZero();
        thread.after(isOver ? LOOK : left, this::look);
        if (isOver && !refuses) {
            LOG.warn("Consul's port fails reads of keys and sessions: {}", WHY);
        } else if (refuses && !isOver) {
            LOG.info("Consul's port reads keys and sessions again");
        }
        refuses = isOver;
        if (isOver) {
            long now = thread.nowNanos();
            List<Read> late = open.stream()
                    .filter(read -> now - read.sinceNanos >= GRACE.toNanos())
                    .toList();
            late.forEach(read -> read.answer.completeExceptionally(new Refusal(500, "No cluster leader: " + WHY)));
        }
    }

    void close() {
        isClosed = true;
    }
}
