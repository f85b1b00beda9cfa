package io.murmuration.benchmarks;

import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.MemoryRun;
import io.murmuration.benchmarks.store.MemoryRun.Minute;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Writes to a full store and prints the heap of its nodes over time. */
@Command(
        name = "memory",
        description = "Nodes with the default heap, each a process, whose store is filled and then written to for "
                + "minutes: the heap over time. Fails if a node ends, runs out of heap or misses a health check.",
        mixinStandardHelpOptions = true)
final class MemoryCommand implements Callable<Integer> {

    private static final int MAX_NODES = 9;
    private static final int MAX_VALUE_BYTES = 1 << 20;
    private static final List<String> TITLES = List.of(
            "minute",
            "writes",
            "refused",
            "heap after collection, MiB",
            "resident, MiB",
            "health checks",
            "missed",
            "slowest, ms");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--minutes", description = "Length of each run (default: ${DEFAULT-VALUE}).")
    private int minutes = 10;

    @Option(names = "--nodes", split = ",", description = "Nodes, a run for each (default: ${DEFAULT-VALUE}).")
    private List<Integer> nodes = List.of(1, 3);

    @Option(
            names = "--values",
            split = ",",
            paramLabel = "BYTES",
            description = "Sizes of values, a run for each (default: ${DEFAULT-VALUE}).")
    private List<Integer> values = List.of(1_024, 102_400, MAX_VALUE_BYTES);

    @Override
    public Integer call() throws IOException, InterruptedException {
        check("--minutes", List.of(minutes), 24 * 60);
        check("--nodes", nodes, MAX_NODES);
        check("--values", values, MAX_VALUE_BYTES);
        List<Figure> figures = new ArrayList<>();
        for (int count : nodes) {
            for (int bytes : values) {
                String subject = String.format(Locale.ROOT, "%d of %d, %,d B", 1, count, bytes);
                printing.say(subject + ": " + minutes + " minutes");
                List<Minute> course = new MemoryRun(Home.told(), count, bytes).run(minutes);
                show(course);
                figures.addAll(figures(subject, course));
            }
        }
        return printing.print("memory", figures);
    }

    private void check(String option, List<Integer> given, int most) {
        if (given.isEmpty() || given.stream().anyMatch(each -> each < 1 || each > most)) {
            throw new ParameterException(
                    spec.commandLine(), option + " must be between 1 and " + most + ", and not " + given);
        }
    }

    private void show(List<Minute> course) {
        List<List<String>> rows = new ArrayList<>(List.of(TITLES));
        for (int i = 0; i < course.size(); i++) {
            Minute minute = course.get(i);
            rows.add(List.of(
                    Integer.toString(i + 1),
                    Long.toString(minute.writes()),
                    Long.toString(minute.refused()),
                    Long.toString(minute.heapMib()),
                    Long.toString(minute.residentMib()),
                    Long.toString(minute.checks()),
                    Long.toString(minute.missed()),
                    Long.toString(minute.slowestMillis())));
        }
        PrintWriter err = spec.commandLine().getErr();
        Columns.aligned(rows, 0, TITLES.size() - 1).forEach(err::println);
        err.flush();
    }

    private static List<Figure> figures(String subject, List<Minute> course) {
        List<Double> heaps =
                course.stream().map(each -> (double) each.heapMib()).toList();
        List<Double> resident =
                course.stream().map(each -> (double) each.residentMib()).toList();
        double missed = course.stream().mapToLong(Minute::missed).sum();
        return List.of(
                new Figure(subject, "heap after collection, MiB", Spread.of(heaps), null),
                new Figure(subject, "resident, MiB", Spread.of(resident), null),
                new Figure(subject, "health checks missed", Spread.of(List.of(missed)), Figure.Bound.atMost(0)));
    }
}
