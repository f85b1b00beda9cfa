package io.murmuration.management.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Caller;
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
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.recovery.RecoveryAccess;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.management.internal.http.ManagedStore;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.security.AuditLog;
import io.murmuration.services.Services;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the management endpoint access to the replicated store, the shared configuration, leases,
 * locks and the group.
 */
final class ClusterStore implements ManagedStore {

    /** Shorter than the endpoint's time-out, so that the caller gets the cause of a failure. */
    private static final Duration DEADLINE = Duration.ofSeconds(8);

    /** How long a majority may take to answer, where there is something to do without it. */
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private static final ReadMode OF_THIS_NODE = new ReadMode.Stale(Duration.ofDays(36_500));

    private final Coordination coordination;
    private final Membership membership;
    private final ActorSystem<?> system;
    private final Supplier<String> waiting;
    private final Kv kv;
    private final @Nullable Caller user;
    private final AtomicInteger streams = new AtomicInteger();

    /** @param waiting returns what the node is waiting for before it can take part in consensus */
    ClusterStore(Coordination coordination, Membership membership, ActorSystem<?> system, Supplier<String> waiting) {
        this.system = system;
        this.coordination = coordination;
        this.membership = membership;
        this.waiting = waiting;
        this.kv = coordination.kv().within(DEADLINE);
        this.user = coordination.caller().orElse(null);
    }

    /** Returns whether a client has streams open, or items of queues to settle. */
    boolean isInUse() {
        return streams.get() > 0;
    }

    @Override
    public Coordination coordination() {
        return coordination;
    }

    @Override
    public UserAdmin users() {
        return coordination.users().within(DEADLINE);
    }

    @Override
    public CompletionStage<Void> require(boolean writes, List<KeyRange> ranges) {
        return user != null ? users().require(writes, ranges) : CompletableFuture.completedFuture(null);
    }

    @Override
    public void changed(String action, List<KeyRange> ranges) {
        Caller by = user;
        if (by != null) {
            String what = ranges.stream().map(Area::describe).distinct().collect(Collectors.joining(", "));
            AuditLog.write(new AuditLog.Who(by.name(), by.token(), by.host()), new AuditLog.Deed(action, what, "", 0));
        }
    }

    @Override
    public String publisher(String named) {
        Caller by = user;
        if (by == null || by.isNode() || by.name().equals(named)) {
            return named;
        }
        String both = named + " (" + by + ")";
        return named.isEmpty() || both.getBytes(StandardCharsets.UTF_8).length > ConfigValidation.WHO_BYTES
                ? by.name()
                : both;
    }

    @Override
    public CompletionStage<Void> requireForBackup() {
        return requireWithoutMajority(false, List.of(RightsKeys.ALL));
    }

    private CompletionStage<Void> requireWithoutMajority(boolean writes, List<KeyRange> ranges) {
        return user != null
                ? coordination
                        .users()
                        .within(ANSWER)
                        .require(writes, ranges)
                        .exceptionallyCompose(failure -> isDenied(failure)
                                ? CompletableFuture.failedFuture(failure)
                                : users().require(OF_THIS_NODE, writes, ranges))
                : CompletableFuture.completedFuture(null);
    }

    private static boolean isDenied(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof CoordinationException refusal && refusal.reason() == Reason.PERMISSION_DENIED;
    }

    /** Watches keys that do not exist, as such a watch ends with the user's right. */
    @Override
    public Runnable use(List<KeyRange> ranges, Consumer<String> ended) {
        streams.incrementAndGet();
        List<WatchHandle> handles = new ArrayList<>();
        for (KeyRange range : user != null ? ranges : List.<KeyRange>of()) {
            handles.add(kv.watch(WatchSpec.of(range).matching("/none"), event -> {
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

    @Override
    public boolean isClient() {
        return coordination.settings().role() == CoordinationSettings.Role.CLIENT;
    }

    @Override
    public CompletionStage<Reading> find(Op.Range range, ReadMode mode) {
        return kv.find(range, mode);
    }

    @Override
    public CompletionStage<TxnResult> commit(Txn txn) {
        return kv.commit(txn);
    }

    @Override
    public CompletionStage<StoreStatus> status() {
        return kv.status();
    }

    @Override
    public AutoCloseable watch(WatchSpec spec, Consumer<WatchEvent> watcher) {
        WatchHandle handle = kv.watch(spec, watcher);
        return handle;
    }

    @Override
    public Kv kv() {
        return kv;
    }

    @Override
    public Config config() {
        return coordination.config().within(DEADLINE);
    }

    @Override
    public ConfigService configService() {
        return ConfigService.get(system);
    }

    @Override
    public Services services() {
        return Services.get(system);
    }

    @Override
    public CompletionStage<GroupStatus> group(String endpoint) {
        return coordination.admin().status(endpoint);
    }

    @Override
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

    @Override
    public CompletionStage<Void> transfer(long replica) {
        return coordination.admin().transfer(replica);
    }

    @Override
    public CompletionStage<Void> add(ReplicaAddress replica) {
        return coordination.admin().add(replica);
    }

    @Override
    public CompletionStage<Void> promote(long replica) {
        return coordination.admin().promote(replica);
    }

    @Override
    public CompletionStage<Void> remove(long replica) {
        return coordination.admin().remove(replica);
    }

    @Override
    public CompletionStage<Void> decommission(ReplicaAddress node) {
        return coordination.admin().within(DEADLINE).decommission(node);
    }

    @Override
    public CompletionStage<String> lostMajority() {
        return coordination.recovery().lostMajority();
    }

    @Override
    public CompletionStage<RecoveryAccess.Recovered> recover() {
        Caller by = user;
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
                .thenCompose(nothing -> coordination.recovery().recover());
    }

    @Override
    public CompletionStage<AutopilotReport> autopilot() {
        return coordination.admin().autopilot();
    }

    @Override
    public CompletionStage<Void> pauseAutopilot(String why) {
        return coordination.admin().pauseAutopilot(why);
    }

    @Override
    public CompletionStage<Void> resumeAutopilot() {
        return coordination.admin().resumeAutopilot();
    }

    @Override
    public String waiting() {
        return waiting.get();
    }
}
