package io.murmuration.lab.compare;

import io.murmuration.lab.compare.RandomRun.Count;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** Checks agreement, validity, integrity and termination of models under random faults. */
public final class AlgorithmSeeds extends SeedSimulator {

    private static final int MAX_TRIES = 300;

    private final Set<Algorithm> algorithms = EnumSet.noneOf(Algorithm.class);

    /** Runs the algorithms with these titles. */
    public AlgorithmSeeds(List<String> titles) {
        super("algorithms --algorithms " + String.join(",", titles), MAX_TRIES);
        Arrays.stream(Algorithm.values())
                .filter(each -> titles.contains(each.title()))
                .forEach(algorithms::add);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return AlgorithmPlan.draw(seed, algorithms);
    }

    @Override
    protected boolean counts(Tally tally) {
        return Arrays.stream(ModelFault.values()).anyMatch(kind -> tally.get(kind) > 0);
    }

    @Override
    protected Map<String, Long> figures(Tally tally) {
        Map<String, Long> figures = new LinkedHashMap<>();
        for (Algorithm algorithm : algorithms) {
            String name = algorithm.title().replace('-', '_');
            long faults = Arrays.stream(ModelFault.values())
                    .mapToLong(kind -> tally.get(new Count(algorithm, kind)))
                    .sum();
            figures.put(name + "_faults", faults);
            figures.put(name + "_decisions", tally.get(new Count(algorithm, RandomRun.DECISIONS)));
        }
        return figures;
    }

    /** Each allowed fault must have happened, and each message of the model's file have arrived. */
    @Override
    protected List<String> missing(Tally tally) {
        List<String> missing = new ArrayList<>();
        for (Algorithm algorithm : algorithms) {
            List<Object> expected = new ArrayList<>();
            Arrays.stream(ModelFault.values()).filter(algorithm::allows).forEach(expected::add);
            // The messages of a fenced Redlock, and of Raft with requests, are checked with these.
            if (algorithm != Algorithm.REDLOCK && algorithm != Algorithm.RAFT_ELECTION) {
                Node model = algorithm.replica(new Node.Setup(0, 1, new SplittableRandom(0)));
                Arrays.stream(model.getClass().getDeclaredClasses())
                        .filter(Message.class::isAssignableFrom)
                        .forEach(expected::add);
            }
            expected.stream()
                    .filter(what -> tally.get(new Count(algorithm, what)) == 0)
                    .forEach(what -> missing.add(what + " in " + algorithm.title()));
        }
        return missing;
    }
}
