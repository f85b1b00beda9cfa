package io.murmuration.consensus.group;

import io.murmuration.consensus.machine.Reserve;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** By how much each reserve grows through requests that are admitted and not applied yet. */
@SuppressWarnings("EnumOrdinal") // indexes arrays that are never stored
final class PendingReserves {

    private static final int KINDS = Reserve.values().length;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Batch(long lastIndex, long[] bytes) {}

    private final ArrayDeque<Batch> logged = new ArrayDeque<>();
    private final long[] sums = new long[KINDS];
    private long total;
    private long @Nullable [] admitted;

    void admit(Reserve reserve, long bytes) {
        if (admitted == null) {
            admitted = new long[KINDS];
        }
        admitted[reserve.ordinal()] += bytes;
        sums[reserve.ordinal()] += bytes;
        total += bytes;
    }

    /** What was admitted since the last call is in the log up to this index, or never will be. */
    void logged(long lastIndex) {
        if (admitted != null) {
            logged.add(new Batch(lastIndex, admitted));
            admitted = null;
        }
    }

    /** The entries up to this index are applied. */
    void applied(long index) {
        while (!logged.isEmpty() && logged.getFirst().lastIndex <= index) {
            long[] bytes = logged.removeFirst().bytes;
            for (int i = 0; i < KINDS; i++) {
                sums[i] -= bytes[i];
                total -= bytes[i];
            }
        }
    }

    long bytes() {
        return total;
    }

    long bytesOf(Reserve reserve) {
        return sums[reserve.ordinal()];
    }
}
