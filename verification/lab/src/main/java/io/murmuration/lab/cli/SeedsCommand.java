package io.murmuration.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.simulation.SeedPool;
import io.murmuration.lab.simulation.SeedReport;
import io.murmuration.lab.simulation.SeedSimulator;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one simulation for each seed of a range, and prints the sums over all. */
abstract class SeedsCommand implements Callable<Integer> {

    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})(?:\\.\\.(\\d{1,18}))?");
    private static final long PROGRESS_NANOS = 1_000_000_000L;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "The seeds to run, both included, or a single one (default: ${DEFAULT-VALUE}).")
    private String seeds = "1..1000";

    @Option(names = "--minutes", description = "Start no further seed after this time (default: no limit).")
    private double minutes;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    /** Returns the simulator that the options of {@code command} ask for. */
    abstract SeedSimulator simulator(CommandLine command);

    @Override
    public Integer call() throws Exception {
        SeedSimulator simulator = simulator(spec.commandLine());
        Matcher range = RANGE.matcher(seeds);
        require(range.matches(), "--seeds must be like 1..1000 or 17: '" + seeds + "'");
        long first = Long.parseLong(range.group(1));
        long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
        require(first <= last, "the first number of --seeds must not be above the last: '" + seeds + "'");
        require(minutes >= 0 && minutes <= 100_000, "--minutes must be from 0 to 100000: " + minutes);
        long nanos = minutes == 0 ? Long.MAX_VALUE / 2 : Math.round(minutes * 60e9);
        Progress progress = new Progress(last - first + 1);
        int processors = Runtime.getRuntime().availableProcessors();
        SeedReport report = simulator.run(first, last, new SeedPool.Limits(processors, nanos, progress::done));
        progress.clear();
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(new ObjectMapper().writeValueAsString(report.fields()));
        } else {
            SeedReportText.of(report).forEach(out::println);
        }
        out.flush();
        if (!report.failures().isEmpty()) {
            printFailure(simulator, report.failures().get(0).seed());
        }
        return report.holds() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Prints to the error stream, so that programs can read the figures on the standard output. */
    private void printFailure(SeedSimulator simulator, long seed) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("looking for the shortest run of seed " + seed + " that fails the same way");
        simulator.explain(seed).forEach(err::println);
        err.flush();
    }

    private void require(boolean condition, String rule) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), rule);
        }
    }

    /** Shows on a terminal how many seeds are done. */
    private final class Progress {

        private final long all;
        private final boolean onTerminal =
                spec.commandLine().getColorScheme().ansi().enabled();
        private final AtomicLong shownAt = new AtomicLong(System.nanoTime());
        private volatile boolean shown;

        Progress(long all) {
            this.all = all;
        }

        void done(long count) {
            long now = System.nanoTime();
            long before = shownAt.get();
            if (onTerminal && now - before > PROGRESS_NANOS && shownAt.compareAndSet(before, now)) {
                shown = true;
                PrintWriter err = spec.commandLine().getErr();
                err.print(String.format(Locale.ROOT, "\r\u001b[Ksimulating: %,d of %,d seeds", count, all));
                err.flush();
            }
        }

        void clear() {
            if (shown) {
                spec.commandLine().getErr().print("\r\u001b[K");
                spec.commandLine().getErr().flush();
            }
        }
    }
}
