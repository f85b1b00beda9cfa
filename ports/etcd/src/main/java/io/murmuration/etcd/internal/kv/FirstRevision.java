package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.etcd.internal.call.Authenticator;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds calls back until the store has a revision, and makes it take the first one. A new etcd is
 * at revision 1, and Kubernetes refuses 0. A cluster whose port gets no calls stays at 0.
 */
public final class FirstRevision {

    /** A new cluster reaches its feature level a moment after it has a leader. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final int TRIES = 20;

    private final Supplier<Kv> kv;
    private volatile boolean reached;
    private @Nullable CompletableFuture<Long> attempt;

    /** @param kv with the rights of the node */
    public FirstRevision(Supplier<Kv> kv) {
        this.kv = kv;
    }

    /** Returns a gatekeeper that waits for the revision, except for calls that ask about nodes. */
    public Authenticator before(Authenticator next) {
        return (call, request) -> {
            if (reached || isAboutNodes(call.method().name())) {
                return next.admit(call, request);
            }
            return reach().thenComposeAsync(
                            revision -> next.admit(call, request), call.link().executor());
        };
    }

    private static boolean isAboutNodes(String method) {
        return method.contains(".Cluster/") || method.contains(".Health/") || method.endsWith("/Status");
    }

    private synchronized CompletionStage<Long> reach() {
        if (attempt == null || attempt.isCompletedExceptionally()) {
            attempt = kv.get()
                    .find(Op.Range.of(Bytes.EMPTY), new ReadMode.AtLeast(0))
                    .thenCompose(now ->
                            now.revision() > 0 ? CompletableFuture.completedFuture(now.revision()) : begin(TRIES))
                    .whenComplete((revision, failure) -> reached = failure == null)
                    .toCompletableFuture();
        }
        return attempt;
    }

    private CompletionStage<Long> begin(int tries) {
        return kv.get().begin().exceptionallyCompose(failure -> {
            if (tries == 1 || KvService.reasonOf(failure) != Reason.UNSUPPORTED) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Integer> later = new CompletableFuture<>();
            kv.get().timing().after(PAUSE, () -> later.complete(tries - 1));
            return later.thenCompose(this::begin);
        });
    }
}
