package io.murmuration.etcd.internal.cluster;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import io.murmuration.etcd.internal.proto.SnapshotResponse;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends a backup as fast as the client reads it. The backup keeps former values in memory, so a
 * client that stops reading loses it. For the port's thread.
 */
final class SnapshotSender {

    static final Duration STALL = Duration.ofSeconds(30);

    /** Below what clients accept, also as JSON. */
    private static final int MESSAGE_BYTES = 256 << 10;

    private final ActorSystem<?> system;
    private final EtcdCall call;
    private final ResponseHeader header;
    private final Chunks parts;
    private ByteString unsent = ByteString.EMPTY;
    private boolean making;
    private boolean made;
    private @Nullable Cancellable stall;

    SnapshotSender(ActorSystem<?> system, EtcdCall call, ResponseHeader header, Chunks parts) {
        this.system = system;
        this.call = call;
        this.header = header;
        this.parts = parts;
    }

    void start() {
        call.onDrain(this::proceed);
        call.onClose(this::callOff);
        proceed();
    }

    /** Keeps bytes back, so that only the last message says that none remain. */
    private void proceed() {
        callOff();
        while (!call.isFull() && (made ? !unsent.isEmpty() : unsent.size() > MESSAGE_BYTES)) {
            ByteString blob = unsent.substring(0, Math.min(MESSAGE_BYTES, unsent.size()));
            unsent = unsent.substring(blob.size());
            call.send(SnapshotResponse.newBuilder()
                    .setHeader(header)
                    .setRemainingBytes(unsent.size())
                    .setBlob(blob)
                    .build());
        }
        if (made && unsent.isEmpty()) {
            call.end();
        } else if (call.isFull()) {
            stall = system.scheduler().scheduleOnce(STALL, () -> call.execute(this::giveUp), OwnDispatcher.of(system));
        } else if (!making) {
            making = true;
            // The state machine of an application may block while it makes a part.
            Executor blocking = system.dispatchers().lookup(Aside.WORK);
            call.then(CompletableFuture.supplyAsync(() -> Optional.ofNullable(parts.next()), blocking), this::take);
        }
    }

    private void take(Optional<byte[]> part) {
        making = false;
        made = part.isEmpty();
        part.ifPresent(bytes -> unsent = unsent.concat(UnsafeByteOperations.unsafeWrap(bytes)));
        proceed();
    }

    private void giveUp() {
        call.fail(new EtcdException(
                Code.DEADLINE_EXCEEDED, "murmuration: the client has not read for " + STALL.toSeconds() + " s"));
    }

    private void callOff() {
        if (stall != null) {
            stall.cancel();
            stall = null;
        }
    }
}
