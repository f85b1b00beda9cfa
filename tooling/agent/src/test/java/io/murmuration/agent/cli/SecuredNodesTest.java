package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.rights.Area;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.membership.JoinRefusedException;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.Token;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Nodes with files that the command {@code keys} has made, and what they refuse. */
@Tag("real-time")
@Tag("operation")
class SecuredNodesTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final HostPort EVERYWHERE = new HostPort("0.0.0.0", 0);

    @TempDir
    private static Path folder;

    private static NodeProcess alpha;

    /** What a command has printed, and its exit code. */
    private record Result(int code, String out, String err) {}

    @BeforeAll
    static void start() throws IOException {
        Result made = run("keys", "shop", "alpha=127.0.0.1", "--out", folder.toString());
        assertThat(made.code).as(made.err).isZero();
        alpha = node(null, List.of(), "alpha.keys");
        alpha.coordination()
                .orElseThrow()
                .kv()
                .put("ready", "yes")
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    @AfterAll
    static void stop() {
        alpha.leave();
        alpha.awaitEnd();
    }

    private static NodeProcess node(@Nullable String name, List<String> seeds, @Nullable String keys)
            throws IOException {
        NodeOptions options = new NodeOptions(
                name,
                null,
                ANYWHERE,
                null,
                seeds,
                Map.of(),
                "fast",
                null,
                false,
                null,
                keys == null ? null : folder.resolve(keys),
                new ConsensusOptions(null, true, 1, null, List.of(), false));
        HostPort http = keys == null ? ANYWHERE : EVERYWHERE;
        return NodeProcess.start(options, new NodeProcess.Http(http, false), new RunDirectory(folder));
    }

    private static String gossip() {
        return alpha.run().gossip();
    }

    private static Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        int code = line.execute(arguments);
        return new Result(code, out.toString().strip(), err.toString().strip());
    }

    /** Runs a command that asks the node on this machine. */
    private static Result askNode(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(command[0].equals("lock") ? 1 : command.length, List.of("--run-dir", folder.toString()));
        return run(all.toArray(String[]::new));
    }

    private static Result ask(String... further) {
        List<String> all = new ArrayList<>(List.of("kv", "get", "ready", "--run-dir", folder.toString()));
        all.addAll(List.of(further));
        return run(all.toArray(String[]::new));
    }

    @Test
    void theCommandLineUsesTheKeysOfTheNodeOnThisMachine() {
        assertThat(alpha.run().name()).isEqualTo("alpha");
        assertThat(ask().out).isEqualTo("yes");
    }

    @Test
    void anEndpointAtAllAddressesIsKnownByOneOfThem() {
        assertThat(alpha.run().http()).startsWith("https://127.0.0.1:");
        assertThat(alpha.view().member("alpha").orElseThrow().endpoint("http"))
                .hasValue(alpha.run().http());
    }

    @Test
    void aUserNeedsKeysFromElsewhere() {
        String url = alpha.run().http();
        String admin = folder.resolve("admin.keys").toString();

        assertThat(ask("--http", url, "--keys", admin).out).isEqualTo("yes");
        assertThat(ask("--http", url.replace("https://", ""), "--keys", admin).out)
                .isEqualTo("yes");
        assertThat(ask("--http", url).out).as("with the keys of the node").isEqualTo("yes");
        String nothing = folder.resolve("nothing").toString();
        assertThat(run("kv", "get", "ready", "--run-dir", nothing, "--http", url).err)
                .contains("speaks HTTPS: give your keys with --keys FILE");
        assertThat(run("kv", "get", "ready", "--run-dir", nothing, "--http", url.replace("https", "http")).err)
                .contains("if it speaks HTTPS, give your keys with --keys FILE, and type " + url);
        assertThat(ask("--http", url.replace("https", "http"), "--keys", admin).err)
                .contains("if it speaks HTTPS, type " + url)
                .contains("if this is another port than that of its management endpoint, use --node NAME")
                .doesNotContain("give your keys");
    }

    @Test
    void whyATokenIsRefusedIsToldWhateverIsAsked() throws IOException {
        Path file = folder.resolve("bob.token");
        assertThat(askNode("user", "token", "bob", "--out", file.toString()).code)
                .isZero();
        String token = Files.readString(file).replaceAll("(?s).*token: (\\S+).*", "$1");
        assertThat(askNode("user", "end-token", Token.parse(token).orElseThrow().id()).code)
                .isZero();

        for (String command : List.of("kv get x", "kv put x 1", "kv del x", "lock x -- true")) {
            List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
            words.addAll(2, List.of("--keys", file.toString()));
            assertThat(askNode(words.toArray(String[]::new)).err)
                    .as(command)
                    .isEqualTo("murmuration: the token is not valid: it was revoked or has expired");
        }
    }

    @Test
    void aRightToAdministrationThatDoesNotExistIsRefused() throws IOException {
        String names = "there is no right to admin everything: choose one of raft, members, store, sessions";
        Result refused = askNode("role", "grant", "ops", "admin", "everything");
        assertThat(refused.code).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err).contains(names);
        NodeClient client =
                new NodeClient(URI.create(alpha.run().http()), LiveKeys.readOnce(folder.resolve("admin.keys")));
        String right = "/roles?name=ops&what=admin&of=everything";
        assertThatThrownBy(() -> client.ask("POST", right + "&read=true")).hasMessageContaining(names);

        assertThat(askNode("role", "grant", "ops", "admin", "raft").code).isZero();
        KeyRange former = Area.ADMIN.ranges("everything").get(0);
        alpha.coordination()
                .orElseThrow()
                .users()
                .allow("ops", List.of(new Permission(former, true, true)))
                .toCompletableFuture()
                .join();
        assertThat(askNode("role", "list").out).contains("admin everything");
        assertThat(askNode("role", "revoke", "ops", "admin", "everything").code).isZero();
    }

    @Test
    void aUserThatIsNewIsToldFromOthers() {
        assertThat(askNode("role", "grant", "sales", "lock", "sales/").out)
                .isEqualTo("role sales may read and write every lock that starts with sales/");
        assertThat(askNode("user", "grant", "anne", "sales").out)
                .isEqualTo("user anne is new here, and has role sales");
        assertThat(askNode("user", "grant", "anne", "sales").out).isEqualTo("user anne has role sales");
        assertThat(askNode("user", "grant", "admin", "sales").out).isEqualTo("user admin has role sales");
        assertThat(askNode("role", "list").out).contains("every lock that starts with sales/");

        assertThat(askNode("user", "token", "annie").out).startsWith("# Token of user annie, who is new here.");
        assertThat(askNode("user", "token", "anne").out).startsWith("# Token of user anne.");
    }

    @Test
    void aLoginReplacesNoToken() throws IOException {
        Path file = folder.resolve("lena.token");
        assertThat(askNode("user", "token", "lena", "--out", file.toString()).code)
                .isZero();
        String token = Files.readString(file);

        assertThat(askNode("user", "login", "lena", "--out", file.toString()).err)
                .contains(file + " exists, no token was made: choose another file");
        assertThat(file).hasContent(token);
    }

    @Test
    void whoLacksARightIsToldWhatToType() {
        Result made = run(
                "keys",
                "shop",
                "--ca",
                folder.resolve("ca.keys").toString(),
                "--user",
                "carl",
                "--out",
                folder.toString());
        assertThat(made.code).as(made.err).isZero();
        String keys = folder.resolve("carl.keys").toString();

        assertThat(ask("--keys", keys).err)
                .endsWith("user carl may not read key ready: type `murmuration role grant ROLE key ready` and "
                        + "`murmuration user grant carl ROLE` as user admin");
        assertThat(askNode("lease", "grant", "60s", "--keys", keys).err)
                .endsWith("as it has no role: type `murmuration user grant carl ROLE` as user admin");
        Path backup = folder.resolve("shop.backup");
        assertThat(askNode("backup", "save", backup.toString(), "--keys", keys).err)
                .isEqualTo("murmuration: a backup needs role root: type `murmuration user grant carl root` as user "
                        + "admin");
    }

    @Test
    void aSecondNodeWithTheSameKeysIsToldToGetOthers() {
        String advice = "these are the keys of alpha, so make others for this node with `murmuration keys shop "
                + "NAME=ADDRESS --ca ca.keys`";
        assertThatThrownBy(() -> node(null, List.of(gossip()), "alpha.keys"))
                .isInstanceOf(JoinRefusedException.class)
                .hasMessageContaining("name 'alpha' is in use by a live member at " + gossip() + ": " + advice);
        String keys = folder.resolve("alpha.keys").toString();
        assertThat(askNode("node", "--keys", keys, "--memory").err)
                .contains("a node named 'alpha' is already running")
                .contains(advice);
    }

    /** A second attempt could make a change twice. */
    @Test
    void aRequestWithoutResponseIsNotSentAgain() throws IOException, InterruptedException {
        LiveKeys keys = LiveKeys.readOnce(folder.resolve("alpha.keys"));
        AtomicInteger requests = new AtomicInteger();
        Thread node;
        try (ServerSocket server =
                keys.current().context().getServerSocketFactory().createServerSocket(0, 9, loopback())) {
            node = new Thread(() -> {
                while (!server.isClosed()) {
                    try (Socket socket = server.accept()) {
                        requests.addAndGet(socket.getInputStream().read() < 0 ? 0 : 1);
                    } catch (IOException e) {
                        // The test is over, or the client has gone.
                    }
                }
            });
            node.start();
            NodeClient client = new NodeClient(URI.create("https://127.0.0.1:" + server.getLocalPort()), keys);
            for (String method : List.of("POST", "PUT", "DELETE")) {
                assertThatThrownBy(() -> client.ask(method, "/kv?key=x")).isInstanceOf(CommandFailure.class);
            }
        }
        node.join(10_000);
        assertThat(requests).hasValue(3);
    }

    private static InetAddress loopback() {
        return InetAddress.getLoopbackAddress();
    }

    @Test
    void keysOfAnotherCaAreRefusedByBothSides() {
        Path others = folder.resolve("others");
        assertThat(run("keys", "shop", "delta=127.0.0.1", "--out", others.toString()).err)
                .contains("does not exist");
        assertThat(others.toFile().mkdir()).isTrue();
        assertThat(run("keys", "shop", "delta=127.0.0.1", "--out", others.toString()).code)
                .isZero();

        Result refused = ask(
                "--http",
                alpha.run().http(),
                "--keys",
                others.resolve("admin.keys").toString());

        assertThat(refused.code).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(refused.err)
                .contains("the certificate of the node was not issued by the CA of " + others.resolve("admin.keys"))
                .contains("certificate of alpha was not issued by a CA of shop (issuer CN=CA of shop)")
                .doesNotContain("is it running?");
    }

    @Test
    void aNodeWithoutKeysIsToldToUseThem() {
        assertThatThrownBy(() -> node("delta", List.of(gossip()), null))
                .isInstanceOf(JoinRefusedException.class)
                .hasMessageContaining(
                        "this cluster seals its packets, and your node has no keys: start it with --keys");
    }

    @Test
    void aNodeCannotHaveAnotherNameThanItsCertificate() {
        assertThatThrownBy(() -> node("beta", List.of(), "alpha.keys"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("murmuration.membership.name = 'beta': the certificate names alpha");
    }

    @Test
    void nodesAndUsersAreAddedLater() throws IOException {
        String authority = folder.resolve("ca.keys").toString();
        assertThat(run("keys", "shop", "beta=127.0.0.1", "--ca", authority, "--out", folder.toString()).code)
                .isZero();

        NodeProcess beta = node(null, List.of(gossip()), "beta.keys");
        try {
            assertThat(beta.view().live()).hasSize(2);
        } finally {
            beta.leave();
            beta.awaitEnd();
        }
        assertThat(run("keys", "shop", "--ca", authority, "--user", "ann", "--out", folder.toString()).out)
                .contains("ann.keys");
        assertThat(run("keys", "bank", "--ca", authority, "--user", "ann", "--out", folder.toString()).err)
                .contains("is the CA of cluster shop, not of bank");
        assertThat(run("keys", "shop", "beta=127.0.0.1", "--ca", authority, "--out", folder.toString()).err)
                .contains("beta.keys exists, nothing was written: give --replace to renew it");
        assertThat(run("keys", "shop", "beta=127.0.0.1", "--out", folder.toString()).err)
                .contains("ca.keys exists, nothing was written: give --ca");
    }

    @Test
    void keysThatOthersCanReadAreRefused() throws IOException {
        Path copy = Files.copy(folder.resolve("admin.keys"), folder.resolve("copy.keys"));
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));

        Result refused = run("node", "--keys", copy.toString());

        assertThat(refused.code).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err).contains("type chmod 600 " + copy);
    }
}
