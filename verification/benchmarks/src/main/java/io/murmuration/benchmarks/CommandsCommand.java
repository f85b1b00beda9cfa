package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.CommandRounds;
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

/** Measures how long commands of the launcher take. */
@Command(
        name = "commands",
        description = "Commands of ./murmuration beside a node, each from the start of its process to its end.",
        mixinStandardHelpOptions = true)
final class CommandsCommand implements Callable<Integer> {

    private static final double MAX_MILLIS = 300;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Runs of each command (default: ${DEFAULT-VALUE}).")
    private int rounds = 20;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds must be at least 1: " + rounds);
        }
        List<Figure> figures = new ArrayList<>();
        CommandRounds.run(rounds, Home.told())
                .forEach((command, millis) ->
                        figures.add(new Figure(command, "ms", Spread.of(millis), Bound.atMost(MAX_MILLIS))));
        return printing.print("commands", figures);
    }
}
