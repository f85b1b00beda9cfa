package io.murmuration.etcd.internal.lock;

import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.proto.LeaderResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call that is told of each leader of an election, and of each value that it proclaims. It takes
 * one change at a time from the store, so a client that does not read costs no memory. For the
 * port's thread.
 */
final class Observer {

    private final EtcdCall call;
    private final KeyQueue queue;
    private final Headers headers;
    private @Nullable WatchHandle watch;
    private @Nullable KeyValue told;

    Observer(EtcdCall call, KeyQueue queue, Headers headers) {
        this.call = call;
        this.queue = queue;
        this.headers = headers;
    }

    void start() {
        call.onClose(() -> {
            if (watch != null) {
                watch.close();
            }
        });
        read();
    }

    private void read() {
        call.then(queue.first(), first -> {
            KeyValue leader = first.entry();
            if (leader == null) {
                next(new WatchSpec(queue.range(), Bytes.EMPTY, first.revision() + 1, false, true, false, true));
            } else {
                tell(leader, first.revision());
            }
        });
    }

    private void tell(KeyValue leader, long revision) {
        if (!leader.equals(told)) {
            told = leader;
            call.send(LeaderResponse.newBuilder()
                    .setHeader(headers.of(revision))
                    .setKv(Keys.proto(leader))
                    .build());
        }
        WatchSpec change =
                WatchSpec.of(KeyRange.single(leader.key())).from(revision + 1).firstOnly();
        if (call.isFull()) {
            call.onDrain(() -> next(change));
        } else if (!call.isClosed()) {
            next(change);
        }
    }

    private void next(WatchSpec spec) {
        call.onDrain(() -> {});
        CompletableFuture<WatchEvent> next = new CompletableFuture<>();
        watch = queue.kv.watch(spec, event -> {
            if (!(event instanceof WatchEvent.Progress)) {
                next.complete(event);
            }
        });
        call.then(next, event -> {
            if (event instanceof WatchEvent.Ended ended) {
                call.fail(new EtcdException(Code.UNAVAILABLE, "murmuration: " + ended.why()));
            } else if (event instanceof WatchEvent.Changed changed
                    && !changed.changes().get(0).isDelete()) {
                tell(changed.changes().get(0).entry(), changed.revision());
            } else {
                read();
            }
        });
    }
}
