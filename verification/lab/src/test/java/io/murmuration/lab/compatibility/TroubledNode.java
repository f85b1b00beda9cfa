package io.murmuration.lab.compatibility;

import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.management.internal.http.ClusterStore;
import io.murmuration.management.internal.http.ManagedNode;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Watched;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import io.murmuration.services.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A node with states that a healthy one-node cluster never has: members fail, the node is not
 * ready, a replica is down and can be removed, and all other requests to the store fail with {@link
 * #failure}.
 */
final class TroubledNode implements ManagedNode {

    private static final GroupStatus GROUP = new GroupStatus(
            "store",
            1,
            1,
            "leader",
            1,
            1,
            1,
            1,
            1,
            1,
            1,
            true,
            List.of(new ReplicaStatus(new ReplicaAddress(2, "beta", ""), "voter", 1, false, "probe")),
            2);

    private static final AutopilotReport REPORT =
            new AutopilotReport(3, false, "2 of 3 voters", "", List.of("start another node"));

    volatile CoordinationException failure;

    TroubledNode(CoordinationException failure) {
        this.failure = failure;
    }

    private static Member member(String name, MemberState state) {
        Attributes attributes = new Attributes(
                1,
                new Address("127.0.0.1", 7100),
                Map.of("http", "http://127.0.0.1:7180"),
                Tags.none().with("zone", "b"),
                1,
                1);
        return new Member(new NodeId(name, 1), 3, state, attributes);
    }

    @Override
    public MembershipView view() {
        Map<String, Member> members = new TreeMap<>();
        for (MemberState state : MemberState.values()) {
            members.put(state.name(), member(state.name(), state));
        }
        return new MembershipView(1, 1, MemberState.ALIVE.name(), new TreeMap<>(members), true);
    }

    @Override
    public CompletionStage<Map<String, Watched>> watched() {
        Watched suspicious = new Watched(OptionalDouble.of(1.5), List.of("alpha"));
        return CompletableFuture.completedFuture(Map.of(MemberState.SUSPECT.name(), suspicious));
    }

    @Override
    public CompletionStage<Member> updateTags(Tags tags) {
        return CompletableFuture.failedFuture(new IllegalArgumentException("too large"));
    }

    @Override
    public CompletionStage<Member> remove(String name) {
        return CompletableFuture.failedFuture(new IllegalArgumentException("not dead"));
    }

    @Override
    public void leave() {}

    @Override
    public CompletionStage<List<Metric>> metrics() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public Optional<String> notReady() {
        return Optional.of("the node is isolated");
    }

    @Override
    public AutoCloseable listen(Listener listener) {
        listener.snapshot(view());
        Member dead = member("beta", MemberState.DEAD);
        Evidence evidence = new Evidence(List.of("alpha"), Duration.ofSeconds(4), 6.1, 1);
        List.of(
                        new MembershipEvent.MemberUp(2, dead),
                        new MembershipEvent.MemberSuspected(3, dead, evidence),
                        new MembershipEvent.MemberRecovered(4, dead),
                        new MembershipEvent.MemberReaffirmed(5, dead),
                        new MembershipEvent.MemberFailed(6, dead, evidence),
                        new MembershipEvent.MemberRestarted(7, dead.id(), dead),
                        new MembershipEvent.MemberLeft(8, dead),
                        new MembershipEvent.TagsChanged(9, dead),
                        new MembershipEvent.MemberRemoved(10, dead.id()),
                        new MembershipEvent.ViewIsolated(11),
                        new MembershipEvent.ViewConnected(12),
                        new MembershipEvent.SelfSuperseded(13, dead.id()))
                .forEach(listener::event);
        return () -> {};
    }

    @Override
    public Optional<ClusterStore> store() {
        return Optional.of(new TroubledStore());
    }

    /** Knows its group. Whatever needs the cluster fails. */
    private final class TroubledStore extends ClusterStore {

        TroubledStore() {
            super(null, null, null, () -> "");
        }

        @Override
        public Coordination coordination() {
            throw failure;
        }

        @Override
        public ConfigService configService() {
            throw failure;
        }

        @Override
        public Services services() {
            throw failure;
        }

        @Override
        public Optional<ReplicaAddress> address(String node) {
            return Optional.empty();
        }

        @Override
        public CompletionStage<Void> require(boolean writes, List<KeyRange> ranges) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Runnable use(List<KeyRange> ranges, Consumer<String> ended) {
            return () -> {};
        }

        @Override
        public Coordination.Listening watch(WatchSpec spec, Consumer<WatchEvent> watcher) {
            watcher.accept(new WatchEvent.Progress(7));
            watcher.accept(new WatchEvent.Ended("the node stops"));
            return () -> {};
        }

        @Override
        public CompletionStage<GroupStatus> group(String endpoint) {
            return CompletableFuture.completedFuture(GROUP);
        }

        @Override
        public CompletionStage<AutopilotReport> autopilot() {
            return CompletableFuture.completedFuture(REPORT);
        }

        @Override
        public Optional<ArbiterWatch.Status> arbiter() {
            return Optional.of(
                    new ArbiterWatch.Status("/mnt/backups", 2, 30_000, "it is away", "a backup", false, Instant.EPOCH));
        }

        @Override
        public CompletionStage<QuietTimes> quietTimes() {
            return CompletableFuture.completedFuture(QuietTimes.LEAST);
        }

        @Override
        public CompletionStage<Void> remove(long replica) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<String> lostMajority() {
            return CompletableFuture.failedFuture(failure);
        }
    }
}
