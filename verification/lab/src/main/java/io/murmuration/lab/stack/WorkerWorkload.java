package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.lock.LockAcquisition;
import io.murmuration.consensus.worker.ElectionParticipant;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import io.murmuration.consensus.worker.LeadershipValidity;
import io.murmuration.lab.simulation.Violation;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A client between two restarts as a node that may run the singleton worker: runs the product's
 * {@link ElectionParticipant}. Now and then it leaves in an orderly way and takes part again.
 */
final class WorkerWorkload implements ElectionParticipant.Effects {

    /** The name of the worker's election. */
    static final String ELECTION = "_singleton/worker";

    private static final long LONGEST_WAKE_NANOS = 1_000 * StackPlan.MILLI;

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private final long ttlMillis;
    private ElectionParticipant electionParticipant;
    private @Nullable WorkerRun running;
    private long wakes;
    private int requests;
    private boolean started;

    WorkerWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("workers/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload);
        ttlMillis = 300L + random.nextInt(1_200);
        electionParticipant = electionParticipant();
    }

    private ElectionParticipant electionParticipant() {
        long margin = ttlMillis * StackPlan.MILLI / 5;
        long patience = (20 + random.nextInt(400)) * StackPlan.MILLI;
        return new ElectionParticipant(
                new LeadershipLifecycle.Settings(margin, patience, 20 * StackPlan.MILLI, 500 * StackPlan.MILLI), this);
    }

    private StackClient client() {
        return clientWorkload.client();
    }

    private long nowNanos() {
        return client().localNanos();
    }

    /** Takes part in the election or leaves it. */
    void run() {
        if (!cluster.plan().has(StackPlan.Feature.WORKERS)) {
            return;
        }
        boolean leaves = cluster.workIsDone()
                && cluster.oracle().workers().hasActedAfterFaults()
                && cluster.oracle().jobs().remaining() == null;
        if (!started) {
            started = true;
            execute(() -> electionParticipant.begin(nowNanos()));
        } else if (electionParticipant.phase() == LeadershipLifecycle.Phase.LEFT) {
            if (!leaves && (cluster.isCalm() || random.nextInt(8) == 0)) {
                electionParticipant = electionParticipant();
                execute(() -> electionParticipant.begin(nowNanos()));
            }
        } else if (leaves || (!cluster.isCalm() && random.nextInt(40) == 0)) {
            execute(() -> electionParticipant.leave("this node leaves", nowNanos()));
        } else if (!cluster.isCalm() && random.nextInt(60) == 0) {
            execute(() -> electionParticipant.resign("another may", nowNanos()));
        }
    }

    /** Passes an input to the participant, and processes the consequences. */
    private void execute(Runnable work) {
        work.run();
        long now = nowNanos();
        long wake = ++wakes;
        long wait = Math.min(LONGEST_WAKE_NANOS, Math.max(StackPlan.MILLI, electionParticipant.wakeNanos(now) - now));
        client().later(wait, () -> {
            if (wake == wakes && electionParticipant.phase() != LeadershipLifecycle.Phase.LEFT) {
                execute(() -> electionParticipant.tick(client().core().validUntil(session.id()), nowNanos()));
            }
        });
    }

    private void later(Runnable work) {
        client().later(0, () -> execute(work));
    }

    @Override
    public void open() {
        ElectionParticipant participant = electionParticipant;
        client().later(
                        0,
                        () -> session.open(
                                ttlMillis,
                                () -> later(() -> {
                                    if (session.id() == 0) {
                                        participant.notOpened(nowNanos());
                                    } else {
                                        participant.opened(nowNanos());
                                    }
                                })));
    }

    @Override
    public LockAcquisition request() {
        Bytes owner = Bytes.of(clientWorkload.clientName() + "/worker/" + ++requests);
        Acquire request = Acquire.candidate(ELECTION, 0, Bytes.of(clientWorkload.clientName()), session.id(), owner);
        return new Request(electionParticipant, request.from(clientWorkload.clientName())).acquisition();
    }

    /** A request for leadership. Its result goes to the participant. */
    private final class Request extends CoreClaim {

        private final ElectionParticipant participant;

        Request(ElectionParticipant participant, Acquire request) {
            super(clientWorkload.lockRequests(), request);
            this.participant = participant;
        }

        @Override
        void execute(Runnable work) {
            WorkerWorkload.this.later(work);
        }

        @Override
        public void held() {
            long validUntil = client().core().validUntil(request().session());
            participant.held(acquisition(), validUntil, WorkerWorkload.this.nowNanos());
        }

        @Override
        public void notFree() {
            throw new Violation(Invariant.WORKERS, "a waiting request for leadership cannot be refused as not free");
        }

        @Override
        public void failed(CoordinationException why) {
            participant.gone(acquisition(), WorkerWorkload.this.nowNanos());
        }

        @Override
        public void lost() {
            participant.gone(acquisition(), WorkerWorkload.this.nowNanos());
        }

        @Override
        public void over(@Nullable CoordinationException why) {
            Invariant.WORKERS.require(
                    why == null || why.reason() == Reason.UNKNOWN_SESSION,
                    () -> client() + " cannot release its leadership: " + why);
            participant.over(acquisition(), WorkerWorkload.this.nowNanos());
        }
    }

    /** Called when a session is lost. */
    void lost(long ended) {
        if (session.lost(ended)) {
            CoordinationException why = CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost");
            later(() -> electionParticipant.sessionLost(why, nowNanos()));
        }
    }

    @Override
    public void start(long token, LeadershipValidity leadershipValidity) {
        WorkerRun run = new WorkerRun(cluster, client(), token, session.id(), leadershipValidity);
        running = run;
        cluster.oracle().workers().started(run);
        run.work((5 + random.nextInt(20)) * StackPlan.MILLI);
        JobWorkload.begin(cluster, clientWorkload, run, session.id());
        if (random.nextInt(6) == 0) {
            client().later(random.nextInt(600) * StackPlan.MILLI, () -> end(run));
        }
    }

    private void end(WorkerRun run) {
        if (run.end()) {
            cluster.oracle().workers().ended(run);
            later(() -> electionParticipant.ended(nowNanos()));
        }
    }

    /** In half of the cases the worker finishes something before it stops. */
    @Override
    public void stop(String why) {
        cluster.tally().add(Count.WORKERS_STOPPED);
        WorkerRun run = running;
        if (run != null) {
            long nanos = random.nextBoolean() ? 0 : random.nextInt(500) * StackPlan.MILLI;
            client().later(nanos, () -> end(run));
        }
    }

    @Override
    public void halt() {
        cluster.tally().add(Count.WORKERS_HALTED);
        WorkerRun run = running;
        if (run != null) {
            end(run);
        }
    }

    @Override
    public void left() {
        cluster.tally().add(Count.WORKERS_LEFT);
    }

    /** Ends the run: the process has ended. */
    void end() {
        WorkerRun run = running;
        if (run != null && run.end()) {
            cluster.oracle().workers().ended(run);
        }
    }

    /** Returns why this client has not recovered, or null if it has. */
    @Nullable
    String pendingRecovery() {
        if (!cluster.plan().has(StackPlan.Feature.WORKERS)) {
            return null;
        } else if (!cluster.oracle().workers().hasActedAfterFaults()) {
            return "the worker has not acted since the end of the faults";
        }
        return electionParticipant.phase() == LeadershipLifecycle.Phase.LEFT
                ? null
                : client() + " is " + electionParticipant.phase() + " as a worker";
    }
}
