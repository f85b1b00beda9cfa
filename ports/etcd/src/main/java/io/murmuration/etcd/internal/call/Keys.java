package io.murmuration.etcd.internal.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.etcd.internal.proto.KeyValue;

/** Translates bytes, ranges and entries between etcd's messages and the store. */
public final class Keys {

    private Keys() {}

    public static Bytes bytes(ByteString bytes) {
        return Bytes.wrap(bytes.toByteArray());
    }

    public static ByteString proto(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.toArray());
    }

    /** Returns a range. Without an end it has one key; the end {@code \0} stands for none. */
    public static KeyRange range(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return KeyRange.single(bytes(key));
        }
        return new KeyRange(bytes(key), end.size() == 1 && end.byteAt(0) == 0 ? null : bytes(end));
    }

    public static KeyValue proto(io.murmuration.consensus.api.KeyValue entry) {
        return KeyValue.newBuilder()
                .setKey(proto(entry.key()))
                .setValue(proto(entry.value()))
                .setCreateRevision(entry.createRevision())
                .setModRevision(entry.modRevision())
                .setVersion(entry.version())
                .setLease(entry.session())
                .build();
    }
}
