package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.store.EtcdStep;
import io.murmuration.consensus.store.EtcdStepResult;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.proto.RangeResponse;

/**
 * Sends a range of any size in the order of its keys, with two pages of the store in memory. gRPC
 * wants the size of a message first. So the pages are read twice at one revision: for their sizes,
 * and then as fast as the client reads. For the port's thread.
 */
final class RangeInPieces {

    /** gRPC's limit for a message, and that of Protocol Buffers. */
    private static final long MOST_BYTES = Integer.MAX_VALUE;

    private final EtcdCall call;
    private final EtcdStep.Select select;
    private final ReadMode mode;
    private final Headers headers;
    private EtcdStepResult first;
    private RangeResponse head = RangeResponse.getDefaultInstance();
    private RangeResponse tail = RangeResponse.getDefaultInstance();
    private long wholeBytes;
    private int entries;
    private int restarts;
    private boolean sends;

    RangeInPieces(EtcdCall call, EtcdStep.Select select, ReadMode mode, Headers headers, EtcdStepResult first) {
        this.call = call;
        this.select = select;
        this.mode = mode;
        this.headers = headers;
        this.first = first;
    }

    void start() {
        head = RangeResponse.newBuilder()
                .setHeader(headers.of(first.revision()))
                .build();
        wholeBytes = head.getSerializedSize();
        takeFirst();
    }

    private void takeFirst() {
        entries = 0;
        take(select.op().range(), found(first));
    }

    private static OpResult.Found found(EtcdStepResult result) {
        return (OpResult.Found) result.results().get(0);
    }

    private void take(KeyRange range, OpResult.Found page) {
        RangeResponse.Builder builder = RangeResponse.newBuilder();
        page.entries().forEach(entry -> builder.addKvs(Keys.proto(entry)));
        RangeResponse piece = builder.build();
        entries += page.entries().size();
        if (!sends) {
            wholeBytes += piece.getSerializedSize();
        } else if (piece.getKvsCount() > 0) {
            call.sendPiece(piece, wholeBytes, false);
        }
        if (page.more() && select.wantsMoreThan(entries)) {
            KeyRange rest = WholeRead.rest(range, page.entries(), select.op().descending());
            whenRead(() -> fetch(rest));
        } else if (sends) {
            // The call keeps its turn until the client has read the last page.
            whenRead(() -> {
                call.sendPiece(tail, wholeBytes, true);
                call.end();
            });
        } else {
            send(page.more());
        }
    }

    private void send(boolean more) {
        tail = RangeResponse.newBuilder()
                .setMore(more)
                .setCount(found(first).count())
                .build();
        wholeBytes += tail.getSerializedSize();
        if (wholeBytes > MOST_BYTES) {
            throw new EtcdException(
                    Code.RESOURCE_EXHAUSTED,
                    "murmuration: the response exceeds gRPC's 2 GiB: read it in pages with a limit");
        }
        sends = true;
        call.sendPiece(head, wholeBytes, false);
        takeFirst();
    }

    private void whenRead(Runnable next) {
        if (sends && call.isFull()) {
            call.onDrain(() -> {
                call.onDrain(() -> {});
                next.run();
            });
        } else {
            next.run();
        }
    }

    private void fetch(KeyRange range) {
        Op.Range op = select.op();
        Op.Range page = new Op.Range(
                range,
                op.revision() == 0 ? first.revision() : op.revision(),
                op.limit() > 0 ? op.limit() - entries : 0,
                op.keysOnly(),
                false,
                op.descending());
        Kv kv = call.coordination().kv();
        var _ = kv.findEtcdStep(
                        new EtcdStep.Select(page, EtcdStep.Order.KEY, select.filter()),
                        new ReadMode.AtLeast(first.revision()))
                .whenComplete((answer, failure) -> call.execute(() -> {
                    if (failure == null) {
                        take(range, found(answer));
                    } else if (!sends
                            && KvService.reasonOf(failure) == Reason.COMPACTED
                            && restarts++ < WholeRead.RESTARTS) {
                        call.then(kv.findEtcdStep(select, mode), again -> {
                            first = again;
                            start();
                        });
                    } else {
                        throw WholeRead.errorOf(op, failure);
                    }
                }));
    }
}
