package io.murmuration.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.compare.Algorithm;
import io.murmuration.lab.compare.Comparison;
import io.murmuration.lab.compare.Problem;
import io.murmuration.lab.compare.Scenario;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Plays the same scenarios with all algorithms for one problem, and prints a table or traces. */
@Command(
        footer = {
            "",
            "The same options give the same output. `simulate algorithms` checks the models with random faults."
        },
        mixinStandardHelpOptions = true)
abstract class CompareAlgorithmsCommand implements Callable<Integer> {

    @Command(name = "consensus", description = "Compares Raft with Paxos, Multi-Paxos, Fast Paxos and PBFT.")
    static final class Consensus extends CompareAlgorithmsCommand {
        Consensus() {
            super(Problem.CONSENSUS);
        }
    }

    @Command(name = "election", description = "Compares Raft's election with bully, ring, and a lease in a register.")
    static final class Election extends CompareAlgorithmsCommand {
        Election() {
            super(Problem.ELECTION);
        }
    }

    @Command(
            name = "lock",
            description = "Compares a lock in a Raft log with Redlock, with fencing tokens and without.")
    static final class Lock extends CompareAlgorithmsCommand {
        Lock() {
            super(Problem.LOCK);
        }
    }

    @Command(name = "commit", description = "Compares two-phase commit with a commit whose votes are in a Raft log.")
    static final class Commit extends CompareAlgorithmsCommand {
        Commit() {
            super(Problem.COMMIT);
        }
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--algorithms",
            split = ",",
            paramLabel = "NAME",
            description = "Some of the table's columns (default: all).")
    private List<String> algorithmNames = List.of();

    @Option(
            names = "--scenarios",
            split = ",",
            paramLabel = "NAME",
            description = "Some of the table's rows (default: all; with --trace the one of a single decision).")
    private List<String> scenarioNames = List.of();

    @Option(
            names = "--tolerate",
            paramLabel = "F",
            description = "Faulty replicas to tolerate, 1 to 5: there are 2F + 1, of PBFT 3F + 1 "
                    + "(default: ${DEFAULT-VALUE}).")
    private int f = 2;

    @Option(names = "--seed", description = "The first of the 21 seeds of each cell (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(
            names = "--trace",
            arity = "0..1",
            fallbackValue = "text",
            paramLabel = "text|mermaid",
            description = "Print the messages of each cell instead of the table: as text, or as Markdown with "
                    + "Mermaid diagrams.")
    private @Nullable String trace;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    private final Problem problem;

    CompareAlgorithmsCommand(Problem problem) {
        this.problem = problem;
    }

    @Override
    public Integer call() throws IOException {
        CommandLine command = spec.commandLine();
        refuseEarlierOptions(command);
        if (trace != null && !trace.equals("text") && !trace.equals("mermaid")) {
            throw new ParameterException(command, "--trace must be text or mermaid: '" + trace + "'");
        }
        if (trace != null && json) {
            throw new ParameterException(command, "--trace and --json exclude each other");
        }
        List<Algorithm> algorithms =
                choose(command, "algorithm", algorithmNames, problem.algorithms(), Algorithm::title);
        List<Scenario> scenarios = trace != null && scenarioNames.isEmpty()
                ? List.of(problem.cost())
                : choose(command, "scenario", scenarioNames, problem.scenarios(), Scenario::title);
        AlgorithmsReport report = new AlgorithmsReport(comparison(), algorithms, scenarios);
        PrintWriter out = command.getOut();
        if (json) {
            out.println(new ObjectMapper().writeValueAsString(report.fields()));
        } else {
            (trace == null ? report.table() : report.traces(trace.equals("mermaid"))).forEach(out::println);
        }
        out.flush();
        return ExitCode.OK;
    }

    private Comparison comparison() {
        try {
            return new Comparison(f, seed);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--" + e.getMessage());
        }
    }

    /** The options of {@code simulate} itself are those of membership, and would be ignored. */
    static void refuseEarlierOptions(CommandLine command) {
        for (CommandLine above = command.getParent(); above != null; above = above.getParent()) {
            List<OptionSpec> options = above.getParseResult().matchedOptions();
            if (!options.isEmpty()) {
                throw new ParameterException(
                        command,
                        options.get(0).longestName() + " stands before '" + command.getCommandName()
                                + "': options come last");
            }
        }
    }

    /** Returns those with the given names, or all if no name is given. */
    static <T> List<T> choose(
            CommandLine command, String kind, List<String> names, List<T> all, Function<T, String> title) {
        List<String> known = all.stream().map(title).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new ParameterException(
                        command, "no " + kind + " '" + name + "': there are " + String.join(", ", known));
            }
        }
        return all.stream()
                .filter(each -> names.isEmpty() || names.contains(title.apply(each)))
                .toList();
    }
}
