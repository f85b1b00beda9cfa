package io.murmuration.lab.cli;

import io.murmuration.lab.raft.RaftSeeds;
import io.murmuration.lab.simulation.SeedSimulator;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Simulates Raft groups with faults in virtual time, one for each seed. */
@Command(
        name = "raft",
        description = "Simulates Raft groups in virtual time, one for each seed: messages are lost, disks lose and "
                + "tear writes, stall and fail, processes pause and crash, members change. Safety is checked after "
                + "every step, progress after the last fault.",
        footer = {"", "Exit code 1 if an invariant was violated, or if 1,000 seeds missed a kind of fault or message."},
        mixinStandardHelpOptions = true)
final class SimulateRaftCommand extends SeedsCommand {

    @Override
    SeedSimulator simulator(CommandLine command) {
        return new RaftSeeds();
    }
}
