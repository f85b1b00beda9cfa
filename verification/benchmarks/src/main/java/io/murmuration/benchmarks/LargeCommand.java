package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.LargeStore;
import java.io.IOException;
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

/** Measures a store of gigabytes. */
@Command(
        name = "large",
        description = "Three nodes with keys of 500 bytes are filled, get a new replica under load, and are "
                + "restarted, backed up and restored.",
        mixinStandardHelpOptions = true)
final class LargeCommand implements Callable<Integer> {

    /** The limits of figures, by their units. */
    private static final Map<String, Double> MOST = Map.of(
            "bytes for a stored one", 2.0,
            "bytes for one of a client", 4.0,
            "snapshots", 1.0,
            "writes", 0.0,
            "terms", 0.0,
            "keys", 0.0);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--keys", description = "Keys of the store (default: ${DEFAULT-VALUE}).")
    private int keys = 1_000_000;

    @Option(names = "--rate", description = "Overwrites a second; 0 = no limit (default: ${DEFAULT-VALUE}).")
    private int rate = 2_000;

    @Option(names = "--snapshots", description = "Count the written bytes over so many snapshots (default: none).")
    private int snapshots;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keys < 1 || keys >= 1_000_000_000 || rate < 0 || snapshots < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--keys must be from 1 to below a billion, --rate and --snapshots 0 or more");
        }
        List<Figure> figures = new ArrayList<>();
        new LargeStore(new LargeStore.Shape(keys, rate, snapshots), Home.told(), printing::say)
                .run()
                .forEach((name, value) -> figures.add(figure(name, value)));
        return printing.print("large", figures);
    }

    private static Figure figure(String nameAndUnit, double value) {
        int comma = nameAndUnit.lastIndexOf(", ");
        String unit = nameAndUnit.substring(comma + 2);
        Double most = MOST.get(unit);
        return new Figure(
                nameAndUnit.substring(0, comma),
                unit,
                Spread.of(List.of(value)),
                most == null ? null : Bound.atMost(most));
    }
}
