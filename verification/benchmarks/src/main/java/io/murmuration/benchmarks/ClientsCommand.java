package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.ManyClients;
import io.murmuration.benchmarks.store.ManyClients.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures a failover beside thousands of clients. */
@Command(
        name = "clients",
        description = "The leader of three nodes is killed beside clients that each have a session and a watch.",
        mixinStandardHelpOptions = true)
final class ClientsCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--clients", description = "Connected clients (default: ${DEFAULT-VALUE}).")
    private int clients = 10_000;

    @Option(names = "--rounds", description = "Each has a new cluster (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(names = "--ttl", description = "Seconds that a session lasts without renewal (default: ${DEFAULT-VALUE}).")
    private int ttl = 30;

    @Option(names = "--keys", description = "Use TLS.")
    private boolean keys;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (clients < 1 || rounds < 1 || ttl < 1) {
            throw new ParameterException(spec.commandLine(), "--clients, --rounds and --ttl must be 1 or more");
        }
        List<Result> results = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            results.add(ManyClients.measure(clients, Duration.ofSeconds(ttl), keys, Home.told(), printing::say));
        }
        return printing.print(
                "clients",
                List.of(
                        new Figure("all have written again", "s", spread(results, Result::seconds), Bound.atMost(5)),
                        none("cannot write", "clients", results, Result::stuck),
                        none("expired", "sessions", results, Result::lost),
                        none("lack an event", "watches", results, Result::missed),
                        new Figure("heap of the new leader", "MiB", spread(results, Result::leaderMib), null)));
    }

    private static Spread spread(List<Result> results, ToDoubleFunction<Result> value) {
        return Spread.of(results.stream().map(value::applyAsDouble).toList());
    }

    /** A fault counts in whichever round it occurs. */
    private static Figure none(String what, String unit, List<Result> results, ToDoubleFunction<Result> value) {
        double sum = results.stream().mapToDouble(value).sum();
        return new Figure(what + ", in all rounds", unit, Spread.of(List.of(sum)), Bound.atMost(0));
    }
}
