package io.murmuration.management.internal.http;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.services.Services;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A store without a cluster. It records all calls in {@link #asked}, fails with {@link #failure} if
 * that is set, and never answers while {@link #hangs} is set.
 */
final class StubStore extends ClusterStore {

    static final KeyValue ENTRY = new KeyValue(Bytes.of("a/b"), Bytes.of("hello"), 3, 7, 2, 0xfeL);
    static final KeyValue BINARY = new KeyValue(Bytes.of("bin"), Bytes.wrap(new byte[] {(byte) 0xff}), 4, 4, 1, 0);

    final CopyOnWriteArrayList<Object> asked = new CopyOnWriteArrayList<>();
    final CopyOnWriteArrayList<Consumer<WatchEvent>> watchers = new CopyOnWriteArrayList<>();
    final CountDownLatch watched = new CountDownLatch(1);
    final CountDownLatch unwatched = new CountDownLatch(1);
    final CountDownLatch hanging = new CountDownLatch(StoreRequests.MAX_AT_ONCE);
    final CompletableFuture<TxnResult> result = new CompletableFuture<>();
    volatile Optional<RuntimeException> failure = Optional.empty();
    volatile boolean hangs;

    /** Whether reads find {@link #entries}, one at a time. */
    volatile boolean paged;

    /** How many of these reads succeed before the store has no leader. */
    final AtomicInteger readable = new AtomicInteger(Integer.MAX_VALUE);

    volatile Optional<Coordination> coordination = Optional.empty();
    volatile Optional<Services> services = Optional.empty();
    final CopyOnWriteArrayList<KeyValue> entries = new CopyOnWriteArrayList<>();
    volatile String waiting = "";
    volatile Optional<ArbiterWatch.Status> arbiter = Optional.empty();
    volatile boolean client;
    volatile boolean refusesReads;
    volatile boolean paused;
    volatile Optional<ReplicaAddress> own = Optional.empty();

    /** Answers that replace the usual ones, by endpoint; empty for the leader. */
    final Map<String, GroupStatus> groups = new ConcurrentHashMap<>();

    StubStore() {
        super(null, null, null, null);
    }

    @Override
    public CompletionStage<Void> require(boolean writes, List<KeyRange> ranges) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void changed(String action, List<KeyRange> ranges) {}

    @Override
    public Runnable use(List<KeyRange> ranges, Consumer<String> ended) {
        return () -> {};
    }

    @Override
    public CompletionStage<String> lostMajority() {
        return CompletableFuture.completedFuture("");
    }

    /** Returns one entry of the range, as if no other fitted the response. */
    private Reading page(Op.Range range) {
        List<KeyValue> found = entries.stream()
                .filter(entry -> range.range().contains(entry.key()))
                .toList();
        return new Reading(9, Duration.ZERO, found.stream().limit(1).toList(), found.size(), found.size() > 1);
    }

    private <T> CompletionStage<T> answer(Object question, T answer) {
        asked.add(question);
        if (hangs) {
            hanging.countDown();
            return new CompletableFuture<>();
        }
        return failure.<CompletionStage<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(answer));
    }

    @Override
    public Coordination coordination() {
        return coordination.orElseThrow(() -> new UnsupportedOperationException("see MemoryNode"));
    }

    @Override
    public boolean isClient() {
        return client;
    }

    @Override
    public CompletionStage<Reading> find(Op.Range range, ReadMode mode) {
        if (paged) {
            return readable.getAndDecrement() > 0
                    ? answer(range, page(range))
                    : CompletableFuture.failedFuture(CoordinationException.refused(Reason.NO_QUORUM, "no leader"));
        }
        asked.add(mode);
        return answer(range, new Reading(9, Duration.ofMillis(15), List.of(ENTRY, BINARY), 5, true));
    }

    @Override
    public CompletionStage<TxnResult> commit(Txn txn) {
        OpResult step = txn.then().get(0) instanceof Op.Delete
                ? new OpResult.Deleted(2, List.of(ENTRY))
                : new OpResult.Put(Bytes.of("a/b"), ENTRY);
        return answer(txn, result.getNow(new TxnResult(10, true, List.of(step))));
    }

    @Override
    public CompletionStage<StoreStatus> status() {
        if (refusesReads) {
            return CompletableFuture.failedStage(new IllegalStateException("the store pauses"));
        }
        return answer("status", new StoreStatus(9, 3, 2, 100, 1_000, 50, 500, -1));
    }

    @Override
    public Coordination.Listening watch(WatchSpec spec, Consumer<WatchEvent> watcher) {
        asked.add(spec);
        watchers.add(watcher);
        watched.countDown();
        return unwatched::countDown;
    }

    @Override
    public Services services() {
        return services.orElseThrow(() -> CoordinationException.refused(Reason.UNSUPPORTED, "no services"));
    }

    @Override
    void requireRegistrations() {}

    @Override
    public CompletionStage<GroupStatus> group(String endpoint) {
        GroupStatus other = groups.get(endpoint);
        if (other != null) {
            return answer(endpoint, other);
        }
        return switch (endpoint) {
            case "" -> answer("group", view(2, "follower", 40, 38));
            case "h:1" -> answer(endpoint, view(1, "leader", 42, 42));
            case "h:2" -> answer(endpoint, view(2, "follower", 40, 38));
            default -> CompletableFuture.failedFuture(new IllegalStateException("nobody there"));
        };
    }

    static GroupStatus view(long replica, String role, long commit, long applied) {
        boolean leads = replica == 1;
        List<ReplicaStatus> replicas = List.of(
                new ReplicaStatus(new ReplicaAddress(1, "alpha", "h:1"), "leader", leads ? 42 : -1, true, ""),
                new ReplicaStatus(new ReplicaAddress(2, "beta", "h:2"), "voter", leads ? 41 : -1, true, ""),
                new ReplicaStatus(new ReplicaAddress(0xc, "gamma", "h:3"), "voter", leads ? 30 : -1, false, ""));
        return new GroupStatus("store", 0xc1, replica, role, 1, 5, commit, applied, 1, 42, 77, true, replicas, 2);
    }

    @Override
    public Optional<ReplicaAddress> address(String node) {
        return switch (node) {
            case "alpha" -> own;
            case "delta" -> Optional.of(new ReplicaAddress(4, "delta", "h:4"));
            default -> Optional.empty();
        };
    }

    @Override
    public CompletionStage<Void> transfer(long replica) {
        return done("transfer " + replica);
    }

    @Override
    public CompletionStage<Void> add(ReplicaAddress replica) {
        return done("add " + replica.node());
    }

    @Override
    public CompletionStage<Void> promote(long replica) {
        return done("promote " + replica);
    }

    @Override
    public CompletionStage<Void> remove(long replica) {
        return done("remove " + replica);
    }

    @Override
    public CompletionStage<Void> decommission(ReplicaAddress node) {
        return done("decommission " + node.node());
    }

    private CompletionStage<Void> done(String question) {
        return answer(question, true).thenAccept(done -> {});
    }

    @Override
    public CompletionStage<AutopilotReport> autopilot() {
        return answer("autopilot", new AutopilotReport(3, paused, "3 voters, 1 may fail", "", List.of("mend it")));
    }

    @Override
    public Goal goal() {
        return new Goal(1, 600_000_000_000L);
    }

    @Override
    public CompletionStage<Void> pauseAutopilot(String why) {
        return done("pause " + why);
    }

    @Override
    public Optional<ArbiterWatch.Status> arbiter() {
        return arbiter;
    }

    @Override
    public CompletionStage<QuietTimes> quietTimes() {
        return CompletableFuture.completedStage(QuietTimes.NONE);
    }

    @Override
    public CompletionStage<Void> resumeAutopilot() {
        return done("resume");
    }

    @Override
    public String waiting() {
        return waiting;
    }
}
