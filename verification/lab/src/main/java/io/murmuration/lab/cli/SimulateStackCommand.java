package io.murmuration.lab.cli;

import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.stack.StackSeeds;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Simulates the replicated store and its clients in virtual time, once for each seed. */
@Command(
        name = "stack",
        description = "Simulates the replicated store and its clients in virtual time, once for each seed: connections "
                + "break, clocks jump, disks lose writes and stall, processes pause and crash, members change. The "
                + "responses to clients are checked, and progress after the last fault.",
        footer = {"", "Exit code 1 if a guarantee was violated, or if 1,000 seeds missed a kind of fault or message."},
        mixinStandardHelpOptions = true)
final class SimulateStackCommand extends SeedsCommand {

    @Override
    SeedSimulator simulator(CommandLine command) {
        return new StackSeeds();
    }
}
