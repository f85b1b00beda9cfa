package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.KeyStore;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the containers that the store has deleted in the last ten seconds. Curator looks which
 * parents exist, creates the others as containers, and gives up if one has gone in between.
 * That happens often if containers go after half a second, so such a parent comes back instead.
 *
 * <p>Only a tree below feature level 16 adds any. Older replicas and older logs need that.
 */
final class DeletedContainers {

    private static final long SECOND = 1_000_000_000;
    private static final int KEPT_SECONDS = 10;
    private static final int DUE_AT_ONCE = 2_000;

    private record Due(long nanos, String path) {}

    private final KeyStore keys;
    private final TreeSet<Due> due =
            new TreeSet<>(Comparator.comparingLong(Due::nanos).thenComparing(Due::path));

    DeletedContainers(KeyStore keys) {
        this.keys = keys;
        for (KeyValue entry : keys.all(ZnodeKeys.ALL_DELETED)) {
            due.add(new Due(valueOf(entry).i8(), ZnodeKeys.pathOfDeleted(entry.key())));
        }
    }

    private static Input valueOf(KeyValue entry) {
        return new Input(ByteBuffer.wrap(entry.value().toArray()));
    }

    /** Notes a deletion. It precedes {@link #elapsed} in its revision. */
    void add(String path, AccessList acl, long nowNanos) {
        KeyValue former = keys.get(ZnodeKeys.deleted(path));
        if (former != null) {
            due.remove(new Due(valueOf(former).i8(), path));
        }
        Due next = new Due((nowNanos / SECOND + KEPT_SECONDS + 1) * SECOND, path);
        due.add(next);
        Output value = new Output(Long.BYTES + acl.sizeBytes()).i8(next.nanos);
        acl.write(value);
        keys.put(ZnodeKeys.deleted(path), value.toValue(), 0);
    }

    /** Returns the access list of a container that is remembered; null if none is. */
    @Nullable
    AccessList find(String path) {
        KeyValue entry = keys.get(ZnodeKeys.deleted(path));
        if (entry == null) {
            return null;
        }
        Input value = valueOf(entry);
        value.i8();
        return AccessList.read(value);
    }

    long dueNanos() {
        return due.isEmpty() ? Long.MAX_VALUE : due.first().nanos;
    }

    void elapsed(long nowNanos) {
        for (int count = 0; count < DUE_AT_ONCE && dueNanos() <= nowNanos; count++) {
            Due first = due.first();
            due.remove(first);
            keys.delete(ZnodeKeys.deleted(first.path));
        }
    }
}
