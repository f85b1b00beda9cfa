package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

/**
 * For how long a leader lets commands wait for the backup that its cluster owes. It cannot
 * wait for ever: a store that is too large for its arbiter must take the commands that shrink it.
 * An outage of the arbiter does not count, as the next try may work.
 */
final class FirstBackup {

    private static final int TRIES = 3;
    private static final long SILENT_NANOS = 30 * SECOND;

    private int failures;
    private long progress;
    private long silentNanos;
    private long lookedNanos;

    FirstBackup(long now) {
        lookedNanos = now;
    }

    /** @param newProgress changes while the backup advances */
    void look(long newProgress, boolean arbiterWorks, long now) {
        // A paused process has given its backup no time.
        long passed = arbiterWorks ? Math.min(now - lookedNanos, SECOND) : 0;
        silentNanos = newProgress == progress ? silentNanos + passed : 0;
        progress = newProgress;
        lookedNanos = now;
    }

    void failed(boolean arbiterWorks) {
        failures += arbiterWorks ? 1 : 0;
    }

    boolean isGivenUp() {
        return failures >= TRIES || silentNanos >= SILENT_NANOS;
    }
}
