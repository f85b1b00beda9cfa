package io.murmuration.consensus.znode;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.machine.KeyStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZnodeDraftTest {

    private static final String PARENT = "/" + "x".repeat(5_000);
    private static final String CHILD = PARENT + "/k";

    /** Returns one that has nothing, and does nothing. */
    private static <T> T idle(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, values) -> null));
    }

    @Test
    void aWriteHashesEachLongPathOnce() {
        List<Integer> hashed = new ArrayList<>();
        ZnodeDraft draft = new ZnodeDraft(idle(KeyStore.class), 1, path -> {
            hashed.add(path.length());
            return LongPaths.aliasOf(path);
        });
        ZnodeOp.Create create = new ZnodeOp.Create(CHILD, Bytes.EMPTY, AccessList.OPEN, ZnodeOp.Kind.PERSISTENT, false);
        draft.put(PARENT, Znode.created(1, 0, create, 0), Bytes.EMPTY);
        draft.create(CHILD, Znode.created(1, 0, create, 0), Bytes.EMPTY);
        draft.reserve();
        draft.commit(idle(ZnodeListener.class));

        assertThat(hashed).containsExactly(PARENT.length(), CHILD.length());
    }

    @Test
    void theSizeOfAKeyIsKnownWithoutItsHash() {
        assertThat(LongPaths.asLongAsShortened(CHILD)).hasSameSizeAs(LongPaths.shorten(CHILD));
    }
}
