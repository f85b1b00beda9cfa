package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.bootstrap.Rollbacks;

/**
 * A reminder or a message of one entity, as it was read from the store.
 *
 * @param name the end of its key
 * @param revision of its last change. It takes effect only while it has that
 */
public record Item(Bytes name, long revision, Pending value) {

    /** It is set aside after so many failures. */
    public static final int MAX_FAILURES = 5;

    /** After so many failures, it is tried alone. */
    static final int TRIED_ALONE = MAX_FAILURES - 2;

    static final int ERROR_CHARS = 300;

    private static final long FIRST_PAUSE_MILLIS = 1_000;

    static final long LONGEST_PAUSE_MILLIS = FIRST_PAUSE_MILLIS << (MAX_FAILURES - 2);

    public boolean isReminder() {
        return name.startsWith(EntityKeys.REMINDER);
    }

    boolean keepsAlive() {
        return name.equals(EntityKeys.REMINDER);
    }

    /** Names it for messages. */
    public String describe() {
        String manifest = value.message().manifest();
        return isReminder()
                ? "reminder '" + EntityKeys.part(name, 1, name.size()).utf8() + "'"
                : manifest.isEmpty() ? "a message" : "message " + manifest;
    }

    /** Returns whether its tick has passed before its slot started, and is to be left out. */
    boolean isSkipped(long sinceMillis, Rollbacks rollbacks) {
        Pending.Repetition repetition = value.repetition();
        return repetition != null
                && wasMissed(sinceMillis, 0)
                && !rollbacks.mayComeFrom(value.progress().tickMillis(), repetition.periodMillis(), sinceMillis);
    }

    /** Returns whether the tick before it was left out, which may have ended the former holder. */
    boolean followsSkipped(long sinceMillis) {
        return wasMissed(sinceMillis, 1);
    }

    /** A tick that has failed was not missed. To leave it out would forget its failures. */
    private boolean wasMissed(long sinceMillis, int periodsAgo) {
        Pending.Repetition repetition = value.repetition();
        return repetition != null
                && repetition.missed() == MissedTicks.SKIP
                && value.progress().failures() == 0
                && value.progress().tickMillis() - periodsAgo * repetition.periodMillis() < sinceMillis;
    }

    /** Returns what becomes of it when it has been handled, or skipped, at this time. */
    Step.Settlement handled(long nowMillis) {
        Pending.Repetition repetition = value.repetition();
        if (repetition == null) {
            return new Step.Settlement(name, revision, null, null);
        }
        long tick = value.progress().tickMillis();
        long period = repetition.periodMillis();
        long missed = repetition.missed() == MissedTicks.ALL ? 0 : Math.max(0, nowMillis - tick) / period;
        // A tick that is far ahead stays: this clock may be the wrong one, and would leave a gap
        // whose ticks all count as missed.
        long next = tick - nowMillis > period ? tick : tick + (missed + 1) * period;
        return with(new Pending.Progress(next - nowMillis > period ? nowMillis + period : next, next, 0));
    }

    /**
     * Returns what becomes of it before a delivery that its node may not survive: it counts as
     * failed until something else is known. The store refuses that while it has no room for the
     * effect.
     */
    Step.Settlement tried() {
        Pending.Progress before = value.progress();
        return new Step.Settlement(
                name,
                revision,
                before.with(before.failures() + 1, shortage()),
                null,
                shortage().needsRoom());
    }

    Shortage shortage() {
        return value.progress().shortage();
    }

    Item withFailures(int failures) {
        return with(failures, shortage());
    }

    Item with(int failures, Shortage shortage) {
        return new Item(name, revision, value.with(value.progress().with(failures, shortage), value.error()));
    }

    /** Takes that back. */
    Step.Settlement untried() {
        return with(value.progress());
    }

    private Step.Settlement with(Pending.Progress next) {
        return new Step.Settlement(name, revision, next, null);
    }

    boolean isTriedAlone() {
        return value.progress().failures() >= TRIED_ALONE;
    }

    boolean hasNoTryLeft() {
        return value.progress().failures() >= MAX_FAILURES;
    }

    /** Returns whether one more failure is its last. */
    boolean isLastTry() {
        return value.progress().failures() + 1 >= MAX_FAILURES;
    }

    /** Returns what becomes of it after a failure. A repeated reminder gives up only its tick. */
    Step.Settlement failed(long nowMillis, String why) {
        Pending.Progress before = value.progress();
        if (!isLastTry()) {
            long due = nowMillis + (FIRST_PAUSE_MILLIS << before.failures());
            return with(new Pending.Progress(due, before.tickMillis(), before.failures() + 1));
        }
        return losesOnlyTick()
                ? handled(nowMillis)
                : new Step.Settlement(name, revision, null, why.substring(0, Math.min(why.length(), ERROR_CHARS)));
    }

    /** Returns false for a repeated reminder that has ended its nodes, as each tick would. */
    public boolean losesOnlyTick() {
        return value.repetition() != null && !hasNoTryLeft();
    }
}
