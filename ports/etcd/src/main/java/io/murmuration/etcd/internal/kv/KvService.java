package io.murmuration.etcd.internal.kv;

import com.google.protobuf.Message;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.store.EtcdStep;
import io.murmuration.consensus.store.EtcdStepResult;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.CompactionRequest;
import io.murmuration.etcd.internal.proto.CompactionResponse;
import io.murmuration.etcd.internal.proto.DeleteRangeRequest;
import io.murmuration.etcd.internal.proto.DeleteRangeResponse;
import io.murmuration.etcd.internal.proto.PutRequest;
import io.murmuration.etcd.internal.proto.PutResponse;
import io.murmuration.etcd.internal.proto.RangeRequest;
import io.murmuration.etcd.internal.proto.TxnRequest;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The methods of etcd's KV service. What only reads does not go through the log. */
public final class KvService {

    private static final String NAME = "etcdserverpb.KV/";

    /** Heap that the program and the usual requests need. */
    private static final long SPARED_BYTES = 48L << 20;

    private static final long LEAST_BYTES = 4L << 20;

    /** What a range that is sent in pieces holds: two pages of the store, and their copies. */
    private static final long PIECES_BYTES = 12L << 20;

    private static final int MOST_IN_PIECES = 8;

    /** Reads of more than one key that the store works on at a time. Each page may have 3 MiB. */
    private static final int MOST_FIRST_PAGES = 16;

    /** While the port is crowded, a larger response needs a turn. */
    private static final int SMALL_BYTES = 16 << 10;

    private static final Duration LOOK_FOR_ROOM = Duration.ofMillis(100);

    private final Headers headers;
    private final Kv own;

    /** For a read that is whole in memory. It is copied three times on its way out. */
    private final long mostBytes;

    private final LargeReadQueue inPieces;
    private final LargeReadQueue inMemory;

    /** Apart, since reads that wait for a leader must not hold up those that need none. */
    private final LargeReadQueue linearizablePages;

    private final LargeReadQueue serializablePages;

    /** @param own for its timers */
    public KvService(Headers headers, Kv own, long heapBytes) {
        this.headers = headers;
        this.own = own;
        mostBytes = Math.max(LEAST_BYTES, (heapBytes - SPARED_BYTES) / 8);
        inPieces = new LargeReadQueue((int) Math.max(1, Math.min(MOST_IN_PIECES, mostBytes / PIECES_BYTES)), own);
        inMemory = new LargeReadQueue(1, own);
        int pages = (int) Math.max(2, Math.min(MOST_FIRST_PAGES, mostBytes / Limits.ANSWER_BYTES));
        linearizablePages = new LargeReadQueue(pages, own);
        serializablePages = new LargeReadQueue(pages, own);
    }

    public void addTo(Methods methods) {
        methods.single(NAME + "Range", "kv/range", RangeRequest.getDefaultInstance(), this::range);
        methods.unary(NAME + "Put", "kv/put", PutRequest.getDefaultInstance(), this::put);
        methods.unary(NAME + "DeleteRange", "kv/deleterange", DeleteRangeRequest.getDefaultInstance(), this::delete);
        methods.single(NAME + "Txn", "kv/txn", TxnRequest.getDefaultInstance(), this::txn);
        methods.unary(NAME + "Compact", "kv/compaction", CompactionRequest.getDefaultInstance(), this::compact);
    }

    private void range(EtcdCall call, RangeRequest request) {
        EtcdStep.Select select = Requests.select(request);
        ReadMode mode = modeOf(request.getSerializable());
        Function<EtcdStepResult, Message> response =
                done -> Responses.range(request, done.results().get(0), headers.of(done.revision()));
        if (select.order() == EtcdStep.Order.KEY && !Requests.isSortedLate(request)) {
            read(
                    new Read(call, select, mode, response),
                    inPieces,
                    first -> new RangeInPieces(call, select, mode, headers, first).start());
        } else {
            readWhole(new Read(call, select, mode, response));
        }
    }

    private CompletionStage<PutResponse> put(EtcdCall call, PutRequest request) {
        EtcdStep.Put put = Requests.put(request);
        Requests.checkSize(request);
        if (put.keepsValue() || put.keepsSession() || put.op().value().size() > Limits.VALUE_BYTES) {
            return respond(
                    call.writer().commitEtcdStep(put),
                    done -> Responses.put(done.results().get(0), headers.of(done.revision())));
        }
        // The store has a cheaper command for the usual put.
        return respond(
                call.writer().commit(Txn.of(put.op())),
                done -> Responses.put(done.results().get(0), headers.of(done.revision())));
    }

    private CompletionStage<DeleteRangeResponse> delete(EtcdCall call, DeleteRangeRequest request) {
        EtcdStep delete = Requests.delete(request);
        Requests.checkSize(request);
        return respond(
                call.writer().commitEtcdStep(delete),
                done -> Responses.delete(done.results().get(0), headers.of(done.revision())));
    }

    private void txn(EtcdCall call, TxnRequest request) {
        EtcdStep txn = Requests.txn(request);
        Requests.checkSize(request);
        Function<EtcdStepResult, Message> response = done -> Responses.txn(request, done, headers.of(done.revision()));
        if (txn.isReadOnly()) {
            readWhole(new Read(call, txn, modeOf(Requests.isSerializable(request)), response));
        } else {
            call.answer(respond(call.writer().commitEtcdStep(txn), response));
        }
    }

    /** A compaction is complete when it is applied, so {@code physical} has nothing to wait for. */
    private CompletionStage<CompactionResponse> compact(EtcdCall call, CompactionRequest request) {
        return respond(
                kv(call).compactOnce(request.getRevision()),
                revision -> CompactionResponse.newBuilder()
                        .setHeader(headers.of(revision))
                        .build());
    }

    private ReadMode modeOf(boolean serializable) {
        return serializable ? headers.serializable() : ReadMode.LINEARIZABLE;
    }

    private record Read(EtcdCall call, EtcdStep step, ReadMode mode, Function<EtcdStepResult, Message> response) {

        void begin(Consumer<EtcdStepResult> withFirstPage) {
            call.then(respond(kv(call).findEtcdStep(step, mode), first -> first), withFirstPage);
        }
    }

    /**
     * @param large goes on with a first page that is not the whole result, when it has a turn
     */
    private void read(Read read, LargeReadQueue turns, Consumer<EtcdStepResult> large) {
        EtcdCall call = read.call();
        Consumer<EtcdStepResult> inTurn = first -> {
            if (WholeRead.isCut(read.step(), first)) {
                large.accept(first);
            } else {
                call.send(read.response().apply(first));
                call.onDrain(call::end);
                endWhenThereIsRoom(call);
            }
        };
        readFirstPage(read, first -> {
            Message whole =
                    WholeRead.isCut(read.step(), first) ? null : read.response().apply(first);
            if (whole != null
                    && (whole.getSerializedSize() <= SMALL_BYTES || !call.link().isCrowdedByReaders())) {
                call.send(whole);
                call.end();
            } else if (turns.tryTake(call)) {
                inTurn.accept(first);
            } else {
                turns.await(call, () -> read.begin(inTurn)); // A call that waits keeps no page.
            }
        });
    }

    /** A call whose response is unread keeps its turn only while the port is crowded. */
    private void endWhenThereIsRoom(EtcdCall call) {
        if (call.isFull() && call.link().isCrowdedByReaders()) {
            own.timing().after(LOOK_FOR_ROOM, () -> call.execute(() -> endWhenThereIsRoom(call)));
        } else {
            call.end();
        }
    }

    /** Many pages at once would fill the heap, and delay all other requests of the node. */
    private void readFirstPage(Read read, Consumer<EtcdStepResult> next) {
        if (read.step() instanceof EtcdStep.Select select && select.op().range().isSingle()) {
            read.begin(next);
            return;
        }
        LargeReadQueue pages = read.mode().equals(ReadMode.LINEARIZABLE) ? linearizablePages : serializablePages;
        Runnable begin = () -> read.begin(first -> {
            pages.leave(read.call());
            next.accept(first);
        });
        if (pages.tryTake(read.call())) {
            begin.run();
        } else {
            pages.await(read.call(), begin);
        }
    }

    private void readWhole(Read read) {
        EtcdCall call = read.call();
        read(
                read,
                inMemory,
                first -> call.then(WholeRead.of(call, read.step(), read.mode(), first, mostBytes), whole -> {
                    call.send(read.response().apply(whole));
                    // The call keeps its turn until the client has read the response.
                    call.onDrain(call::end);
                    if (!call.isFull()) {
                        call.end();
                    }
                }));
    }

    private static Kv kv(EtcdCall call) {
        return call.coordination().kv();
    }

    private static <T, R> CompletionStage<R> respond(CompletionStage<T> result, Function<T, R> response) {
        return result.handle((done, failure) -> {
            if (failure != null) {
                throw errorOf(failure);
            }
            return response.apply(done);
        });
    }

    /**
     * The size of the request is checked before: what the store finds too large, etcd would take.
     */
    private static EtcdException errorOf(Throwable failure) {
        Reason reason = reasonOf(failure);
        if (reason == Reason.TOO_LARGE) {
            return new EtcdException(
                    Code.INVALID_ARGUMENT,
                    "murmuration: " + GroupClient.causeOf(failure).getMessage());
        }
        return reason == Reason.STALE_VERSION ? Requests.keyNotFound() : EtcdException.of(failure);
    }

    /** Returns why the store has refused a request; null for other failures. */
    static @Nullable Reason reasonOf(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refused ? refused.reason() : null;
    }
}
