package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.consensus.internal.recovery.RecoveryAccess.Recovered;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The majority is lost, and an admin recovers the store at a node that runs. */
@Tag("cluster")
@Tag("slow")
class RunningRecoveryTest {

    private static final String COMMAND = "`murmuration raft recover --force`";

    /** Starts three voters, and the learners node-4 and node-5. */
    private static Cluster withLearners() {
        Cluster cluster = Cluster.start(new ClusterSettings(
                5, 1, "murmuration.consensus { expect = 3, initial-members = [node-1, node-2, node-3] }"));
        put(cluster, 1, "kept");
        cluster.time().advance(Duration.ofSeconds(3));
        return cluster;
    }

    private static Coordination at(Cluster cluster, int node) {
        return cluster.node(node).coordination();
    }

    private static void crash(Cluster cluster, int... nodes) {
        for (int node : nodes) {
            cluster.faults().crash(cluster.node(node));
        }
        cluster.time().advance(Duration.ofSeconds(4));
    }

    private static long put(Cluster cluster, int node, String key) {
        return cluster.await(at(cluster, node).kv().put(key, "yes"));
    }

    private static boolean has(Cluster cluster, int node, String key) {
        return cluster.await(at(cluster, node).kv().get(key)).isPresent();
    }

    private static CompletableFuture<Recovered> begin(Cluster cluster, int node) {
        return at(cluster, node).recovery().recover().toCompletableFuture();
    }

    private static Recovered recover(Cluster cluster, int node) {
        return cluster.await(begin(cluster, node));
    }

    private static String lostMajority(Cluster cluster, int node) {
        return cluster.await(at(cluster, node).recovery().lostMajority());
    }

    private static long clusterOf(Cluster cluster, int node) {
        MembershipView view = cluster.node(node).membership().view();
        return view.member(view.self())
                .flatMap(NodeAdvertisement::of)
                .orElseThrow()
                .clusterId();
    }

    @Test
    void errorsSayWhichVotersLeftOrDiedAlsoWhenMembershipHasForgottenThem() {
        try (Cluster cluster =
                Cluster.start(new ClusterSettings(3, 1, "murmuration.membership.tombstone = 1 minute"))) {
            cluster.faults().leave(cluster.node(1));
            cluster.time().advance(Duration.ofMinutes(3));
            assertThat(cluster.node(3).membership().view().member("node-1")).isEmpty();
            assertThat(lostMajority(cluster, 3)).isEmpty();

            crash(cluster, 2);

            assertThatThrownBy(() -> put(cluster, 3, "a"))
                    .hasMessageContaining("2 of its 3 voters are gone (node-1 left, node-2 died)")
                    .hasMessageContaining("Start the voters again if they still have their directories")
                    .hasMessageContaining(COMMAND);
            long former = clusterOf(cluster, 3);
            cluster.time().advance(Duration.ofMinutes(2));
            assertThat(clusterOf(cluster, 3)).as("no node recovers by itself").isEqualTo(former);

            cluster.faults().restart(cluster.node(2));
            cluster.await("the majority is back", () -> lostMajority(cluster, 3).isEmpty());
            put(cluster, 3, "a");
        }
    }

    @Test
    void itIsRefusedWhileAMajorityAnswers() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            long former = clusterOf(cluster, 3);
            crash(cluster, 1);

            assertThatThrownBy(() -> recover(cluster, 3))
                    .isInstanceOfSatisfying(
                            CoordinationException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(Reason.CHANGE_REFUSED))
                    .hasMessageContaining("a majority of the voters");

            put(cluster, 3, "a");
            assertThat(clusterOf(cluster, 3)).isEqualTo(former);
        }
    }

    @Test
    void theLogOfALearnerContinuesIfItIsTheMostAdvancedAndTheOthersFollow() {
        try (Cluster cluster = withLearners()) {
            cluster.faults().isolate(cluster.node(3), cluster.node(4));
            cluster.time().advance(Duration.ofSeconds(2));
            long revision = put(cluster, 1, "newest");
            cluster.time().advance(Duration.ofMillis(200));
            crash(cluster, 1, 2);
            cluster.faults().heal();
            cluster.await(
                    "node-3 sees node-5",
                    () -> cluster.node(3).membership().view().live().stream()
                            .anyMatch(member -> member.name().equals("node-5")));

            Recovered done = recover(cluster, 3);

            assertThat(done.node()).isEqualTo("node-5");
            assertThat(done.nodes()).containsExactly("node-3", "node-4", "node-5");
            assertThat(done.behind()).isEmpty();
            assertThat(has(cluster, 3, "newest")).isTrue();
            assertThat(put(cluster, 4, "later")).isGreaterThan(revision);
            assertThat(lostMajority(cluster, 3)).isEmpty();
            cluster.await(
                    "all three vote",
                    () -> cluster.await(at(cluster, 4).admin().status()).replicas().stream()
                                    .filter(each -> !each.role().equals("learner"))
                                    .count()
                            == 3);
            assertThatThrownBy(() -> recover(cluster, 4)).hasMessageContaining("there is nothing to recover");

            // The recovered cluster can be recovered again, in the same processes.
            crash(cluster, 3, 4);
            assertThat(recover(cluster, 5).formerClusterId()).isEqualTo(done.clusterId());
            assertThat(has(cluster, 5, "later")).isTrue();
        }
    }

    @Test
    void transientInstancesAreRecoveredAtOneWithoutAReplicaAndTheVotersGrowBack() {
        try (Cluster cluster =
                Cluster.start(new ClusterSettings(7, 1, "murmuration.consensus { transient = on, expect = 3 }"))) {
            put(cluster, 1, "kept");
            cluster.time().advance(Duration.ofSeconds(10));
            GroupStatus before = cluster.await(at(cluster, 1).admin().status());
            List<String> holders = before.replicas().stream()
                    .map(each -> each.address().node())
                    .toList();
            List<String> lost =
                    Survey.votersOf(before).stream().map(ReplicaAddress::node).toList();
            int client = cluster.nodes().stream()
                    .filter(node -> !holders.contains(node.name()))
                    .findFirst()
                    .orElseThrow()
                    .number();
            crash(
                    cluster,
                    cluster.nodes().stream()
                            .filter(node -> lost.contains(node.name()))
                            .mapToInt(Node::number)
                            .toArray());
            assertThatThrownBy(() -> put(cluster, client, "a"))
                    .hasMessageContaining("3 of its 3 voters are gone")
                    .hasMessageContaining(lost.get(0) + " died");

            Recovered done = recover(cluster, client);

            assertThat(done.nodes()).hasSize(4);
            assertThat(has(cluster, client, "kept")).isTrue();
            cluster.await(
                    "three vote",
                    () -> Survey.votersOf(cluster.await(
                                            at(cluster, client).admin().status()))
                                    .size()
                            == 3);
        }
    }

    @Test
    void aRunningSubscriptionIsToldOfMessagesThatTheRecoveryHasLost() {
        try (Cluster cluster =
                Cluster.start(new ClusterSettings(7, 1, "murmuration.consensus { transient = on, expect = 3 }"))) {
            put(cluster, 1, "kept");
            cluster.time().advance(Duration.ofSeconds(10));
            GroupStatus before = cluster.await(at(cluster, 1).admin().status());
            List<String> holders = before.replicas().stream()
                    .map(each -> each.address().node())
                    .toList();
            List<String> voters =
                    Survey.votersOf(before).stream().map(ReplicaAddress::node).toList();
            Node app = cluster.nodes().stream()
                    .filter(node -> !holders.contains(node.name()))
                    .findFirst()
                    .orElseThrow();
            DurableTopic used = app.coordination().topic("used").withExecutor(Runnable::run);
            List<String> calls = new CopyOnWriteArrayList<>();
            used.subscribe(DurableTopic.Start.oldest(), new DurableTopic.Listener() {
                @Override
                public void onMessage(DurableTopic.Message message) {
                    calls.add(message.text());
                }

                @Override
                public void onRestored(long position, long next) {
                    calls.add("restored");
                }
            });
            cluster.await(used.publish("kept"));
            cluster.time().advance(Duration.ofSeconds(1));
            List<Node> learners = cluster.nodes().stream()
                    .filter(node -> holders.contains(node.name()) && !voters.contains(node.name()))
                    .toList();
            learners.forEach(cluster.faults()::crash);
            cluster.await(used.publish("lost"));
            cluster.await("it arrives", () -> calls.contains("lost"));
            crash(
                    cluster,
                    cluster.nodes().stream()
                            .filter(node -> voters.contains(node.name()))
                            .mapToInt(Node::number)
                            .toArray());
            learners.forEach(cluster.faults()::restart);
            cluster.time().advance(Duration.ofSeconds(4));

            int survivor = learners.get(0).number();
            recover(cluster, survivor);
            cluster.await(at(cluster, survivor).topic("used").publish("new"));
            cluster.time().advance(Duration.ofSeconds(15));

            assertThat(calls).containsExactly("kept", "lost", "restored", "new");
        }
    }

    @Test
    void holdersLearnOfItAndWorkStartsAgain() {
        try (Cluster cluster = withLearners()) {
            Coordination app = at(cluster, 4);
            List<Long> tokens = new CopyOnWriteArrayList<>();
            app.singleton(SingletonWorker.of("billing", String.class, token -> {
                tokens.add(token);
                return Behaviors.empty();
            }));
            List<Delivery> items = new CopyOnWriteArrayList<>();
            app.queue("tasks").consume(items::add);
            List<WatchEvent> events = new CopyOnWriteArrayList<>();
            app.kv().watch(WatchSpec.of(KeyRange.prefix(Bytes.of("k"))), events::add);
            Held held = cluster.await(app.locks().lock("nightly").acquireAsync());
            Session session = cluster.await(app.openSession(Duration.ofHours(1)));
            List.of(3, 4, 5).forEach(node -> at(cluster, node).run(Memo.REPLICATED));
            cluster.await(app.ask(Memo.REPLICATED).apply("noted"));
            cluster.time().advance(Duration.ofSeconds(5));
            cluster.await("the singleton runs", () -> tokens.size() == 1);
            crash(cluster, 1, 2);

            recover(cluster, 4);

            assertThat(session.isValid()).isFalse();
            assertThat(held.isValid()).isFalse();
            cluster.await("the watch ends", () -> events.get(events.size() - 1) instanceof WatchEvent.Compacted);
            cluster.await("the singleton runs again", () -> tokens.size() == 2);
            assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
            cluster.await(at(cluster, 5).queue("tasks").put("task 1"));
            cluster.await("the consumer gets items", () -> !items.isEmpty());
            assertThat(cluster.await(app.locks().lock("nightly").acquireAsync()).token())
                    .isGreaterThan(held.token());
            assertThat(cluster.await(app.ask(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo("noted");
        }
    }

    @Test
    void recoveriesAtTheSameTimeGiveOneCluster() {
        try (Cluster cluster = withLearners()) {
            crash(cluster, 1, 2, 3);

            CompletableFuture<Recovered> one = begin(cluster, 4);
            CompletableFuture<Recovered> repeated = begin(cluster, 4);
            CompletableFuture<Recovered> other = begin(cluster, 5);
            cluster.await("all have ended", () -> one.isDone() && other.isDone() && repeated.isDone());

            assertThat(repeated.join()).isEqualTo(one.join());
            assertThat(List.of(
                            clusterOf(cluster, 4),
                            clusterOf(cluster, 5),
                            other.join().clusterId()))
                    .containsOnly(one.join().clusterId());
            assertThat(has(cluster, 4, "kept")).isTrue();
        }
    }

    @Test
    void aNodeThatWasNotReachedKeepsItsLogUntilTheCommandIsRepeatedThere() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            crash(cluster, 1, 2);
            Recovered done = recover(cluster, 3);
            put(cluster, 3, "new");

            cluster.faults().restart(cluster.node(1));
            cluster.time().advance(Duration.ofSeconds(20));
            assertThat(clusterOf(cluster, 1)).isEqualTo(done.formerClusterId());
            assertThatThrownBy(() -> put(cluster, 1, "a"))
                    .hasMessageContaining("was recovered as " + Long.toHexString(done.clusterId()))
                    .hasMessageContaining(COMMAND + " at this node");

            // A new instance sees both clusters.
            cluster.replaceDisk(cluster.node(2), new MemoryDirectory("node-2"));
            cluster.faults().restart(cluster.node(2));
            assertThat(has(cluster, 2, "new")).isTrue();

            assertThat(recover(cluster, 1).clusterId()).isEqualTo(done.clusterId());
            assertThat(has(cluster, 1, "new")).isTrue();
        }
    }

    @Test
    void aMajorityBehindAPartitionStopsServingWhenItHearsOfTheRecoveryAndKeepsItsLogs() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            cluster.faults().isolate(cluster.node(3));
            cluster.time().advance(Duration.ofSeconds(15));
            assertThat(lostMajority(cluster, 3)).contains("(node-1 does not answer, node-2 does not answer)");
            put(cluster, 1, "behind");
            Recovered done = recover(cluster, 3);

            cluster.faults().heal();
            cluster.time().advance(Duration.ofSeconds(40));

            assertThatThrownBy(() -> put(cluster, 1, "beside")).hasMessageContaining("was recovered as");
            assertThatThrownBy(() -> has(cluster, 2, "behind")).hasMessageContaining("was recovered as");
            assertThat(has(cluster, 3, "behind")).isFalse();
            assertThat(clusterOf(cluster, 2)).isEqualTo(done.formerClusterId());

            // The admin prefers the former cluster.
            crash(cluster, 3, 1, 2);
            cluster.faults().restart(cluster.node(1));
            cluster.faults().restart(cluster.node(2));
            assertThat(has(cluster, 2, "behind")).isTrue();
        }
    }

    @Test
    void aPortWaitsForTheLongestSessionThatItsSettingsAllow() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            StartingPorts.get(cluster.node(3).system()).allows(QuietTimes.of(QuietTimes.Kind.ZOOKEEPER, 600_000));
            crash(cluster, 1, 2);
            recover(cluster, 3);
            cluster.time().advance(Duration.ofSeconds(5));

            QuietTimes left =
                    cluster.await(cluster.node(3).coordination().admin().quietTimes(ReadMode.LINEARIZABLE));

            assertThat(left.zookeeper()).isBetween(580_000L, 600_000L);
        }
    }

    @Test
    void aFormerMajorityFollowsWhenTheCommandIsRepeatedThere() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            crash(cluster, 1, 2);
            Recovered done = recover(cluster, 3);
            put(cluster, 3, "new");
            cluster.faults().restart(cluster.node(1));
            cluster.faults().restart(cluster.node(2));
            cluster.time().advance(Duration.ofSeconds(20));
            assertThatThrownBy(() -> put(cluster, 2, "beside")).hasMessageContaining("was recovered as");

            assertThat(recover(cluster, 1).clusterId()).isEqualTo(done.clusterId());

            assertThat(has(cluster, 1, "new")).isTrue();
        }
    }

    @Test
    void theOthersKeepTheirLogsIfTheChosenNodeFailsAndTheCommandCanBeRepeated() {
        try (Cluster cluster = withLearners()) {
            crash(cluster, 1, 2);
            long former = clusterOf(cluster, 4);
            cluster.faults().fillDisk(cluster.node(3));

            assertThatThrownBy(() -> recover(cluster, 4))
                    .hasMessageContaining("node-3 could not recover its log")
                    .hasMessageContaining("No space left");

            assertThat(clusterOf(cluster, 4)).isEqualTo(former);
            crash(cluster, 3);
            cluster.time().advance(Duration.ofSeconds(6));
            assertThat(recover(cluster, 4).nodes()).containsExactly("node-4", "node-5");
            assertThat(has(cluster, 4, "kept")).isTrue();
        }
    }

    @Test
    void theNodesThatWereReachedFollowAChosenNodeThatCrashedWithTheNewCluster() {
        try (Cluster cluster = withLearners()) {
            crash(cluster, 1, 2);
            long former = clusterOf(cluster, 3);
            Node chosen = cluster.node(3);
            at(cluster, 3)
                    .listen(
                            event -> {
                                // Before membership has heard of the new cluster.
                                if (event instanceof CoordinationEvent.Joined joined && joined.clusterId() != former) {
                                    chosen.nodeInstance().crash();
                                }
                            },
                            Runnable::run);

            assertThatThrownBy(() -> recover(cluster, 4)).hasMessageContaining("node-3 has stopped answering");
            crash(cluster, 3);
            assertThat(clusterOf(cluster, 4)).isEqualTo(former);

            cluster.faults().restart(chosen);
            cluster.await(
                    "the others follow", () -> clusterOf(cluster, 4) != former && clusterOf(cluster, 5) != former);
            assertThat(has(cluster, 5, "kept")).isTrue();
        }
    }
}
