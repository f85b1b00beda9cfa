package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Measured;
import io.murmuration.benchmarks.store.Plan;
import io.murmuration.benchmarks.store.Plan.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * The results of all rounds of the store benchmark, and the ratios.
 *
 * @param ours the contender that is compared with the others
 * @param names all contenders, including ours if it ran
 */
record StoreResults(Plan plan, String ours, List<String> names, List<Measured> measured) {

    /** Stands for the concurrency of figures that have none. */
    static final int ALL = 0;

    private static final double TIMES_WRITES = 1.3;
    private static final double TIMES_READS = 1.5;
    private static final double TIMES_SECURED = 1.11;
    private static final double WORST_FAILOVER_MILLIS = 300;
    /** Less than three servers of ZooKeeper take. */
    private static final double MEMORY_MIB = 900;

    private static final int PROMISED_READS_AT = 256;
    private static final double MOSTLY_BETTER = 1.0;

    /** Returns the values of a contender, one for each round that it finished, or for each kill. */
    List<Double> values(String name, Part part, int inFlight) {
        return of(name).stream()
                .flatMap(one -> values(one, part, inFlight).stream())
                .toList();
    }

    /** Returns its windows of a load, one for each round that it finished. */
    List<Window> windows(String name, Part part, int inFlight) {
        return of(name).stream()
                .flatMap(one -> windows(one, part, inFlight).stream())
                .toList();
    }

    private List<Measured> of(String name) {
        return measured.stream().filter(one -> one.contender().equals(name)).toList();
    }

    private static List<Window> windows(Measured one, Part part, int inFlight) {
        return one.cells().stream()
                .filter(cell -> cell.writes() == (part == Part.WRITES) && cell.inFlight() == inFlight)
                .map(Measured.Cell::window)
                .toList();
    }

    static List<Double> values(Measured one, Part part, int inFlight) {
        return switch (part) {
            case FAILOVER -> one.failoverMillis();
            case MEMORY -> one.peakMib().stream().boxed().toList();
            case WRITES, READS ->
                windows(one, part, inFlight).stream().map(Window::perSecond).toList();
        };
    }

    /** Returns the concurrencies for which this part has figures. */
    List<Integer> concurrencies(Part part) {
        return part == Part.WRITES || part == Part.READS
                ? plan.inFlight().stream().sorted().toList()
                : List.of(ALL);
    }

    /** Returns the times, in milliseconds or MiB, and the ratios to the peers. */
    List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        for (Part part : Part.values()) {
            if (plan.parts().contains(part)) {
                for (int inFlight : concurrencies(part)) {
                    if (inFlight == ALL) {
                        figures.addAll(absolute(part));
                    }
                    figures.addAll(ratios(part, inFlight));
                }
            }
        }
        return figures;
    }

    private List<Figure> absolute(Part part) {
        List<Figure> figures = new ArrayList<>();
        for (String name : names) {
            List<Double> values = values(name, part, ALL);
            if (!values.isEmpty()) {
                // The usual failover is judged by its ratio to the peers, since it depends on the
                // machine.
                Bound bound = part == Part.FAILOVER ? null : Bound.atMost(MEMORY_MIB);
                figures.add(new Figure(name, label(part, ALL), Spread.of(values), name.equals(ours) ? bound : null));
                if (part == Part.FAILOVER) {
                    Bound worst = name.equals(ours) || name.equals(Contenders.PLAIN)
                            ? Bound.atMost(WORST_FAILOVER_MILLIS)
                            : null;
                    Spread most = Spread.of(List.of(Collections.max(values)));
                    figures.add(new Figure(name, "worst failover, ms", most, worst));
                }
            }
        }
        return figures;
    }

    private List<Figure> ratios(Part part, int inFlight) {
        List<String> peers = names.stream()
                .filter(name ->
                        !List.of(ours, Contenders.SECURED, Contenders.PLAIN).contains(name))
                .toList();
        List<Figure> figures = new ArrayList<>();
        if (peers.size() > 1) {
            figures.addAll(ratio("the best", peers, part, inFlight));
        }
        names.stream()
                .filter(name -> !name.equals(ours))
                .forEach(peer -> figures.addAll(ratio(peer, List.of(peer), part, inFlight)));
        return figures;
    }

    /**
     * The ratio of ours to the best of these in the same round. Rounds without a result of one of
     * them are left out, since it may have been the best.
     */
    private List<Figure> ratio(String whom, List<String> peers, Part part, int inFlight) {
        boolean more = part == Part.WRITES || part == Part.READS;
        List<Double> ratios = new ArrayList<>();
        for (int round = 1; round <= plan.rounds(); round++) {
            OptionalDouble own = inRound(ours, round, part, inFlight);
            List<Double> others = new ArrayList<>();
            for (String peer : peers) {
                inRound(peer, round, part, inFlight).ifPresent(others::add);
            }
            if (own.isPresent() && others.size() == peers.size()) {
                Comparator<Double> better = more ? Comparator.naturalOrder() : Comparator.reverseOrder();
                double best = others.stream().max(better).orElseThrow();
                ratios.add(own.getAsDouble() / best);
            }
        }
        if (whom.equals(Contenders.SECURED)) {
            Bound cost = more && inFlight > 1 ? Bound.atMost(TIMES_SECURED) : null;
            return ratios.isEmpty()
                    ? List.of()
                    : List.of(new Figure(ours + " to " + whom, label(part, inFlight), Spread.of(ratios), cost));
        }
        boolean promised = whom.equals("the best") || (names.size() == 2 && !whom.equals(Contenders.PLAIN));
        return ratios.isEmpty()
                ? List.of()
                : List.of(new Figure(
                        ours + " to " + whom,
                        label(part, inFlight),
                        Spread.of(ratios),
                        promised ? promise(part, inFlight) : null));
    }

    private OptionalDouble inRound(String name, int round, Part part, int inFlight) {
        List<Double> values = of(name).stream()
                .filter(one -> one.round() == round)
                .flatMap(one -> values(one, part, inFlight).stream())
                .toList();
        return values.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(Spread.of(values).median());
    }

    private static @Nullable Bound promise(Part part, int inFlight) {
        if (part == Part.WRITES) {
            return Bound.atLeast(TIMES_WRITES).withLowerQuartileAbove(MOSTLY_BETTER);
        }
        return part == Part.READS && inFlight == PROMISED_READS_AT
                ? Bound.atLeast(TIMES_READS).withLowerQuartileAbove(MOSTLY_BETTER)
                : null;
    }

    /** Names a measure, with its unit. */
    static String label(Part part, int inFlight) {
        return switch (part) {
            case FAILOVER -> "failover, ms";
            case MEMORY -> "peak memory of 3 servers, MiB";
            case WRITES -> "writes/s, " + inFlight + " in flight";
            case READS -> "reads/s, " + inFlight + " in flight";
        };
    }
}
