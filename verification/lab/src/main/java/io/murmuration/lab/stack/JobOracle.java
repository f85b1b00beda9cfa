package io.murmuration.lab.stack;

import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.job.JobCycle;
import io.murmuration.consensus.job.JobState;
import io.murmuration.consensus.job.TickPlan;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The ticks of a job that truly began and finished. */
final class JobOracle implements RecipeOracle {

    static final String JOB = "report";

    private final StackCluster cluster;

    /** How often each tick was begun. */
    private final Map<Instant, Integer> begun = new TreeMap<>();

    /** When a leader has scheduled the job so for the first time, by schedule. */
    private final Map<String, Instant> known = new TreeMap<>();

    private JobState state = JobState.NEW;
    private boolean finishedInCalm;

    JobOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void applied(byte[] command, byte[] answer, @Nullable Changed made) {
        if (made != null) {
            for (Change change : made.changes()) {
                if (!change.isDelete() && change.entry().key().equals(JobState.key(JOB))) {
                    moved(JobState.of(change.entry().value()));
                }
            }
        }
    }

    private void moved(JobState next) {
        JobState before = state;
        state = next;
        if (next.isCutOff()) {
            Invariant.JOBS.require(
                    next.finished().equals(before.finished()) && next.started().isAfter(before.finished()),
                    () -> "a tick began that had finished: " + next + " after " + before);
            Invariant.JOBS.require(
                    !before.isCutOff() || next.started().equals(before.started()),
                    () -> "a tick that was cut off was left out: " + next + " after " + before);
            begun.merge(next.started(), 1, Integer::sum);
        } else {
            Invariant.JOBS.require(
                    before.isCutOff() && next.finished().equals(before.started()),
                    () -> "a tick finished that had not begun: " + next + " after " + before);
            cluster.tally().add(Count.TICKS_FINISHED);
            finishedInCalm |= cluster.isCalm();
        }
    }

    /** Called when a node begins to lead the job. */
    void knows(JobCycle.Scheduled job) {
        known.merge(job.schedule(), job.scheduled(), (one, other) -> one.isBefore(other) ? one : other);
    }

    /** Called when a node that may act runs a tick. */
    void runs(TickPlan.Next tick, JobCycle.Scheduled job) {
        String node = job.node();
        Instant since = known.getOrDefault(job.schedule(), Instant.MAX);
        Invariant.JOBS.require(
                tick.isRepeated() || tick.tick().isAfter(since),
                () -> node + " runs " + tick + ", but " + job.schedule() + " is known since " + since);
        Invariant.JOBS.require(
                state.isCutOff()
                        && state.started().equals(tick.tick())
                        && state.node().equals(node),
                () -> node + " runs " + tick + ", but the job has " + state);
        boolean repeated = begun.getOrDefault(tick.tick(), 0) > 1;
        Invariant.JOBS.require(
                tick.isRepeated() == repeated,
                () -> node + " runs " + tick + ", which began " + begun.get(tick.tick()));
        cluster.tally().add(repeated ? Count.TICKS_REPEATED : Count.TICKS_RUN);
    }

    @Override
    public @Nullable String remaining() {
        boolean runs =
                cluster.plan().has(StackPlan.Feature.JOBS) && cluster.plan().has(StackPlan.Feature.WORKERS);
        return runs && !finishedInCalm ? "no tick of the job has finished since the end of the faults" : null;
    }
}
