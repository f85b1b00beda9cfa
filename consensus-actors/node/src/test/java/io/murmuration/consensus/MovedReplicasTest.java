package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.await;
import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import io.murmuration.consensus.exchange.GroupStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes get another port at each start. */
@Tag("real-time")
@Tag("slow")
@Timeout(180)
class MovedReplicasTest {

    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Map<String, TestNode> nodes = new LinkedHashMap<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    private void stop(String name) {
        try (TestNode node = nodes.remove(name)) {
            node.leave();
        }
    }

    private void startNodes(List<String> names) {
        for (String name : names) {
            String settings = "murmuration.consensus { expect = 3, initial-members = [a, b, c], storage = disk,"
                    + " data-dir = "
                    + ConfigUtil.quoteString(folder.resolve(name).toString()) + " }";
            nodes.put(name, TestNode.joined(name, settings, List.copyOf(nodes.values())));
        }
        nodes.values().stream().map(node -> node.coordination.start()).toList().forEach(TestNode::get);
    }

    private ReplicatedGroup<String, Long> start(List<String> names) {
        startNodes(names);
        names.forEach(name -> nodes.get(name).coordination.run(CountingMachine.REPLICATED));
        return nodes.get("a").coordination.ask(CountingMachine.REPLICATED);
    }

    private static boolean allVote(GroupStatus status) {
        return status.replicas().size() == NAMES.size()
                && status.replicas().stream()
                        .allMatch(each -> each.active() && !each.role().equals("learner"));
    }

    private static Set<Long> replicas(GroupStatus status) {
        return status.replicas().stream().map(each -> each.address().replica()).collect(Collectors.toSet());
    }

    @Test
    void aNodeThatDoesNotRunAGroupSeesThatItHasNoLeader() {
        ReplicatedGroup<String, Long> group = start(NAMES);
        await(group.admin()::status, MovedReplicasTest::allVote);
        Duration answer = Duration.ofSeconds(2);
        assertThat(get(nodes.get("a").coordination.admin().leaderless(answer))).isEmpty();

        stop();
        startNodes(NAMES);
        GroupAdmin admin = nodes.get("a").coordination.admin();
        assertThat(get(admin.leaderless(answer))).as("while it runs nowhere").isEmpty();

        nodes.get("c").coordination.run(CountingMachine.REPLICATED);
        await(() -> admin.leaderless(answer), List.of(CountingMachine.REPLICATED.name())::equals);
        nodes.get("b").coordination.run(CountingMachine.REPLICATED);
        await(() -> admin.leaderless(answer), List::isEmpty);
    }

    @Test
    void aNodeSaysThatItHasLostALogOnlyUntilItHasJoinedAgain() throws IOException {
        await(start(NAMES).admin()::status, MovedReplicasTest::allVote);
        stop("c");
        Files.move(folder.resolve("c/groups/counter"), folder.resolve("lost"));
        startNodes(List.of("c"));
        CompletableFuture<String> lost = new CompletableFuture<>();
        CompletableFuture<String> over = new CompletableFuture<>();
        Coordination node = nodes.get("c").coordination;
        node.listen(
                event -> {
                    if (event instanceof CoordinationEvent.Waiting waits
                            && waits.why().contains("counter")) {
                        lost.complete(waits.why());
                    } else if (event instanceof CoordinationEvent.Waiting waits && lost.isDone()) {
                        over.complete(waits.why());
                    }
                },
                Runnable::run);

        node.run(CountingMachine.REPLICATED);

        assertThat(get(lost)).contains("cannot use its log");
        assertThat(get(over)).isEmpty();
    }

    /** A replica that replaces a lost log has another id than its node's replica of the store. */
    @Test
    void replicasWithIdsOfTheirOwnFindEachOtherAfterAllHaveRestarted() throws IOException {
        ReplicatedGroup<String, Long> group = start(NAMES);
        get(group.within(Duration.ofSeconds(50)).apply("7"));
        for (String name : List.of("b", "c")) {
            Set<Long> before = replicas(await(group.admin()::status, MovedReplicasTest::allVote));
            stop(name);
            Files.move(folder.resolve(name + "/groups/counter"), folder.resolve("lost-" + name));
            start(List.of(name));
            await(
                    group.admin()::status,
                    status -> allVote(status) && !replicas(status).equals(before));
        }

        stop();

        assertThat(get(start(NAMES).within(Duration.ofSeconds(50)).apply("1"))).isEqualTo(8);
    }
}
