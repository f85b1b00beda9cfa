package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.ZnodeError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one message in Jute, ZooKeeper's format. Each method throws {@link ZnodeError#MARSHALLING}
 * if the bytes end too early.
 */
public final class JuteReader {

    private final ByteBuffer bytes;

    public JuteReader(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    boolean hasMore() {
        return bytes.hasRemaining();
    }

    boolean flag() {
        return take(1).get() != 0;
    }

    public int i4() {
        return take(Integer.BYTES).getInt();
    }

    public long i8() {
        return take(Long.BYTES).getLong();
    }

    public @Nullable Bytes buffer() {
        int length = i4();
        if (length == -1) {
            return null;
        }
        take(length);
        byte[] copy = new byte[length];
        bytes.get(copy);
        return Bytes.wrap(copy);
    }

    /** Reads a string that must not be null. */
    public String text() {
        Bytes utf8 = buffer();
        if (utf8 == null) {
            throw ZnodeError.MARSHALLING.exception();
        }
        return utf8.utf8();
    }

    /** Reads a string; null counts as empty. */
    public String textOrEmpty() {
        Bytes utf8 = buffer();
        return utf8 == null ? "" : utf8.utf8();
    }

    public List<String> texts() {
        List<String> all = new ArrayList<>();
        for (int left = i4(); left > 0; left--) {
            all.add(text());
        }
        return all;
    }

    /** Reads the header of a part of a transaction, and returns its type; null at the end. */
    @Nullable
    Integer part() {
        int type = i4();
        boolean isEnd = flag();
        i4();
        return isEnd ? null : type;
    }

    private ByteBuffer take(int length) {
        if (length < 0 || bytes.remaining() < length) {
            throw ZnodeError.MARSHALLING.exception();
        }
        return bytes;
    }
}
