package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.MurmurationClient;
import io.murmuration.lab.faults.PlainHttps.Answer;
import io.murmuration.lab.faults.SecuredNodes.Result;
import io.murmuration.security.ClientAccess;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Nodes and clients with wrong keys or none are refused, and so are recorded and damaged packets.
 * Each refusal says what to do, and nothing else changes.
 */
@Tag("process")
@Tag("outages")
@ExtendWith(WholeMachine.class)
class RefusedConnectionsTest extends ThreeSecuredNodes {

    @Test
    void nodeWithoutKeys() throws Exception {
        nodes.begin(
                "open",
                "--name",
                "open",
                "--cluster",
                "shop",
                "--bind",
                "127.0.0.1:0",
                "--seed",
                gossip("alpha"),
                "--memory");
        assertThat(nodes.awaitEnd("open"))
                .contains("this cluster seals its packets, and your node has no keys: start it with --keys");
        nodes.stop("open");
    }

    @Test
    void keysOfAnotherCa() throws Exception {
        Path others = Files.createDirectories(folder.resolve("others"));
        SecuredNodes.run("keys", "shop", "foreign=127.0.0.1:" + ports.get(4), "--out", others.toString());
        String ours = Files.readString(folder.resolve("alpha.keys"), StandardCharsets.ISO_8859_1);
        Pattern gossipKey = Pattern.compile("-----BEGIN MURMURATION GOSSIP KEY.*", Pattern.DOTALL);
        String foreign = gossipKey
                .matcher(Files.readString(others.resolve("foreign.keys"), StandardCharsets.ISO_8859_1))
                .replaceAll("");
        String own = ours.substring(ours.indexOf("-----BEGIN MURMURATION GOSSIP KEY"));
        Path mixed = secret("foreign.keys", foreign + own);

        nodes.begin("foreign", "--keys", mixed.toString(), "--seed", gossip("alpha"), "--client");
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(nodes.log("foreign")).contains("is up"));
        // On a busy machine, the first handshakes of a new node take longer than a request may.
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
            Result asked = SecuredNodes.run(
                    "kv",
                    "get",
                    "x",
                    "--http",
                    nodes.ports("foreign").http(),
                    "--keys",
                    others.resolve("admin.keys").toString());
            assertRefused(asked, "was not issued by a CA of shop (issuer CN=CA of shop)");
        });
        nodes.awaitLog("alpha", "certificate of foreign was not issued by a CA of shop");
        nodes.stop("foreign");
    }

    @Test
    void keysOfAnotherClusterOfTheSameCa() throws IOException {
        String text = Files.readString(folder.resolve("ca.keys"), StandardCharsets.ISO_8859_1)
                .replace("cluster: shop", "cluster: bank");
        secret("eve.keys", Authority.parse(text).user("eve", Duration.ofDays(1), Instant.now()));
        PlainHttps eve = new PlainHttps(nodes.ports("alpha").http(), folder.resolve("eve.keys"));
        Answer answer = eve.ask("GET", "/kv?key=x", Map.of());
        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.body()).contains("this is cluster shop, the certificate names bank");
    }

    @Test
    void nameOfAnotherNode() throws Exception {
        nodes.begin("wrong", "--keys", keys("alpha"), "--name", "delta", "--bind", "127.0.0.1:0");
        assertThat(nodes.awaitEnd("wrong")).contains("the certificate names alpha");
        nodes.stop("wrong");
    }

    @Test
    void certificatesOutOfTime() throws Exception {
        Instant now = Instant.now();
        secret("late.keys", shop().user("late", Duration.ofDays(1), now.minus(Duration.ofDays(9))));
        secret("early.keys", shop().user("early", Duration.ofDays(1), now.plus(Duration.ofDays(9))));
        PlainHttps late = new PlainHttps(nodes.ports("alpha").http(), folder.resolve("late.keys"));
        assertThat(late.get("/kv?key=x")).contains("certificate of late expired at 20", "and this clock says");
        PlainHttps early = new PlainHttps(nodes.ports("alpha").http(), folder.resolve("early.keys"));
        assertThat(early.get("/kv?key=x"))
                .contains("certificate of early is valid from 20", "one of two clocks is wrong");

        SecuredNodes.run(
                "keys",
                "shop",
                "short=127.0.0.1:" + ports.get(5),
                "--days",
                "20",
                "--ca",
                keys("ca"),
                "--out",
                folder.toString());
        nodes.start("short", "--keys", keys("short"), "--client");
        assertThat(nodes.log("short")).contains("the certificate expires soon: make new keys");
        nodes.stop("short");
    }

    @Test
    void userAsANode() throws Exception {
        nodes.begin("ann", "--keys", keys("ann"), "--bind", "127.0.0.1:0");
        assertThat(nodes.awaitEnd("ann")).contains("the certificate names user ann of cluster shop, not a node");
        nodes.stop("ann");
        assertThat(nodes.ask("beta", "ann.keys", "kv", "put", "/shop/as-user", "1")
                        .code())
                .isZero();
    }

    @Test
    void newGossipKeyWhileClientsWrite() throws IOException {
        long suspicions = nodes.figure("alpha", "murmuration_suspicions_total");
        Result changed = replaceKeys("--new-gossip-key");
        assertThat(changed.code()).as(changed.err()).isZero();
        for (String node : List.of("alpha", "beta", "gamma")) {
            Awaitility.await().atMost(PATIENCE).until(() -> {
                assertThat(nodes.ask(node, "ann.keys", "kv", "put", "/shop/during", "1")
                                .code())
                        .isZero();
                return nodes.log(node).contains("new keys in use");
            });
        }
        assertThat(nodes.figure("alpha", "murmuration_suspicions_total")).isEqualTo(suspicions);
    }

    @Test
    void certificatesThatChangeAsInKubernetes() throws Exception {
        Path mounted = Files.createDirectories(folder.resolve("mounted"));
        Path first = version("first");
        Files.createSymbolicLink(mounted.resolve("..data"), first);
        for (String file : List.of("tls.crt", "tls.key", "ca.crt", "gossip.key")) {
            Files.createSymbolicLink(mounted.resolve(file), Path.of("..data", file));
        }
        nodes.start(
                "pod",
                "--keys",
                mounted.toString(),
                "--bind",
                "127.0.0.1:0",
                "--seed",
                gossip("alpha"),
                "--cluster",
                "shop",
                "--client");
        String serial = serial("pod");

        Path half = version("half");
        Files.writeString(
                half.resolve("tls.key"),
                Files.readString(half.resolve("tls.key")).substring(0, 100));
        swap(mounted, half);
        nodes.awaitLog("pod", "new keys cannot be used, the former ones stay in use");
        assertThat(serial("pod")).isEqualTo(serial);

        for (String next : List.of("second", "third", "fourth")) {
            String before = serial("pod");
            swap(mounted, version(next));
            Awaitility.await().atMost(PATIENCE).until(() -> !serial("pod").equals(before));
            assertThat(nodes.ask("pod", "ann.keys", "kv", "put", "/shop/pod", next)
                            .code())
                    .isZero();
        }
        nodes.stop("pod");
    }

    /** Writes new keys of node pod as cert-manager does. */
    private static Path version(String name) throws IOException {
        Path version = Files.createDirectories(folder.resolve("versions").resolve(name));
        String text = shop().node("pod", "", Duration.ofDays(40), Instant.now());
        List<String> certificates = new ArrayList<>();
        for (String part : text.split("(?=-----BEGIN )", -1)) {
            if (part.startsWith("-----BEGIN PRIVATE KEY")) {
                Files.writeString(version.resolve("tls.key"), part);
            } else if (part.startsWith("-----BEGIN CERTIFICATE")) {
                certificates.add(part);
            }
        }
        Files.writeString(version.resolve("tls.crt"), certificates.get(0));
        Files.writeString(version.resolve("ca.crt"), certificates.get(1));
        Files.writeString(version.resolve("gossip.key"), text.substring(text.indexOf("-----BEGIN MURMURATION")));
        return version;
    }

    private static void swap(Path mounted, Path next) throws IOException {
        Path link = Files.createSymbolicLink(mounted.resolve("..data_tmp"), next);
        Files.move(
                link, mounted.resolve("..data"), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Returns the serial number of the certificate that a new connection to a node shows. */
    private static String serial(String node) throws IOException {
        URI http = URI.create(nodes.ports(node).http());
        ClientAccess access = ClientAccess.read(folder.resolve("ann.keys"));
        try (SSLSocket socket =
                (SSLSocket) access.context().getSocketFactory().createSocket(http.getHost(), http.getPort())) {
            socket.startHandshake();
            return socket.getSession()
                    .getPeerCertificates()[0]
                    .toString()
                    .lines()
                    .filter(line -> line.contains("SerialNumber"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void recordedAndChangedPackets() throws IOException {
        Awaitility.await().atMost(PATIENCE).until(() -> relay.recorded().size() > 20);
        List<byte[]> packets = relay.recorded();
        byte[] packet = packets.get(packets.size() - 1);
        long version = nodes.figure("gamma", "murmuration_view_version");
        long dropped = dropped("beta");
        long droppedElsewhere = dropped("gamma") + dropped("alpha");

        DatagramRelay.send(ports.get(3), packet);
        byte[] changed = packet.clone();
        changed[changed.length / 2] ^= 1;
        DatagramRelay.send(ports.get(3), changed);
        DatagramRelay.send(ports.get(3), Arrays.copyOf(packet, packet.length / 2));
        DatagramRelay.send(nodes.ports("gamma").gossip(), packet);
        DatagramRelay.send(nodes.ports("alpha").gossip(), packet);

        Awaitility.await().atMost(PATIENCE).until(() -> dropped("beta") >= dropped + 3);
        Awaitility.await().atMost(PATIENCE).until(() -> dropped("gamma") + dropped("alpha") >= droppedElsewhere + 2);
        assertThat(nodes.figure("gamma", "murmuration_view_version")).isEqualTo(version);
        assertThat(nodes.log("beta")).doesNotContain("Exception");
    }

    /** Returns how many packets a node has dropped or ignored. */
    private static long dropped(String node) {
        return nodes.figure(node, "murmuration_packets_dropped_total.malformed")
                + nodes.figure(node, "murmuration_packets_dropped_total.expired")
                + nodes.figure(node, "murmuration_packets_ignored_total");
    }

    @Test
    void silentConnections() throws IOException {
        int port = nodes.ports("alpha").raft();
        List<Socket> silent = new ArrayList<>();
        for (byte[] begin : List.of(new byte[0], new byte[] {22}, new byte[] {22, 3, 1, 0, 100, 1, 0})) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write(begin);
            silent.add(socket);
        }
        assertThat(nodes.ask("beta", "ann.keys", "kv", "put", "/shop/meanwhile", "1")
                        .code())
                .isZero();
        for (Socket socket : silent) {
            assertThat(socket.getInputStream().readAllBytes())
                    .as("an alert at most")
                    .hasSizeLessThan(100);
            socket.close();
        }
    }

    @Test
    void tooLongFrames() throws IOException {
        byte[] huge = {0x7f, -1, -1, -1, 1, 2, 3, 4};
        byte[] longGreeting = new byte[5_000];
        longGreeting[2] = 0x13;
        longGreeting[3] = 0x70;
        for (byte[] sent : List.of(huge, longGreeting)) {
            LiveKeys own = LiveKeys.readOnce(folder.resolve("ann.keys"));
            try (SSLSocket socket = (SSLSocket) own.current()
                    .context()
                    .getSocketFactory()
                    .createSocket("127.0.0.1", nodes.ports("alpha").raft())) {
                socket.setSoTimeout((int) PATIENCE.toMillis());
                socket.getOutputStream().write(sent);
                socket.getOutputStream().flush();
                assertThat(socket.getInputStream().readAllBytes()).isEmpty();
            }
        }
        nodes.awaitLog("alpha", "frame of 2147483647 bytes exceeds the limit of ");
        nodes.awaitLog("alpha", "frame of 4976 bytes exceeds the limit of ");
    }

    @Test
    void openClientOfASecuredClusterAndTheReverse() throws Exception {
        Map<String, String> soon = Map.of("murmuration.consensus.client.deadline", "5 s");
        String secured = "127.0.0.1:" + nodes.ports("alpha").raft();
        assertThatThrownBy(() -> MurmurationClient.connect(secured, soon).close())
                .hasMessageContaining("speaks TLS only")
                .hasMessageContaining("murmuration.security.keys");

        nodes.start("lone", "--name", "lone", "--bind", "127.0.0.1:0", "--memory", "--expect", "1");
        String open = "127.0.0.1:" + nodes.ports("lone").raft();
        Map<String, String> withKeys =
                Map.of("murmuration.consensus.client.deadline", "5 s", "murmuration.security.keys", keys("ann"));
        assertThatThrownBy(() -> MurmurationClient.connect(open, withKeys).close())
                .hasMessageContaining("has it no keys?");
        nodes.stop("lone");
    }

    @Test
    void plainHttp() throws IOException {
        String plain = nodes.ports("alpha").http().replace("https", "http");
        assertRefused(SecuredNodes.run("kv", "get", "x", "--http", plain), "if it speaks HTTPS, give your keys");
        assertRefused(
                SecuredNodes.run(
                        "kv", "get", "x", "--http", nodes.ports("alpha").http()),
                "speaks HTTPS: give your keys with --keys FILE");
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(plain + "/kv?key=x").toURL().openConnection();
        assertThatThrownBy(connection::getResponseCode).isInstanceOf(IOException.class);
    }

    @Test
    void clientsThatStopDuringAHandshake() throws IOException {
        URI http = URI.create(nodes.ports("alpha").http());
        List<Socket> silent = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            Socket socket = new Socket(http.getHost(), http.getPort());
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write(new byte[] {22, 3, 1, 0, 100, 1});
            silent.add(socket);
        }
        assertThat(nodes.http("alpha").get("/health/live")).contains("true");
        for (Socket socket : silent) {
            assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThan(100);
            socket.close();
        }
    }

    @Test
    void revokedNode() throws Exception {
        SecuredNodes.run(
                "keys", "shop", "zeta=127.0.0.1:" + ports.get(6), "--ca", keys("ca"), "--out", folder.toString());
        nodes.start("zeta", "--keys", keys("zeta"), "--client");
        assertThat(nodes.ask("zeta", "ann.keys", "kv", "put", "/shop/before", "1")
                        .code())
                .isZero();
        Result revoked = replaceKeys("--revoke", "zeta");
        assertThat(revoked.code()).as(revoked.err()).isZero();

        nodes.awaitLog("zeta", "was revoked");
        PlainHttps zeta = new PlainHttps(nodes.ports("alpha").http(), folder.resolve("zeta.keys"));
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> zeta.get("/kv?key=x").contains("certificate of zeta was revoked"));
        nodes.process("zeta").kill();

        PlainHttps admin = new PlainHttps(nodes.ports("beta").http(), folder.resolve("admin.keys"));
        assertThat(admin.send("PUT", "/users/password?name=zeta", Map.of(), "the first one")
                        .status())
                .isEqualTo(200);
        assertThat(admin.send("POST", "/login?name=zeta", Map.of(), "the first one")
                        .body())
                .contains("user zeta was revoked");
        assertThat(nodes.ask("alpha", "ann.keys", "kv", "put", "/shop/after", "1")
                        .code())
                .isZero();
    }

    /** Makes new keys for the three nodes. */
    private static Result replaceKeys(String... options) {
        List<String> command = new ArrayList<>(List.of("keys", "shop"));
        List<String> names = List.of("alpha", "beta", "gamma");
        names.forEach(name -> command.add(name + "=127.0.0.1:" + ports.get(names.indexOf(name))));
        command.addAll(List.of("--ca", keys("ca"), "--replace", "--out", folder.toString()));
        command.addAll(List.of(options));
        return SecuredNodes.run(command.toArray(String[]::new));
    }
}
