package io.murmuration.consensus.internal.election;

import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.SharedSession;
import io.murmuration.consensus.internal.lock.WaitingLockRequest;
import io.murmuration.consensus.lock.LockAcquisition;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.worker.ElectionParticipant;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import io.murmuration.consensus.worker.LeadershipValidity;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects an {@link ElectionParticipant} with a session, requests, a clock and a timer. Only its
 * owner uses it. The rules of the election are in the participant.
 */
public final class LeaderElector implements ElectionParticipant.Effects {

    /** What all candidates of this node share. */
    public record Context(GroupClient store, SharedSession sessions) {}

    /** A task that an actor runs, so that only the actor uses its state. */
    public record RunInActor(Runnable work) {}

    /** What a candidate does as the leader. */
    public interface Work {

        /** Starts the work. {@link LeaderElector#ended} must be called when it is over. */
        void start(Leadership leadership);

        /** Stops the work as soon as possible. */
        void stop(String why);

        /** Stops the work immediately. */
        void halt();

        /** Called when the candidate has left the election. */
        void left();
    }

    /**
     * The candidate, as others see it.
     *
     * @param election its name in the store
     * @param node name of the node, for operators
     * @param value visible to all observers
     */
    public record Candidate(String election, int priority, String node, Bytes value) {

        public Candidate withValue(Bytes changed) {
            return new Candidate(election, priority, node, changed);
        }
    }

    /** Requests that the candidate resigns. Completed with whether it was the leader. */
    public record Resign(String why, CompletableFuture<Boolean> answer) {}

    private static final Logger LOG = LoggerFactory.getLogger(LeaderElector.class);
    private static final Duration SHORTEST_WAKE = Duration.ofMillis(1);
    private static final Duration LONGEST_WAKE = Duration.ofSeconds(1);

    private long denials;

    /** Numbers the owners in this process. Sessions differ between processes. */
    private static final AtomicLong OWNERS = new AtomicLong();

    private final GroupClient store;
    private final SharedSession sessions;
    private final Candidate candidate;
    private final Work work;
    private final Executor owner;
    private final ElectionParticipant electionParticipant;
    private Bytes value;
    private @Nullable Session session;
    private Consumer<SessionState> sessionListener = state -> {};
    private @Nullable Request request;

    private Runnable cancelWake = () -> {};

    /** @param owner runs its tasks, one at a time and in order */
    public LeaderElector(
            Context context, LeadershipLifecycle.Settings settings, Candidate candidate, Work work, Executor owner) {
        store = context.store();
        sessions = context.sessions();
        this.candidate = candidate;
        value = candidate.value();
        this.work = work;
        this.owner = owner;
        electionParticipant = new ElectionParticipant(settings, this);
    }

    private long nowNanos() {
        return store.timing().nowNanos();
    }

    public LeadershipLifecycle.Phase phase() {
        return electionParticipant.phase();
    }

    /** Returns the id of the candidate's session; 0 if there is none at the moment. */
    public long sessionId() {
        Session under = session;
        return under == null ? 0 : under.id();
    }

    public void begin() {
        electionParticipant.begin(nowNanos());
        scheduleWake();
    }

    /** Called when the work has ended. */
    public void ended() {
        electionParticipant.ended(nowNanos());
        scheduleWake();
    }

    /** Called when the work has got something done, before {@link #ended}. */
    public void progressed() {
        electionParticipant.progressed();
    }

    /** Called when the work has done what it had to do: other candidates take their turn. */
    public void returned() {
        electionParticipant.returned(nowNanos());
        scheduleWake();
    }

    /** Called when the work has failed several times in a row: other candidates take their turn. */
    public void gaveUp() {
        electionParticipant.gaveUp(nowNanos());
        scheduleWake();
    }

    public void resign(Resign resignation) {
        boolean wasLeader = electionParticipant.phase() == LeadershipLifecycle.Phase.WORKING
                || electionParticipant.phase() == LeadershipLifecycle.Phase.RESTING;
        electionParticipant.resign(resignation.why(), nowNanos());
        scheduleWake();
        resignation.answer().complete(wasLeader);
    }

    public void leave(String why) {
        electionParticipant.leave(why, nowNanos());
        scheduleWake();
    }

    /** Does the same, but lets work that runs end by itself. */
    public void leaveWhenDone(String why) {
        electionParticipant.leaveWhenDone(why, nowNanos());
        scheduleWake();
    }

    /**
     * Sets the value for the next time that the candidate joins the queue, and leaves the current
     * one.
     */
    public void prepare(Bytes next) {
        value = next;
    }

    /** Changes the value from now on, also before the candidate is the leader. */
    public CompletionStage<Void> proclaim(Bytes shown) {
        value = shown;
        Request current = request;
        return current == null ? CompletableFuture.completedFuture(null) : current.proclaim(shown);
    }

    @Override
    public void open() {
        request = null;
        sessions.get()
                .whenComplete((opened, failure) -> owner.execute(() -> {
                    if (opened == null) {
                        LOG.debug(
                                "no session yet: election={} reason={}", candidate.election(), String.valueOf(failure));
                        electionParticipant.notOpened(nowNanos());
                    } else {
                        opened(opened);
                    }
                    scheduleWake();
                }));
    }

    private void opened(Session opened) {
        if (opened != session) {
            session = opened;
            sessionListener = state -> owner.execute(() -> onSessionState(opened, state));
            opened.listen(sessionListener);
        }
        electionParticipant.opened(nowNanos());
        if (opened.state() == SessionState.LOST) {
            onSessionState(opened, SessionState.LOST);
        }
    }

    private void onSessionState(Session of, SessionState state) {
        if (of != session) {
            return;
        }
        if (state == SessionState.LOST) {
            session = null;
            electionParticipant.sessionLost(
                    CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost"), nowNanos());
            scheduleWake();
        } else {
            wake();
        }
    }

    @Override
    public LockAcquisition request() {
        Bytes asker = Bytes.of(Long.toHexString(OWNERS.incrementAndGet()));
        Acquire asked = Acquire.candidate(candidate.election(), candidate.priority(), value, sessionId(), asker)
                .from(candidate.node());
        Request made = new Request(asked);
        request = made;
        return made.acquisition();
    }

    private void wake() {
        Session under = session;
        long now = nowNanos();
        electionParticipant.tick(under == null ? now : under.validUntilNanos(), now);
        scheduleWake();
    }

    /** Schedules the next call of the candidate. */
    private void scheduleWake() {
        if (electionParticipant.phase() == LeadershipLifecycle.Phase.LEFT) {
            return;
        }
        long now = nowNanos();
        Duration wait = Duration.ofNanos(electionParticipant.wakeNanos(now) - now);
        Duration least = wait.compareTo(SHORTEST_WAKE) < 0 ? SHORTEST_WAKE : wait;
        cancelWake.run();
        cancelWake = store.timing()
                .after(least.compareTo(LONGEST_WAKE) > 0 ? LONGEST_WAKE : least, () -> owner.execute(this::wake));
    }

    @Override
    public void start(long token, LeadershipValidity leadershipValidity) {
        Session under = session;
        if (under != null) {
            work.start(new Leadership(candidate.election(), token, under, leadershipValidity));
        }
    }

    @Override
    public void stop(String why) {
        work.stop(why);
    }

    @Override
    public void halt() {
        work.halt();
    }

    @Override
    public void left() {
        Session under = session;
        if (under != null) {
            under.forget(sessionListener);
        }
        cancelWake.run();
        work.left();
    }

    /** A request for leadership, until it is released or lost. */
    private final class Request extends WaitingLockRequest {

        /** The latest value that has to be sent; null if none waits. */
        private final AtomicReference<byte @Nullable []> unsent = new AtomicReference<>();

        /** Completed when the latest value is in the store. */
        private CompletionStage<Void> proclaimed = answered();

        Request(Acquire asked) {
            super(store, asked);
        }

        @Override
        public void run(Runnable work) {
            owner.execute(work);
        }

        @Override
        public void runAfter(Duration delay, Runnable work) {
            store.timing().after(delay, () -> owner.execute(work));
        }

        @Override
        public void held() {
            Session under = session;
            if (under != null) {
                electionParticipant.held(acquisition(), under.validUntilNanos(), nowNanos());
                scheduleWake();
            }
        }

        @Override
        public void notFree() {
            gone("the request does not wait");
        }

        @Override
        public void failed(CoordinationException why) {
            if (why.reason() != Reason.PERMISSION_DENIED) {
                gone(String.valueOf(why.getMessage()));
                return;
            }
            if (Long.bitCount(++denials) == 1) {
                LOG.error(
                        "candidate is refused, and asks again: election={} reason={}",
                        candidate.election(),
                        why.getMessage());
            }
            electionParticipant.gone(acquisition(), nowNanos());
            scheduleWake();
        }

        @Override
        public void lost() {
            gone("it is no longer in the queue");
        }

        private void gone(String why) {
            if (electionParticipant.phase() != LeadershipLifecycle.Phase.RELEASING) {
                LOG.info("candidate left the queue: election={} reason={}", candidate.election(), why);
            }
            electionParticipant.gone(acquisition(), nowNanos());
            scheduleWake();
        }

        @Override
        public void over(@Nullable CoordinationException why) {
            electionParticipant.over(acquisition(), nowNanos());
            scheduleWake();
        }

        /**
         * Changes the candidate's value, also before it is the leader. One value is under way at a
         * time, since a command can overtake another. Of those that wait, only the latest is sent.
         */
        CompletionStage<Void> proclaim(Bytes value) {
            Acquire asked = request();
            byte[] command;
            try {
                command = LockMessages.encode(
                        new Proclaim(asked.names().get(0), asked.session(), asked.owner(), 0, value));
            } catch (CoordinationException malformed) {
                return CompletableFuture.failedFuture(malformed);
            }
            if (unsent.getAndSet(command) == null) {
                proclaimed = proclaimed
                        .handle((done, failure) -> Objects.requireNonNull(unsent.getAndSet(null)))
                        .thenCompose(latest -> send(() -> latest))
                        .thenAccept(done -> {});
            }
            return proclaimed;
        }
    }
}
