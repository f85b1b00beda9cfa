package io.murmuration.testkit.history;

import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchEvent.Changed;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the guarantees of {@link WatchPromise}: compares what watchers received with all that was
 * committed.
 *
 * <pre>{@code
 * WatchValidator validator = WatchValidator.of(committed);
 * Optional<WatchBreach> breach = validator.checkComplete(recording, newestRevision);
 * }</pre>
 *
 * <p>Immutable. The time of a check is proportional to the number of committed revisions.
 */
public final class WatchValidator {

    private final TreeMap<Long, Changed> committed = new TreeMap<>();

    private WatchValidator(List<Changed> revisions) {
        for (Changed revision : revisions) {
            if (committed.put(revision.revision(), revision) != null) {
                throw new IllegalArgumentException("revision " + revision.revision()
                        + " occurs twice: pass each revision once, with all its changes");
            }
        }
    }

    /**
     * Returns a validator for the watches of one store.
     *
     * @param committed every revision, with all its changes in order, each with its previous value
     */
    public static WatchValidator of(List<Changed> committed) {
        return new WatchValidator(committed);
    }

    /**
     * Returns the first violation in a recording, if there is one. Further events may still follow.
     */
    public Optional<WatchBreach> check(WatchRecording recording) {
        return check(recording, 0);
    }

    /**
     * The same for a recording that is complete up to a revision: a missing change is a violation
     * too, unless the watch has ended.
     */
    public Optional<WatchBreach> checkComplete(WatchRecording recording, long newest) {
        return check(recording, newest);
    }

    private Optional<WatchBreach> check(WatchRecording recording, long newest) {
        WatchJudge judge = new WatchJudge(recording, committed);
        try {
            for (WatchRecording.Step step : recording.steps()) {
                if (step instanceof WatchRecording.Step.Told told) {
                    received(judge, told.event());
                } else if (step instanceof WatchRecording.Step.Reopened reopened) {
                    judge.reopened(reopened.from());
                }
                judge.step();
            }
            judge.complete(newest);
            return Optional.empty();
        } catch (WatchJudge.ViolationFound violation) {
            return Optional.of(violation.breach());
        }
    }

    private static void received(WatchJudge judge, WatchEvent event) {
        judge.beforeEvent(event);
        switch (event) {
            case Changed changed -> judge.changed(changed);
            case WatchEvent.Progress progress -> judge.progress(progress.revision());
            case WatchEvent.Compacted compacted -> judge.compacted(compacted.oldest());
            default -> judge.ended();
        }
    }
}
