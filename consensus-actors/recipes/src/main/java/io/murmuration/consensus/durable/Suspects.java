package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.durable.EntityQuery.Caution;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entities must wait in a crash loop. A crash there counts against each trial whose
 * outcome no backup has, at whichever node. So the items in their last tries take turns in one
 * order, and all others wait for them.
 *
 * <p>No snapshot has any of this, and no command depends on it. It only delays deliveries.
 */
final class Suspects {

    /** By then, a backup of a crash loop has the outcome of a retry. */
    private static final long RETRY_NANOS = 60_000_000_000L;

    /** A turn ends so long after a backup has its item as it is: no node may run that entity. */
    private static final long PATIENCE_MILLIS = 30_000;

    /** So many turns fit into the time for which a crash loop lasts. */
    private static final int MOST = 16;

    private record Suspect(Bytes key, long revision, Pending.Progress found) {}

    private final KeyStore keys;

    /** Null until a courier asks. */
    private @Nullable ArrayDeque<Suspect> turns;

    /** The revision of the first of them that a backup has, and since when that is known. */
    private long savedRevision;

    private long savedMillis;

    /** The log time of the last command. */
    private long appliedNanos = Long.MIN_VALUE;

    private long retriedUntilNanos = Long.MIN_VALUE;

    Suspects(KeyStore keys) {
        this.keys = keys;
    }

    /** @param isRetry whether it begins or ends the trial of an item that has failed before */
    void applied(long logNanos, boolean isRetry) {
        appliedNanos = logNanos;
        if (isRetry) {
            retriedUntilNanos = logNanos + RETRY_NANOS;
        }
    }

    Caution cautionFor(EntityQuery.Due due) {
        if (turns == null) {
            turns = find();
        }
        while (!turns.isEmpty() && isOver(turns.element(), due)) {
            turns.remove();
            savedRevision = 0;
        }
        if (!turns.isEmpty()) {
            return turns.element().key().startsWith(due.entity().pending()) ? Caution.TURN : Caution.WAIT;
        }
        return appliedNanos < retriedUntilNanos ? Caution.TRY : Caution.NONE;
    }

    private boolean isOver(Suspect suspect, EntityQuery.Due due) {
        KeyValue entry = keys.get(suspect.key());
        if (entry == null) {
            return true;
        }
        Pending.Progress now = Pending.decode(entry.value()).progress();
        boolean isOnTrial = now.dueMillis() == suspect.found().dueMillis()
                && now.failures() > suspect.found().failures();
        if (entry.modRevision() != suspect.revision() && !isOnTrial) {
            // It has been handled, has failed without a crash, or has to wait.
            return true;
        }
        if (entry.modRevision() != savedRevision && entry.modRevision() <= due.lastingRevision()) {
            savedRevision = entry.modRevision();
            savedMillis = due.nowMillis();
        }
        return entry.modRevision() == savedRevision && Math.abs(due.nowMillis() - savedMillis) >= PATIENCE_MILLIS;
    }

    /** The most failures come first, so the write of a trial leaves the order as it is. */
    private ArrayDeque<Suspect> find() {
        TreeSet<Suspect> found = new TreeSet<>(
                Comparator.comparingInt((Suspect each) -> -each.found().failures())
                        .thenComparing(Suspect::key));
        for (EntityKeys type : EntityKeys.allIn(keys)) {
            keys.scan(KeyRange.prefix(type.pending()), entry -> {
                if (Pending.Progress.failuresOf(entry.value()) >= Item.TRIED_ALONE) {
                    found.add(new Suspect(
                            entry.key(),
                            entry.modRevision(),
                            Pending.decode(entry.value()).progress()));
                }
                if (found.size() > MOST) {
                    found.pollLast();
                }
                return true;
            });
        }
        return new ArrayDeque<>(found);
    }
}
