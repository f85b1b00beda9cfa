package io.murmuration.lab.faults;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.lab.faults.FaultReport.Outage;
import io.murmuration.testkit.history.RevisionOrder;
import io.murmuration.testkit.history.Verdict;
import io.murmuration.testkit.history.WatchRecording;
import io.murmuration.testkit.history.WatchValidator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Checks the histories of clients and the state of replicas at the end of a run. */
final class HistoryChecker {

    /** Errors that clients may get while nodes fail. */
    private static final Set<Reason> EXPECTED = EnumSet.of(
            Reason.UNKNOWN_SESSION,
            Reason.OVERLOADED,
            Reason.NO_QUORUM,
            Reason.DEADLINE,
            Reason.TOO_STALE,
            Reason.NOT_LEADER,
            Reason.UNAVAILABLE);

    private static final int MAX_VIOLATIONS = 20;

    private final List<String> violations = new ArrayList<>();

    List<String> violations() {
        return violations;
    }

    void add(String violation) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(violation);
        }
    }

    /**
     * Checks the history of the clients, the events of watches up to the newest revision, and
     * locks.
     */
    void histories(Recorder recorder, Watchers watchers, List<LockChecker.Account> contest, long newest) {
        Recorder.Story story = recorder.story(watchers.tags(), watchers.ended(), watchers.given());
        Verdict verdict = RevisionOrder.check(story.history(), story.unheard());
        if (!(verdict instanceof Verdict.Linearizable)) {
            add("the history is not strictly serializable: " + verdict);
            return;
        }
        List<WatchEvent.Changed> committed = RevisionOrder.changes(story.history(), story.unheard());
        WatchValidator validator = WatchValidator.of(committed);
        for (WatchRecording recording : watchers.recordings()) {
            validator.checkComplete(recording, newest).ifPresent(breach -> add(breach.toString()));
        }
        LockChecker.check(contest, committed, watchers.queuesHeardNanos()).forEach(this::add);
    }

    /** Finds unexpected errors. */
    void errors(Recorder recorder) {
        for (Recorder.Failure failure : recorder.failures()) {
            if (!EXPECTED.contains(failure.what().reason())) {
                add("operation " + failure.id() + " failed with "
                        + failure.what().reason() + ": " + failure.what().getMessage());
            }
        }
    }

    /** Finds errors with a known outcome, and those without a kill at the same time. */
    void errorsWhenRolling(Recorder recorder, List<FaultInjector.Committed> kills, FaultTimeline timeline) {
        for (Recorder.Failure failure : recorder.failures()) {
            long from = timeline.millis(failure.invokedNanos());
            long to = timeline.millis(failure.atNanos());
            boolean explained =
                    kills.stream().anyMatch(kill -> from <= kill.fromMillis() + 1_000 && to >= kill.fromMillis());
            boolean unknown = failure.what().outcome() == Outcome.UNKNOWN;
            if (!explained || !unknown) {
                add("operation " + failure.id() + ", " + from + " to " + to + " ms, failed: "
                        + failure.what().outcome() + " " + failure.what().reason() + " "
                        + failure.what().getMessage());
            }
        }
    }

    /** Finds replicas that have logged a divergence. */
    void logs(Voters voters) throws IOException {
        for (int node = 0; node < voters.size(); node++) {
            for (String line : voters.process(node).logged("keep its directory for analysis")) {
                add(voters.name(node) + " logged: " + line);
            }
        }
    }

    /** Returns the gaps between acknowledged writes with the faults that they overlap. */
    static List<Outage> outages(List<Recorder.Gap> gaps, List<FaultInjector.Committed> faults, FaultTimeline timeline) {
        List<Outage> outages = new ArrayList<>();
        for (Recorder.Gap gap : gaps) {
            long from = timeline.millis(gap.fromNanos());
            long to = timeline.millis(gap.toNanos());
            // If several faults overlap it, the one with the closest start is the likeliest cause.
            outages.add(faults.stream()
                    .filter(fault -> fault.fromMillis() <= to && from <= fault.toMillis() + 2_000)
                    .min(Comparator.comparingLong(fault -> Math.abs(fault.fromMillis() - from)))
                    .map(fault ->
                            new Outage(from, to, fault.what(), Math.max(0, to - Math.max(from, fault.toMillis()))))
                    .orElse(new Outage(from, to, "none", 0)));
        }
        outages.sort(Comparator.comparingLong(Outage::millis).reversed());
        return outages;
    }
}
