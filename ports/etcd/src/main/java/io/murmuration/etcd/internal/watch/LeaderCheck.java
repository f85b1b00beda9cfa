package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Refuses calls with the metadata {@code hasleader: true}, and ends such streams, when no leader
 * answers. It asks once a second while there are such calls, which also works on a node without a
 * replica.
 */
public final class LeaderCheck {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Three of etcd's election timeouts. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Op.Range NO_KEY = Op.Range.of(Bytes.EMPTY);

    private final Kv own;
    private final Headers headers;
    private final Set<EtcdCall> calls = new LinkedHashSet<>();
    private boolean asking;
    private volatile boolean lost;

    public LeaderCheck(Kv own, Headers headers) {
        this.own = own;
        this.headers = headers;
    }

    /** Returns a gatekeeper that looks after the calls whose metadata asks for that. */
    public Authenticator before(Authenticator next) {
        return (call, request) -> {
            if ("true".equals(call.link().metadata("hasleader"))) {
                guard(call);
            }
            return next.admit(call, request);
        };
    }

    private void guard(EtcdCall call) {
        if (lost) {
            throw EtcdException.noLeader();
        }
        // A write that has begun may still be applied, which "no leader" would deny.
        if (call.method().manyResponses()) {
            calls.add(call);
            call.onClose(() -> calls.remove(call));
        }
        if (!asking) {
            asking = true;
            ask(call.link().executor());
        }
    }

    private void ask(Executor thread) {
        own.within(PATIENCE)
                .find(NO_KEY, ReadMode.LEASE)
                .whenComplete((reading, failure) -> thread.execute(() -> answered(failure, thread)));
    }

    private void answered(@Nullable Throwable failure, Executor thread) {
        lost = failure != null && isLeaderless(failure);
        if (lost) {
            List.copyOf(calls).forEach(call -> call.fail(EtcdException.noLeader()));
            ask(thread);
        } else {
            own.timing().after(INTERVAL, () -> thread.execute(() -> askIfNeeded(thread)));
        }
    }

    private void askIfNeeded(Executor thread) {
        asking = !calls.isEmpty();
        if (asking) {
            ask(thread);
        }
    }

    private static boolean isLeaderless(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refused
                && (refused.reason() == Reason.NO_QUORUM || refused.reason() == Reason.DEADLINE);
    }

    /** Returns the store's revision, as {@link #revision(Kv, Op.Range)}. */
    CompletionStage<Long> revision() {
        return revision(own, NO_KEY);
    }

    /**
     * Reads linearizably and returns the store's revision. Without a leader it asks the nearest
     * replica, as watches also work then.
     */
    CompletionStage<Long> revision(Kv kv, Op.Range range) {
        return kv.within(PATIENCE)
                .find(range, lost ? headers.serializable() : ReadMode.LINEARIZABLE)
                .exceptionallyCompose(failure -> isLeaderless(failure)
                        ? kv.find(range, headers.serializable())
                        : CompletableFuture.failedFuture(failure))
                .thenApply(Reading::revision);
    }
}
