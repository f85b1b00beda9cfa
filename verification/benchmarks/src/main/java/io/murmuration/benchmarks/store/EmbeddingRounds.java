package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts one small service without a library, with a node of this project, and with the libraries
 * of others, and measures what each process needs.
 */
public final class EmbeddingRounds {

    /** The names of the peers that can be embedded. */
    public static final List<String> PEERS = List.of("hazelcast", "zookeeper");

    /** The first word of the names of services with a node of this project. */
    public static final String OURS = "Murmuration";

    /** What takes its place for a node of another release. */
    public static final String OTHER_RELEASE = "Other release";

    private static final List<String> JVM =
            List.of("-Xmx256m", "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider");
    private static final String ARCHIVED = ", with an archive";
    private static final String CODE = "io.murmuration.benchmarks.";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Times times;
    private final Home home;
    private final Consumer<String> progress;
    private final FreePorts ports = new FreePorts();
    private final Map<String, Embedding> contenders = new LinkedHashMap<>();
    private final Map<String, Map<Cost, List<Double>>> costs = new LinkedHashMap<>();

    /** What is measured. */
    public enum Cost {
        /** Milliseconds from the start of the process until the first write has succeeded. */
        FIRST_WRITE,
        /** Milliseconds of processor time until then. */
        FIRST_WRITE_CPU,
        /** MiB of heap in use after a full collection. */
        HEAP,
        /** Live threads. */
        THREADS,
        /** Percent of one processor, while nothing is asked of the service. */
        IDLE_CPU,
        /** Resident memory of the process in MiB; 0 if the system does not report it. */
        RESIDENT
    }

    /**
     * How often a service is started, how long it is left alone after its first write, and how long
     * it is measured then.
     */
    public record Times(int rounds, Duration warmUp, Duration measured) {}

    /** Starts a service, and before it the processes that it needs. */
    @FunctionalInterface
    private interface Embedding {

        /** @param options for the JVM of the service, besides the usual ones */
        Started start(Path folder, Children children, List<String> options) throws IOException;
    }

    /**
     * A service that was started.
     *
     * @param server the server that its library needs, if it does
     */
    private record Started(ServiceProcess service, Optional<Process> server) {

        Started(Children children, List<String> command, Path folder) throws IOException {
            this(new ServiceProcess(children, command, folder), Optional.empty());
        }
    }

    /** The command of a member, given the ports of all members and its own folder. */
    @FunctionalInterface
    private interface Member {
        List<String> command(int number, List<Integer> ports, Path folder) throws IOException;
    }

    /**
     * Prepares a run.
     *
     * @param release a folder with the libraries of another release; null = none
     * @param progress receives lines about what is being done
     */
    public EmbeddingRounds(
            Times times, @Nullable Path release, List<String> peers, Home home, Consumer<String> progress) {
        this.times = times;
        this.home = home;
        this.progress = progress;
        contenders.put(
                "no library",
                (folder, children, options) ->
                        new Started(children, with(options, home.ownJvm(JVM, CODE + "load.TinyService")), folder));
        addNodes(OURS, home.libraries());
        if (release == null) {
            alsoWithArchive(OURS + ", 1 node", members(1, murmuration(home.libraries(), "local")));
        } else {
            addNodes(OTHER_RELEASE, release);
        }
        if (peers.contains("hazelcast")) {
            alsoWithArchive("Hazelcast, 1 member", members(1, this::hazelcast));
            contenders.put("Hazelcast, 1 of 3", members(3, this::hazelcast));
        }
        if (peers.contains("zookeeper")) {
            alsoWithArchive("Curator", this::curator);
        }
    }

    /** Leaves out the services whose names lack this text. Returns whether any is left. */
    public boolean keepOnly(String text) {
        contenders.keySet().removeIf(name -> !name.contains(text));
        return !contenders.isEmpty();
    }

    private void addNodes(String release, Path libraries) {
        contenders.put(release + ", 1 node", members(1, murmuration(libraries, "local")));
        contenders.put(release + ", 1 with remoting", members(1, murmuration(libraries, "cluster")));
        contenders.put(release + ", 1 of 3", members(3, murmuration(libraries, "local")));
    }

    private void alsoWithArchive(String name, Embedding plain) {
        contenders.put(name, plain);
        contenders.put(name + ARCHIVED, archived(name, plain));
    }

    /** The same with an archive of the classes that a first run has loaded. */
    private Embedding archived(String name, Embedding plain) {
        return (folder, children, options) -> {
            Path archive =
                    Files.createDirectories(home.work("archives")).resolve(name.replaceAll("\\W+", "-") + ".jsa");
            if (!Files.exists(archive)) {
                try (Children first = new Children()) {
                    ServiceProcess service = plain.start(
                                    folder.resolve("first"), first, List.of("-XX:ArchiveClassesAtExit=" + archive))
                            .service();
                    service.awaitStarted();
                    service.awaitReady();
                    service.end();
                }
            }
            return plain.start(folder, children, List.of("-XX:SharedArchiveFile=" + archive));
        };
    }

    private static List<String> with(List<String> options, List<String> command) {
        List<String> longer = new ArrayList<>(command);
        longer.addAll(1, options);
        return longer;
    }

    /**
     * Runs all rounds, in another order each time, and returns the figures of each contender.
     *
     * @throws IOException if a process does not respond as expected
     */
    public Map<String, Map<Cost, List<Double>>> run() throws IOException {
        contenders.keySet().forEach(name -> costs.put(name, new EnumMap<>(Cost.class)));
        Rota.fresh(home.work("archives"));
        for (int round = 1; round <= times.rounds(); round++) {
            List<Map.Entry<String, Embedding>> order = new ArrayList<>(contenders.entrySet());
            Collections.rotate(order, 1 - round);
            for (Map.Entry<String, Embedding> contender : order) {
                String name = contender.getKey();
                progress.accept("embedding: round " + round + " of " + times.rounds() + ": " + name);
                Path folder = Rota.fresh(home.work("embedding"));
                try (Children children = new Children()) {
                    measure(name, contender.getValue().start(folder, children, List.of()));
                }
            }
        }
        Rota.remove(home.work("embedding"));
        Rota.remove(home.work("archives"));
        return costs;
    }

    private void measure(String name, Started started) throws IOException {
        ServiceProcess service = started.service();
        service.awaitStarted();
        note(name, Cost.FIRST_WRITE, service.awaitReady());
        note(name, Cost.FIRST_WRITE_CPU, processorMillis(service.process()));
        Map<String, Process> processes = new LinkedHashMap<>(Map.of(name, service.process()));
        started.server().ifPresent(server -> processes.put(name + "'s server", server));
        LockSupport.parkNanos(times.warmUp().toNanos());
        Map<String, Double> before = new HashMap<>();
        processes.forEach((each, process) -> before.put(each, processorMillis(process)));
        LockSupport.parkNanos(times.measured().toNanos());
        processes.forEach((each, process) -> {
            double used = processorMillis(process) - before.getOrDefault(each, 0.0);
            note(each, Cost.IDLE_CPU, 100 * used / times.measured().toMillis());
            note(each, Cost.RESIDENT, ResidentMemory.nowKib(process.pid()).orElse(0) / 1024.0);
        });
        List<Long> footprint = service.footprint();
        note(name, Cost.HEAP, footprint.get(0) / 1024.0 / 1024.0);
        note(name, Cost.THREADS, footprint.get(1));
    }

    private static double processorMillis(Process process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }

    private void note(String name, Cost cost, double value) {
        costs.computeIfAbsent(name, any -> new EnumMap<>(Cost.class))
                .computeIfAbsent(cost, any -> new ArrayList<>())
                .add(value);
    }

    /** The last of these members is measured. The others have started before, and wait for it. */
    private Embedding members(int count, Member member) {
        return (folder, children, options) -> {
            List<Integer> own = ports.take(count);
            for (int i = 0; i < count - 1; i++) {
                Path other = folder.resolve("other" + i);
                new ServiceProcess(children, member.command(i, own, other), other).awaitStarted();
            }
            Path last = folder.resolve("measured");
            return new Started(children, with(options, member.command(count - 1, own, last)), last);
        };
    }

    /** @param provider of Akka's actors: "local" is without remoting */
    private Member murmuration(Path libraries, String provider) {
        return (number, ports, folder) -> home.serviceJvm(
                libraries, nodeOptions(number, ports, folder, provider), CODE + "coordination.NodeInService");
    }

    private static List<String> nodeOptions(int number, List<Integer> ports, Path folder, String provider) {
        List<String> options = new ArrayList<>(JVM);
        options.add("-Dmurmuration.membership.name=n" + (number + 1));
        options.add("-Dmurmuration.membership.cluster-name=bench");
        options.add("-Dmurmuration.membership.bind.port=" + ports.get(number));
        options.add("-Dmurmuration.membership.seeds=" + String.join(",", addresses(ports)));
        options.add("-Dmurmuration.consensus.expect=" + ports.size());
        options.add("-Dmurmuration.consensus.data-dir=" + folder.resolve("data"));
        options.add("-Dakka.actor.provider=" + provider);
        return options;
    }

    private List<String> hazelcast(int number, List<Integer> ports, Path folder) {
        List<String> command = home.peerJvm("hazelcast", JVM, CODE + "peers.hazelcast.HazelcastInService");
        command.add(ports.get(number).toString());
        command.addAll(addresses(ports));
        return command;
    }

    private static List<String> addresses(List<Integer> ports) {
        return ports.stream().map(port -> Site.HOST + ":" + port).toList();
    }

    private Started curator(Path folder, Children children, List<String> options) throws IOException {
        int port = ports.take(1).get(0);
        Path server = Files.createDirectories(folder.resolve("server"));
        Path settings = server.resolve("zoo.cfg");
        Files.write(
                settings,
                List.of(
                        "tickTime=2000",
                        "admin.enableServer=false",
                        "dataDir=" + server,
                        "clientPortAddress=" + Site.HOST,
                        "clientPort=" + port));
        List<String> command = home.peerJvm("zookeeper", JVM, "org.apache.zookeeper.server.quorum.QuorumPeerMain");
        command.add(settings.toString());
        Process serverProcess = children.start(command, server, false);
        awaitListener(port, server);
        List<String> client = home.peerJvm("zookeeper", JVM, CODE + "peers.zookeeper.CuratorInService");
        client.add(Site.HOST + ":" + port);
        ServiceProcess service = new ServiceProcess(children, with(options, client), folder.resolve("measured"));
        return new Started(service, Optional.of(serverProcess));
    }

    private static void awaitListener(int port, Path folder) throws IOException {
        long begun = System.nanoTime();
        while (true) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                return;
            } catch (IOException e) {
                if (System.nanoTime() - begun > START_NANOS) {
                    throw new IOException("the server does not listen: see " + folder.resolve(Children.LOG), e);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }
}
