package io.murmuration.etcd.internal.kv;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.EtcdException;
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
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Calls the KV service with requests in protobuf's text format. */
record KvClient(MemoryPort port) {

    static final String ALL = "key: '\\0' range_end: '\\0' ";

    static <M extends Message> M parse(String text, Class<M> type) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    RangeResponse range(String request) {
        return port.call("etcdserverpb.KV/Range", parse(request, RangeRequest.class));
    }

    PutResponse put(String request) {
        return port.call("etcdserverpb.KV/Put", parse(request, PutRequest.class));
    }

    PutResponse put(String key, int valueBytes) {
        return port.call(
                "etcdserverpb.KV/Put",
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[valueBytes]))
                        .setPrevKv(true)
                        .build());
    }

    DeleteRangeResponse delete(String request) {
        return port.call("etcdserverpb.KV/DeleteRange", parse(request, DeleteRangeRequest.class));
    }

    TxnResponse txn(String request) {
        return port.call("etcdserverpb.KV/Txn", parse(request, TxnRequest.class));
    }

    CompactionResponse compact(long revision) {
        return port.call("etcdserverpb.KV/Compact", parse("revision: " + revision, CompactionRequest.class));
    }

    static List<String> keys(RangeResponse response) {
        return response.getKvsList().stream()
                .map(entry -> entry.getKey().toStringUtf8())
                .toList();
    }

    /** Returns code and text of the error. */
    static String error(ThrowingCallable call) {
        EtcdException failure = catchThrowableOfType(EtcdException.class, call);
        return failure == null ? "none" : failure.code() + " " + failure.getMessage();
    }
}
