package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.RateTable.Row;
import io.murmuration.benchmarks.load.Contended;
import io.murmuration.benchmarks.store.LockPlan;
import io.murmuration.benchmarks.store.LocksMeasured;
import io.murmuration.benchmarks.store.LocksMeasured.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The results of all rounds of the lock benchmark, and the ratios.
 *
 * @param ours the contender that is compared with the others, and whose tokens are revisions
 * @param names all contenders, including ours if it ran
 */
record LockResults(LockPlan plan, String ours, List<String> names, List<LocksMeasured> measured) {

    private static final double TIMES_A_PEER = 2.0;
    private static final double MOSTLY_BETTER = 1.0;

    /**
     * With the most waiters, a lock must change hands as often as with the fewest, apart from the
     * usual difference between two windows.
     */
    private static final double MAX_TO_FEWEST = 0.9;

    /**
     * One command releases the lock and grants it to the next waiter, and another requests it
     * again. The rest is for keep-alives, and for requests that are sent in the window and granted
     * after it.
     */
    private static final double REVISIONS = 2.2;

    /** Returns a row for each number of waiters and each contender. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (int waiters : plan.waiters()) {
            for (String name : names) {
                List<Contended> cells = cells(name, waiters);
                if (!cells.isEmpty()) {
                    rows.add(new Row(
                            label(waiters),
                            name,
                            Map.of("waiters", waiters),
                            cells.stream().map(Contended::window).toList()));
                }
            }
        }
        return rows;
    }

    /** Returns the values of a contender, one for each round that it finished. */
    List<Double> rates(String name, int waiters) {
        return cells(name, waiters).stream()
                .map(cell -> cell.window().perSecond())
                .toList();
    }

    private List<Contended> cells(String name, int waiters) {
        List<Contended> cells = new ArrayList<>();
        for (int round = 1; round <= plan.rounds(); round++) {
            cell(name, round, waiters).ifPresent(cells::add);
        }
        return cells;
    }

    private Optional<Contended> cell(String name, int round, int waiters) {
        return measured.stream()
                .filter(one -> one.contender().equals(name) && one.round() == round)
                .flatMap(one -> one.cells().stream())
                .filter(cell -> cell.waiters() == waiters)
                .map(Cell::contended)
                .findFirst();
    }

    /**
     * Returns the ratios to the peers, the ratio of most to fewest waiters, and the revisions per
     * hand-over.
     */
    List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        for (int waiters : plan.waiters()) {
            for (String name : names) {
                if (!name.equals(ours)) {
                    figures.addAll(toPeer(name, waiters));
                }
            }
        }
        if (plan.waiters().size() > 1) {
            names.forEach(name -> figures.addAll(mostToFewest(name)));
        }
        plan.waiters().forEach(waiters -> figures.addAll(revisions(waiters)));
        return figures;
    }

    private List<Figure> toPeer(String peer, int waiters) {
        List<Double> ratios = ratios(new Place(ours, waiters), new Place(peer, waiters));
        Bound bound = Bound.atLeast(TIMES_A_PEER).withLowerQuartileAbove(MOSTLY_BETTER);
        return figure(ours + " to " + peer, label(waiters), ratios, bound);
    }

    private List<Figure> mostToFewest(String name) {
        int fewest = plan.waiters().get(0);
        int most = plan.waiters().get(plan.waiters().size() - 1);
        return figure(
                name,
                String.format(Locale.ROOT, "hand-overs/s, %,d waiters to %,d", most, fewest),
                ratios(new Place(name, most), new Place(name, fewest)),
                name.equals(ours) ? Bound.atLeast(MAX_TO_FEWEST) : null);
    }

    private List<Figure> revisions(int waiters) {
        List<Double> each = cells(ours, waiters).stream()
                .map(cell -> (double) cell.tokens() / cell.window().completed())
                .toList();
        String measure = String.format(Locale.ROOT, "revisions a hand-over, %,d waiters", waiters);
        return figure(ours, measure, each, Bound.atMost(REVISIONS));
    }

    private static List<Figure> figure(String subject, String measure, List<Double> values, @Nullable Bound bound) {
        return values.isEmpty() ? List.of() : List.of(new Figure(subject, measure, Spread.of(values), bound));
    }

    private record Place(String name, int waiters) {}

    /** The ratio of two rates, in each round that has both. */
    private List<Double> ratios(Place dividend, Place divisor) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 1; round <= plan.rounds(); round++) {
            Optional<Contended> over = cell(dividend.name(), round, dividend.waiters());
            Optional<Contended> under = cell(divisor.name(), round, divisor.waiters());
            if (over.isPresent() && under.isPresent()) {
                ratios.add(
                        over.get().window().perSecond() / under.get().window().perSecond());
            }
        }
        return ratios;
    }

    /** Names the measure, with its unit. */
    static String label(int waiters) {
        return String.format(Locale.ROOT, "hand-overs/s, %,d waiters", waiters);
    }
}
