package io.murmuration.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.scenario.Scenario;
import io.murmuration.lab.scenario.ScenarioOptions;
import io.murmuration.lab.scenario.ScenarioOptions.Effort;
import io.murmuration.lab.scenario.ScenarioResult;
import io.murmuration.lab.scenario.Scenarios;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Simulates a known outage or a figure of a paper with a Raft group, and prints the result. */
@Command(
        name = "scenario",
        description = "Simulates known outages and figures of papers with Raft groups in virtual time, and checks "
                + "the guarantees of Raft. Without a name, lists the scenarios.",
        footer = {"", "Exit code 1 if a guarantee was violated."},
        mixinStandardHelpOptions = true)
final class SimulateScenarioCommand implements Callable<Integer> {

    private static final String ALL = "all";
    private static final long QUIET_NANOS = 2_000_000_000L;
    private static final long PROGRESS_NANOS = 200_000_000L;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "A scenario, or all.")
    private @Nullable String name;

    @Option(names = "--seed", description = "Seed of all random choices (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(names = "--full", description = "Run all cases, which takes minutes.")
    private boolean full;

    @Option(names = "--json", description = "Print JSON, one object per scenario and line.")
    private boolean json;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        if (name == null) {
            ScenarioText.list(Scenarios.all()).forEach(out::println);
            out.flush();
            return ExitCode.OK;
        }
        boolean held = true;
        for (Scenario scenario : chosen(name)) {
            Progress progress = new Progress(scenario.name());
            long start = System.nanoTime();
            ScenarioResult result = Scenarios.play(
                    scenario, new ScenarioOptions(seed, full ? Effort.FULL : Effort.NORMAL, progress::at));
            double seconds = (System.nanoTime() - start) / 1e9;
            progress.clear();
            if (json) {
                out.println(new ObjectMapper().writeValueAsString(ScenarioText.fields(result, seed, seconds)));
            } else {
                ScenarioText.of(result, seed, seconds).forEach(out::println);
            }
            out.flush();
            held &= result.held();
        }
        return held ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<Scenario> chosen(String wanted) {
        if (wanted.equals(ALL)) {
            return Scenarios.all();
        }
        return List.of(Scenarios.named(wanted)
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "no scenario '" + wanted + "': `murmuration simulate scenario` lists them")));
    }

    /** Shows the progress on a terminal, if the run takes longer than two seconds. */
    private final class Progress {

        private final String scenario;
        private final boolean onTerminal =
                spec.commandLine().getColorScheme().ansi().enabled();
        private final long startNanos = System.nanoTime();
        private final AtomicLong shownAt = new AtomicLong(startNanos);
        private volatile boolean shown;

        Progress(String scenario) {
            this.scenario = scenario;
        }

        void at(int done, int all) {
            long now = System.nanoTime();
            long before = shownAt.get();
            boolean due = now - startNanos > QUIET_NANOS && now - before > PROGRESS_NANOS;
            if (onTerminal && due && shownAt.compareAndSet(before, now)) {
                shown = true;
                PrintWriter err = spec.commandLine().getErr();
                err.print(String.format(Locale.ROOT, "\r\u001b[K%s: %,d of %,d runs", scenario, done, all));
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
