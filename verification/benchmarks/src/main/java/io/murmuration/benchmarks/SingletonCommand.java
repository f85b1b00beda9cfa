package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.SingletonRounds;
import io.murmuration.benchmarks.store.SingletonRounds.Move;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures how long a singleton worker runs nowhere when its node fails or leaves. */
@Command(
        name = "singleton",
        description = "Three nodes, each a process, one of which runs a worker: how long until it runs elsewhere, "
                + "when its node is killed and when it leaves.",
        mixinStandardHelpOptions = true)
final class SingletonCommand implements Callable<Integer> {

    private static final long USUAL_TTL_MILLIS = 500;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Rounds, each with fresh nodes (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(
            names = "--ttl",
            paramLabel = "MILLIS",
            description = "The session under which nodes run workers; limits hold for the default "
                    + "(default: ${DEFAULT-VALUE}).")
    private long ttlMillis = USUAL_TTL_MILLIS;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || ttlMillis < 200) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rounds must be at least 1 and --ttl at least 200: " + rounds + ", " + ttlMillis);
        }
        SingletonRounds run = new SingletonRounds(rounds, Duration.ofMillis(ttlMillis), Home.told(), printing::say);
        return printing.print("singleton", figures(run.run()));
    }

    private List<Figure> figures(Map<Move, List<Double>> millis) {
        List<Figure> figures = new ArrayList<>();
        millis.forEach((move, times) -> figures.add(new Figure(
                SingletonRounds.words(move),
                "ms until it runs elsewhere",
                Spread.of(times),
                ttlMillis == USUAL_TTL_MILLIS ? Bound.atMost(limit(move)) : null)));
        return figures;
    }

    private static double limit(Move move) {
        return switch (move) {
            case KILL -> 1_000;
            case KILL_LEADER -> 1_500;
            case LEAVE -> 100;
        };
    }
}
