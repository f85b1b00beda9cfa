package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.ConsulRun;
import io.murmuration.benchmarks.store.ConsulRun.Kind;
import io.murmuration.benchmarks.store.ConsulRun.Sample;
import io.murmuration.benchmarks.store.ConsulRun.Steps;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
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

/** Measures the port for Consul's clients beside Consul, with one client program. */
@Command(
        name = "consul",
        description = "A node with --consul and a server of Consul answer health/service, and queries that wait for a "
                + "change. Needs Linux, and consul on the PATH. MURMURATION_JAVA_OPTS reaches the node.",
        mixinStandardHelpOptions = true)
final class ConsulCommand implements Callable<Integer> {

    private static final String OURS = Contenders.OURS;
    private static final String PEER = ConsulRun.PEER;
    private static final int MAX_QUERIES = 5_000;

    /** The pools of a JVM grow and shrink by a few threads, whatever waits. */
    private static final int MORE_THREADS = 10;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--peers", description = "What to measure beside ours, or none (default: ${DEFAULT-VALUE}).")
    private String peers = PEER;

    @Option(names = "--instances", description = "Instances of all services (default: ${DEFAULT-VALUE}).")
    private int instances = 10_000;

    @Option(names = "--queries", description = "Queries that wait at once (default: ${DEFAULT-VALUE}).")
    private int queries = 1_000;

    @Option(names = "--warmup", description = "Windows of each load that do not count (default: ${DEFAULT-VALUE}).")
    private int warmup = 3;

    @Option(names = "--windows", description = "Windows of each load (default: ${DEFAULT-VALUE}).")
    private int windows = 7;

    @Option(names = "--window", description = "Seconds of a window, from 0.1 (default: ${DEFAULT-VALUE}).")
    private double window = 0.5;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            description = "The bin/murmuration of a built program, to be measured in place of this checkout.")
    private @Nullable Path program;

    @Override
    public Integer call() throws InterruptedException {
        check();
        Optional<String> missing = peers.equals(PEER) ? ConsulRun.missing() : Optional.empty();
        if (missing.isPresent()) {
            printing.say("consul: " + missing.get());
            return SideBySide.MISSED;
        }
        Steps steps = new Steps(instances, queries, warmup, windows, Duration.ofMillis(Math.round(window * 1000)));
        try {
            List<Sample> samples = new ConsulRun(steps, printing::say).run(Home.told(), program, peers.equals(PEER));
            return printing.print("consul", figures(samples));
        } catch (IOException e) {
            printing.say("consul: FAILED " + e.getMessage());
            return SideBySide.MISSED;
        }
    }

    private void check() {
        require(peers.equals(PEER) || peers.equals("none"), "--peers must be " + PEER + " or none: " + peers);
        require(
                instances >= ConsulRun.LEAST_INSTANCES,
                "--instances must be at least " + ConsulRun.LEAST_INSTANCES + ": " + instances);
        require(queries >= 1 && queries <= MAX_QUERIES, "--queries must be from 1 to " + MAX_QUERIES + ": " + queries);
        require(warmup >= 0, "--warmup must be at least 0: " + warmup);
        require(windows >= 1, "--windows must be at least 1: " + windows);
        require(window >= 0.1, "--window must be at least 0.1: " + window);
        require(
                program == null || (Files.isRegularFile(program) && Files.isExecutable(program)),
                "--program must be an executable file: " + program);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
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
        Kind kind = samples.get(0).kind();
        Bound bound = switch (kind) {
            case RATE -> Bound.atLeast(1);
            case TIME -> Bound.atMost(1);
            case THREADS -> Bound.atMost(MORE_THREADS);
            case WOKEN -> Bound.atMost(0);
            case OTHER -> null;
        };
        boolean isCount = kind == Kind.THREADS || kind == Kind.WOKEN;
        Map<Integer, Double> ours = byWindow(samples, OURS);
        Map<Integer, Double> theirs = byWindow(samples, PEER);
        EtcdResults.add(figures, OURS, label, ours, isCount ? bound : null);
        EtcdResults.add(figures, PEER, label, theirs, null);
        if (!isCount) {
            EtcdResults.add(figures, OURS + " to " + PEER, label, EtcdResults.divided(ours, theirs), bound);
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
