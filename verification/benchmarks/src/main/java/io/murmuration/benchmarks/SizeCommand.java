package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleBiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures what commands cost when the store has ten times as much. */
@Command(
        name = "size",
        description = "What commands cost one replica, without log and network, with a full store and one that is "
                + "ten times as full: queued items, documents and instances.",
        mixinStandardHelpOptions = true)
final class SizeCommand implements Callable<Integer> {

    private static final double MOST = 3;

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Measurements of each (default: ${DEFAULT-VALUE}).")
    private int rounds = 3;

    private final List<Figure> figures = new ArrayList<>();

    @Override
    public Integer call() {
        compare("queued items", "us a put", 100_000, FilledStore::put);
        compare("queued items", "us a claim and acknowledgement", 100_000, (store, items) -> {
            store.put(items);
            return store.take();
        });
        compare("documents", "us a publication", 1_000, FilledStore::publish);
        compare("instances", "us a change of health", 10_000, FilledStore::write);
        return printing.print("size", figures);
    }

    private void compare(String what, String measure, int usual, ToDoubleBiFunction<FilledStore, Integer> cost) {
        List<Double> few = new ArrayList<>();
        List<Double> many = new ArrayList<>();
        List<Double> heap = new ArrayList<>();
        printing.say("size: " + measure + " with " + usual + " and " + 10 * usual + " " + what + " ...");
        // The first round lets the JVM compile.
        for (int round = 0; round <= Math.max(1, rounds); round++) {
            double usually = cost.applyAsDouble(new FilledStore(), usual);
            FilledStore full = new FilledStore();
            double more = cost.applyAsDouble(full, 10 * usual);
            if (round > 0) {
                few.add(usually);
                many.add(more);
                heap.add(usedMebibytes());
            }
            if (full.keys() == 0) {
                throw new IllegalStateException("nothing is stored");
            }
        }
        figures.add(new Figure(usual + " " + what, measure, Spread.of(few), null));
        figures.add(new Figure(10 * usual + " " + what, measure, Spread.of(many), null));
        figures.add(new Figure(
                10 * usual + " " + what, measure + ", ratio", Spread.ofRatios(many, few), Bound.atMost(MOST)));
        figures.add(new Figure(10 * usual + " " + what, "MiB of heap", Spread.of(heap), null));
    }

    private static double usedMebibytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return (runtime.totalMemory() - runtime.freeMemory()) / (double) (1 << 20);
    }
}
