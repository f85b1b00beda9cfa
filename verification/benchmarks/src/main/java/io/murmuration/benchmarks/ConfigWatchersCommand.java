package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.ConfigRounds;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures how late a change of configuration is seen. */
@Command(
        name = "config",
        description = "Nodes, each a process, whose readers follow one document: how long until all see a change, "
                + "also while each node follows many other documents.",
        mixinStandardHelpOptions = true)
final class ConfigWatchersCommand implements Callable<Integer> {

    private static final double LIMIT_MILLIS = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Rounds, each with fresh nodes (default: ${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(names = "--processes", description = "Nodes (default: ${DEFAULT-VALUE}).")
    private int processes = 5;

    @Option(names = "--watchers", description = "Readers of all nodes together (default: ${DEFAULT-VALUE}).")
    private int watchers = 100;

    @Option(names = "--documents", description = "Other documents (default: ${DEFAULT-VALUE}).")
    private int documents = 10_000;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || processes < 3 || watchers < processes || documents < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rounds and --documents must be at least 1, --processes 3, and --watchers as many as these");
        }
        ConfigRounds.Load load = new ConfigRounds.Load(rounds, processes, watchers, documents);
        List<Figure> figures = new ArrayList<>();
        new ConfigRounds(load, Home.told(), printing::say)
                .run()
                .forEach((measure, values) -> figures.add(new Figure(
                        measure,
                        "ms",
                        Spread.of(values),
                        measure.contains("p99") ? Bound.atMost(LIMIT_MILLIS) : null)));
        return printing.print("config", figures);
    }
}
