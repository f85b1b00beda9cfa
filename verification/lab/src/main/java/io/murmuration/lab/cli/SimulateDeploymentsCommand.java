package io.murmuration.lab.cli;

import io.murmuration.lab.deploy.DeploySeeds;
import io.murmuration.lab.simulation.SeedSimulator;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Simulates deployments in virtual time, once for each seed. */
@Command(
        name = "deployments",
        description = "Simulates deployments in virtual time, once for each seed: instances with new names and empty "
                + "disks found a cluster, replace each other, scale and stop, while they crash and the network splits. "
                + "Writes, tokens and voters are checked, and progress after the last fault.",
        footer = {"", "Exit code 1 if a guarantee was violated, or if 1,000 seeds missed a kind of step or fault."},
        mixinStandardHelpOptions = true)
final class SimulateDeploymentsCommand extends SeedsCommand {

    @Override
    SeedSimulator simulator(CommandLine command) {
        return new DeploySeeds();
    }
}
