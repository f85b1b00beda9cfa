package io.murmuration.lab.stack;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Knows where the worker truly runs and who truly leads. Checks each step of a run at once. No
 * process in the simulation has this knowledge.
 */
final class WorkerOracle {

    private static final int MAX_FORWARDS = 400;

    private final StackCluster cluster;
    private final Set<WorkerRun> running = new LinkedHashSet<>();
    private final Set<Long> processed = new TreeSet<>();
    private final Map<Long, Integer> forwards = new TreeMap<>();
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
    }

    /** Called when a run gets a message. */
    void takes(WorkerRun run, WorkerMessage workerMessage) {
        acts(run);
        cluster.tally().add(Count.LETTERS_TAKEN);
        Invariant.WORKERS.require(
                run.leftNanos() > 0, () -> workerMessage + " reached " + run + " " + -run.leftNanos() + " ns too late");
        Invariant.WORKERS.require(
                processed.add(workerMessage.number()),
                () -> workerMessage + " reached " + run + " but had already been processed");
        workerMessage.sender().delivered(workerMessage);
    }

    /** Called when a message came to a node where the worker does not run, and is forwarded. */
    void comesBack(WorkerMessage workerMessage) {
        cluster.tally().add(Count.LETTERS_FORWARDED);
        int times = forwards.merge(workerMessage.number(), 1, Integer::sum);
        Invariant.WORKERS.require(times <= MAX_FORWARDS, () -> workerMessage + " was forwarded too often");
    }

    /** Called when a run, or its process, has ended. */
    void ended(WorkerRun run) {
        if (running.remove(run)) {
            cluster.note(run.toString(), "has ended");
        }
    }
}
