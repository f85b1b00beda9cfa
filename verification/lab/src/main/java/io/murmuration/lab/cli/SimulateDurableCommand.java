package io.murmuration.lab.cli;

import io.murmuration.lab.durable.DurableSeeds;
import io.murmuration.lab.simulation.SeedSimulator;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Simulates durable entities in virtual time, once for each seed. */
@Command(
        name = "durable",
        description = "Simulates durable entities in virtual time, once for each seed: accounts send each other "
                + "money and set reminders while their nodes crash, pause and lose the store. Each transfer must "
                + "happen once, each reminder must fire, and no answer may be stale.",
        footer = {"", "Exit code 1 if a guarantee was violated, or if 1,000 seeds missed a kind of event or fault."},
        mixinStandardHelpOptions = true)
final class SimulateDurableCommand extends SeedsCommand {

    @Override
    SeedSimulator simulator(CommandLine command) {
        return new DurableSeeds();
    }
}
