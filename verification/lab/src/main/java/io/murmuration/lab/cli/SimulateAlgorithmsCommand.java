package io.murmuration.lab.cli;

import io.murmuration.lab.compare.Algorithm;
import io.murmuration.lab.compare.AlgorithmSeeds;
import io.murmuration.lab.simulation.SeedSimulator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks the models of other algorithms under random faults, once for each seed. */
@Command(
        name = "algorithms",
        description = "Runs the models of Paxos, PBFT, bully, Redlock and others in virtual time, each with the faults "
                + "that its paper allows, and checks agreement, validity, integrity and termination.",
        footer = {"", "Exit code 1 if a property was violated, or if 1,000 seeds missed a kind of fault or message."},
        mixinStandardHelpOptions = true)
final class SimulateAlgorithmsCommand extends SeedsCommand {

    @Option(
            names = "--algorithms",
            split = ",",
            paramLabel = "NAME",
            description = "Some of the columns of `simulate compare`, such as paxos,pbft (default: all).")
    private List<String> names = List.of();

    @Override
    SeedSimulator simulator(CommandLine command) {
        CompareAlgorithmsCommand.refuseEarlierOptions(command);
        List<Algorithm> chosen = CompareAlgorithmsCommand.choose(
                command, "algorithm", names, List.of(Algorithm.values()), Algorithm::title);
        return new AlgorithmSeeds(chosen.stream().map(Algorithm::title).toList());
    }
}
