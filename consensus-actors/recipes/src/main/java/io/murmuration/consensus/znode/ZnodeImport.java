package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.KeyStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Applies the steps of an import. The tree has no session from the first step to the last, so no
 * client reads or changes it meanwhile.
 */
final class ZnodeImport {

    /** Keys that one step deletes. */
    private static final int DELETED_AT_ONCE = 10_000;

    /** Stands for the number of an import while znodes of an earlier one are left. */
    private static final long NOBODY = 0;

    private static final List<Bytes> FIXED_KEYS = ZnodePaths.FIXED.stream()
            .flatMap(path -> Stream.of(ZnodeKeys.node(path), ZnodeKeys.data(path)))
            .toList();

    private final KeyStore keys;
    private final Runnable plant;
    private long zxidOffset;

    /** @param plant sets the znodes that a new tree has */
    ZnodeImport(KeyStore keys, Runnable plant) {
        this.keys = keys;
        this.plant = plant;
        KeyValue offset = keys.get(ZnodeKeys.ZXID_OFFSET);
        zxidOffset = offset == null ? 0 : numberOf(offset);
    }

    /** Returns by how much zxids exceed revisions. A restore moves both ahead together. */
    long zxidOffset() {
        return zxidOffset;
    }

    boolean isUnfinished() {
        return keys.get(ZnodeKeys.IMPORT) != null;
    }

    /**
     * Returns whether znodes of an unfinished import are left to be deleted.
     *
     * @throws CoordinationException if the step is refused; then nothing has changed
     */
    boolean apply(long number, ImportStep step) {
        if (step instanceof ImportStep.Check) {
            checkUnused();
            return countZnodes() > 0;
        } else if (step instanceof ImportStep.Begin) {
            checkUnused();
            boolean areLeft = clear();
            keys.put(ZnodeKeys.IMPORT, valueOf(areLeft ? NOBODY : number), 0);
            return areLeft;
        } else if (step instanceof ImportStep.Abort) {
            return abort();
        }
        KeyValue running = keys.get(ZnodeKeys.IMPORT);
        check(
                running != null && numberOf(running) == number,
                "this import is no longer the current one: another has begun, or it was aborted");
        if (step instanceof ImportStep.Put put) {
            put(put.znodes());
        } else {
            zxidOffset = Math.max(zxidOffset, ((ImportStep.Finish) step).zxid() - keys.revision());
            keys.put(ZnodeKeys.ZXID_OFFSET, valueOf(zxidOffset), 0);
            keys.delete(ZnodeKeys.IMPORT);
        }
        return false;
    }

    private void checkUnused() {
        if (isUnfinished()) {
            return;
        }
        check(
                countZnodes() == 0,
                "the tree of this cluster has znodes (" + countZnodes() + "): delete them, or use a new cluster");
        long sessions = keys.count(ZnodeKeys.ALL_SESSIONS);
        check(
                sessions == 0,
                "clients of ZooKeeper have sessions in this cluster (" + sessions
                        + "): stop them, and wait until their sessions have ended");
    }

    /** Returns how many znodes there are beside those of a new tree. */
    private long countZnodes() {
        return Math.max(0, keys.count(ZnodeKeys.ALL_NODES) - ZnodePaths.FIXED.size());
    }

    private boolean abort() {
        check(isUnfinished(), "this cluster has no unfinished import");
        boolean areLeft = clear();
        if (areLeft) {
            keys.put(ZnodeKeys.IMPORT, valueOf(NOBODY), 0);
        } else {
            keys.delete(ZnodeKeys.IMPORT);
        }
        return areLeft;
    }

    /** Deletes some of the znodes, and returns whether more may be left. */
    private boolean clear() {
        List<Bytes> found = new ArrayList<>();
        // Data and paths go first, since only the other keys are counted.
        for (KeyRange range : List.of(ZnodeKeys.ALL_DATA, ZnodeKeys.ALL_PATHS, ZnodeKeys.ALL_NODES)) {
            keys.scan(range, entry -> {
                if (found.size() < DELETED_AT_ONCE && !FIXED_KEYS.contains(entry.key())) {
                    found.add(entry.key());
                }
                return found.size() < DELETED_AT_ONCE;
            });
        }
        found.forEach(keys::delete);
        plant.run();
        return found.size() == DELETED_AT_ONCE;
    }

    private void put(List<ImportStep.Copy> copies) {
        ZnodeDraft draft = new ZnodeDraft(keys, 0);
        for (ImportStep.Copy copy : copies) {
            String path = copy.path();
            Znode before = draft.find(path);
            if (before == null) {
                String above = ZnodePaths.parentOf(path);
                Znode parent = draft.find(above);
                if (parent == null) {
                    throw refused("the import has sent " + path + " before its parent");
                }
                draft.put(above, withCount(parent, parent.children().count() + 1));
            } else if (!ZnodePaths.FIXED.contains(path)) {
                throw refused("the import has sent " + path + " twice");
            }
            draft.put(
                    path,
                    withCount(
                            copy.znode(), before == null ? 0 : before.children().count()),
                    copy.data());
        }
        draft.reserve();
        draft.commit(ZnodeListener.NONE);
    }

    private static Znode withCount(Znode znode, int count) {
        return znode.with(
                new Znode.Children(znode.children().pzxid(), znode.children().created(), count));
    }

    private static Bytes valueOf(long number) {
        return new Output(Long.BYTES).i8(number).toValue();
    }

    private static long numberOf(KeyValue entry) {
        return ByteBuffer.wrap(entry.value().toArray()).getLong();
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw refused(otherwise);
        }
    }

    private static CoordinationException refused(String why) {
        return CoordinationException.refused(Reason.CHANGE_REFUSED, why);
    }
}
