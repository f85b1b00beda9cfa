package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes messages in Jute, ZooKeeper's format, each with its length before it. */
public final class JuteWriter {

    private static final int STAT_BYTES = 68;

    private final ByteQueue out;

    /** Where the message that is being written begins. */
    private int start;

    public JuteWriter(ByteQueue out) {
        this.out = out;
    }

    /** Begins a message without a header. */
    public JuteWriter begin() {
        start = out.size();
        return i4(0);
    }

    /** Begins an answer. One with an error has no body. */
    JuteWriter begin(int xid, long zxid, @Nullable ZnodeError error) {
        return begin().i4(xid).i8(zxid).i4(error == null ? 0 : error.code());
    }

    /** Returns the bytes of the message so far. */
    int size() {
        return out.size() - start;
    }

    /** Takes back all of the message but so many bytes. */
    void cut(int size) {
        out.cut(start + size);
    }

    public void end() {
        out.setIntAt(start, size() - Integer.BYTES);
    }

    public JuteWriter flag(boolean value) {
        out.room(1).put((byte) (value ? 1 : 0));
        return this;
    }

    public JuteWriter i4(int value) {
        out.room(Integer.BYTES).putInt(value);
        return this;
    }

    public JuteWriter i8(long value) {
        out.room(Long.BYTES).putLong(value);
        return this;
    }

    /** Writes bytes that are in Jute already. */
    JuteWriter raw(Bytes bytes) {
        bytes.writeTo(out.room(bytes.size()));
        return this;
    }

    public JuteWriter buffer(@Nullable Bytes bytes) {
        return bytes == null ? i4(-1) : i4(bytes.size()).raw(bytes);
    }

    public JuteWriter text(String text) {
        return buffer(Bytes.of(text));
    }

    JuteWriter texts(List<String> texts) {
        i4(texts.size());
        texts.forEach(this::text);
        return this;
    }

    JuteWriter stat(Znode znode) {
        out.room(STAT_BYTES)
                .putLong(znode.czxid())
                .putLong(znode.data().mzxid())
                .putLong(znode.ctime())
                .putLong(znode.data().mtime())
                .putInt(znode.data().version())
                .putInt(znode.children().cversion())
                .putInt(znode.aversion())
                .putLong(znode.owner())
                .putInt(znode.dataLength())
                .putInt(znode.children().count())
                .putLong(znode.children().pzxid());
        return this;
    }

    /** Begins the result of a part of a transaction. */
    JuteWriter part(int type) {
        return i4(type).flag(false).i4(0);
    }

    /** Writes the result of a part that was not done; the code is 0 if another has failed later. */
    JuteWriter failedPart(int code) {
        return i4(Types.ERROR).flag(false).i4(code).i4(code);
    }

    JuteWriter endOfParts() {
        return i4(Types.ERROR).flag(true).i4(-1);
    }
}
