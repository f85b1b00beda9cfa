package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands with a service that has switched its endpoint on, and with a client. */
@Tag("real-time")
@Tag("operation")
class EmbeddedNodeTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    @TempDir
    private static Path folder;

    private static ActorSystem<Void> service;

    @BeforeAll
    static void start() {
        service = ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString(
                                "murmuration.management { enabled = on, bind.port = 0, run-dir = \"" + folder + "\" }\n"
                                        + "murmuration.membership { name = shop, bind.port = 0, profile = fast }\n"
                                        + "murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }")
                        .withFallback(ConfigFactory.load()));
        CompletableFuture<Void> published = new CompletableFuture<>();
        Membership membership = Membership.get(service);
        membership.listen(new Published(published), Runnable::run);
        membership
                .join()
                .thenCompose(joined -> Coordination.get(service).kv().put("ready", "yes"))
                .thenCombine(published, (revision, nothing) -> revision)
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    /** Waits until the service has published its endpoint, after it has written its run file. */
    private record Published(CompletableFuture<Void> done) implements MembershipListener {

        @Override
        public void onSnapshot(MembershipView view) {}

        @Override
        public void onEvent(MembershipEvent event) {
            if (event instanceof MembershipEvent.TagsChanged change
                    && change.member().endpoint("http").isPresent()) {
                done.complete(null);
            }
        }
    }

    @AfterAll
    static void stop() {
        service.terminate();
        service.getWhenTerminated().toCompletableFuture().join();
    }

    private static String output(String node, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of(arguments));
        int end = all.contains("--") ? all.indexOf("--") : all.size();
        all.addAll(end, List.of("--node", node, "--run-dir", folder.toString()));
        assertThat(line.execute(all.toArray(String[]::new))).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString().strip();
    }

    @Test
    void aServiceIsFoundByItsName() {
        assertThat(output("shop", "members").lines()).anyMatch(line -> line.contains("shop"));
        assertThat(output("shop", "kv", "get", "ready")).isEqualTo("yes");
    }

    @Test
    void theStatusSaysThatAllIsWell() {
        Awaitility.await("all is well").atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(output("shop", "status")).startsWith("All is well").contains("leader:  shop", "% full");
            assertThat(output("shop", "status", "--json")).startsWith("{\"state\":\"ok\"");
        });
    }

    private static NodeProcess client(String name) throws IOException {
        String seed = Membership.get(service)
                .view()
                .member("shop")
                .orElseThrow()
                .address()
                .toString();
        ConsensusOptions client = new ConsensusOptions(null, false, null, null, List.of(), true);
        return NodeProcess.start(
                new NodeOptions(name, null, ANYWHERE, null, List.of(seed), Map.of(), "fast", null, false, null, client),
                new NodeProcess.Http(ANYWHERE, false),
                new RunDirectory(folder));
    }

    @Test
    void anyNodeShowsEntitiesAndOneThatIsRefusedSaysSo() throws IOException {
        Entities<String> carts = Coordination.get(service).entities(carts(16));
        carts.entity("ann").tell("book");
        until(() -> output("shop", "entities", "cart"), """
                NAME  KIND      SLOTS  UNPLACED  NODES
                cart  entities     16         0  shop: 16

                Entities on shop:
                NAME  SLOTS  ACTIVE  STARTED  WAITING  DROPPED
                cart     16       1        1        0        0""");
        assertThat(output("shop", "singleton", "list")).doesNotContain("cart");
        assertThat(output("shop", "singleton", "list", "--all")).contains("cart/15");

        NodeProcess node = client("desk");
        try {
            assertThat(output("desk", "entities", "cart")).endsWith("shop: 16");
            assertThat(output("desk", "entities", "cart", "--id", "ann"))
                    .containsPattern("cart +ann +" + carts.slotOf("ann") + " +shop");

            node.coordination().orElseThrow().entities(carts(8));

            NodeClient desk = new NodeClient(NodeAddress.parse(node.run().http()));
            until(() -> output("desk", "entities", "--json"), "is described as entities in 8 slots");
            until(() -> desk.get("/console/now").toString(), "The entities of cart are refused on this node.");
        } finally {
            node.leave();
            node.awaitEnd();
        }
    }

    @Test
    @Tag("slow")
    void anOperatorReadsStatesAndRetriesADeadMessage() {
        AtomicBoolean fails = new AtomicBoolean(true);
        EntityRef<String> ann = Coordination.get(service)
                .entities(EntityType.durable("till", String.class, 2, String.class, () -> "", (entity, state, text) -> {
                    if (text.equals("bad") && fails.get()) {
                        throw new IllegalStateException("as the test wants");
                    }
                    return Effect.save(state + text);
                }))
                .entity("ann");
        ann.send("good");
        ann.send("bad");

        until(() -> output("shop", "entity", "dead", "till"), "as the test wants");
        assertThat(output("shop", "entity", "list", "till"))
                .contains("ann", "states: 1, reminders and messages: 0, dead messages: 1");
        fails.set(false);
        assertThat(output("shop", "entity", "dead", "till", "--retry")).isEqualTo("retried: 1");
        until(() -> output("shop", "entity", "get", "till", "ann"), "\"goodbad\"");
        assertThat(output("shop", "entity", "delete", "till", "ann")).endsWith("is deleted");
        assertThat(output("shop", "entity", "list", "till")).contains("states: 0");
    }

    @Test
    void anUnknownTypeOfEntitiesFails() {
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setErr(new PrintWriter(err, true));

        assertThat(line.execute("entities", "nosuch", "--node", "shop", "--run-dir", folder.toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("is named 'nosuch'");
    }

    private static EntityType<String> carts(int slots) {
        return EntityType.of("cart", String.class, slots, entity -> Behaviors.ignore());
    }

    private static void until(Callable<String> text, String part) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(text.call()).contains(part));
    }

    @Test
    void aClientUsesTheStoreOfOthersAndDoesNotVote() throws IOException {
        NodeProcess node = client("till");
        try {
            output("till", "kv", "put", "fruit", "apple");
            assertThat(output("shop", "kv", "get", "fruit")).isEqualTo("apple");
            output("till", "lock", "jobs", "--", "true");
            assertThat(output("till", "members").lines()).anyMatch(line -> line.contains("shop"));
            assertThat(output("till", "raft", "status", "--json"))
                    .contains("\"node\":\"shop\"")
                    .doesNotContain("\"node\":\"till\"");
            assertThat(new NodeClient(NodeAddress.parse(node.run().http()))
                            .get("/health/ready?agreement")
                            .path("ready")
                            .asBoolean())
                    .isTrue();
            assertThat(node.run().raft()).isEmpty();
        } finally {
            node.leave();
            node.awaitEnd();
        }
    }

    @Test
    void aClientWithDataIsRefused() {
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine();
        line.setErr(new PrintWriter(err, true));

        assertThat(line.execute("node", "--client", "--data", folder.toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("--client excludes --data");
    }
}
