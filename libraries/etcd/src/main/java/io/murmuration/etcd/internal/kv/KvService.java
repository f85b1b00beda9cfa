package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.store.Step;
import io.murmuration.consensus.store.StepResult;
import io.murmuration.etcd.internal.call.Call;
import io.murmuration.etcd.internal.call.Code;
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
import io.murmuration.etcd.internal.proto.RangeResponse;
import io.murmuration.etcd.internal.proto.TxnRequest;
import io.murmuration.etcd.internal.proto.TxnResponse;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The methods of etcd's KV service. What only reads does not go through the log. */
public final class KvService {

    private static final String NAME = "etcdserverpb.KV/";

    /** The nearest replica answers, once it has the {@link FirstRevision}. */
    private static final ReadMode SERIALIZABLE = new ReadMode.AtLeast(1);

    private final Headers headers;
    private final ReadMemory memory;

    public KvService(Headers headers, long heapBytes) {
        this(headers, ReadMemory.of(heapBytes));
    }

    KvService(Headers headers, ReadMemory memory) {
        this.headers = headers;
        this.memory = memory;
    }

    public void addTo(Methods methods) {
        methods.unary(NAME + "Range", "kv/range", RangeRequest.getDefaultInstance(), this::range);
        methods.unary(NAME + "Put", "kv/put", PutRequest.getDefaultInstance(), this::put);
        methods.unary(NAME + "DeleteRange", "kv/deleterange", DeleteRangeRequest.getDefaultInstance(), this::delete);
        methods.unary(NAME + "Txn", "kv/txn", TxnRequest.getDefaultInstance(), this::txn);
        methods.unary(NAME + "Compact", "kv/compaction", CompactionRequest.getDefaultInstance(), this::compact);
    }

    private CompletionStage<RangeResponse> range(Call call, RangeRequest request) {
        return respond(
                read(call, Requests.select(request), request.getSerializable()),
                done -> Responses.range(request, done.results().get(0), headers.of(done.revision())));
    }

    private CompletionStage<PutResponse> put(Call call, PutRequest request) {
        Step.Put put = Requests.put(request);
        Requests.checkSize(request);
        if (put.keepsValue() || put.keepsSession() || put.op().value().size() > Limits.VALUE_BYTES) {
            return respond(
                    kv(call).commitStep(put),
                    done -> Responses.put(done.results().get(0), headers.of(done.revision())));
        }
        // The store has a cheaper command for the usual put.
        return respond(
                kv(call).commit(Txn.of(put.op())),
                done -> Responses.put(done.results().get(0), headers.of(done.revision())));
    }

    private CompletionStage<DeleteRangeResponse> delete(Call call, DeleteRangeRequest request) {
        Step delete = Requests.delete(request);
        Requests.checkSize(request);
        return respond(
                kv(call).commitStep(delete),
                done -> Responses.delete(done.results().get(0), headers.of(done.revision())));
    }

    private CompletionStage<TxnResponse> txn(Call call, TxnRequest request) {
        Step txn = Requests.txn(request);
        Requests.checkSize(request);
        return respond(
                txn.isReadOnly() ? read(call, txn, Requests.isSerializable(request)) : kv(call).commitStep(txn),
                done -> Responses.txn(request, done, headers.of(done.revision())));
    }

    /** A compaction is complete when it is applied, so {@code physical} has nothing to wait for. */
    private CompletionStage<CompactionResponse> compact(Call call, CompactionRequest request) {
        return respond(
                kv(call).compactOnce(request.getRevision()),
                revision -> CompactionResponse.newBuilder()
                        .setHeader(headers.of(revision))
                        .build());
    }

    private CompletionStage<StepResult> read(Call call, Step step, boolean serializable) {
        ReadMode mode = serializable ? SERIALIZABLE : ReadMode.LINEARIZABLE;
        return kv(call).findStep(step, mode).thenCompose(first -> WholeRead.of(call, step, mode, first, memory));
    }

    private static Kv kv(Call call) {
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
                    Code.INVALID_ARGUMENT, "murmuration: " + causeOf(failure).getMessage());
        }
        return reason == Reason.STALE_VERSION ? Requests.keyNotFound() : EtcdException.of(failure);
    }

    /** Returns why the store has refused a request; null for other failures. */
    static @Nullable Reason reasonOf(Throwable failure) {
        return causeOf(failure) instanceof CoordinationException refused ? refused.reason() : null;
    }

    private static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
