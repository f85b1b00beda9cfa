package io.murmuration.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.swim.PauseModel;
import io.murmuration.lab.swim.SimulationReport;
import io.murmuration.lab.swim.SwimScenario;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Simulates a cluster in virtual time, and prints figures about it. */
@Command(
        name = "simulate",
        description = "Simulates a cluster in virtual time: it forms, members join, crash and pause, the network is "
                + "partitioned and heals. The same options give the same run.",
        subcommands = {
            SimulateRaftCommand.class,
            SimulateStackCommand.class,
            SimulateDeploymentsCommand.class,
            SimulateSpaceCommand.class,
            SimulateActorsCommand.class,
            SimulateDurableCommand.class,
            SimulateScenarioCommand.class,
            SimulateAlgorithmsCommand.class,
            SimulateCompareCommand.class
        },
        footer = {
            "",
            "Exit code 1 if the views did not converge in time, or a node declared a member of its own side dead."
        },
        mixinStandardHelpOptions = true)
public final class SimulateCommand implements Callable<Integer> {

    private static final long QUIET_NANOS = 2_000_000_000L;

    /** How simulated nodes pause. */
    enum Pauses {
        DEFAULT,
        NONE
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--nodes", description = "Number of members at the start, 2 to 10,000 (default: ${DEFAULT-VALUE}).")
    private int nodes = 100;

    @Option(names = "--loss", description = "Share of lost packets, from 0 to below 1 (default: ${DEFAULT-VALUE}).")
    private double loss = 0.01;

    @Option(
            names = "--minutes",
            description = "Simulated time after the cluster has formed (default: ${DEFAULT-VALUE}).")
    private double minutes = 10;

    @Option(names = "--seed", description = "Seed of all random choices (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(
            names = "--pauses",
            description = "Pauses of nodes: default (log-normal, median 150 ms, sigma 0.9, 60 per hour) or none.")
    private Pauses pauses = Pauses.DEFAULT;

    @Option(
            names = "--split-minutes",
            description =
                    "Time for which the cluster is partitioned into halves; 0: never (default: ${DEFAULT-VALUE}).")
    private double splitMinutes = 1;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws Exception {
        require(nodes >= 2 && nodes <= 10_000, "--nodes must be from 2 to 10000: " + nodes);
        require(loss >= 0 && loss < 1, "--loss must be from 0 to below 1: " + loss);
        require(minutes > 0 && minutes <= 100_000, "--minutes must be above 0 and at most 100000: " + minutes);
        require(splitMinutes >= 0 && splitMinutes <= 1_000, "--split-minutes must be from 0 to 1000: " + splitMinutes);
        SwimScenario.Plan plan = SwimScenario.Plan.of(nodes, loss, ofMinutes(minutes), seed)
                .withSplit(ofMinutes(splitMinutes))
                .withPauses(pauses == Pauses.NONE ? PauseModel.none() : PauseModel.standard());
        ProgressLine progress = new ProgressLine(spec.commandLine().getErr(), terminal());
        SimulationReport report = SwimScenario.run(plan, progress::at);
        progress.clear();
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(new ObjectMapper().writeValueAsString(report.fields()));
        } else {
            SimulationText.of(report).forEach(out::println);
        }
        out.flush();
        return report.holds() ? ExitCode.OK : ExitCode.FAILED;
    }

    private boolean terminal() {
        return spec.commandLine().getColorScheme().ansi().enabled();
    }

    private void require(boolean condition, String rule) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), rule);
        }
    }

    private static Duration ofMinutes(double minutes) {
        return Duration.ofMillis(Math.round(minutes * 60_000));
    }

    /** Shows the progress on a terminal, if the run takes longer than two seconds. */
    private static final class ProgressLine {

        private final PrintWriter err;
        private final boolean onTerminal;
        private final long startNanos = System.nanoTime();
        private boolean shown;

        ProgressLine(PrintWriter err, boolean onTerminal) {
            this.err = err;
            this.onTerminal = onTerminal;
        }

        void at(Duration time, String phase) {
            if (onTerminal && System.nanoTime() - startNanos > QUIET_NANOS) {
                shown = true;
                err.print(String.format(
                        Locale.ROOT,
                        "\r\u001b[Ksimulating: %s, %d:%02d",
                        phase,
                        time.toMinutes(),
                        time.toSecondsPart()));
                err.flush();
            }
        }

        void clear() {
            if (shown) {
                err.print("\r\u001b[K");
                err.flush();
            }
        }
    }
}
