package io.murmuration.lab.raft;

import io.murmuration.consensus.machine.Chunks;
import java.io.ByteArrayOutputStream;
import java.util.SplittableRandom;

/** Converts snapshots between chunks and bytes. */
public final class Contents {

    private static final int MAX_CHUNK = 3_000;

    private Contents() {}

    public static SnapshotContent read(Chunks chunks) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] chunk = chunks.next(); chunk != null; chunk = chunks.next()) {
            all.writeBytes(chunk);
        }
        return new SnapshotContent(all.toByteArray());
    }

    /** Returns the content in chunks of other sizes than it was written in, as a disk may do. */
    public static Chunks cut(SnapshotContent content, SplittableRandom random) {
        int[] at = {0};
        SplittableRandom lengths = random.split();
        return () -> {
            int length = Math.min(1 + lengths.nextInt(MAX_CHUNK), content.length() - at[0]);
            if (length <= 0) {
                return null;
            }
            byte[] chunk = content.part(at[0], length);
            at[0] += length;
            return chunk;
        };
    }
}
