package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The autopilot with real replicas. */
@Tag("real-time")
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class AutopilotNodesTest {

    private final List<TestNode> nodes = new ArrayList<>();
    private final List<CoordinationEvent.Autopilot> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    private TestNode node(String name) {
        return node(name, "");
    }

    private TestNode node(String name, String more) {
        TestNode node = TestNode.joined(name, "murmuration.consensus.autopilot.absence = 1 s\n" + more, nodes);
        node.coordination.listen(
                event -> {
                    if (event instanceof CoordinationEvent.Autopilot said) {
                        events.add(said);
                    }
                },
                Runnable::run);
        nodes.add(node);
        return node;
    }

    private static GroupStatus awaitGroup(TestNode asked, Predicate<GroupStatus> wanted) {
        return await(asked.coordination.admin()::status, wanted);
    }

    private static AutopilotReport awaitReport(TestNode asked, Predicate<AutopilotReport> wanted) {
        return await(asked.coordination.admin()::autopilot, wanted);
    }

    private static <T> T await(Supplier<CompletionStage<T>> question, Predicate<T> wanted) {
        CompletableFuture<T> found = new CompletableFuture<>();
        look(question, wanted, found);
        return get(found);
    }

    private static <T> void look(
            Supplier<CompletionStage<T>> question, Predicate<T> wanted, CompletableFuture<T> found) {
        question.get().whenComplete((answer, failure) -> {
            if (failure == null && wanted.test(answer)) {
                found.complete(answer);
            } else if (!found.isDone()) {
                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)
                        .execute(() -> look(question, wanted, found));
            }
        });
    }

    private static List<String> voters(GroupStatus status) {
        return status.replicas().stream()
                .filter(replica -> !replica.role().equals("learner"))
                .map(ReplicaStatus::address)
                .map(ReplicaAddress::node)
                .sorted()
                .toList();
    }

    @Test
    void aDeadVoterIsReplacedAfterItsAbsenceButNotWhilePaused() {
        three(name -> "");
        get(node("d").coordination.start());
        TestNode dying = follower();
        TestNode living = nodes.get(0);
        get(living.coordination.admin().pauseAutopilot("the disks are being changed"));
        awaitReport(living, AutopilotReport::paused);

        dying.close();

        AutopilotReport paused = awaitReport(living, report -> report.word().contains("otherwise: d takes the place"));
        assertThat(paused.word()).startsWith("paused: the disks are being changed; otherwise:");
        assertThat(voters(get(living.coordination.admin().status()))).containsExactly("a", "b", "c");
        get(living.coordination.admin().resumeAutopilot());
        awaitGroup(
                living,
                status -> voters(status).contains("d") && status.replicas().size() == 3);
        AutopilotReport last = awaitReport(living, report -> report.word().equals("3 voters, 1 may fail"));
        assertThat(last.lastStep()).contains("d takes the place of " + nameOf(dying));
        assertThat(last.wanted()).isEqualTo(3);
        assertThat(last.warnings()).isEmpty();
        assertThat(events).anyMatch(event -> event.step().contains("d takes the place of " + nameOf(dying)));
    }

    @Test
    void aVoterThatLeftIsReplacedAndComesBackAsALearner(@TempDir Path files) {
        UnaryOperator<String> disk =
                name -> "murmuration.consensus { storage = disk, data-dir = \"" + files.resolve(name) + "\" }";
        three(disk);
        get(node("d").coordination.start());
        TestNode leaving = follower();
        String name = nameOf(leaving);
        long replica = replicaOf(awaitGroup(nodes.get(0), status -> true), name);

        get(CoordinatedShutdown.get(Adapter.toClassic(leaving.kit.system()))
                .runAll(CoordinatedShutdown.unknownReason()));
        leaving.close();
        awaitGroup(nodes.get(0), status -> replicaOf(status, name) == 0);
        get(node(name, disk.apply(name)).coordination.start());

        GroupStatus back = awaitGroup(nodes.get(0), status -> replicaOf(status, name) != 0);
        assertThat(replicaOf(back, name)).isEqualTo(replica);
        assertThat(voters(back)).hasSize(3).contains("d").doesNotContain(name);
    }

    private static long replicaOf(GroupStatus status, String node) {
        return status.replicas().stream()
                .map(ReplicaStatus::address)
                .filter(address -> address.node().equals(node))
                .mapToLong(ReplicaAddress::replica)
                .findFirst()
                .orElse(0);
    }

    private void three(UnaryOperator<String> settings) {
        List<CompletionStage<Joined>> starts = new ArrayList<>();
        List.of("a", "b", "c")
                .forEach(name ->
                        starts.add(node(name, settings.apply(name)).coordination.start()));
        starts.forEach(TestNode::get);
    }

    /** Removes a voter other than the leader from the list, after a fourth replica has joined. */
    private TestNode follower() {
        GroupStatus founded =
                awaitGroup(nodes.get(0), status -> status.replicas().size() == 4);
        TestNode follower = nodes.stream()
                .filter(node -> founded.replicas().stream()
                        .anyMatch(replica -> replica.role().equals("voter")
                                && replica.address().node().equals(nameOf(node))))
                .findFirst()
                .orElseThrow();
        nodes.remove(follower);
        return follower;
    }

    private static String nameOf(TestNode node) {
        return node.membership.self().name();
    }

    @ParameterizedTest
    @CsvSource({
        "autopilot.voters = 16, 'autopilot.voters must be from 0 to 15, not 16'",
        "autopilot.voters = -1, 'autopilot.voters must be from 0 to 15, not -1'",
        "autopilot.absence = 10 ms, 'autopilot.absence must be from 1 s to 365 d'"
    })
    void invalidNumbersOfVotersAreRejected(String setting, String problem) {
        Config config = ConfigFactory.parseString("murmuration.consensus { storage = memory, " + setting + " }")
                .withFallback(ConfigFactory.load())
                .resolve();

        assertThatThrownBy(() -> CoordinationSettings.from(config))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("murmuration.consensus." + problem);
    }

    @Test
    void aPauseWithoutAReasonIsRefused() {
        TestNode alone = node("a");

        assertThatThrownBy(() -> alone.coordination.admin().pauseAutopilot(" "))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the reason must have 1 to 200 characters");
    }
}
