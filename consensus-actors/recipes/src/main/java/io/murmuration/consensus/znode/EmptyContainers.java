package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.KeyStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Deletes containers that have had no child for a minute of log time. ZooKeeper looks once a
 * minute, and programs rely on that without knowing it. A container that is left empty by this
 * waits a minute of its own.
 *
 * <p>A container gets a key when its last child goes. That has a whole second, so a busy lock
 * writes it once in a second, and one entry of the log serves many containers.
 *
 * <p>Below {@link FeatureLevel#TREE_LIMITS} it must do what older replicas do. A container then
 * goes after half a second, and may come back: see {@link DeletedContainers}.
 */
final class EmptyContainers {

    private static final long SECOND = 1_000_000_000;
    private static final long WAITING_NANOS = 60 * SECOND;
    private static final long TENTH = SECOND / 10;
    private static final long FORMER_WAITING_NANOS = 5 * TENTH;

    /** Containers that one entry of the log looks at. */
    private static final int DUE_AT_ONCE = 2_000;

    /**
     * @param shortened the path as keys have it
     * @param pzxid of the container when its key was written
     */
    private record Due(long nanos, String shortened, long pzxid) {

        static Due of(KeyValue entry) {
            Input in = new Input(ByteBuffer.wrap(entry.value().toArray()));
            return new Due(in.i8(), ZnodeKeys.shortenedOfEmpty(entry.key()), in.i8());
        }
    }

    final DeletedContainers deleted;
    private final KeyStore keys;
    private final TreeSet<Due> due =
            new TreeSet<>(Comparator.comparingLong(Due::nanos).thenComparing(Due::shortened));

    EmptyContainers(KeyStore keys) {
        this.keys = keys;
        deleted = new DeletedContainers(keys);
        keys.all(ZnodeKeys.ALL_EMPTY).forEach(entry -> due.add(Due.of(entry)));
    }

    long dueNanos() {
        return Math.min(nextLookNanos(), deleted.dueNanos());
    }

    private long nextLookNanos() {
        return due.isEmpty() ? Long.MAX_VALUE : due.first().nanos;
    }

    /** Notes the containers that a draft leaves empty. */
    void note(ZnodeDraft draft, Applied at) {
        if (at.level() < FeatureLevel.TREE_LIMITS) {
            noteFormerly(draft, at.logNanos() + FORMER_WAITING_NANOS);
            return;
        }
        long nanos = roundUp(at.logNanos() + WAITING_NANOS, SECOND);
        draft.leftEmpty().forEach((path, container) -> {
            String shortened = LongPaths.shorten(path);
            KeyValue entry = keys.get(ZnodeKeys.empty(shortened));
            Due former = entry == null ? null : Due.of(entry);
            if (former == null) {
                lookAt(nanos, shortened, container);
            } else if (former.nanos != nanos && container.children().pzxid() == draft.zxid()) {
                due.remove(former);
                lookAt(nanos, shortened, container);
            }
        });
    }

    private static long roundUp(long nanos, long unit) {
        return (nanos / unit + 1) * unit;
    }

    private void lookAt(long nanos, String shortened, Znode container) {
        Due next = new Due(nanos, shortened, container.children().pzxid());
        due.add(next);
        keys.put(
                ZnodeKeys.empty(shortened),
                new Output(2 * Long.BYTES).i8(next.nanos).i8(next.pzxid).toValue(),
                0);
    }

    /** Deletes the containers that are due in a draft, and notes those that it leaves empty. */
    void elapsed(ZnodeDraft draft, Applied at) {
        List<Due> looked = new ArrayList<>();
        while (looked.size() < DUE_AT_ONCE && nextLookNanos() <= at.logNanos()) {
            looked.add(due.first());
            due.remove(due.first());
        }
        if (at.level() < FeatureLevel.TREE_LIMITS) {
            deleteFormerly(looked, draft, at.logNanos());
        } else {
            delete(looked, draft, at);
        }
        deleted.elapsed(at.logNanos());
    }

    private void delete(List<Due> looked, ZnodeDraft draft, Applied at) {
        for (Due each : looked) {
            String path = ZnodeKeys.expand(each.shortened, keys);
            Znode znode = path == null ? null : draft.find(path);
            // One whose last child has gone in this draft waits anew.
            if (path != null
                    && znode != null
                    && znode.isLeftEmpty()
                    && znode.children().pzxid() != draft.zxid()) {
                draft.delete(path);
            }
        }
        note(draft, at);
        for (Due each : looked) {
            KeyValue entry = keys.get(ZnodeKeys.empty(each.shortened));
            if (entry != null && Due.of(entry).equals(each)) {
                keys.delete(entry.key());
            }
        }
    }

    /** No path is long at the levels of this method and the next. */
    private void noteFormerly(ZnodeDraft draft, long afterNanos) {
        draft.leftEmpty().forEach((path, container) -> {
            if (keys.get(ZnodeKeys.empty(path)) == null) {
                lookAt(roundUp(afterNanos, TENTH), path, container);
            }
        });
    }

    private void deleteFormerly(List<Due> looked, ZnodeDraft draft, long nowNanos) {
        for (Due each : looked) {
            Znode znode = draft.find(each.shortened);
            if (znode != null && znode.isLeftEmpty() && znode.children().pzxid() == each.pzxid) {
                draft.delete(each.shortened);
                if (znode.dataLength() == 0) {
                    deleted.add(each.shortened, znode.acl(), nowNanos);
                }
            }
        }
        for (Due each : looked) {
            Znode znode = draft.find(each.shortened);
            if (znode != null && znode.isLeftEmpty()) {
                lookAt(roundUp(nowNanos + FORMER_WAITING_NANOS, TENTH), each.shortened, znode);
            } else {
                keys.delete(ZnodeKeys.empty(each.shortened));
            }
        }
        noteFormerly(draft, nowNanos);
    }
}
