package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.job.JobCycle;
import io.murmuration.consensus.job.JobCycle.Step;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.job.JobState;
import io.murmuration.consensus.job.TickPlan;
import io.murmuration.consensus.job.Ticks;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Instant;
import java.util.SplittableRandom;

/**
 * The scheduled job that the singleton worker runs while it leads. The product's {@link JobCycle}
 * decides, from the worker's start until it ends. During the run, one client after the other gets a
 * new schedule, as in a rolling deployment.
 */
final class JobWorkload {

    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final String OLD_SCHEDULE = "PT0.6S";
    private static final String NEW_SCHEDULE = "PT0.15S";
    private static final int DEPLOYMENT_MILLIS = 3_000;
    private static final long LONGEST_WAIT_MILLIS = 200;

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final WorkerRun run;
    private final CoreRequests requests;
    private final Compare guard;
    private final SplittableRandom random;
    private final JobCycle.Scheduled job;

    /** That of the state it knows. */
    private long revision;

    private JobWorkload(StackCluster cluster, ClientWorkload clientWorkload, WorkerRun run, long session) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        this.run = run;
        requests = new CoreRequests(clientWorkload.lockRequests(), session);
        guard = Compare.leads(WorkerWorkload.ELECTION, run.token());
        random = cluster.simulation().random("jobs/" + run.token());
        job = scheduled();
        cluster.oracle().jobs().knows(job);
    }

    private JobCycle.Scheduled scheduled() {
        MissedTicks[] policies = MissedTicks.values();
        MissedTicks missed = policies[(int) Math.floorMod(cluster.plan().seed(), (long) policies.length)];
        String node = clientWorkload.clientName();
        int deployed = cluster.simulation().random("deployment/" + node).nextInt(DEPLOYMENT_MILLIS);
        Instant start = Instant.ofEpochMilli(START_MILLIS + skewMillis());
        boolean isNew = !now().isBefore(start.plusMillis(deployed));
        String schedule = isNew ? NEW_SCHEDULE : OLD_SCHEDULE;
        TickPlan plan = new TickPlan(Ticks.of(schedule), missed, true);
        return new JobCycle.Scheduled(plan, schedule, node, isNew ? start.plusMillis(deployed) : start);
    }

    /** Runs the job as long as the worker runs. */
    static void begin(StackCluster cluster, ClientWorkload clientWorkload, WorkerRun run, long session) {
        if (cluster.plan().has(StackPlan.Feature.JOBS)) {
            new JobWorkload(cluster, clientWorkload, run, session).read();
        }
    }

    /** The clocks of clients differ by up to 100 ms. */
    private long skewMillis() {
        return Math.floorMod(clientWorkload.client().name().hashCode() * 31L, 100L);
    }

    private Instant now() {
        return Instant.ofEpochMilli(START_MILLIS + skewMillis() + cluster.nowNanos() / StackPlan.MILLI);
    }

    private void read() {
        Instant since = now();
        requests.read(KeyRange.single(JobState.key(JobOracle.JOB)), states -> {
            JobState state = null;
            revision = 0;
            for (KeyValue entry : states.entries()) {
                state = JobState.of(entry.value());
                revision = entry.modRevision();
            }
            JobState last = state;
            requests.read(KeyRange.single(JobHistory.key(JobOracle.JOB)), histories -> {
                JobHistory history = null;
                for (KeyValue entry : histories.entries()) {
                    history = JobHistory.of(entry.value());
                }
                next(new JobCycle(job, last, history, since, now()));
            });
        });
    }

    private void next(JobCycle cycle) {
        if (run.hasEnded() || !(cycle.isRunning() || run.mayAct())) {
            return;
        }
        Step step = cycle.next(now());
        if (step instanceof Step.Await wait) {
            long millis = 1 + Math.min(LONGEST_WAIT_MILLIS, wait.time().toMillis());
            requests.later(millis * StackPlan.MILLI, () -> next(cycle));
        } else if (step instanceof Step.Save save) {
            save(save, cycle, () -> next(cycle));
        } else if (step instanceof Step.Run tick && run.mayAct()) {
            cluster.oracle().jobs().runs(tick.tick(), job);
            boolean fails = random.nextInt(8) == 0;
            Runnable end = fails
                    ? () -> save(cycle.failed(new IllegalStateException("disk full")), cycle, this::read)
                    : () -> next(cycle);
            requests.later(random.nextInt(100) * StackPlan.MILLI, end);
        } else if (step instanceof Step.ReadAgain) {
            read();
        }
    }

    private void save(Step.Save save, JobCycle cycle, Runnable saved) {
        Txn txn = save.txn(JobOracle.JOB, guard, revision);
        requests.send(
                save.history() == null ? StoreCodec.encodeRecipe(txn) : StoreCodec.encodeJob(txn),
                StoreCodec::decodeTxnResult,
                result -> {
                    if (result.succeeded()) {
                        revision = save.state() == null ? revision : result.revision();
                        saved.run();
                    } else if (run.mayAct() && !run.hasEnded()) {
                        read();
                    }
                },
                refused -> {
                    if (refused.reason() == Reason.UNSUPPORTED) {
                        // The group is not at the feature level of histories yet.
                        cycle.keepNoHistory(now());
                        if (save.state() == null) {
                            saved.run();
                        } else {
                            save(new Step.Save(save.state(), null), cycle, saved);
                        }
                    }
                });
    }
}
