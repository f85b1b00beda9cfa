package io.murmuration.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.CommandFailure;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.detectors.Comparison;
import io.murmuration.lab.detectors.Detector;
import io.murmuration.lab.detectors.Scenario;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares failure detectors in virtual time, prints the tables and draws the plots. */
@Command(
        name = "detectors",
        description = "Compares Murmuration's failure detection with models of memberlist and Akka Cluster: false "
                + "deaths at equal detection time, and traffic. The same options give the same figures.",
        mixinStandardHelpOptions = true)
final class CompareDetectorsCommand implements Callable<Integer> {

    private static final String IDLE = "idle";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "N",
            description = "Sizes of the cluster, 50 to 2,000 (default: 100).")
    private List<Integer> nodes = List.of(100);

    @Option(
            names = "--scenarios",
            split = ",",
            paramLabel = "NAME",
            description = "Some of loss-1, loss-5, loss-10, loss-20, one-way, deaf, pauses, few-pause, starved, "
                    + "mass-crash, mass-join, rolling-restart, split, idle (default: all).")
    private List<String> names = allNames();

    @Option(names = "--minutes", description = "Simulated time of the faults, 3 to 1,440 (default: ${DEFAULT-VALUE}).")
    private int minutes = 5;

    @Option(names = "--seed", description = "Seed of all random choices (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(names = "--plots", paramLabel = "DIR", description = "Draw the plots as PNG files in this directory.")
    private @Nullable Path plots;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        List<Comparison.Plan> plans = plans();
        List<Scenario> scenarios = scenarios();
        try {
            if (plots != null) {
                Files.createDirectories(plots);
            }
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "--plots must be a directory that can be created: " + e);
        }
        List<Comparison.Row> rows = new ArrayList<>();
        List<DetectorsReport.Idle> idle = new ArrayList<>();
        for (Comparison.Plan plan : plans) {
            for (Scenario scenario : scenarios) {
                progress("simulating: " + plan.nodes() + " nodes, " + scenario.title());
                rows.addAll(Comparison.play(plan, scenario));
            }
            if (names.contains(IDLE)) {
                progress("simulating: " + plan.nodes() + " nodes, " + IDLE);
                for (Detector detector : Detector.values()) {
                    idle.add(new DetectorsReport.Idle(plan.nodes(), detector, Comparison.idle(plan, detector)));
                }
            }
        }
        progress("");
        show(new DetectorsReport(minutes, seed, rows, idle));
        return ExitCode.OK;
    }

    private void show(DetectorsReport report) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(new ObjectMapper().writeValueAsString(report.fields()));
        } else {
            report.lines().forEach(out::println);
        }
        out.flush();
        try {
            if (plots != null) {
                DetectorsPlots.draw(report, plots);
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot write the plots to " + plots + ": " + e, e);
        }
    }

    private List<Comparison.Plan> plans() {
        try {
            return nodes.stream()
                    .distinct()
                    .sorted()
                    .map(size -> new Comparison.Plan(size, minutes, seed))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--" + e.getMessage());
        }
    }

    private List<Scenario> scenarios() {
        for (String name : names) {
            if (!allNames().contains(name)) {
                throw new ParameterException(
                        spec.commandLine(), "no scenario '" + name + "': there are " + String.join(", ", allNames()));
            }
        }
        return Arrays.stream(Scenario.values())
                .filter(scenario -> names.contains(scenario.title()))
                .toList();
    }

    private static List<String> allNames() {
        List<String> all = new ArrayList<>();
        for (Scenario scenario : Scenario.values()) {
            all.add(scenario.title());
        }
        all.add(IDLE);
        return all;
    }

    private void progress(String text) {
        if (spec.commandLine().getColorScheme().ansi().enabled()) {
            spec.commandLine().getErr().print("\r\u001b[K" + text);
            spec.commandLine().getErr().flush();
        }
    }
}
