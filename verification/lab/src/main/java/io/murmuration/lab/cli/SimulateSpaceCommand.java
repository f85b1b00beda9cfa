package io.murmuration.lab.cli;

import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.space.SpaceSeeds;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Simulates finite disks and heaps in virtual time, once for each seed. */
@Command(
        name = "space",
        description = "Simulates finite disks and heaps in virtual time, once for each seed: clients fill the store "
                + "and other programs the disks, while replicas crash and the network splits. When the faults end "
                + "and space is freed, the cluster must work again without a restart.",
        footer = {"", "Exit code 1 if a guarantee was violated, or if 1,000 seeds missed a kind of event or fault."},
        mixinStandardHelpOptions = true)
final class SimulateSpaceCommand extends SeedsCommand {

    @Override
    SeedSimulator simulator(CommandLine command) {
        return new SpaceSeeds();
    }
}
