package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.load.Servers.Role;
import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.ZooKeeperApi;
import io.murmuration.benchmarks.store.ZooKeeperRun;
import io.murmuration.benchmarks.store.ZooKeeperRun.Kind;
import io.murmuration.benchmarks.store.ZooKeeperRun.Load;
import io.murmuration.benchmarks.store.ZooKeeperRun.Sample;
import io.murmuration.benchmarks.store.ZooKeeperRun.Steps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the port for ZooKeeper's clients beside ZooKeeper, with one client program. */
@Command(
        name = "zookeeper",
        description = "ZooKeeper's Java client against a server that answers at once (the ceiling), three nodes with "
                + "--zookeeper and three servers of ZooKeeper: setData, getData, and a large tree with watches. "
                + "MURMURATION_JAVA_OPTS reaches the nodes.",
        mixinStandardHelpOptions = true)
final class ZooKeeperCommand implements Callable<Integer> {

    private static final String OURS = Contenders.OURS;
    private static final String PEER = ZooKeeperApi.PEER;
    private static final List<String> PEERS = List.of(Contenders.CEILING, PEER);
    private static final List<String> PARTS = List.of("writes", "reads", "tree");
    private static final List<String> ROLES = List.of("follower", "leader");
    private static final int MAX_IN_FLIGHT = 4096;
    private static final int MAX_CHILDREN = 100_000;

    /** With several writes in flight, one of the two is to be reached. */
    private static final double TIMES_PEER = 2;

    private static final double OF_CEILING = 0.8;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours, or none (default: ${DEFAULT-VALUE}).")
    private List<String> peers = PEERS;

    @Option(names = "--only", split = ",", description = "What to measure (default: ${DEFAULT-VALUE}).")
    private List<String> only = PARTS;

    @Option(names = "--at", split = ",", description = "Roles of the client's server (default: ${DEFAULT-VALUE}).")
    private List<String> at = ROLES;

    @Option(
            names = "--in-flight",
            split = ",",
            description = "Operations at once, 1 to 4096 (default: 256, 16 and 1 writes; 256 and 1 reads).")
    private List<Integer> inFlight = List.of();

    @Option(names = "--warmup", description = "Seconds of load before the first window (default: ${DEFAULT-VALUE}).")
    private int warmup = 60;

    @Option(names = "--windows", description = "Windows of each load (default: ${DEFAULT-VALUE}).")
    private int windows = 4;

    @Option(names = "--window", description = "Seconds of a window, from 0.1 (default: ${DEFAULT-VALUE}).")
    private double window = 1;

    @Option(names = "--children", description = "Children of one znode, up to 100000 (default: ${DEFAULT-VALUE}).")
    private int children = MAX_CHILDREN;

    @Option(names = "--watches", description = "Children that are watched (default: ${DEFAULT-VALUE}).")
    private int watches = 10_000;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            description = "Largest heap of each server (default: ${DEFAULT-VALUE}).")
    private int heap = 1000;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            description = "The bin/murmuration of a built program, to be measured in place of this checkout.")
    private @Nullable Path program;

    @Override
    public Integer call() throws InterruptedException {
        check();
        Home home = Home.told();
        List<Contender> contenders = ZooKeeperApi.contenders(home, peers, heap, program);
        Optional<String> missing = contenders.get(0).missing();
        if (missing.isPresent()) {
            printing.say("zookeeper: " + missing.get());
            return SideBySide.MISSED;
        }
        ZooKeeperRun run = new ZooKeeperRun(steps(), printing::say);
        int code = printing.print("zookeeper", figures(run.run(home, contenders)));
        return run.failures().isEmpty() ? code : SideBySide.MISSED;
    }

    private void check() {
        require(
                peers.equals(List.of("none")) || PEERS.containsAll(peers),
                "--peers must be some of " + PEERS + ", or none: " + peers);
        require(PARTS.containsAll(only), "--only must be some of " + PARTS + ": " + only);
        require(!at.isEmpty() && ROLES.containsAll(at), "--at must be some of " + ROLES + ": " + at);
        require(
                inFlight.stream().allMatch(n -> n >= 1 && n <= MAX_IN_FLIGHT),
                "--in-flight must be from 1 to " + MAX_IN_FLIGHT + ": " + inFlight);
        require(warmup >= 0, "--warmup must be at least 0: " + warmup);
        require(windows >= 1, "--windows must be at least 1: " + windows);
        require(window >= 0.1, "--window must be at least 0.1: " + window);
        require(
                children >= 1 && children <= MAX_CHILDREN,
                "--children must be from 1 to " + MAX_CHILDREN + ": " + children);
        require(watches >= 1 && watches <= children, "--watches must be from 1 to " + children + ": " + watches);
        require(heap >= 96, "--heap must be at least 96: " + heap);
        require(
                program == null || (Files.isRegularFile(program) && Files.isExecutable(program)),
                "--program must be an executable file: " + program);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private Steps steps() {
        List<Load> loads = new ArrayList<>();
        if (only.contains("writes")) {
            (inFlight.isEmpty() ? List.of(256, 16, 1) : inFlight).forEach(n -> loads.add(new Load(true, n)));
        }
        if (only.contains("reads")) {
            (inFlight.isEmpty() ? List.of(256, 1) : inFlight).forEach(n -> loads.add(new Load(false, n)));
        }
        List<Role> roles = at.stream()
                .distinct()
                .map(role -> Role.valueOf(role.toUpperCase(Locale.ROOT)))
                .toList();
        return new Steps(
                Duration.ofSeconds(warmup),
                windows,
                Duration.ofMillis(Math.round(window * 1000)),
                loads,
                roles,
                only.contains("tree") ? children : 0,
                watches);
    }

    /** Returns the values of each contender, and their ratios within each window. */
    static List<Figure> figures(List<Sample> samples) {
        List<Figure> figures = new ArrayList<>();
        samples.stream()
                .collect(Collectors.groupingBy(Sample::label, LinkedHashMap::new, Collectors.toList()))
                .forEach((label, same) -> compare(figures, label, same));
        return figures;
    }

    private static void compare(List<Figure> figures, String label, List<Sample> samples) {
        for (String name : List.of(Contenders.CEILING, OURS, PEER)) {
            EtcdResults.add(figures, name, label, byWindow(samples, name), null);
        }
        Kind kind = samples.get(0).kind();
        Map<Integer, Double> ours = byWindow(samples, OURS);
        Map<Integer, Double> toPeer = EtcdResults.divided(ours, byWindow(samples, PEER));
        Bound bound = switch (kind) {
            case MANY_WRITES -> null;
            case RATE -> Bound.atLeast(1);
            case TIME -> Bound.atMost(1);
            case HEAP -> Bound.atMost(2);
        };
        EtcdResults.add(figures, OURS + " to " + PEER, label, toPeer, bound);
        if (kind == Kind.MANY_WRITES) {
            Map<Integer, Double> toCeiling = EtcdResults.divided(ours, byWindow(samples, Contenders.CEILING));
            Map<Integer, Double> reached = new TreeMap<>();
            toPeer.forEach((number, ratio) -> reached.put(
                    number, Math.max(ratio / TIMES_PEER, toCeiling.getOrDefault(number, 0.0) / OF_CEILING)));
            EtcdResults.add(figures, "to twice that, or 80 % of the ceiling", label, reached, Bound.atLeast(1));
        }
    }

    private static Map<Integer, Double> byWindow(List<Sample> samples, String name) {
        Map<Integer, Double> byWindow = new TreeMap<>();
        samples.stream()
                .filter(one -> one.contender().equals(name))
                .forEach(one -> byWindow.put(one.window(), one.value()));
        return byWindow;
    }
}
