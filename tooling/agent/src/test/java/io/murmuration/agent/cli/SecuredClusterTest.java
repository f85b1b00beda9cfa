package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.membership.member.MemberState;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Three nodes with keys, under load. */
@Tag("real-time")
@Tag("operation")
class SecuredClusterTest {

    private static final List<String> NODES = List.of("alpha", "beta", "gamma");
    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final int WRITERS = 16;
    private static final int SECONDS = 5;
    private static final Authority SHOP = newAuthority();

    /** How a node runs. */
    private enum Stage {
        OPEN,
        BOTH,
        SECURED
    }

    @TempDir
    private Path folder;

    private final Map<String, NodeProcess> running = new TreeMap<>();
    private final Map<String, HostPort> gossip = new TreeMap<>();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong writes = new AtomicLong();
    private final ConcurrentLinkedQueue<String> deaths = new ConcurrentLinkedQueue<>();
    private final Map<Long, Set<String>> leaders = new ConcurrentHashMap<>();
    private volatile boolean over;

    private static Authority newAuthority() {
        return Authority.create("shop", Instant.now());
    }

    @Test
    void noWriteFailsWhileAClusterGoesOverToKeysAndBack() throws IOException {
        for (String name : NODES) {
            start(name, Stage.OPEN);
        }
        NodeProcess client = start("client", Stage.BOTH);
        Kv kv = client.coordination().orElseThrow().kv();
        List<CompletableFuture<?>> writers = beginWrites(kv);

        Instant end = Instant.now().plus(Duration.ofMinutes(Long.getLong("murmuration.secured.minutes", 0)));
        do {
            for (Stage next : List.of(Stage.BOTH, Stage.SECURED, Stage.BOTH, Stage.OPEN)) {
                for (String name : NODES) {
                    stop(name);
                    start(name, next);
                    awaitProgress();
                }
            }
        } while (Instant.now().isBefore(end));
        endWrites(writers);

        assertThat(deaths).as("members declared dead, which have only left").isEmpty();
        assertThat(leaders.values()).as("leaders by term").allMatch(ofTerm -> ofTerm.size() == 1);
        assertThat(leaders).isNotEmpty();
        assertThat(writes.get()).isGreaterThan(1_000);
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Test
    void noWriteFailsWhileTheCaChanges() throws IOException {
        Path old = folder.resolve("ca.keys");
        Path next = folder.resolve("next.keys");
        Files.writeString(old, SHOP.toText());
        for (String name : NODES) {
            start(name, Stage.SECURED);
        }
        Kv kv = start("client", Stage.SECURED).coordination().orElseThrow().kv();
        List<CompletableFuture<?>> writers = beginWrites(kv);
        awaitProgress();

        List<List<String>> steps = List.of(
                List.of("--ca", old.toString(), "--new-ca", next.toString()),
                List.of("--ca", next.toString()),
                List.of("--ca", next.toString(), "--drop-old-ca"));
        for (int i = 0; i < steps.size(); i++) {
            renew(steps.get(i));
            stop(NODES.get(i)); // connects to nodes that still have the former keys
            start(NODES.get(i), Stage.SECURED);
            awaitProgress();
            for (String name : List.copyOf(running.keySet())) {
                Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> usesNewKeys(name));
            }
            awaitProgress();
        }
        endWrites(writers);

        assertThat(deaths).as("members declared dead, which have only left").isEmpty();
        assertThat(writes.get()).isGreaterThan(100);
        Path stolen = folder.resolve("stolen.keys");
        SecretFile.write(
                stolen, Authority.parse(Files.readString(old)).user("admin", Duration.ofDays(1), Instant.now()));
        NodeClient thief = new NodeClient(URI.create(running.get("alpha").run().http()), LiveKeys.readOnce(stolen));
        assertThatThrownBy(() -> thief.get("/members"))
                .hasMessageContaining("certificate of admin was not issued by a CA of shop");
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    /** Makes new keys for all nodes with the command. */
    private void renew(List<String> further) {
        List<String> command = new ArrayList<>(List.of("keys", "shop", "--replace", "--out", folder.toString()));
        gossip.forEach((name, address) -> command.add(name + "=" + address));
        command.addAll(further);
        StringWriter errors = new StringWriter();
        int code = Murmuration.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(errors))
                .execute(command.toArray(String[]::new));
        assertThat(code).as(errors.toString()).isZero();
    }

    /** Returns whether a node shows the certificate that its file has. */
    private boolean usesNewKeys(String name) throws IOException {
        LiveKeys own = LiveKeys.readOnce(keys(name));
        URI http = URI.create(running.get(name).run().http());
        try (SSLSocket socket =
                (SSLSocket) own.current().context().getSocketFactory().createSocket(http.getHost(), http.getPort())) {
            socket.startHandshake();
            return socket.getSession()
                    .getPeerCertificates()[0]
                    .equals(own.current().keys().chain().get(0));
        }
    }

    @Test
    void handshakesDoNotDelayHeartbeats() throws IOException {
        for (String name : NODES) {
            start(name, Stage.SECURED);
        }
        GroupAdmin admin = running.get("alpha").coordination().orElseThrow().admin();
        GroupStatus before = admin.status().toCompletableFuture().join();
        HostPort leader = HostPort.parse(before.replicas().stream()
                .filter(replica -> replica.address().replica() == before.leader())
                .findFirst()
                .orElseThrow()
                .address()
                .endpoint());
        List<Socket> silent = begin(leader, 50);

        long begin = System.nanoTime();
        for (int i = 0; i < 50 * SECONDS; i++) {
            LiveKeys fresh = LiveKeys.readOnce(keys("client")); // so that no session is resumed
            try (SSLSocket socket = (SSLSocket)
                    fresh.current().context().getSocketFactory().createSocket(leader.host(), leader.port())) {
                socket.startHandshake();
            }
            LockSupport.parkNanos(begin + i * (1_000_000_000L / 50) - System.nanoTime());
        }

        GroupStatus after = admin.status().toCompletableFuture().join();
        assertThat(after.term()).as("no election").isEqualTo(before.term());
        awaitEnd(silent);
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Test
    void clientsThatStopDuringAHandshakeDoNotBlockTheEndpoint() throws IOException {
        NodeProcess node = start("client", Stage.SECURED);
        URI http = URI.create(node.run().http());
        List<Socket> silent = begin(new HostPort(http.getHost(), http.getPort()), 50);

        NodeClient client = new NodeClient(http, LiveKeys.readOnce(keys("client")));
        for (int i = 0; i < 20; i++) {
            assertThat(client.get("/health/live").path("live").asBoolean()).isTrue();
        }

        awaitEnd(silent);
        stop("client");
    }

    /**
     * In a long run the gossip key changes again, ten minutes after the first change. Then nobody
     * accepts the one that the revoked node has, and no other node is cut off.
     */
    @Test
    void aRevokedNodeIsShutOutWhileOthersWrite() throws IOException {
        for (String name : NODES) {
            start(name, Stage.SECURED);
        }
        Kv gamma = running.get("gamma").coordination().orElseThrow().kv();
        gamma.put("key", "before").toCompletableFuture().join();
        List<CompletableFuture<?>> writers = beginWrites(
                start("client", Stage.SECURED).coordination().orElseThrow().kv());
        awaitProgress();

        Authority next = SHOP.withNewGossipKey(Instant.now()).revoked(List.of("gamma"));
        replaceKeys(next);
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .until(() -> gamma.get("key")
                        .handle((value, failure) -> failure != null)
                        .toCompletableFuture()
                        .join());
        awaitProgress();
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> isDead("gamma"));

        if (Long.getLong("murmuration.secured.minutes", 0) > 10) {
            LockSupport.parkNanos(Duration.ofMinutes(11).toNanos());
            ListAppender<ILoggingEvent> log = new ListAppender<>();
            log.start();
            Logger membership = (Logger) LoggerFactory.getLogger("io.murmuration.membership");
            membership.setLevel(Level.WARN);
            membership.addAppender(log);
            replaceKeys(next.withNewGossipKey(Instant.now()));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(13)) // a dropped key is accepted for ten minutes
                    .until(() -> List.copyOf(log.list).stream()
                            .anyMatch(event -> event.getFormattedMessage()
                                    .contains("sealed with a gossip key that this node does not have")));
            membership.detachAppender(log);
        }
        awaitProgress();
        assertThat(deaths).as("members declared dead").doesNotContain("alpha", "beta", "client");
        endWrites(writers);
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    /** Replaces the keys of all nodes but gamma, which keeps its own. */
    private void replaceKeys(Authority next) throws IOException {
        for (String name : List.of("alpha", "beta", "client")) {
            Files.writeString(keys(name), next.node(name, "", Duration.ofDays(1), Instant.now()));
        }
    }

    private boolean isDead(String name) {
        return running.get("client").view().members().stream()
                .noneMatch(member -> member.name().equals(name) && member.state() != MemberState.DEAD);
    }

    /** Opens connections that send the beginning of a handshake, and then nothing. */
    private static List<Socket> begin(HostPort to, int count) throws IOException {
        List<Socket> silent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(to.host(), to.port());
            socket.getOutputStream().write(new byte[] {22, 3, 1, 0, 100, 1});
            silent.add(socket);
        }
        return silent;
    }

    private static void awaitEnd(List<Socket> silent) throws IOException {
        for (Socket socket : silent) {
            assertThat(socket.getInputStream().readAllBytes())
                    .as("closed after some seconds, with an alert at most")
                    .hasSizeLessThan(100);
            socket.close();
        }
    }

    private List<CompletableFuture<?>> beginWrites(Kv kv) {
        List<CompletableFuture<?>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(write(kv, "writer/" + i).toCompletableFuture());
        }
        return writers;
    }

    private void endWrites(List<CompletableFuture<?>> writers) {
        over = true;
        writers.forEach(writer -> writer.orTimeout(60, TimeUnit.SECONDS).join());
        assertThat(failures).isEmpty();
    }

    private CompletionStage<?> write(Kv kv, String key) {
        if (over || !failures.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return kv.put(key, "value")
                .handle((revision, failure) -> {
                    if (failure == null) {
                        writes.incrementAndGet();
                    } else {
                        failures.add(failure);
                    }
                    return key;
                })
                .thenCompose(next -> write(kv, next));
    }

    /** Waits until the cluster has taken writes with the node that has started. */
    private void awaitProgress() {
        long before = writes.get();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> writes.get() > before + WRITERS);
        running.get("client").view().members().stream()
                .filter(member -> member.state() == MemberState.DEAD)
                .forEach(member -> deaths.add(member.name()));
    }

    private void stop(String name) {
        NodeProcess node = running.remove(name);
        node.leave();
        assertThat(node.awaitEnd()).isEmpty();
    }

    private NodeProcess start(String name, Stage stage) throws IOException {
        boolean asks = name.equals("client");
        NodeOptions options = new NodeOptions(
                name,
                "shop",
                gossip.getOrDefault(name, ANYWHERE),
                null,
                // not the client, which accepts open packets all the time
                gossip.entrySet().stream()
                        .filter(other -> !other.getKey().equals("client"))
                        .map(other ->
                                other.getValue().host() + ":" + other.getValue().port())
                        .toList(),
                Map.of(),
                "fast",
                null,
                false,
                stage == Stage.BOTH ? acceptOpen() : null,
                stage == Stage.OPEN ? null : keys(name),
                new ConsensusOptions(
                        asks ? null : folder.resolve(name), false, asks ? null : NODES.size(), null, List.of(), asks));
        NodeProcess node = NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        Coordination coordination = node.coordination().orElseThrow();
        coordination.listen(event -> noteLeader(name, event), Runnable::run);
        running.put(name, node);
        gossip.put(name, HostPort.parse(node.run().gossip()));
        return node;
    }

    private void noteLeader(String observer, CoordinationEvent event) {
        if (event instanceof CoordinationEvent.LeaderChanged changed
                && !changed.leader().isEmpty()) {
            leaders.computeIfAbsent(changed.term(), first -> ConcurrentHashMap.newKeySet())
                    .add(changed.self() ? observer : changed.leader());
        }
    }

    private Path acceptOpen() throws IOException {
        return Files.writeString(folder.resolve("both.conf"), "murmuration.security.accept-open = on\n");
    }

    private Path keys(String name) throws IOException {
        Path file = folder.resolve(name + ".keys");
        if (!Files.exists(file)) {
            Files.writeString(file, SHOP.node(name, "", Duration.ofDays(1), Instant.now()));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        return file;
    }
}
