package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.EmbeddingRounds;
import io.murmuration.benchmarks.store.EmbeddingRounds.Cost;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what a service needs that embeds a node. */
@Command(
        name = "embedding",
        description = "One small service without a library, with a node, and with the libraries of others: "
                + "time until its first write, heap, threads, idle CPU and resident memory.",
        mixinStandardHelpOptions = true)
final class EmbeddingCommand implements Callable<Integer> {

    private static final String NONE = "none";
    private static final double MAX_HEAP_MIB = 16;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Rounds, each with new processes (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(names = "--idle", paramLabel = "SECONDS", description = "Idle time (default: ${DEFAULT-VALUE}).")
    private int idleSeconds = 30;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Idle time before that, in which the JVM compiles (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds = 5;

    @Option(
            names = "--only",
            paramLabel = "TEXT",
            description = "Only services whose names have this, such as '1 of 3'.")
    private String only = "";

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours: hazelcast, zookeeper (by Curator), or none "
                    + "(default: ${DEFAULT-VALUE}).")
    private List<String> peers = EmbeddingRounds.PEERS;

    @Option(
            names = "--release",
            paramLabel = "FOLDER",
            description = "The libraries of another release's benchmarks. Its nodes are measured in turn with ours, "
                    + "which must not start later or idle on more CPU.")
    private @Nullable Path release;

    @Override
    public Integer call() throws IOException {
        if (rounds < 1 || idleSeconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds and --idle must be at least 1: " + rounds + ", " + idleSeconds);
        }
        if (warmUpSeconds < 0) {
            throw new ParameterException(spec.commandLine(), "--warmup must be at least 0: " + warmUpSeconds);
        }
        if (!peers.equals(List.of(NONE)) && !EmbeddingRounds.PEERS.containsAll(peers)) {
            throw new ParameterException(
                    spec.commandLine(), "--peers must be from " + EmbeddingRounds.PEERS + ", or none: " + peers);
        }
        Path other = release == null ? null : release.toAbsolutePath();
        if (other != null && !Files.isDirectory(other)) {
            throw new ParameterException(spec.commandLine(), "--release must be a folder with jars: " + other);
        }
        EmbeddingRounds.Times times =
                new EmbeddingRounds.Times(rounds, Duration.ofSeconds(warmUpSeconds), Duration.ofSeconds(idleSeconds));
        EmbeddingRounds run = new EmbeddingRounds(times, other, peers, Home.told(), printing::say);
        if (!run.keepOnly(only)) {
            throw new ParameterException(spec.commandLine(), "--only is in the name of no service: " + only);
        }
        return printing.print("embedding", figures(run.run()));
    }

    static List<Figure> figures(Map<String, Map<Cost, List<Double>>> costs) {
        List<Figure> figures = new ArrayList<>();
        for (Cost cost : Cost.values()) {
            costs.forEach((name, measured) -> {
                List<Double> values = measured.get(cost);
                if (values != null) {
                    figures.add(new Figure(name, words(cost), Spread.of(values), bound(name, cost, costs)));
                }
            });
        }
        return figures;
    }

    private static @Nullable Bound bound(String name, Cost cost, Map<String, Map<Cost, List<Double>>> costs) {
        if (!name.startsWith(EmbeddingRounds.OURS)) {
            return null;
        }
        if (cost == Cost.HEAP) {
            return Bound.atMost(MAX_HEAP_MIB);
        }
        String counterpart = name.replace(EmbeddingRounds.OURS, EmbeddingRounds.OTHER_RELEASE);
        List<Double> others = costs.getOrDefault(counterpart, Map.of()).get(cost);
        return others != null && (cost == Cost.FIRST_WRITE || cost == Cost.IDLE_CPU)
                ? Bound.atMost(Spread.of(others).median())
                : null;
    }

    private static String words(Cost cost) {
        return switch (cost) {
            case FIRST_WRITE -> "ms from start to first write";
            case FIRST_WRITE_CPU -> "ms of CPU until then";
            case HEAP -> "heap after collection, MiB";
            case THREADS -> "threads";
            case IDLE_CPU -> "idle CPU, % of a processor";
            case RESIDENT -> "resident, MiB";
        };
    }
}
