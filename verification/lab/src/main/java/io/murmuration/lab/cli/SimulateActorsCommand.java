package io.murmuration.lab.cli;

import io.murmuration.lab.actors.ActorsSeeds;
import io.murmuration.lab.simulation.SeedSimulator;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Simulates workers and entities in virtual time, once for each seed. */
@Command(
        name = "actors",
        description = "Simulates workers and entities in virtual time, once for each seed: nodes send messages "
                + "while they stop, crash and pause, and their connections break. Every message must end as "
                + "handled, dropped or unknown, and without a fault all must be handled.",
        footer = {"", "Exit code 1 if a guarantee was violated, or if 1,000 seeds missed a kind of event or fault."},
        mixinStandardHelpOptions = true)
final class SimulateActorsCommand extends SeedsCommand {

    @Override
    SeedSimulator simulator(CommandLine command) {
        return new ActorsSeeds();
    }
}
