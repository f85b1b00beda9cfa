package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code lock waits} against a real cluster of one node. */
@Tag("real-time")
@Tag("slow")
class LockWaitsTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static String waits(NodeProcess node, boolean json) {
        StringWriter out = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setOut(new PrintWriter(out, true));
        assertThat(line.execute(
                        "lock", "waits", "--json=" + json, "--http", node.run().http()))
                .isEqualTo(ExitCode.OK);
        return out.toString();
    }

    @Test
    void aDeadlockFollowsTheWaitsAndATreeShowsThePathOfTheBlocker(@TempDir Path folder) throws Exception {
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "alpha", "waits", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, null, alone);
        NodeProcess node = NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        try {
            Coordination coordination = node.coordination().orElseThrow();
            get(coordination.kv().within(Duration.ofSeconds(60)).put("ready", "yes"));
            long lease = get(coordination.leases().grant(Duration.ofHours(1)));
            for (String request : List.of("a one", "b two", "b one", "a two")) {
                String[] words = request.split(" ", -1);
                get(coordination
                        .locks()
                        .submit(Acquire.exclusive(words[0], lease, Bytes.of(words[1]))
                                .from("web")));
            }

            assertThat(waits(node, false).lines())
                    .containsExactly(
                            "web waits for lock a, held by web",
                            "web waits for lock b, held by web",
                            "deadlock: web (owner one) waits for 'b', held by web (owner two); "
                                    + "web (owner two) waits for 'a', held by web (owner one)");
            JsonNode circle = new ObjectMapper().readTree(waits(node, true)).at("/deadlocks/0");
            assertThat(circle.path("length").asInt()).isEqualTo(2);
            assertThat(circle.path("steps").findValuesAsText("name")).containsExactly("b", "a");

            // More holders than a list has waits, whose keys come before those of the waiter.
            for (int owner = 0; owner < 20; owner++) {
                Bytes name = Bytes.of("reader " + owner);
                List<CompletionStage<Grant>> some = IntStream.range(0, 501)
                        .mapToObj(path ->
                                coordination.locks().submit(Acquire.tree("many/" + path, LockMode.SHARED, lease, name)))
                        .toList();
                for (CompletionStage<Grant> each : some) {
                    get(each);
                }
            }
            for (String path : List.of("tenant/7", "tenant", "tenant/8")) {
                get(coordination
                        .locks()
                        .submit(Acquire.tree(path, LockMode.EXCLUSIVE, lease, Bytes.of(path))
                                .from("shop")));
            }
            assertThat(waits(node, false).lines())
                    .contains(
                            "shop waits for lock tenant/, held by shop at tenant/7/",
                            "shop waits for lock tenant/8/, queued behind shop at tenant/");
        } finally {
            node.leave();
            node.awaitEnd();
        }
    }
}
