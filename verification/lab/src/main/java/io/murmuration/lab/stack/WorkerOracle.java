package io.murmuration.lab.stack;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Knows where the worker truly runs and who truly leads. Checks each step of a run at once. No
 * process in the simulation has this knowledge.
 */
final class WorkerOracle {

    private final StackCluster cluster;
    private final Set<WorkerRun> running = new LinkedHashSet<>();
    private boolean hasActedAfterFaults;
    private long lastToken;

    WorkerOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    /** Called when a run of the worker starts. */
    void started(WorkerRun run) {
        cluster.tally().add(Count.WORKER_RUNS);
        cluster.note(run.toString(), "starts");
        Invariant.WORKERS.require(
                run.token() >= lastToken, () -> run + " starts after token " + lastToken + " was used");
        lastToken = run.token();
        for (WorkerRun other : running) {
            Invariant.WORKERS.require(
                    !other.isAwake() && other.token() < run.token(),
                    () -> run + " starts while another one runs: " + other);
        }
        running.add(run);
        acts(run);
    }

    /** Called when a run acts because it considers itself the leader. */
    void acts(WorkerRun run) {
        long holder = cluster.oracle().locks().holder(WorkerWorkload.ELECTION);
        Invariant.WORKERS.require(holder == run.token(), () -> run + " acts while token " + holder + " is leader");
        hasActedAfterFaults |= cluster.isCalm();
    }

    boolean hasActedAfterFaults() {
        return hasActedAfterFaults;
    }

    /** Called when a run, or its process, has ended. */
    void ended(WorkerRun run) {
        if (running.remove(run)) {
            cluster.note(run.toString(), "has ended");
        }
    }
}
