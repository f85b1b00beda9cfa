package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.HostSettings;
import io.murmuration.membership.KeysEngineProvider;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.WireMessage;
import io.murmuration.membership.member.Binding;
import io.murmuration.membership.member.Member;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings {@code murmuration.host} and {@code murmuration.insecure}. */
@Tag("real-time")
@Tag("slow")
class OneAddressTest {

    private static final String HOST = "murmuration.host = \"192.0.2.1\"\n";
    private static final String INSECURE = "murmuration.insecure = on\n";
    private static final String MEMORY = "murmuration.consensus { storage = memory, raft.segment-size = 1 MiB }\n";
    private static final String ARTERY = "akka.remote.artery.";

    @TempDir
    private Path folder;

    record Ping(ActorRef<String> replyTo) implements WireMessage {}

    private static Config config(String settings) {
        return HostSettings.withRemoting(OwnSystem.complete(ConfigFactory.parseString(MEMORY + settings)));
    }

    private static MembershipSettings.Network gossip(Config config) {
        return MembershipSettings.from(config).network();
    }

    private static Binding store(Config config) {
        return CoordinationSettings.from(config).network().binding();
    }

    private static String remoting(Config config) {
        return config.getString(ARTERY + "transport") + " " + config.getString(ARTERY + "canonical.hostname");
    }

    private String keys(String text) throws IOException {
        Path file = folder.resolve("node.keys");
        PrivateFiles.create(file);
        Files.writeString(file, text);
        return "murmuration.security.keys = \"" + file + "\"\n";
    }

    private String sharedKeys() throws IOException {
        return keys(Authority.create("shop", Instant.now()).anyNode(Duration.ofDays(1), Instant.now()));
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 192.0.2.1, 192.0.2.1",
        "a.example, a.example, a.example",
        "2001:db8::1, 2001:db8::1, [2001:db8::1]",
        "[2001:db8::1], 2001:db8::1, [2001:db8::1]"
    })
    void allThreePartsFollowTheHost(String given, String host, String inUri) {
        Config config = config(INSECURE + "murmuration.host = \"" + given + "\"");

        assertThat(gossip(config).bindHost()).isEqualTo(host);
        assertThat(store(config)).isEqualTo(new Binding(host, 0, "", 0, true));
        assertThat(remoting(config)).isEqualTo("tcp " + inUri);
    }

    @Test
    void theOwnSettingOfAPartWinsAlsoWithItsDefaultValue() {
        Config config = config(HOST + INSECURE + """
                murmuration.membership.bind.host = "127.0.0.1"
                murmuration.consensus.bind.host = "127.0.0.1"
                akka.remote.artery.canonical.hostname = "127.0.0.1"
                """);

        assertThat(gossip(config).bindHost()).isEqualTo("127.0.0.1");
        assertThat(store(config).bindHost()).isEqualTo("127.0.0.1");
        assertThat(remoting(config)).isEqualTo("tcp 127.0.0.1");
        assertThatThrownBy(() -> store(config(HOST + INSECURE + "murmuration.consensus.insecure = off")))
                .hasMessageContaining("murmuration.consensus.bind.host = 192.0.2.1: is reachable");
        assertThatThrownBy(() -> gossip(config(HOST + INSECURE + "murmuration.membership.insecure = off")))
                .hasMessageContaining("murmuration.membership.bind.host = 192.0.2.1: is reachable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"murmuration-artery.conf", "murmuration-consensus-artery.conf"})
    void anIncludedFileOfDefaultsDoesNotWin(String file) throws IOException {
        assertThat(remoting(config("include \"" + file + "\"\n" + HOST + sharedKeys())))
                .isEqualTo("tls-tcp 192.0.2.1");
    }

    @Test
    void remotingLeavesLoopbackOnlyWithTlsFromTheKeysOrInsecure() throws IOException {
        String keys = sharedKeys();
        String ownTls = ARTERY + "transport = tls-tcp\n" + ARTERY + "ssl.config-ssl-engine.key-store = own\n";

        assertThat(config(HOST + keys).getString(ARTERY + "ssl.ssl-engine-provider"))
                .isEqualTo(KeysEngineProvider.class.getName());
        assertThat(remoting(config(HOST + keys + INSECURE))).isEqualTo("tls-tcp 192.0.2.1");
        assertThat(remoting(config(HOST + keys + ARTERY + "transport = tcp"))).isEqualTo("tcp 127.0.0.1");
        assertThat(remoting(config(HOST + keys + ownTls))).isEqualTo("tls-tcp 127.0.0.1");
        assertThat(remoting(config(HOST + "murmuration { membership.insecure = on, consensus.insecure = on }")))
                .isEqualTo("tcp 127.0.0.1");
    }

    @Test
    void withoutAHostRemotingStaysAsItWas() throws IOException {
        assertThat(remoting(config(sharedKeys() + INSECURE + "murmuration.membership.bind.host = a.example")))
                .isEqualTo("tcp 127.0.0.1");
    }

    @Test
    void theHostWinsOverTheAddressInTheKeysWhichAWildcardPublishes() throws IOException {
        String keys = keys(Authority.create("shop", Instant.now())
                .node("alpha", "192.0.2.9:7200", Duration.ofDays(1), Instant.now()));

        assertThat(gossip(config(keys + HOST)).bindHost()).isEqualTo("192.0.2.1");
        assertThat(gossip(config(keys + HOST)).bindPort()).isEqualTo(7200);
        assertThat(store(config(keys + "murmuration.host = \"0.0.0.0\"")))
                .isEqualTo(new Binding("0.0.0.0", 0, "192.0.2.9", 0, true));
    }

    @Test
    void atAWildcardAllPartsPublishTheAdvertisedHostOfGossip() {
        String wildcard = INSECURE + "murmuration.host = \"0.0.0.0\"\n";
        Config config = config(wildcard + "murmuration.membership.advertise.host = a.example");

        assertThat(gossip(config).bindHost()).isEqualTo("0.0.0.0");
        assertThat(store(config)).isEqualTo(new Binding("0.0.0.0", 0, "a.example", 0, true));
        assertThat(remoting(config)).isEqualTo("tcp a.example");
        assertThat(config.getString(ARTERY + "bind.hostname")).isEqualTo("0.0.0.0");
        assertThatThrownBy(() -> config(wildcard))
                .hasMessageContainingAll("murmuration.host = '0.0.0.0'", "murmuration.membership.advertise.host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1:7100", "[::1]:7100", "a_b", "a b", "http://a", "a@b", "a/b"})
    void whatIsNoHostIsRefused(String host) {
        assertThatThrownBy(() -> config(INSECURE + "murmuration.host = \"" + host + "\""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("murmuration.host = ", "without a port");
    }

    @Test
    void aHostThatOthersReachNeedsKeysOrInsecure() {
        assertThatThrownBy(() -> Murmuration.start(ConfigFactory.parseString(MEMORY + HOST)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("murmuration.host", "murmuration.security.keys", "murmuration.insecure");
    }

    private static Murmuration node(String host, String settings) {
        return Murmuration.start(ConfigFactory.parseString(MEMORY + settings + """
                murmuration.host = "%s"
                murmuration.membership { bind.port = 0, profile = fast }
                """.formatted(host)));
    }

    private static boolean isHere(String host) {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void nodesWithOneKeyFileAndAHostEachReachASingleton() throws IOException {
        assumeTrue(isHere("127.0.0.3"), "this machine has one loopback address only");
        String keys = sharedKeys();
        try (Murmuration first = node("127.0.0.2", keys + "murmuration.consensus.expect = 1\n")) {
            CompletableFuture<Void> runs = new CompletableFuture<>();
            worker(first, runs);
            get(runs);
            Member seed = first.membership().view().member(first.name()).orElseThrow();
            String client = "murmuration { consensus.role = client, membership.seeds = \"" + seed.address() + "\" }\n";
            try (Murmuration second = node("127.0.0.3", keys + client)) {
                ActorRef<Ping> worker = worker(second, new CompletableFuture<>());

                CompletionStage<String> answer = AskPattern.ask(
                        worker,
                        Ping::new,
                        Duration.ofMinutes(1),
                        second.system().scheduler());

                assertThat(get(answer)).contains("@127.0.0.2:");
                assertThat(seed.endpoint("raft").orElseThrow()).contains("127.0.0.2:");
                assertThat(remoting(second.system().settings().config())).isEqualTo("tls-tcp 127.0.0.3");
            }
        }
    }

    private static ActorRef<Ping> worker(Murmuration node, CompletableFuture<Void> runs) {
        return node.coordination().singleton(SingletonWorker.of("worker", Ping.class, token -> {
            runs.complete(null);
            return Behaviors.receiveMessage(ping -> {
                ping.replyTo().tell(node.system().address().toString());
                return Behaviors.same();
            });
        }));
    }
}
