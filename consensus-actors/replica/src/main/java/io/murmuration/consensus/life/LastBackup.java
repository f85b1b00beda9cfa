package io.murmuration.consensus.life;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the last backup of a node, through a failover of its arbiter. A try that fails is
 * repeated. One that falls silent gets another beside it, as its server may be gone or only slow.
 * The first that succeeds counts. The time for tries begins anew whenever one gets further than all
 * before it, so a large backup has as much time for a late failover as for an early one.
 */
final class LastBackup {

    static final Duration PAUSE = Duration.ofMillis(500);

    /** A try is silent after so many pauses without progress. */
    private static final int SILENT = 16;

    /** Buffers on the way may hide the progress of so many MiB. Each gets a second. */
    private static final int BUFFERED_MIB = 5;

    private final NodeProcess process;
    private final LocalReplicas.Frozen frozen;
    private final boolean isFinal;
    private final long patienceNanos;
    private final LongConsumer progress;

    private Consumer<@Nullable StoredBackup> then = none -> {};
    private long untilNanos;

    /** The progress before the latest try, and the most that one try has made. */
    private long movedBefore;

    private long furthest;
    private int tries;
    private int open;
    private boolean isDone;

    /** @param untilNanos after which no further try begins, unless one has made progress */
    LastBackup(
            NodeProcess process, LocalReplicas.Frozen frozen, boolean isFinal, long untilNanos, LongConsumer progress) {
        this.process = process;
        this.frozen = frozen;
        this.isFinal = isFinal;
        this.untilNanos = untilNanos;
        this.patienceNanos = untilNanos - process.nowNanos();
        this.progress = progress;
    }

    /** Passes the backup on, or null if all tries have failed. */
    void store(Consumer<@Nullable StoredBackup> then) {
        this.then = then;
        begin();
    }

    private void begin() {
        int number = ++tries;
        open++;
        movedBefore = frozen.moved();
        look(number, movedBefore, 0);
        frozen.save(isFinal, progress, stored -> ended(number, stored));
    }

    private void look(int number, long seen, int silent) {
        process.after(PAUSE, () -> {
            if (isDone || number != tries) {
                return;
            }
            long moved = frozen.moved();
            if (moved - movedBefore > furthest) {
                furthest = moved - movedBefore;
                untilNanos = process.nowNanos() + patienceNanos;
            }
            if (silent < SILENT + 2 * Math.min(BUFFERED_MIB, moved >> 20)) {
                look(number, moved, moved == seen ? silent + 1 : 0);
            } else if (frozen.mayOverlap() && hasTime()) {
                begin();
            }
        });
    }

    private void ended(int number, @Nullable StoredBackup stored) {
        boolean isEarly = untilNanos - process.nowNanos() > patienceNanos / 2;
        boolean repeats = stored == null ? frozen.mayRepeat(isEarly) : stored.isAstray();
        if (repeats && number == tries && hasTime()) {
            tries++;
            process.after(PAUSE, () -> {
                open--;
                if (!isDone) {
                    begin();
                }
            });
        } else if (!isDone && (stored != null || --open == 0)) {
            isDone = true;
            then.accept(stored);
        }
    }

    private boolean hasTime() {
        return process.nowNanos() + PAUSE.toNanos() - untilNanos < 0;
    }
}
