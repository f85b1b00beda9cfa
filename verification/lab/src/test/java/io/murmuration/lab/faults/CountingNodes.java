package io.murmuration.lab.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Processes of a {@link SteeredNode}, each with a new name, new ports and an empty folder. Gossip
 * and the store go through relays, so that a node can be cut off.
 */
final class CountingNodes implements AutoCloseable {

    private static final int MAX_NODES = 12;
    private static final int PORTS = 5;
    private static final long STEPS_OF_A_NODE = 1_000_000_000;

    /** One instance, with the ports at which it listens itself. */
    record Node(String name, Path folder, JavaProcess process, Ports ports, FaultProxy store, DatagramRelay gossip) {}

    /** The ports of a node, and of its relays. */
    record Ports(int gossip, int gossipRelay, int store, int storeRelay, int akka) {}

    /** All that were started, the oldest first. */
    final List<Node> all = new ArrayList<>();

    /** Those that were not told to end. */
    final List<Node> running = new ArrayList<>();

    private final Path folder;
    private final Class<?> program;
    private final String argument;
    private final String arbiter;
    private final Links links = new Links();
    private final List<Integer> free = SecuredNodes.ports(MAX_NODES * PORTS);

    /**
     * @param argument the first of the program. The second is the number after which its steps
     *     begin
     * @param arbiter empty if they have none
     */
    CountingNodes(Path folder, Class<?> program, String argument, String arbiter) throws IOException {
        this.folder = folder;
        this.program = program;
        this.argument = argument;
        this.arbiter = arbiter;
    }

    /** Starts instances together, and does not wait. */
    void add(int count) throws IOException {
        List<Node> added = new ArrayList<>();
        while (added.size() < count) {
            added.add(create());
        }
        running.addAll(added);
        for (Node each : added) {
            Files.writeString(each.folder().resolve(SteeredNode.SETTINGS), settings(each));
            Files.writeString(each.folder().resolve(SteeredNode.CUT), "");
            Files.writeString(each.folder().resolve(SteeredNode.VOTERS), "");
            each.store().up();
            each.process().start();
        }
    }

    private Node create() throws IOException {
        int number = all.size();
        String name = "n" + (number + 1);
        List<Integer> own = free.subList(number * PORTS, (number + 1) * PORTS);
        Ports ports = new Ports(own.get(0), own.get(1), own.get(2), own.get(3), own.get(4));
        Path home = Files.createDirectory(folder.resolve(name));
        Path logging = Files.writeString(home.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
                  </appender>
                  <logger name="io.murmuration" level="INFO"/>
                  <root level="WARN"><appender-ref ref="out"/></root>
                </configuration>
                """);
        List<String> arguments = List.of(
                "-Xmx256m",
                "-Djava.io.tmpdir=" + home,
                "-Dlogback.configurationFile=" + logging,
                program.getName(),
                argument,
                Long.toString((number + 1) * STEPS_OF_A_NODE));
        Node node = new Node(
                name,
                home,
                new JavaProcess(name, home, arguments),
                ports,
                new FaultProxy(name, ports.storeRelay(), ports.store(), links),
                new DatagramRelay(ports.gossipRelay(), ports.gossip()));
        all.add(node);
        return node;
    }

    private String settings(Node node) {
        Ports ports = node.ports();
        String seeds = running.stream()
                .map(each -> "127.0.0.1:" + each.ports().gossipRelay())
                .collect(Collectors.joining(","));
        return String.format(
                Locale.ROOT,
                """
                murmuration.membership { name = %s, seeds = "%s", bind.port = %d, advertise.port = %d }
                murmuration.consensus { transient = on, bind.port = %d, advertise.port = %d, arbiter.url = "%s" }
                akka.remote.artery { canonical.port = %d, advanced.test-mode = on }
                akka.coordinated-shutdown.phases.before-service-unbind.timeout = 30 s
                """,
                node.name(),
                seeds,
                ports.gossip(),
                ports.gossipRelay(),
                ports.store(),
                ports.storeRelay(),
                arbiter,
                ports.akka());
    }

    /** Returns whether the newest instance sees these voters. */
    boolean areVoters(List<Node> expected) throws IOException {
        return Files.readString(all.get(all.size() - 1).folder().resolve(SteeredNode.VOTERS))
                .equals(expected.stream().map(Node::name).sorted().collect(Collectors.joining(" ")));
    }

    /** Cuts a node off from the others, but not from the database. */
    void cut(Node node) throws IOException {
        List<String> ports = new ArrayList<>();
        for (Node other : running) {
            if (!other.equals(node)) {
                links.cut(node.name(), other.name(), Links.State.SILENT);
                links.cut(other.name(), node.name(), Links.State.SILENT);
                other.gossip().ignore(Set.of(node.ports().gossip()));
                ports.add(Integer.toString(other.ports().akka()));
            }
        }
        node.gossip().lose(100);
        Files.write(node.folder().resolve(SteeredNode.CUT), ports);
    }

    void heal(Node node) throws IOException {
        links.heal();
        running.forEach(each -> each.gossip().ignore(Set.of()));
        node.gossip().lose(0);
        Files.writeString(node.folder().resolve(SteeredNode.CUT), "");
    }

    void kill(Node node) throws InterruptedException {
        running.remove(node);
        node.process().kill();
        node.store().close();
    }

    /** Sends SIGTERM; returns whether the process has ended within that time. */
    boolean stop(Node node, long withinMillis) throws InterruptedException {
        boolean ended = node.process().terminate(withinMillis);
        kill(node);
        return ended;
    }

    @Override
    public void close() {
        links.heal();
        for (Node each : all) {
            each.process().destroy();
            each.store().close();
            each.gossip().close();
        }
    }
}
