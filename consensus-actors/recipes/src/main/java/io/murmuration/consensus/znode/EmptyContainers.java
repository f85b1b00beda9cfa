package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.KeyStore;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Deletes containers that have had no child for half a second of log time, and soon after them the
 * containers that this leaves empty. A container gets a key when its last child goes, and keeps it
 * until it is looked at, so a busy lock writes two in a second.
 */
final class EmptyContainers {

    /** Times are whole tenths of a second, so that one entry of the log serves many containers. */
    private static final long TENTH_NANOS = 100_000_000;

    private static final long WAITING_NANOS = 5 * TENTH_NANOS;

    /** Containers that one entry of the log looks at. */
    private static final int DUE_AT_ONCE = 2_000;

    /** @param pzxid of the container when its last child went */
    private record Due(long nanos, String path, long pzxid) {}

    final DeletedContainers deleted;
    private final KeyStore keys;
    private final TreeSet<Due> due =
            new TreeSet<>(Comparator.comparingLong(Due::nanos).thenComparing(Due::path));

    EmptyContainers(KeyStore keys) {
        this.keys = keys;
        deleted = new DeletedContainers(keys);
        for (KeyValue entry : keys.all(ZnodeKeys.ALL_EMPTY)) {
            Input in = new Input(ByteBuffer.wrap(entry.value().toArray()));
            due.add(new Due(in.i8(), ZnodeKeys.pathOfEmpty(entry.key()), in.i8()));
        }
    }

    long dueNanos() {
        return Math.min(nextLookNanos(), deleted.dueNanos());
    }

    private long nextLookNanos() {
        return due.isEmpty() ? Long.MAX_VALUE : due.first().nanos;
    }

    /** Notes the containers that a draft leaves empty. */
    void note(ZnodeDraft draft, long nowNanos) {
        lookAfter(nowNanos + WAITING_NANOS, draft);
    }

    private void lookAfter(long nanos, ZnodeDraft draft) {
        draft.leftEmpty().forEach((path, container) -> {
            if (keys.get(ZnodeKeys.empty(path)) == null) {
                lookAfter(nanos, path, container);
            }
        });
    }

    private void lookAfter(long nanos, String path, Znode container) {
        Due next = new Due(
                (nanos / TENTH_NANOS + 1) * TENTH_NANOS,
                path,
                container.children().pzxid());
        due.add(next);
        keys.put(
                ZnodeKeys.empty(path),
                new Output(2 * Long.BYTES).i8(next.nanos).i8(next.pzxid).toValue(),
                0);
    }

    /** Deletes the containers that are due in a draft, and notes those that it leaves empty. */
    void elapsed(ZnodeDraft draft, long nowNanos) {
        Set<String> looked = new LinkedHashSet<>();
        while (looked.size() < DUE_AT_ONCE && nextLookNanos() <= nowNanos) {
            Due first = due.first();
            due.remove(first);
            looked.add(first.path);
            Znode znode = draft.find(first.path);
            if (znode != null && znode.isLeftEmpty() && znode.children().pzxid() == first.pzxid) {
                draft.delete(first.path);
                if (znode.dataLength() == 0) {
                    deleted.add(first.path, znode.acl(), nowNanos);
                }
            }
        }
        for (String path : looked) {
            Znode znode = draft.find(path);
            if (znode != null && znode.isLeftEmpty()) {
                lookAfter(nowNanos + WAITING_NANOS, path, znode);
            } else {
                keys.delete(ZnodeKeys.empty(path));
            }
        }
        lookAfter(nowNanos, draft);
        deleted.elapsed(nowNanos);
    }
}
