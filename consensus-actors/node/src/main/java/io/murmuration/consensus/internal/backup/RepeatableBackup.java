package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.machine.Chunks;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A backup whose writing can begin again, although the state of a group can be read only once. It
 * keeps what was read, but the JVM may take that back: the first try must not lack heap for it.
 * Tries may run at the same time.
 */
public final class RepeatableBackup {

    private final Backup.Head head;
    private final List<Kept> groups;
    private int tries;

    public RepeatableBackup(Backup once) {
        head = once.head();
        groups = once.positions().stream()
                .map(each -> new Kept(Objects.requireNonNull(once.group(each.name()))))
                .toList();
    }

    /** Returns it for one try. That throws {@link IllegalStateException} if parts were taken. */
    public Backup fromStart() {
        // Each try gets a file of its own, since one that fails late deletes its file.
        Instant taken = head.taken().plusMillis(tries++);
        return new Backup(
                new Backup.Head(head.clusterId(), head.node(), taken, head.current(), head.missing()),
                groups.stream().map(Kept::fromStart).toList());
    }

    private static final class Kept {
        private final FrozenGroup group;
        private final SoftReference<List<byte[]>> parts = new SoftReference<>(new ArrayList<>());
        private int read;
        private boolean hasEnded;

        /** A content that has thrown may go on without that part. */
        private boolean hasFailed;

        Kept(FrozenGroup group) {
            this.group = group;
        }

        FrozenGroup fromStart() {
            int[] position = {0};
            Chunks content = () -> part(position[0]++);
            return new FrozenGroup(group.group(), group.index(), group.term(), group.version(), content);
        }

        private synchronized byte @Nullable [] part(int position) {
            if (position < read) {
                List<byte[]> kept = parts.get();
                if (kept == null) {
                    throw new IllegalStateException("the heap has no room to write the backup again");
                }
                return kept.get(position);
            }
            if (hasFailed) {
                throw new IllegalStateException("the state of group " + group.group() + " could not be read");
            }
            hasFailed = true;
            byte[] part = hasEnded ? null : group.content().next();
            hasFailed = false;
            hasEnded = part == null;
            if (part != null) {
                read++;
                List<byte[]> kept = parts.get();
                if (kept != null) {
                    kept.add(part);
                }
            }
            return part;
        }
    }
}
