package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.AgentMain;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.lab.build.Programs;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.sites.SiteKv;
import io.murmuration.sites.Sites;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Two clusters of processes in two network namespaces. East has three nodes. West has one, and
 * keys. Their only connection is a relay to west's store, which takes 100 ms each way.
 */
@Tag("process")
@Tag("consul")
@ExtendWith(WholeMachine.class)
class LinkedSitesTest {

    /** Names and subnets have this number, so that what a killed run has left is not in the way. */
    private static final long RUN = ProcessHandle.current().pid();

    /** For tests of networks (RFC 2544). A site has address 2 of its subnet, this process 1. */
    private static final Map<String, String> SUBNETS =
            Map.of("east", "198.18." + RUN % 256 + ".", "west", "198.19." + RUN % 256 + ".");

    private static final String EAST = SUBNETS.get("east") + 2;
    private static final String WEST = SUBNETS.get("west") + 2;
    private static final String RELAY = SUBNETS.get("east") + 1;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Four JVMs start at once, beside those of other tests. */
    private static final Duration START = Duration.ofMinutes(3);

    private static final String DEADLINE = "murmuration.consensus.client.deadline";
    private static final List<String> NODES = List.of("alpha", "beta", "gamma");
    private static final int FEW = 500;
    private static final int MANY = 20_000;

    private static final String LINK = """
            murmuration.sites.west {
              addresses = "%s:7300", fixed-addresses = on, keys = east.keys
              services = [billing], prefixes = ["prices/"], max-age = 12 s
            }
            """.formatted(RELAY);

    @TempDir
    Path folder;

    private final Map<String, Process> running = new ConcurrentHashMap<>();
    private final Deque<AutoCloseable> made = new ArrayDeque<>();

    @BeforeEach
    void twoNamespaces() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can make network namespaces");
        for (Map.Entry<String, String> site : SUBNETS.entrySet()) {
            String name = namespace(site.getKey());
            try {
                ip("netns add " + name);
                made.push(() -> ip("netns del " + name));
                ip("link add " + name + " type veth peer name eth0 netns " + name);
            } catch (IOException e) {
                abort("no network namespaces here: " + e.getMessage().strip().replace('\n', ' '));
            }
            made.push(() -> ip("link del " + name));
            ip("addr add " + site.getValue() + "1/24 dev " + name);
            ip("link set " + name + " up");
            ip("-n " + name + " addr add " + site.getValue() + "2/24 dev eth0");
            ip("-n " + name + " link set eth0 up");
            ip("-n " + name + " link set lo up");
        }
    }

    @AfterEach
    void end() throws Exception {
        for (Process process : running.values()) {
            process.destroyForcibly().waitFor();
        }
        while (!made.isEmpty()) {
            made.pop().close();
        }
    }

    private void ip(String arguments) throws IOException, InterruptedException {
        Programs.run(folder, List.of(("ip " + arguments).split(" ", -1)), "a command failed");
    }

    private static String namespace(String site) {
        return "mmr" + site + RUN;
    }

    /** Returns the command that runs {@code murmuration} at a site. */
    private static List<String> at(String site, String arguments) {
        Program program = Program.ofThisProcess("this");
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace(site)));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(program.options());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
        // The link must not take the system properties of its node for its own.
        command.addAll(site.equals("east") ? List.of("-Dmurmuration.security.keys=") : List.of());
        command.addAll(List.of("-cp", program.classPath(), AgentMain.class.getName()));
        command.addAll(List.of(arguments.split(" ", -1)));
        return command;
    }

    private void start(String site, String name, String options) throws IOException {
        running.put(
                site + "-" + name,
                new ProcessBuilder(at(site, "node --run-dir run-" + site + " " + options))
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve(site + "-" + name + ".log").toFile()))
                        .start());
    }

    private void startEast(int node) throws IOException {
        String name = NODES.get(node);
        Files.writeString(folder.resolve(name + ".conf"), LINK + """
                murmuration.services.failover.billing = [west]
                murmuration.services.dns { enabled = on, insecure = on, bind { host = "%s", port = %d } }
                murmuration.consensus.bind { host = "%1$s", port = %d }
                """.formatted(EAST, 8600 + node, 7300 + node));
        start(
                "east",
                name,
                "--name %s --bind %s:%d --seed %2$s:7100 --seed %2$s:7101 --expect 3 --data east-%1$s"
                                .formatted(name, EAST, 7100 + node)
                        + " --insecure --config %s.conf --http %s:%d".formatted(name, EAST, 7180 + node));
    }

    private void startWest(String data) throws IOException {
        start(
                "west",
                "alpha",
                "--keys alpha.keys --raft " + WEST + ":7300 --data " + data + " --http " + WEST + ":7180");
        eventually("west runs", START, () -> west("raft status"));
    }

    private String run(String command) {
        SecuredNodes.Result result = SecuredNodes.run(Stream.of(command.split(" ", -1))
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new));
        assertThat(result.code())
                .as("%s: %s %s", command, result.out(), result.err())
                .isZero();
        return result.out();
    }

    private String west(String command) {
        return run(command + " --http " + WEST + ":7180 --keys ~/admin.keys");
    }

    private String east(String command) {
        return run(command + " --http " + EAST + ":7180");
    }

    private String get(int node, String path) throws IOException {
        try (InputStream in = URI.create("http://" + EAST + ":" + (7180 + node) + path)
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private JsonNode site() throws IOException {
        return new ObjectMapper().readTree(get(0, "/sites")).at("/sites/0");
    }

    private List<String> dns(String name) throws IOException {
        Record question = Record.newRecord(Name.fromString(name + ".murmuration."), Type.A, DClass.IN);
        Message answer = new SimpleResolver(new InetSocketAddress(EAST, 8600)).send(Message.newQuery(question));
        return answer.getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }

    private void eventually(String what, ThrowingRunnable assertion) throws IOException {
        eventually(what, PATIENCE, assertion);
    }

    private void eventually(String what, Duration patience, ThrowingRunnable assertion) throws IOException {
        long began = System.nanoTime();
        try {
            Awaitility.await(what)
                    .atMost(patience)
                    .pollInterval(Duration.ofMillis(250))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(assertion);
        } catch (RuntimeException e) {
            for (String name : running.keySet()) {
                e.addSuppressed(new IOException(name + ":\n" + Files.readString(folder.resolve(name + ".log"))));
            }
            throw e;
        }
        figure(what + ": " + (System.nanoTime() - began) / 1_000_000 + " ms");
    }

    private static void figure(String line) {
        if (Boolean.getBoolean("murmuration.figures")) {
            System.out.println(line);
        }
    }

    private static <T> T await(CompletionStage<T> result) {
        return result.toCompletableFuture().join();
    }

    private MurmurationClient connectWest() throws InterruptedException {
        MurmurationClient client = MurmurationClient.connect(
                WEST + ":7300",
                Map.of("murmuration.security.keys", folder.resolve("admin.keys").toString(), DEADLINE, "60 s"));
        made.push(client);
        return client;
    }

    private static void replacePrices(Kv kv, String gone, String prefix, int count) {
        for (int from = 0; from < count; from += 100) {
            await(kv.commit(Txn.of(IntStream.range(from, from + 100)
                    .mapToObj(i -> Op.put(prefix + i, "v" + i))
                    .toArray(Op[]::new))));
        }
        await(kv.delete(KeyRange.prefix(Bytes.of(gone))));
    }

    private static List<String> entries(Kv kv, String before, String prefix) {
        return await(PagedRead.read(kv, KeyRange.prefix(Bytes.of(before + prefix)))).entries().stream()
                .map(entry -> entry.key().utf8().substring(before.length()) + "="
                        + entry.value().fingerprint())
                .toList();
    }

    private void awaitEqual(String what, Kv east, Kv west) throws IOException {
        List<String> wanted = new ArrayList<>(entries(west, "", "/_services/billing/"));
        wanted.addAll(entries(west, "", "prices/"));
        eventually(what, () -> {
            assertThat(site().path("state").asText()).as(site().toString()).isEqualTo("fresh");
            assertThat(site().path("keys").asInt()).isEqualTo(wanted.size());
            assertThat(entries(east, "/_sites/west/", "").equals(wanted)).isTrue();
        });
    }

    /** Follows the copy: how few prices it has had, and whether an instance has left it. */
    private static final class Witness implements Consumer<WatchEvent> {

        final AtomicInteger prices = new AtomicInteger(FEW);
        final AtomicInteger fewest = new AtomicInteger(FEW);
        final List<Object> troubles = new CopyOnWriteArrayList<>();

        @Override
        public void accept(WatchEvent event) {
            if (event instanceof WatchEvent.Changed changed) {
                for (WatchEvent.Change change : changed.changes()) {
                    if (change.entry().key().utf8().contains("prices/")) {
                        prices.addAndGet(change.isDelete() ? -1 : change.entry().version() == 1 ? 1 : 0);
                    } else {
                        troubles.add(change);
                    }
                }
                fewest.accumulateAndGet(prices.get(), Math::min);
            } else if (!(event instanceof WatchEvent.Progress)) {
                troubles.add(event);
            }
        }
    }

    @Test
    void theCopyEndsEqualAndIsNeverEmptyAndDnsFailsOverAndBack() throws Exception {
        DistantRelay relay = new DistantRelay(
                new InetSocketAddress(RELAY, 7300), new InetSocketAddress(WEST, 7300), Duration.ofMillis(100));
        made.push(relay);
        Kv west = startBoth();
        MurmurationClient client =
                MurmurationClient.connect("%s:7300,%1$s:7301,%1$s:7302".formatted(EAST), Map.of(DEADLINE, "60 s"));
        made.push(client);
        Kv east = client.kv();
        awaitEqual("the first copy", east, west);
        eventually("the command", () -> assertThat(east("sites")).containsPattern("west +fresh +\\d+ s +501"));
        Witness witness = new Witness();
        long revision = await(east.put("begin", ""));
        east.watch(WatchSpec.of(KeyRange.prefix(Bytes.of("/_sites/"))).from(revision), witness);
        failOverAndBack(client);
        String backup = "backup save west.backup --keys admin.keys --http " + WEST + ":7180";
        Programs.run(folder, at("west", backup), "there is no backup");

        relay.cut();
        callWhileCut(client);
        awaitTooOld();
        // A kill that comes after the last batch shows nothing, and is repeated with other keys.
        int round = 0;
        do {
            assertThat(round++).as("kills that came too late").isLessThan(5);
            replacePrices(west, "prices/" + (round - 1) + "/", "prices/" + round + "/", MANY);
            await(west.compact(await(west.put("wages/ann", "10"))));
        } while (!killInABatch(relay, east, "prices/" + round + "/"));
        relay.heal();
        awaitEqual("equal after the kill", east, west);
        awaitDns("DNS after the cut", "billing.service", "10.0.2.1");

        running.get("west-alpha").destroyForcibly().waitFor();
        run("backup restore ~/west.backup --data ~/restored");
        startWest("restored");
        awaitEqual("equal after the restore", east, connectWest().kv());
        eventually("all is seen", () -> assertThat(witness.prices).hasValue(FEW));
        assertThat(witness.fewest).hasValue(FEW);
        assertThat(witness.troubles).isEmpty();
    }

    /**
     * Heals the link, kills the node that writes the first of the new keys, and starts it again.
     * The link is cut with the kill, so that the copy stays as that node has left it.
     *
     * @return whether the copy has only a part of the new keys
     */
    private boolean killInABatch(DistantRelay relay, Kv east, String prefix) throws Exception {
        CompletableFuture<Long> first = new CompletableFuture<>();
        WatchSpec added = WatchSpec.of(KeyRange.prefix(Bytes.of("/_sites/west/" + prefix)));
        WatchHandle watch = east.watch(added.from(await(east.put("begin", ""))), event -> {
            if (event instanceof WatchEvent.Changed changed) {
                first.complete(changed.revision());
            }
        });
        // Each batch also writes the state of the copy, which names its node.
        CompletableFuture<String> killed = first.thenCompose(
                        revision -> east.find(Op.Range.of(SiteState.ALL).atRevision(revision), ReadMode.LINEARIZABLE))
                .thenApply(read -> {
                    String node = SiteState.decode(read.entries().get(0)).node();
                    running.get("east-" + node).destroyForcibly();
                    relay.cut();
                    return node;
                });
        relay.heal();
        eventually("the first batch after the cut", () -> assertThat(killed).isDone());
        watch.close();
        String node = killed.join();
        running.get("east-" + node).waitFor();
        // After the claim of another node, no batch of the killed one applies.
        eventually("another node takes over", () -> {
            KeyValue state =
                    await(PagedRead.read(east, SiteState.ALL)).entries().get(0);
            assertThat(SiteState.decode(state).node()).isNotEqualTo(node);
        });
        int copied = entries(east, "/_sites/west/", prefix).size();
        figure(node + " was killed after " + copied + " of " + MANY + " keys");
        startEast(NODES.indexOf(node));
        eventually("it runs again", START, () -> get(NODES.indexOf(node), "/sites"));
        return copied < MANY;
    }

    private Kv startBoth() throws Exception {
        run("keys west alpha=" + WEST + " --out ~");
        run("keys west --ca ~/ca.keys --user east --out ~");
        for (int node = 0; node < NODES.size(); node++) {
            startEast(node);
        }
        startWest("west");
        MurmurationClient west = connectWest();
        replacePrices(west.kv(), "none", "prices/0/", FEW);
        await(west.kv().put("wages/ann", "9"));
        await(Services.get(west.system())
                .registerExternal(ServiceDefinition.of("billing", 80).at("10.0.2.1"), Health.PASSING, 0));
        west("role grant exported service billing --read");
        west("user grant east exported");
        eventually(
                "the refusal",
                () -> assertThat(site().path("problem").asText())
                        .contains("may not read keys that start with prices/"));
        assertThat(site().path("state").asText()).isEqualTo("not copied");
        west("role grant exported key prices/ --read");
        return west.kv();
    }

    private void failOverAndBack(MurmurationClient east) throws IOException {
        Services services = Services.get(east.system());
        String id = await(services.registerExternal(
                        ServiceDefinition.of("billing", 80).at("10.0.1.1"), Health.PASSING, 0))
                .id();
        for (Health health : List.of(Health.CRITICAL, Health.PASSING, Health.CRITICAL)) {
            await(services.report("billing", id, health, ""));
            String address = health == Health.PASSING ? "10.0.1.1" : "10.0.2.1";
            awaitDns("DNS when the instance here is " + health, "billing.service", address);
        }
    }

    private void awaitDns(String what, String name, String... addresses) throws IOException {
        eventually(what, () -> assertThat(dns(name)).containsExactly(addresses));
    }

    /** Nothing passes the link, so a call that waited for it would get no answer. */
    private void callWhileCut(MurmurationClient east) throws IOException {
        SiteKv copy = Sites.get(east.system()).kv("west");
        Services services = Services.get(east.system());
        long began = System.nanoTime();
        for (int i = 0; i < 100; i++) {
            assertThat(await(copy.get("prices/0/" + i)).orElseThrow().value()).isEqualTo(Bytes.of("v" + i));
            assertThat(await(services.site("west").find("billing"))).hasSize(1);
            assertThat(dns("billing.service.west")).containsExactly("10.0.2.1");
            await(east.kv().put("written/meanwhile", ""));
        }
        figure("400 local calls after the cut: " + (System.nanoTime() - began) / 1_000_000 + " ms");
    }

    private void awaitTooOld() throws IOException {
        awaitDns("the copy leaves the failover", "billing.service");
        awaitDns("its own name stays", "billing.service.west", "10.0.2.1");
        eventually(
                "its keys stay",
                () -> assertThat(east("kv get /_sites/west/prices/0/7")).contains("v7"));
        eventually("its state", () -> assertThat(site().path("state").asText()).isEqualTo("too old"));
        eventually(
                "the metric",
                () -> assertThat(get(0, "/metrics") + get(1, "/metrics") + get(2, "/metrics"))
                        .containsPattern("murmuration_site_age_seconds\\{site=\"west\"} [1-9]\\d"));
    }
}
