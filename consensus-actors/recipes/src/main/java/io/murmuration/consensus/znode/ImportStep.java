package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.machine.Growth;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One command of the import of a tree. Its response says whether znodes of an unfinished import are
 * left, which {@link Begin} and {@link Abort} delete some thousands at a time.
 */
public sealed interface ImportStep {

    /** Changes nothing, and is refused if {@link Begin} would be. */
    record Check() implements ImportStep {}

    /** Shuts clients and earlier imports out. It is repeated until no znodes are left. */
    record Begin() implements ImportStep {}

    /** Adds znodes, each after its parent. */
    record Put(List<Copy> znodes) implements ImportStep {}

    /** Lets clients in. All later zxids are above {@code zxid}. */
    record Finish(long zxid) implements ImportStep {}

    /** Lets clients into an empty tree. It is repeated until no znodes are left. */
    record Abort() implements ImportStep {}

    /**
     * A znode of the source. It becomes a plain one, and the tree counts its children itself.
     *
     * @param path in this tree
     */
    record Copy(String path, Znode znode, @Nullable Bytes data) {

        /** Returns what the quota of the store counts for it, which is more than a command has. */
        public long sizeBytes() {
            long ofPath = ZnodePaths.isLong(path)
                    ? Growth.ofKey(
                            ZnodeKeys.path(path, LongPaths::aliasOf).size(),
                            Bytes.of(path).size(),
                            false)
                    : 0;
            return 2 * Growth.OVERHEAD_BYTES
                    + ofPath
                    + ZnodeKeys.node(path).size()
                    + ZnodeKeys.data(path).size()
                    + znode.encode().size()
                    + znode.dataLength();
        }
    }
}
