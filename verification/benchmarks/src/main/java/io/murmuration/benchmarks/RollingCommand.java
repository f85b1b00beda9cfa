package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.RollingKills;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures failovers beside a voter that has just started. */
@Command(
        name = "rolling",
        description = "Three nodes on a plain java -Xmx512m. The leader is killed soon after another voter has "
                + "started, as in a rolling update: the time until the next write succeeds.",
        mixinStandardHelpOptions = true)
final class RollingCommand implements Callable<Integer> {

    private static final double MOST_MILLIS = 300;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--kills", description = "Leaders that are killed (default: ${DEFAULT-VALUE}).")
    private int kills = 20;

    @Option(names = "--seconds", description = "From a voter's start to the kill (default: ${DEFAULT-VALUE}).")
    private int seconds = 6;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (kills < 1 || seconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--kills and --seconds must be at least 1: " + kills + ", " + seconds);
        }
        RollingKills run = new RollingKills(kills, Duration.ofSeconds(seconds), Home.told(), printing::say);
        return printing.print("rolling", figures(run.run()));
    }

    static List<Figure> figures(List<Double> millis) {
        Spread slowest = Spread.of(List.of(Collections.max(millis)));
        return List.of(
                new Figure("each kill", "ms to the next write", Spread.of(millis), null),
                new Figure("the slowest", "ms to the next write", slowest, Bound.atMost(MOST_MILLIS)));
    }
}
