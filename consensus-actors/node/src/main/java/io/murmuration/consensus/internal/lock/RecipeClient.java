package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.LockStats;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Histogram;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.internal.client.SharedSession;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.lock.OwnerId;
import io.murmuration.consensus.session.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All lock requests of this node, and the session for those that name none. What is not thread-safe
 * here belongs to the client's thread. Sessions report there that they are lost, before anything
 * else happens.
 */
public final class RecipeClient {

    private static final Logger LOG = LoggerFactory.getLogger(RecipeClient.class);

    private final GroupClient groupClient;
    private final CoordinationSettings.LockHolding settings;
    private final SharedSession session;
    private final SharedSession consumers;
    private final Supplier<String> node;
    private final RunningCode code;
    final Counts counts = new Counts();
    private @Nullable DeadlockCheck deadlocks;
    private final Map<Long, Set<LockRequest>> bySession = new TreeMap<>();

    /** Held locks that were not logged as held long, oldest first. */
    private final Set<LockRequest> held = new LinkedHashSet<>();

    /** Requests that were given up or released, and that the store may still have. */
    private final Map<Claim, Set<LockRequest>> leaving = new HashMap<>();

    private record Claim(OwnerId owner, String name) {}

    private boolean watchesHeld;

    public RecipeClient(
            GroupClient groupClient,
            CoordinationSettings.LockHolding settings,
            SharedSession session,
            Supplier<String> node,
            RunningCode code) {
        this.groupClient = groupClient;
        this.settings = settings;
        this.session = session;
        this.consumers = new SharedSession(this::openForConsumers, session.ttl());
        this.node = node;
        this.code = code;
    }

    /** Returns the code of the application that runs on this node. */
    public RunningCode code() {
        return code;
    }

    public GroupClient groupClient() {
        return groupClient;
    }

    public String node() {
        return node.get();
    }

    /** Returns the check for deadlocks. Called on the client's thread. */
    public DeadlockCheck deadlocks() {
        if (deadlocks == null) {
            deadlocks = new DeadlockCheck(this);
        }
        return deadlocks;
    }

    public LockStats stats() {
        return counts.stats();
    }

    /** Returns how many nanoseconds this node waited for each lock that it was granted. */
    public Histogram waits() {
        return counts.waits();
    }

    /** Returns the session of requests that name none; opens one if there is none. */
    public CompletionStage<Session> session() {
        return session.get();
    }

    /**
     * Returns the session of the consumers of queues. A refusing port always ends it: an item may
     * be delivered twice anyway.
     */
    public CompletionStage<Session> consumerSession() {
        return consumers.get();
    }

    private CompletionStage<Session> openForConsumers(Duration ttl) {
        CompletableFuture<Session> answer = new ClientFuture<>();
        groupClient
                .client()
                .accept(new ClientActor.OpenSession(
                        groupClient.group(),
                        ttl.toMillis(),
                        true,
                        groupClient.deadline().toNanos(),
                        answer));
        return answer;
    }

    /** Opens a session that nobody else uses. The caller has to end it. */
    public CompletionStage<Session> ownSession() {
        return session.another();
    }

    /** Runs {@code work} on the client's thread. */
    public void run(Runnable work) {
        groupClient.client().accept(new ClientActor.Run(work));
    }

    /** Runs {@code work} on the client's thread after a delay. Returns a task that cancels it. */
    Runnable runAfter(Duration delay, Runnable work) {
        return groupClient.timing().after(delay, () -> run(work));
    }

    long nowNanos() {
        return groupClient.timing().nowNanos();
    }

    public Timing timing() {
        return groupClient.timing();
    }

    /** Sends a request for a lock with this session. Called on the client's thread. */
    public void begin(LockRequest call, Session session) {
        Set<LockRequest> mine = bySession.get(session.id());
        if (mine == null) {
            mine = new LinkedHashSet<>();
            bySession.put(session.id(), mine);
            session.listen(state -> {
                if (state == SessionState.LOST) {
                    lost(session.id());
                }
            });
        }
        mine.add(call);
        if (session.state() == SessionState.LOST) {
            lost(session.id());
        } else {
            List<LockRequest> before = new ArrayList<>();
            for (String name : call.request().names()) {
                before.addAll(leaving.getOrDefault(new Claim(call.owner(), name), Set.of()));
            }
            call.start(before);
        }
    }

    private void lost(long session) {
        Set<LockRequest> mine = bySession.remove(session);
        if (mine != null) {
            CoordinationException why = CoordinationException.refused(
                    Reason.UNKNOWN_SESSION,
                    "session " + Long.toHexString(session)
                            + " is lost, and with it the locks that it held or waited for");
            List.copyOf(mine).forEach(call -> call.sessionLost(why));
        }
    }

    /** Called when the application is done with a request that has not ended yet. */
    void leaves(LockRequest call) {
        for (String name : call.request().names()) {
            leaving.computeIfAbsent(new Claim(call.owner(), name), none -> new LinkedHashSet<>())
                    .add(call);
        }
    }

    /** Called when a request has ended. */
    void forget(LockRequest call, long session) {
        for (String name : call.request().names()) {
            leaving.computeIfPresent(
                    new Claim(call.owner(), name),
                    (claim, calls) -> calls.remove(call) && calls.isEmpty() ? null : calls);
        }
        held.remove(call);
        deadlocks().forget(call);
        Set<LockRequest> mine = bySession.get(session);
        if (mine != null) {
            mine.remove(call);
        }
    }

    /** Called when a lock was acquired. */
    void held(LockRequest call) {
        held.add(call);
        deadlocks().held(call);
        watchHeld(nowNanos());
    }

    private void watchHeld(long nowNanos) {
        if (!watchesHeld && !held.isEmpty()) {
            watchesHeld = true;
            long left = settings.warnHeldLongerThan().toNanos()
                    - held.iterator().next().heldNanos(nowNanos);
            runAfter(Duration.ofNanos(Math.max(1_000_000, left)), this::warn);
        }
    }

    private void warn() {
        watchesHeld = false;
        long now = nowNanos();
        long limit = settings.warnHeldLongerThan().toNanos();
        Iterator<LockRequest> longest = held.iterator();
        while (longest.hasNext()) {
            LockRequest call = longest.next();
            if (call.heldNanos(now) < limit) {
                break;
            }
            longest.remove();
            LOG.warn(
                    "lock held for long: names={} holder={} token={} held={}",
                    call.request().names(),
                    call.request().node(),
                    call.token(),
                    Duration.ofNanos(call.heldNanos(now)));
        }
        watchHeld(now);
    }

    /** Counts the results of lock requests. Thread-safe. */
    static final class Counts {

        private long waiting;
        private long holding;
        private long granted;
        private long notGranted;
        private long lost;
        private long waitedNanos;
        private long longestWaitNanos;
        private long heldNanos;
        private long longestHoldNanos;
        private final Histogram.Counter waits = new Histogram.Counter();

        synchronized void asked() {
            waiting++;
        }

        synchronized void held(long waited) {
            waiting--;
            holding++;
            granted++;
            waits.add(waited);
            waitedNanos += waited;
            longestWaitNanos = Math.max(longestWaitNanos, waited);
        }

        synchronized void notHeld() {
            waiting--;
            notGranted++;
        }

        synchronized void released(long held) {
            holding--;
            heldNanos += held;
            longestHoldNanos = Math.max(longestHoldNanos, held);
        }

        synchronized void lost(long held) {
            lost++;
            released(held);
        }

        synchronized Histogram waits() {
            return waits.toHistogram();
        }

        synchronized LockStats stats() {
            return new LockStats(
                    waiting,
                    holding,
                    granted,
                    notGranted,
                    lost,
                    Duration.ofNanos(waitedNanos),
                    Duration.ofNanos(longestWaitNanos),
                    Duration.ofNanos(heldNanos),
                    Duration.ofNanos(longestHoldNanos));
        }
    }
}
