package io.murmuration.lab.planted;

import io.murmuration.lab.simulation.SeedSimulator;
import java.util.List;
import java.util.Map;

/** The simulator in a copy of its own, with a bug or without. */
final class PlantedSimulator {

    private static final String RAFT = "io.murmuration.lab.raft.RaftSeeds";
    private static final String STACK = "io.murmuration.lab.stack.StackSeeds";
    private static final String DEPLOYMENTS = "io.murmuration.lab.deploy.DeploySeeds";
    private static final String SPACE = "io.murmuration.lab.space.SpaceSeeds";
    private static final String ACTORS = "io.murmuration.lab.actors.ActorsSeeds";
    private static final String DURABLE = "io.murmuration.lab.durable.DurableSeeds";
    private static final String MODELS = "io.murmuration.lab.compare.AlgorithmSeeds";

    private final SeedSimulator simulator;

    private PlantedSimulator(String name, Map<String, byte[]> changed, Object... arguments) {
        try {
            simulator = (SeedSimulator) Class.forName(name, true, new CopyLoader(changed))
                    .getConstructors()[0]
                    .newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("there is no " + name + " any more", e);
        }
    }

    /** Returns that of Raft groups. */
    static PlantedSimulator with(Sources sources, Bug bug) {
        return new PlantedSimulator(RAFT, MemoryCompiler.compile(sources.with(bug)));
    }

    /** Returns that of the whole stack. */
    static PlantedSimulator ofStackWith(Sources sources, Bug bug) {
        return new PlantedSimulator(STACK, MemoryCompiler.compile(sources.with(bug)));
    }

    /** Returns that of deployments. */
    static PlantedSimulator ofDeploymentsWith(Sources sources, Bug bug) {
        return new PlantedSimulator(DEPLOYMENTS, MemoryCompiler.compile(sources.with(bug)));
    }

    /** Returns that of finite disks and heaps. */
    static PlantedSimulator ofSpaceWith(Sources sources, Bug bug) {
        return new PlantedSimulator(SPACE, MemoryCompiler.compile(sources.with(bug)));
    }

    /** Returns that of workers and entities. */
    static PlantedSimulator ofActorsWith(Sources sources, Bug bug) {
        return new PlantedSimulator(ACTORS, MemoryCompiler.compile(sources.with(bug)));
    }

    /** Returns that of durable entities. */
    static PlantedSimulator ofDurableWith(Sources sources, Bug bug) {
        return new PlantedSimulator(DURABLE, MemoryCompiler.compile(sources.with(bug)));
    }

    /** Returns that of the model which the bug names as its pitfall. */
    static PlantedSimulator ofModelWith(Sources sources, Bug bug) {
        return new PlantedSimulator(MODELS, MemoryCompiler.compile(sources.with(bug)), List.of(bug.pitfall()));
    }

    /** Returns the first seed up to {@code last} that fails, {@code last + 1} if none does. */
    long firstFailure(long last) {
        return simulator.firstFailure(1, last);
    }

    /** Returns what does not hold with this seed: the name of the invariant comes first. */
    String failureOf(long seed) {
        return simulator.run(seed).message();
    }
}
