package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Address;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real HAProxy with the configuration of the manual follows a service by DNS. */
@Tag("process")
@Tag("slow")
class HaproxyTest {

    @SuppressWarnings("InlineFormatString") // It is too long for its call.
    private static final String SETTINGS = """
            murmuration {
              membership { bind.port = 0, profile = fast, name = alpha }
              consensus { storage = memory, expect = 1, raft.segment-size = 1 MiB }
              services.dns { enabled = on, bind.port = %d }
              %s
            }
            akka { loglevel = WARNING, stdout-loglevel = OFF, coordinated-shutdown.run-by-jvm-shutdown-hook = off }
            """;

    /** HAProxy keeps what it knows for as long if nothing else is set. */
    private static final int DEFAULT_HOLD_SECONDS = 30;

    @TempDir
    private Path folder;

    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        Collections.reverse(started);
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void haproxySendsRequestsToTheInstancesInRotation() throws Exception {
        Services services = Services.get(node(0, ""));
        Registration first = services.register(ServiceDefinition.of("billing", server("one")));
        get(first.registered());
        Registration second = services.register(ServiceDefinition.of("billing", server("two")));
        get(second.registered());
        Registration third = services.register(ServiceDefinition.of("billing", server("three")));
        get(third.registered());
        int port = haproxy(List.of(get(services.startDns()).getPort()), 20);

        await(port, Set.of("one", "two", "three"));
        get(third.deregister());
        await(port, Set.of("one", "two"));
        get(first.deregister());
        await(port, Set.of("two"));
        long from = System.nanoTime();
        get(second.deregister());
        await(port, Set.of("none"));
        assertThat(Duration.ofNanos(System.nanoTime() - from)).isLessThan(Duration.ofSeconds(DEFAULT_HOLD_SECONDS / 2));
    }

    /** The time until HAProxy asks again, and how long it then keeps what it knows. */
    @Test
    void theManualsSettingsLetTheLastInstanceLeaveWithinThreeSeconds() throws IOException {
        String settings = Files.readString(Path.of(configuration(List.of(1), 2, 3)));

        assertThat(seconds(settings, "timeout resolve") + seconds(settings, "hold nx"))
                .isLessThan(3);
        assertThat(seconds(settings, "timeout resolve") + seconds(settings, "hold other"))
                .isLessThan(3);
    }

    private static int seconds(String settings, String name) {
        Matcher line = Pattern.compile("(?m)^ *" + name + " (\\d+)s$").matcher(settings);
        assertThat(line.find()).as(name).isTrue();
        return Integer.parseInt(line.group(1));
    }

    @Test
    @Tag("faults")
    void haproxyKeepsTheInstancesWhileTheNodeIsAwayAndRestarts() throws Exception {
        String beside = "services.instances.billing { port = " + server("one")
                + ", address = \"127.0.0.1\", checks = [{ tcp = on }] }";
        ActorSystem<Void> node = node(0, beside);
        int dns = get(Services.get(node).startDns()).getPort();
        int port = haproxy(List.of(dns), 20);
        await(port, Set.of("one"));

        Set<String> seen = ConcurrentHashMap.newKeySet();
        AtomicBoolean over = new AtomicBoolean();
        Thread client = new Thread(() -> {
            while (!over.get()) {
                seen.add(answer(port));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        });
        client.start();
        try {
            node.terminate();
            get(node.getWhenTerminated());
            long enough = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEFAULT_HOLD_SECONDS + 5);
            until(() -> System.nanoTime() > enough);
            Services again = Services.get(node(dns, beside));
            get(again.startDns());
            int known = answered();
            until(() -> answered() > known + 5);
        } finally {
            over.set(true);
            client.join();
        }
        assertThat(seen).as(this::log).containsExactly("one");
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void anInstanceThatEndsWithItsNodeIsLeftOutIfAnotherNodeAnswers() throws Exception {
        ActorSystem<Void> stays = node(0, "");
        Membership members = Membership.get(stays);
        Address seed =
                members.view().member(members.self().name()).orElseThrow().address();
        ActorSystem<Void> ends =
                node(0, "membership { name = beta, seeds = \"" + seed + "\" }, consensus.role = client");
        List<Integer> dns = new ArrayList<>();
        for (ActorSystem<Void> each : List.of(ends, stays)) {
            Services services = Services.get(each);
            String name = each == ends ? "ends" : "stays";
            get(services.register(ServiceDefinition.of("billing", server(name))).registered());
            dns.add(get(services.startDns()).getPort());
        }
        int port = haproxy(dns, 20);
        await(port, Set.of("ends", "stays"));

        ends.terminate();

        await(port, Set.of("stays"));
    }

    @Test
    void haproxyHasNothingToDoWhileTwoHundredInstancesStayTheSame() throws Exception {
        Services services = Services.get(node(0, ""));
        for (int i = 0; i < 200; i++) {
            get(services.registerExternal(ServiceDefinition.of("billing", 8080).at("10.0.0." + i), Health.PASSING, 0));
        }
        haproxy(List.of(get(services.startDns()).getPort()), 200);
        until(() -> servers() == 200);
        String before = log();
        int known = answered();
        until(() -> answered() > known + 5);
        assertThat(log()).isEqualTo(before);
    }

    private ActorSystem<Void> node(int dns, String more) throws Exception {
        Config config = ConfigFactory.parseString(SETTINGS.formatted(dns, more))
                .withFallback(ConfigFactory.parseResources("murmuration-artery.conf"))
                .withFallback(ConfigFactory.load())
                .resolve();
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
        started.add(() -> {
            system.terminate();
            get(system.getWhenTerminated());
        });
        get(Membership.get(system).join());
        return system;
    }

    /** Starts HAProxy with the manual's configuration; returns its port. */
    private int haproxy(List<Integer> dns, int places) throws Exception {
        Optional<Path> program = Stream.concat(Stream.of(System.getenv("PATH").split(":", -1)), Stream.of("/usr/sbin"))
                .map(each -> Path.of(each, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "HAProxy is not installed");
        int port = freePort();
        Process haproxy = new ProcessBuilder(program.get().toString(), "-db", "-f", configuration(dns, port, places))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start();
        started.add(() -> haproxy.destroyForcibly().waitFor());
        until(() -> Files.exists(folder.resolve("admin")));
        return port;
    }

    /** Starts a web server that answers with its name; returns its port. */
    private int server(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, name.length());
            exchange.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        started.add(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    /** Writes the manual's configuration with the ports of this test. */
    private String configuration(List<Integer> dns, int port, int places) throws IOException {
        Matcher manual = Pattern.compile("(?s)```\n(defaults.*?)```")
                .matcher(Files.readString(Path.of("../..", "docs/guides/services.md")));
        assertThat(manual.find()).isTrue();
        String nameservers = dns.stream()
                .map(each -> (each.equals(dns.get(0)) ? "local" : "node" + each) + " tcp@127.0.0.1:" + each)
                .collect(Collectors.joining("\n  nameserver "));
        Path file = folder.resolve("haproxy.cfg");
        Files.writeString(
                file,
                "global\n  stats socket " + folder.resolve("admin") + "\n"
                        + manual.group(1)
                                .replace("local tcp@127.0.0.1:8600", nameservers)
                                .replace("127.0.0.1:8000", "127.0.0.1:" + port)
                                .replace("billing 20 ", "billing " + places + " "));
        return file.toString();
    }

    private String admin(String command) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("admin")))) {
            channel.write(ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.UTF_8)));
            ByteBuffer answer = ByteBuffer.allocate(1 << 20);
            while (channel.read(answer) >= 0) {
                // HAProxy closes the connection after its answer.
            }
            return new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
        }
    }

    /** Returns how many answers with instances HAProxy has had from the node. */
    private int answered() throws IOException {
        Matcher valid =
                Pattern.compile("(?s)nameserver local:.*?valid: *(\\d+)").matcher(admin("show resolvers murmuration"));
        assertThat(valid.find()).isTrue();
        return Integer.parseInt(valid.group(1));
    }

    /** Returns how many servers have an address. */
    private long servers() throws IOException {
        return admin("show servers state billing")
                .lines()
                .filter(line -> line.contains(" 10.0.0."))
                .count();
    }

    /** Sends requests until ten in a row were answered by exactly these servers. */
    private void await(int port, Set<String> wanted) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        Set<String> seen = new TreeSet<>();
        while (!seen.equals(wanted)) {
            assertThat(System.nanoTime())
                    .as(() -> "answers from " + seen + ", not " + wanted + "; haproxy says: " + log())
                    .isLessThan(end);
            seen.clear();
            for (int i = 0; i < 10; i++) {
                seen.add(answer(port));
            }
        }
    }

    private void until(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.call()) {
            assertThat(System.nanoTime()).as(this::log).isLessThan(end);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private String log() {
        try {
            return Files.readString(folder.resolve("haproxy.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static String answer(int port) {
        try {
            URLConnection request =
                    URI.create("http://127.0.0.1:" + port + "/").toURL().openConnection(Proxy.NO_PROXY);
            request.setReadTimeout(5_000);
            try (InputStream in = request.getInputStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException nobody) {
            return "none";
        }
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
