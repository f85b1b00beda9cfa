package io.murmuration.lab.cli;

import picocli.CommandLine.Command;

/** Groups the comparisons with other algorithms. */
@Command(
        name = "compare",
        description = "Compares Murmuration with other algorithms, under the same faults in virtual time.",
        subcommands = {
            CompareAlgorithmsCommand.Consensus.class,
            CompareAlgorithmsCommand.Election.class,
            CompareAlgorithmsCommand.Lock.class,
            CompareAlgorithmsCommand.Commit.class,
            CompareDetectorsCommand.class
        },
        mixinStandardHelpOptions = true)
final class SimulateCompareCommand {}
