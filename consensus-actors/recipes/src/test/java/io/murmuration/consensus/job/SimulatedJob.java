package io.murmuration.consensus.job;

import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.job.JobCycle.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A job in virtual time: what the store has of it, and the ticks that its leaders have run. */
final class SimulatedJob {

    final List<TickPlan.Next> runs = new ArrayList<>();

    @Nullable
    JobState state;

    @Nullable
    JobHistory history;

    /** What the task throws; null if it succeeds. */
    @Nullable
    RuntimeException failure;

    static JobCycle.Scheduled scheduled(String schedule, MissedTicks missed, Instant when) {
        return new JobCycle.Scheduled(new TickPlan(Ticks.of(schedule), missed, true), schedule, "n1", when);
    }

    /** Returns the ticks that ran, and forgets them. */
    List<Instant> ticks() {
        List<Instant> ticks = runs.stream().map(TickPlan.Next::tick).toList();
        runs.clear();
        return ticks;
    }

    /** Lets a node lead the job for some time. Runs take no time. */
    void lead(JobCycle.Scheduled job, Instant from, Instant until) {
        lead(job, from, from, until);
    }

    /** Lets a node lead the job whose clock was set after it had begun to, at {@code since}. */
    void lead(JobCycle.Scheduled job, Instant since, Instant from, Instant until) {
        Instant now = from;
        JobCycle cycle = new JobCycle(job, state, history, since, now);
        while (now.isBefore(until)) {
            Step step = cycle.next(now);
            switch (step) {
                case Step.Await wait -> now = now.plus(wait.time());
                case Step.Save save -> store(save);
                case Step.Run run -> {
                    runs.add(run.tick());
                    if (failure != null) {
                        store(cycle.failed(failure));
                        return;
                    }
                }
                default -> cycle = new JobCycle(job, state, history, since, now);
            }
        }
    }

    private void store(Step.Save save) {
        state = save.state() == null ? state : JobState.of(save.state().encode());
        history =
                save.history() == null ? history : JobHistory.of(save.history().encode());
    }

    /** Resets the job. */
    void reset() {
        state = null;
        history = null;
    }
}
