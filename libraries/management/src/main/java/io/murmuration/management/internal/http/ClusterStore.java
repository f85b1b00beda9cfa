package io.murmuration.management.internal.http;

import akka.actor.typed.ActorSystem;
import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.recovery.RecoveryAccess;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.security.AuditLog;
import io.murmuration.services.Services;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.services.internal.SiteCopies;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated store of a node, as the management endpoint uses it with the rights of one user.
 * Thread-safe; no method blocks. Stages fail with {@link CoordinationException}.
 */
public class ClusterStore {

    /** Shorter than the endpoint's time-out, so that the caller gets the cause of a failure. */
    private static final Duration DEADLINE = Duration.ofSeconds(8);

    /** How long a majority may take to answer, where there is something to do without it. */
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private static final ReadMode OF_THIS_NODE = new ReadMode.Stale(Duration.ofDays(36_500));

    private final Coordination coordination;
    private final Membership membership;
    private final ActorSystem<?> system;
    private final Supplier<String> waiting;
    private final AtomicInteger streams = new AtomicInteger();

    /** @param waiting returns what the node is waiting for before it can take part in consensus */
    public ClusterStore(
            Coordination coordination, Membership membership, ActorSystem<?> system, Supplier<String> waiting) {
        this.system = system;
        this.coordination = coordination;
        this.membership = membership;
        this.waiting = waiting;
    }

    private @Nullable Caller user() {
        return coordination().caller().orElse(null);
    }

    /** Returns whether a client has streams open, or items of queues to settle. */
    public boolean isInUse() {
        return streams.get() > 0;
    }

    /** Returns the access to consensus with the rights of the user. */
    public Coordination coordination() {
        return coordination;
    }

    Membership membership() {
        return membership;
    }

    /** Returns the users and roles. */
    public UserAdmin users() {
        return coordination().users().within(DEADLINE);
    }

    /**
     * Completes if the user whose rights this store has may read or write these keys, for work that
     * this node does itself.
     */
    public CompletionStage<Void> require(boolean writes, List<KeyRange> ranges) {
        return user() != null ? users().require(writes, ranges) : CompletableFuture.completedFuture(null);
    }

    /** Notes in the audit log what this node has changed for the user, as the store cannot. */
    public void changed(String action, List<KeyRange> ranges) {
        Caller by = user();
        if (by != null) {
            String what = ranges.stream().map(Area::describe).distinct().collect(Collectors.joining(", "));
            AuditLog.write(new AuditLog.Who(by.name(), by.token(), by.host()), new AuditLog.Deed(action, what, "", 0));
        }
    }

    /** Returns who has published a document: the user, beside whom the request names. */
    public String publisher(String named) {
        Caller by = user();
        if (by == null || by.isNode() || by.name().equals(named)) {
            return named;
        }
        String both = named + " (" + by + ")";
        return named.isEmpty() || both.getBytes(StandardCharsets.UTF_8).length > ConfigValidation.WHO_BYTES
                ? by.name()
                : both;
    }

    /**
     * Completes if the user may read everything. Without a majority, the rights count that this
     * node knows.
     */
    public CompletionStage<Void> requireForBackup() {
        return requireWithoutMajority(false, List.of(RightsKeys.ALL));
    }

    private CompletionStage<Void> requireWithoutMajority(boolean writes, List<KeyRange> ranges) {
        return user() != null
                ? coordination()
                        .users()
                        .within(ANSWER)
                        .require(writes, ranges)
                        .exceptionallyCompose(failure -> isDenied(failure)
                                ? CompletableFuture.failedFuture(failure)
                                : users().require(OF_THIS_NODE, writes, ranges))
                : CompletableFuture.completedFuture(null);
    }

    private static boolean isDenied(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refusal
                && refusal.reason() == Reason.PERMISSION_DENIED;
    }

    /**
     * Says that a request or stream uses this store until the result is run.
     *
     * @param ranges that the stream shows by work of this node itself
     * @param ended called with the reason when the user may no longer read one of them
     */
    public Runnable use(List<KeyRange> ranges, Consumer<String> ended) {
        streams.incrementAndGet();
        // A watch that matches no key still ends with the user's right.
        List<WatchHandle> handles = new ArrayList<>();
        for (KeyRange range : user() != null ? ranges : List.<KeyRange>of()) {
            handles.add(kv().watch(WatchSpec.of(range).matching("/none"), event -> {
                if (event instanceof WatchEvent.Ended end) {
                    ended.accept(end.why());
                }
            }));
        }
        return () -> {
            handles.forEach(WatchHandle::close);
            streams.decrementAndGet();
        };
    }

    /** Returns whether this node stores nothing and does not vote. */
    public boolean isClient() {
        return coordination().settings().role() == CoordinationSettings.Role.CLIENT;
    }

    /** Returns the goal that the autopilot has while this node leads. */
    public Goal goal() {
        return coordination().settings().goal();
    }

    /** Finds keys. */
    public CompletionStage<Reading> find(Op.Range range, ReadMode mode) {
        return requireCopied(range.range(), mode).thenCompose(copied -> kv().find(range, mode));
    }

    /** Runs a transaction. */
    public CompletionStage<TxnResult> commit(Txn txn) {
        List<KeyRange> read = Stream.concat(
                        txn.guards().stream().map(Compare::range),
                        Stream.concat(txn.then().stream(), txn.otherwise().stream())
                                .flatMap(op -> op instanceof Op.Range range ? Stream.of(range.range()) : Stream.of()))
                .toList();
        CompletionStage<Void> all = CompletableFuture.completedStage(null);
        for (KeyRange range : read) {
            all = all.thenCompose(before -> requireCopied(range, ReadMode.LINEARIZABLE));
        }
        return all.thenCompose(copied -> kv().commit(txn));
    }

    /** Fails if these keys are of a linked site, and a part of them has not been copied yet. */
    CompletionStage<Void> requireCopied(KeyRange range, ReadMode mode) {
        return SiteCopies.requireCopied(kv(), range, mode, OwnLinks.of(system));
    }

    /** Returns how full the store is. */
    public CompletionStage<StoreStatus> status() {
        return kv().status();
    }

    /**
     * Calls {@code watcher} with each change until the result is closed. It must return quickly.
     */
    public Coordination.Listening watch(WatchSpec spec, Consumer<WatchEvent> watcher) {
        return kv().watch(spec, watcher)::close;
    }

    /** Returns the keys. */
    public Kv kv() {
        return coordination().kv().within(DEADLINE);
    }

    /** Returns the shared configuration. */
    public Config config() {
        return coordination().config().within(DEADLINE);
    }

    /** Returns what this node does with the configuration, with its own rights. */
    public ConfigService configService() {
        return ConfigService.get(system);
    }

    /** Returns the catalogue of services. */
    public Services services() {
        return Services.get(system);
    }

    /** Waits until the catalogue has the registrations of this node, or refuses the look-up. */
    void requireRegistrations() throws InterruptedException {
        String why = ServingNode.get(system).awaitRestored(DEADLINE);
        if (!why.isEmpty()) {
            throw CoordinationException.refused(
                    Reason.UNAVAILABLE, "this node does not answer, retry or ask another: " + why);
        }
    }

    /** Returns the group as the replica at {@code endpoint} sees it; empty for any replica. */
    public CompletionStage<GroupStatus> group(String endpoint) {
        return coordination().admin().status(endpoint);
    }

    /** Returns the address of a live node's replica, if it has one. */
    public Optional<ReplicaAddress> address(String node) {
        return membership
                .view()
                .member(node)
                .filter(Member::isLive)
                .flatMap(NodeAdvertisement::of)
                .filter(nodeAdvertisement -> nodeAdvertisement.state() == NodeAdvertisement.State.INITIALISED
                        && nodeAdvertisement.replicaId() != 0)
                .map(nodeAdvertisement -> new ReplicaAddress(
                        nodeAdvertisement.replicaId(), node, nodeAdvertisement.endpoint(), nodeAdvertisement.level()));
    }

    /** Transfers leadership to a replica. */
    public CompletionStage<Void> transfer(long replica) {
        return coordination().admin().transfer(replica);
    }

    /** Adds a replica as a learner. */
    public CompletionStage<Void> add(ReplicaAddress replica) {
        return coordination().admin().add(replica);
    }

    /** Makes a learner a voter. */
    public CompletionStage<Void> promote(long replica) {
        return coordination().admin().promote(replica);
    }

    /** Removes a replica for good. */
    public CompletionStage<Void> remove(long replica) {
        return coordination().admin().remove(replica);
    }

    /** Makes a live node remove its replicas from all groups for good. */
    public CompletionStage<Void> decommission(ReplicaAddress node) {
        return coordination().admin().within(DEADLINE).decommission(node);
    }

    /** Returns what this node has last learned from its arbiter, if it has one. */
    public Optional<ArbiterWatch.Status> arbiter() {
        return ArbiterWatch.get(system).status();
    }

    /** Returns which voters are gone and what repairs that; empty while a majority answers. */
    public CompletionStage<String> lostMajority() {
        return coordination().recovery().lostMajority();
    }

    /**
     * Makes a new cluster of the running nodes, if the user may change the replicas. Without a
     * majority, the rights count that the nearest replica knows.
     */
    public CompletionStage<RecoveryAccess.Recovered> recover() {
        Caller by = user();
        CompletionStage<Void> allowed = by == null || by.isTrusted()
                ? CompletableFuture.completedFuture(null)
                : requireWithoutMajority(true, Area.ADMIN.ranges("raft"));
        return allowed.whenComplete((nothing, failure) -> {
                    if (by != null) {
                        AuditLog.write(
                                new AuditLog.Who(by.name(), by.token(), by.host()),
                                new AuditLog.Deed(
                                        "recover", "", failure == null ? "" : "no right to change replicas", 0));
                    }
                })
                .thenCompose(nothing -> coordination().recovery().recover());
    }

    /** Returns for how long the store still waits for the holders of a former cluster. */
    public CompletionStage<QuietTimes> quietTimes() {
        return coordination().admin().within(DEADLINE).quietTimes(ReadMode.LINEARIZABLE);
    }

    /** Ends that wait, and returns what was left of it. */
    public CompletionStage<QuietTimes> endQuietTimes() {
        return coordination().admin().within(DEADLINE).endQuietTimes();
    }

    /** Returns the latest status of the autopilot. */
    public CompletionStage<AutopilotReport> autopilot() {
        return coordination().admin().autopilot();
    }

    /** Pauses the autopilot; {@code why} is shown in its status. */
    public CompletionStage<Void> pauseAutopilot(String why) {
        return coordination().admin().pauseAutopilot(why);
    }

    /** Resumes the autopilot. */
    public CompletionStage<Void> resumeAutopilot() {
        return coordination().admin().resumeAutopilot();
    }

    /** Returns what this node is waiting for before it can take part; empty if nothing. */
    public String waiting() {
        return waiting.get();
    }
}
