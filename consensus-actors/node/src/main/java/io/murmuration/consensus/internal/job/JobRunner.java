package io.murmuration.consensus.internal.job;

import io.murmuration.consensus.JobRun;
import io.murmuration.consensus.JobTask;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.internal.election.LeaderSteps;
import io.murmuration.consensus.job.JobCycle;
import io.murmuration.consensus.job.JobState;
import io.murmuration.consensus.job.TickPlan;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the ticks of a job while this node leads the job's election. Does the steps of its {@link
 * JobCycle}, and contains no rules. It has no thread while it waits for a tick.
 */
public final class JobRunner implements LeaderSteps {

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

    /** A last tick that is so far ahead was not caused by clocks that differ a little. */
    private static final Duration AHEAD = Duration.ofMinutes(1);

    private final JobStore store;
    private final JobCycle.Scheduled job;
    private final JobTask task;
    private final RunningCode code;
    private final Clock clock;

    private @Nullable Leadership led;
    private Instant since = JobState.NEVER;
    private Instant warnedOf = JobState.NEVER;

    /** Null if the store has to be read. */
    private @Nullable JobCycle cycle;

    /** Revision of the state that was stored or read last. */
    private long revision;

    /** @param code notes that a tick runs, and says whether this node stops */
    public JobRunner(JobStore store, JobCycle.Scheduled job, JobTask task, RunningCode code) {
        this.store = store;
        this.job = job;
        this.task = task;
        this.code = code;
        clock = Clock.systemUTC();
    }

    @Override
    public Optional<Duration> next(Leadership leadership) throws Exception {
        if (leadership != led) {
            led = leadership;
            since = clock.instant();
            warnedOf = JobState.NEVER;
            cycle = null;
        }
        // The thread is interrupted when the candidate leaves the election.
        RunningCode.Run run = code.beginUnlessStopping(() -> {});
        if (run == null) {
            return Optional.empty();
        }
        try (run) {
            return runTicks(leadership);
        } catch (Throwable failed) {
            cycle = null;
            throw failed;
        }
    }

    /** Runs what is due. Returns the time until the next tick; empty if the turn is over. */
    private Optional<Duration> runTicks(Leadership leadership) throws Exception {
        JobCycle current = cycle;
        while ((current != null && current.isRunning()) || (leadership.isValid() && !code.isStopping())) {
            if (current == null) {
                current = read();
                cycle = current;
            }
            JobCycle.Step step = current.next(clock.instant());
            switch (step) {
                case JobCycle.Step.Await wait -> {
                    return Optional.of(wait.time().plusMillis(1));
                }
                case JobCycle.Step.Save save -> revision = save(save, current, leadership);
                case JobCycle.Step.Run run -> run(run.tick(), current, leadership);
                default -> current = null;
            }
        }
        return Optional.empty();
    }

    private JobCycle read() throws InterruptedException {
        JobStore.Stored stored = get(store.read());
        JobState state = stored.state();
        if (state != null && !state.finished().equals(warnedOf)) {
            warnedOf = state.finished();
            warnIfAhead(state, since);
        }
        revision = stored.revision();
        return new JobCycle(job, state, stored.history(), since, clock.instant());
    }

    private void run(TickPlan.Next tick, JobCycle current, Leadership leadership) throws Exception {
        try {
            task.run(new JobRun(store.job(), tick.tick(), tick.isRepeated(), tick.missed(), leadership));
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (Throwable failed) {
            if (leadership.isValid() && !code.isStopping()) {
                note(failed, current, leadership);
            }
            throw failed;
        }
    }

    /** Stores that a tick has failed. The failure stays the one that the caller sees. */
    private void note(Throwable failed, JobCycle current, Leadership leadership) throws InterruptedException {
        try {
            save(current.failed(failed), current, leadership);
        } catch (RuntimeException notStored) {
            failed.addSuppressed(notStored);
        }
    }

    private long save(JobCycle.Step.Save save, JobCycle current, Leadership leadership) throws InterruptedException {
        try {
            return get(store.save(save, leadership.guard(), revision));
        } catch (CoordinationException refused) {
            if (save.history() == null || !JobStore.isOfEarlierRelease(refused)) {
                throw refused;
            }
            current.keepNoHistory(clock.instant());
            return save.state() == null
                    ? revision
                    : save(new JobCycle.Step.Save(save.state(), null), current, leadership);
        }
    }

    private void warnIfAhead(JobState state, Instant since) {
        if (state.finished().isAfter(clock.instant().plus(AHEAD))) {
            LOG.warn(
                    "job waits, its last tick is later than the clock of this node: job={} last={} next={}",
                    store.job(),
                    state.finished(),
                    job.plan().next(state, since, clock.instant()).tick());
        }
    }

    private static <T> T get(CompletionStage<T> stage) throws InterruptedException {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw GroupClient.reasonOf(new CompletionException(failed.getCause()));
        }
    }
}
