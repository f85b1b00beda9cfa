package io.murmuration.consensus;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.election.ElectionActor;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.election.LeaderSteps;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.internal.worker.Workers;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockValidation;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An election: one of its candidates is the leader at a time. The next leader is the waiting
 * candidate with the highest priority, and among equals the one that came first. A leader stays
 * until it resigns, withdraws or loses its session; a higher priority does not replace it.
 * Thread-safe.
 *
 * <p>Candidates use a session of this node, whose time to live is {@code
 * murmuration.consensus.client.candidate-ttl}. When the session may expire, {@link
 * ElectionListener#stopped} is called a fifth of that time before anyone else can lead.
 */
public final class Election {

    /** The highest priority; the lowest is 0. */
    public static final int TOP_PRIORITY = 255;

    private final ActorSystem<?> system;
    private final Workers workers;
    private final String name;

    Election(ActorSystem<?> system, Workers workers, String name) {
        this.system = system;
        this.workers = workers;
        this.name = checkName(name);
    }

    /**
     * Returns the name.
     *
     * @throws IllegalArgumentException if no election can have this name
     */
    static String checkName(String name) {
        checked(() -> LockValidation.checkName(LockSpace.ELECTIONS, name));
        if (name.charAt(0) == WorkerNames.OWN) {
            throw new IllegalArgumentException("the name of an election must not begin with " + WorkerNames.OWN
                    + ", but is '" + name + "': such names are reserved");
        }
        return name;
    }

    private static void checked(Runnable check) {
        try {
            check.run();
        } catch (CoordinationException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    public String name() {
        return name;
    }

    /** Takes part in the election, with the lowest priority. */
    public Candidacy campaign(String value, ElectionListener listener) {
        return campaign(Bytes.of(value), 0, listener);
    }

    /**
     * Takes part in the election.
     *
     * @param value visible to all observers, at most 64 KiB
     * @param priority 0 to {@link #TOP_PRIORITY}; the waiting candidate with the highest is next
     * @param listener called on {@code murmuration.callback-dispatcher}, one call at a time
     * @throws IllegalArgumentException if the value is too large or the priority is out of range
     */
    public Candidacy campaign(Bytes value, int priority, ElectionListener listener) {
        if (priority < 0 || priority > TOP_PRIORITY) {
            throw new IllegalArgumentException("priority must be from 0 to " + TOP_PRIORITY + ", not " + priority);
        }
        checked(() -> LockValidation.checkShown(value));
        return campaign(value, priority, listener, null, false);
    }

    /**
     * Takes part in the election, and runs {@code steps} while it leads.
     *
     * @param value visible to all observers
     * @param endsByItself whether a step returns soon when this node stops; it is interrupted
     *     otherwise
     */
    Candidacy campaign(String value, LeaderSteps steps, boolean endsByItself) {
        return campaign(
                Bytes.of(value),
                0,
                new ElectionListener() {
                    @Override
                    public void started(Leadership leadership) {
                        // The task is started by the candidate.
                    }

                    @Override
                    public void stopped(String why) {
                        // The task is interrupted by the candidate.
                    }
                },
                steps,
                endsByItself);
    }

    private Candidacy campaign(
            Bytes value, int priority, ElectionListener listener, @Nullable LeaderSteps steps, boolean endsByItself) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        ElectionActor.Plan plan = new ElectionActor.Plan(
                workers.electionContext(),
                workers.lifecycleSettings(),
                new LeaderElector.Candidate(name, priority, workers.node(), value),
                listener,
                steps,
                endsByItself,
                ended);
        // The actor calls a listener of the application itself. Steps have their own thread.
        Props props = steps == null ? OwnDispatcher.callbackProps() : OwnDispatcher.props();
        ActorRef<Object> actor =
                system.systemActorOf(ElectionActor.create(plan), workers.actorName("candidate"), props);
        Candidacy candidacy = new Candidacy(actor, ended, OwnDispatcher.callbacks(system));
        Workers.Leaving leaving = new Workers.Leaving() {
            @Override
            public CompletionStage<Void> leave() {
                return candidacy.withdraw();
            }

            @Override
            public CompletionStage<Void> finish() {
                return candidacy.finish();
            }
        };
        workers.opened(new Workers.Open(name, actor::tell, leaving), ended);
        return candidacy;
    }

    /**
     * Lets the leader resign if it is a candidate of this node. It then goes to the end of the
     * queue. Completed with whether the leader was on this node.
     */
    public CompletionStage<Boolean> resign() {
        return OwnDispatcher.completedOn(OwnDispatcher.callbacks(system), workers.resign(name, "resigned on request"));
    }

    /** An observation; closing it ends the calls. */
    @FunctionalInterface
    public interface Observation extends AutoCloseable {

        @Override
        void close();
    }

    /**
     * Passes the current leader to {@code observer}, and then each change of the leader or of its
     * value. The observer is called on this node's client thread and must not block there. It is
     * not called when a leader goes without a successor; {@link #watchLeader} tells that too.
     */
    public Observation observe(Consumer<Leader> observer) {
        return watchLeader(leader -> leader.ifPresent(observer));
    }

    /**
     * Does what {@link #observe} does, and passes an empty value whenever nobody leads, also at the
     * start.
     */
    public Observation watchLeader(Consumer<Optional<Leader>> watcher) {
        ElectionWatch watch = watch(workers.electionContext().store(), name, watcher);
        return watch::close;
    }

    /** Returns all candidates: the leader first, then the others in the order of the queue. */
    public CompletionStage<List<LockEntry>> candidates() {
        Kv kv = new Kv(workers.electionContext().store());
        return ElectionWatch.once(kv, prefix(name))
                .thenApply(all -> all.stream()
                        .sorted((a, b) -> Boolean.compare(b.isHeld(), a.isHeld()))
                        .toList());
    }

    @InternalApi
    public static Bytes prefix(String election) {
        return LockKey.queue(LockSpace.ELECTIONS, election).concat(Bytes.of("#"));
    }

    @InternalApi
    public static ElectionWatch follow(GroupClient store, String election, Consumer<Leader> observer) {
        return watch(store, election, leader -> leader.ifPresent(observer));
    }

    private static ElectionWatch watch(GroupClient store, String election, Consumer<Optional<Leader>> watcher) {
        return ElectionWatch.of(new Kv(store), prefix(election), new Following(election, watcher));
    }

    /** Passes each leader, and each time without one, to the observer once. */
    private static final class Following implements Consumer<Collection<LockEntry>> {

        private final String election;
        private final Consumer<Optional<Leader>> observer;
        private Optional<Leader> last = Optional.empty();
        private boolean told;

        Following(String election, Consumer<Optional<Leader>> observer) {
            this.election = election;
            this.observer = observer;
        }

        @Override
        public void accept(Collection<LockEntry> queue) {
            Optional<Leader> leader = queue.stream()
                    .filter(LockEntry::isHeld)
                    .findFirst()
                    .map(entry -> new Leader(election, entry.token(), entry.node(), entry.value()));
            if (!told || !leader.equals(last)) {
                told = true;
                last = leader;
                ListenerCalls.tell(observer, leader);
            }
        }
    }
}
