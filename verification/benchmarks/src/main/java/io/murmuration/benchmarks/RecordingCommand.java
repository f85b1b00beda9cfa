package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.RecordingRounds;
import io.murmuration.benchmarks.store.RecordingRounds.Pair;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what the records for replays cost. */
@Command(
        name = "recording",
        description = "Two clusters of three nodes, one of which records what its protocols take in: the processor "
                + "time that a write costs each.",
        mixinStandardHelpOptions = true)
final class RecordingCommand implements Callable<Integer> {

    private static final double MOST = 1.05;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Pairs, each of new processes (default: ${DEFAULT-VALUE}).")
    private int rounds = 10;

    @Option(names = "--seconds", description = "How long each cluster is measured (default: ${DEFAULT-VALUE}).")
    private int seconds = 12;

    @Option(names = "--warmup", description = "Seconds of load on each cluster before (default: ${DEFAULT-VALUE}).")
    private int warmup = 15;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || seconds < 1 || warmup < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rounds and --seconds must be at least 1, and --warmup at least 0: " + rounds + ", " + seconds
                            + ", " + warmup);
        }
        RecordingRounds run = new RecordingRounds(
                rounds, Duration.ofSeconds(seconds), Duration.ofSeconds(warmup), Home.told(), printing::say);
        return printing.print("recording", figures(run.run()));
    }

    static List<Figure> figures(List<Pair> pairs) {
        List<Double> recorded = pairs.stream().map(Pair::recorded).toList();
        List<Double> unrecorded = pairs.stream().map(Pair::unrecorded).toList();
        return List.of(
                new Figure("with records", "us of CPU a write", Spread.of(recorded), null),
                new Figure("without", "us of CPU a write", Spread.of(unrecorded), null),
                new Figure("with records", "ratio", Spread.ofRatios(recorded, unrecorded), Bound.atMost(MOST)));
    }
}
