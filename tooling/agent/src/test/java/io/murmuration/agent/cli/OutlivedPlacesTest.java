package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.worker.WorkerLocation;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What an admin sees of the places that are kept for actors which outlived their node. */
@Tag("real-time")
@Tag("operation")
class OutlivedPlacesTest {

    private static final String HELD = " is held by an actor that outlived node gone";

    @TempDir
    private Path folder;

    @Test
    void theyAreShownWithTheCommandThatFreesThem() throws Exception {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString(
                                "murmuration.management { enabled = on, bind.port = 0, run-dir = \"" + folder + "\" }\n"
                                        + "murmuration.membership { name = shop, bind.port = 0, profile = fast }\n"
                                        + "murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }")
                        .withFallback(ConfigFactory.load()));
        try {
            showsAndFrees(Coordination.get(system));
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private void showsAndFrees(Coordination node) throws Exception {
        node.start().toCompletableFuture().join();
        node.sharded(ShardedWorker.of("rooms", String.class, 1, (slot, token) -> Behaviors.<String>ignore())
                .withTag("role", "none"));
        RunDirectory runs = new RunDirectory(folder);
        until(() -> runs.running().toString(), "shop");
        until(() -> run("entities"), "rooms");
        NodeClient console =
                new NodeClient(NodeAddress.parse(runs.running().get(0).http()));

        String billing = standIn(node, "_singleton/billing");
        String rooms = standIn(node, "_slot/rooms/0");

        assertThat(run("singleton", "list"))
                .contains("'billing'" + HELD, "'rooms/0'" + HELD, "lease revoke " + billing);
        assertThat(run("entities")).contains("a slot of 'rooms'" + HELD, "murmuration lease revoke " + rooms);
        until(() -> console.get("/console/now").toString(), "A slot of rooms" + HELD, rooms, billing);

        run("lease", "revoke", billing);
        run("lease", "revoke", rooms);

        assertThat(run("singleton", "list") + run("entities")).doesNotContain(HELD);
    }

    private static String standIn(Coordination node, String election) {
        long lease =
                node.leases().grant(Duration.ofHours(1)).toCompletableFuture().join();
        Acquire candidate = Acquire.candidate(election, WorkerLocation.STAND_IN, Bytes.EMPTY, lease, Bytes.of("a"));
        node.locks().submit(candidate.from("gone")).toCompletableFuture().join();
        return Long.toHexString(lease);
    }

    /** Returns the output and the notes. */
    private String run(String... arguments) {
        StringWriter text = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setOut(new PrintWriter(text, true));
        line.setErr(new PrintWriter(text, true));
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--node", "shop", "--run-dir", folder.toString()));
        assertThat(line.execute(all.toArray(String[]::new))).as(text.toString()).isZero();
        return text.toString();
    }

    private static void until(Callable<String> text, String... parts) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(text.call()).contains(parts));
    }
}
