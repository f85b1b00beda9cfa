package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.znode.ImportStep;
import io.murmuration.lab.faults.SecuredNodes.Result;
import io.murmuration.zookeeper.internal.server.JuteWriter;
import io.murmuration.zookeeper.internal.source.SourceClient;
import io.murmuration.zookeeper.internal.source.TreeImport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port of one process is the source of an import into another, which has keys. */
@Tag("real-time")
@Tag("zookeeper")
class ZooKeeperImportTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 5;
    private static final int SET_ACL = 7;
    private static final int EPHEMERAL = 1;
    private static final int SEQUENTIAL = 2;
    private static final int ALL = 31;
    private static final int READ = 1;
    private static final String PASSWORD = "ann:secret";

    @TempDir
    private Path folder;

    private SecuredNodes nodes;
    private int port;

    @AfterEach
    void stop() throws InterruptedException {
        nodes.close();
    }

    @Test
    void aTreeIsCopiedOnceNothingIsInTheWay() throws IOException {
        start();
        String from = "127.0.0.1:" + port;
        try (SourceClient client = connect()) {
            fill(client);
            create(client, "/app/alive", null, EPHEMERAL);
            assertThat(importAs("admin", "--from", from).err())
                    .contains("are ephemeral: /app/alive.", "may not be read: /app/secret.")
                    .contains("hide the hashes in their access lists: /app/shown.")
                    .doesNotContain("--abort");
        }
        assertThat(tree("target")).isEmpty();
        assertThat(importAs("admin", "--from", from + "/none").err()).contains("has no znode /none");
        assertThat(importAs("bob", "--from", from).err()).contains("needs role root");
        noticesChangesAndAStoreThatIsTooSmall();

        String saved = "\ufeff" + PASSWORD + " \r\n# of the old servers\r\n";
        String file = Files.writeString(folder.resolve("digests"), saved, StandardCharsets.UTF_16LE)
                .toString();
        Result done = importAs("admin", "--from", from, "--digest-file", file);

        assertThat(done.out()).as(done.err()).startsWith("imported 1208 znodes");
        assertThat(done.err()).contains("containers and znodes with a TTL");
        assertThat(tree("target")).isEqualTo(tree("source")).hasSize(2 * 1209);
        assertThat(importAs("admin", "--from", from).err()).contains("has znodes (1205)");
        aChrootBecomesTheRootAndKeepsItsQuotas();
    }

    private void aChrootBecomesTheRootAndKeepsItsQuotas() throws IOException {
        List<String> paths = new ArrayList<>();
        try (SourceClient source = connect()) {
            for (String path : List.of("/k", "/k/a", "/zookeeper/quota/k", "/zookeeper/quota/k/a")) {
                create(source, path, null, 0);
            }
            TreeImport.run(source, "/k", new Noting(paths, FeatureLevel.TREE));
            create(source, "/k/" + "x".repeat(4_200), null, 0);
            assertRefused(new Noting(paths, FeatureLevel.TREE), "4,000 bytes (1). These need feature level 16");
        }
        assertThat(paths).containsExactly("/", "/a", "/zookeeper/quota", "/zookeeper/quota/a");
    }

    private record Noting(List<String> paths, int level) implements TreeImport.Target {

        @Override
        public boolean apply(ImportStep step) {
            if (step instanceof ImportStep.Put put) {
                put.znodes().forEach(copy -> paths.add(copy.path()));
            }
            return false;
        }

        @Override
        public long freeBytes() {
            return Long.MAX_VALUE;
        }
    }

    private void start() throws IOException {
        nodes = new SecuredNodes(folder);
        List<Integer> ports = SecuredNodes.ports(2);
        port = ports.get(0);
        Result made = SecuredNodes.run(
                "keys",
                "shop",
                "target=127.0.0.1:" + ports.get(1),
                "--user",
                "bob",
                "--out",
                folder.toString(),
                "--certificate");
        assertThat(made.code()).as(made.err()).isZero();
        nodes.begin("target", "--keys", folder.resolve("target.keys").toString());
        nodes.start(
                "source",
                "--name",
                "source",
                "--bind",
                "127.0.0.1:0",
                "--memory",
                "--expect",
                "1",
                "--zookeeper",
                "127.0.0.1:" + port);
        Awaitility.await("the first write")
                .atMost(PATIENCE)
                .until(() -> nodes.ask("target", "admin.keys", "role", "grant", "keys", "key")
                                .code()
                        == 0);
        assertThat(nodes.ask("target", "admin.keys", "user", "grant", "bob", "keys")
                        .code())
                .isZero();
        Awaitility.await("the source serves")
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> connect().close());
    }

    private SourceClient connect() throws IOException {
        return SourceClient.open(List.of(InetSocketAddress.createUnresolved("127.0.0.1", port)), List.of(PASSWORD));
    }

    private static void write(SourceClient client, int type, Consumer<JuteWriter> body) {
        try {
            assertThat(client.ask(type, body).error()).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JuteWriter open(JuteWriter out, int rights) {
        return out.i4(rights).text("world").text("anyone");
    }

    private static JuteWriter own(JuteWriter out) {
        return out.i4(ALL).text("auth").text("");
    }

    private static void create(SourceClient client, String path, Bytes data, int flags) {
        write(
                client,
                CREATE,
                out -> open(out.text(path).buffer(data).i4(1), ALL).i4(flags));
    }

    private static void fill(SourceClient client) {
        create(client, "/app", null, 0);
        create(client, "/app/queue", Bytes.EMPTY, 0);
        for (int i = 0; i <= 1_200; i++) {
            create(client, "/app/queue/n-", Bytes.of("item " + i), SEQUENTIAL);
        }
        write(client, DELETE, out -> out.text("/app/queue/n-0000001200").i4(0));
        create(client, "/app/large", null, 0);
        write(
                client,
                SET_DATA,
                out -> out.text("/app/large").text("x".repeat(1_048_000)).i4(0));
        write(
                client,
                CREATE,
                out -> own(out.text("/app/secret").text("s").i4(1)).i4(0));
        write(
                client,
                CREATE,
                out -> open(own(out.text("/app/shown").text("s").i4(2)), READ).i4(0));
    }

    private void noticesChangesAndAStoreThatIsTooSmall() throws IOException {
        try (SourceClient other = connect()) {
            Runnable data = () ->
                    write(other, SET_DATA, out -> out.text("/app").text("new").i4(-1));
            Runnable list = () -> write(
                    other, SET_ACL, out -> open(out.text("/app").i4(1), ALL).i4(-1));
            assertRefused(new Disturbing(data, Long.MAX_VALUE), "changed during the import, at /app:");
            assertRefused(new Disturbing(list, Long.MAX_VALUE), "changed during the import, in an access list");
            assertRefused(new Disturbing(data, 1_000_000), "has room for 1000000");
        }
    }

    private void assertRefused(TreeImport.Target target, String why) throws IOException {
        try (SourceClient source = connect()) {
            assertThatThrownBy(() -> TreeImport.run(source, "/", target)).hasMessageContaining(why);
        }
    }

    /** A target that changes the source after the data of the root have been read. */
    private record Disturbing(Runnable change, long freeBytes) implements TreeImport.Target {

        @Override
        public int level() {
            return FeatureLevel.NEWEST;
        }

        @Override
        public boolean apply(ImportStep step) {
            assertThat(step).isNotInstanceOf(ImportStep.Finish.class);
            if (step instanceof ImportStep.Put put && put.znodes().get(0).path().equals("/")) {
                change.run();
            }
            return false;
        }
    }

    private Result importAs(String user, String... options) {
        List<String> words = new ArrayList<>(List.of("zookeeper", "import"));
        words.addAll(List.of(options));
        return nodes.ask("target", user + ".keys", words.toArray(String[]::new));
    }

    /** Returns the values of both keys of all znodes. */
    private Map<String, String> tree(String node) throws IOException {
        Map<String, String> values = new TreeMap<>();
        for (String prefix : List.of("/_zookeeper/data", "/_zookeeper/nodes")) {
            Result listed = node.equals("target")
                    ? nodes.ask(node, "admin.keys", "kv", "get", prefix, "--prefix", "--json")
                    : SecuredNodes.run(
                            "kv",
                            "get",
                            prefix,
                            "--prefix",
                            "--json",
                            "--http",
                            nodes.ports(node).http());
            for (JsonNode entry : new ObjectMapper().readTree(listed.out()).path("entries")) {
                values.put(
                        entry.path("key").asText(),
                        entry.path("value").asText()
                                + entry.path("value_base64").asText());
            }
        }
        return values;
    }
}
