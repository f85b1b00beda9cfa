package io.murmuration.etcd.internal.watch;

import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Stream;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import io.murmuration.etcd.internal.proto.WatchRequest;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one stream. Each first reads the store's revision; these reads overlap, and the
 * requests take effect in the order in which they came.
 */
final class WatchRequests implements Stream<WatchRequest> {

    /** With so many requests, or bytes of them, the stream is not read until some are answered. */
    private static final int MOST_PENDING = 128;

    private static final int MOST_PENDING_BYTES = 64 << 10;

    private record Pending(CompletableFuture<Runnable> effect, int bytes) {}

    private final EtcdCall call;
    private final WatchService service;
    private final WatchStream watches;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>(2);
    private int pendingBytes;
    private @Nullable Runnable cancelTimer;

    WatchRequests(EtcdCall call, WatchService service) {
        this.call = call;
        this.service = service;
        watches = new WatchStream(call, service, this::proceed);
        call.onDrain(() -> {
            proceed();
            watches.drained();
        });
        call.onClose(() -> {
            watches.close();
            if (cancelTimer != null) {
                cancelTimer.run();
            }
        });
    }

    @Override
    public void request(WatchRequest request) {
        int bytes = request.getSerializedSize();
        if (request.hasCreateRequest()) {
            add(create(request), bytes);
        } else if (request.hasCancelRequest()) {
            long id = request.getCancelRequest().getWatchId();
            add(atRevision(revision -> watches.cancel(id, revision)), bytes);
        } else if (request.hasProgressRequest()) {
            add(atRevision(watches::tellProgress), bytes);
        }
    }

    @Override
    public void requestsEnded() {
        // The watches go on: the gateway sends no more than their requests.
    }

    /** The sender is admitted for each watch, since a stream may outlive a token. */
    private CompletionStage<Runnable> create(WatchRequest request) {
        WatchCreateRequest create = request.getCreateRequest();
        if (create.getProgressNotify() && cancelTimer == null) {
            notifyLater();
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(each -> service.gatekeeper.admit(call, each))
                .thenCompose(sender -> WatchStart.read(create, sender, service.leader))
                .<Runnable>thenApply(start -> () -> watches.create(create, start))
                .exceptionallyCompose(failure -> refusal(EtcdException.of(failure)));
    }

    /** A sender without the right loses this watch only. Other failures end the stream. */
    private CompletionStage<Runnable> refusal(EtcdException why) {
        String reason = WatchStream.cancelReason(why);
        return reason == null
                ? CompletableFuture.failedFuture(why)
                : atRevision(revision -> watches.refuse(reason, revision));
    }

    private void notifyLater() {
        cancelTimer = service.node
                .kv()
                .timing()
                .after(service.limits.progressInterval(), () -> call.execute(this::notifyNow));
    }

    private void notifyNow() {
        add(
                atRevision(revision -> {
                    watches.notifyQuiet(revision);
                    notifyLater();
                }),
                0);
    }

    private CompletionStage<Runnable> atRevision(LongConsumer effect) {
        return service.leader.revision().thenApply(revision -> () -> effect.accept(revision));
    }

    private void add(CompletionStage<Runnable> effect, int bytes) {
        pending.add(new Pending(effect.toCompletableFuture(), bytes));
        pendingBytes += bytes;
        call.reading(hasRoom());
        call.then(effect, ready -> proceed());
    }

    private boolean hasRoom() {
        return pending.size() < MOST_PENDING && pendingBytes < MOST_PENDING_BYTES;
    }

    private void proceed() {
        while (!pending.isEmpty() && pending.element().effect().isDone() && watches.takesRequests()) {
            Pending next = pending.remove();
            pendingBytes -= next.bytes();
            next.effect().join().run();
        }
        call.reading(hasRoom());
    }
}
