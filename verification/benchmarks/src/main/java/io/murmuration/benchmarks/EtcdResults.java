package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.RateTable.Row;
import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.EtcdRounds;
import io.murmuration.benchmarks.store.EtcdRounds.Watched;
import io.murmuration.benchmarks.store.Measured;
import io.murmuration.benchmarks.store.Plan.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The results of the benchmark of etcd's API, and the ratios of each round. */
record EtcdResults(StoreResults store, int watchers, List<Watched> watched) {

    private static final String OURS = Contenders.OURS;
    private static final String ETCD = "etcd";

    /** With several requests in flight, one of the two is to be reached. */
    private static final double TIMES_ETCD = 3;

    private static final double OF_CEILING = 0.8;

    /** Returns the rates of all contenders. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>(StoreTable.rows(store));
        for (int inFlight : EtcdRounds.WATCHED_IN_FLIGHT) {
            for (String name : store.names()) {
                List<Window> windows = List.copyOf(watched(name, inFlight).values());
                if (!windows.isEmpty()) {
                    Map<String, Object> keys = new TreeMap<>(Map.of("operation", "watch", "in_flight", inFlight));
                    rows.add(new Row(label(inFlight), name, keys, windows));
                }
            }
        }
        return rows;
    }

    /** Returns the ratios, and the memory. */
    List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        for (Part part : List.of(Part.WRITES, Part.READS)) {
            for (int inFlight : store.concurrencies(part)) {
                rates(figures, StoreResults.label(part, inFlight), inFlight, name -> byRound(name, part, inFlight));
            }
        }
        for (int inFlight : EtcdRounds.WATCHED_IN_FLIGHT) {
            Map<Integer, Double> ratios = divided(perSecond(OURS, inFlight), perSecond(ETCD, inFlight));
            add(figures, OURS + " to " + ETCD, label(inFlight), ratios, null);
        }
        memory(
                figures,
                "resident memory of 3 servers, MiB",
                one -> one.nowMib().stream().boxed().toList());
        memory(
                figures,
                "peak memory of 3 servers, MiB",
                one -> one.peakMib().stream().boxed().toList());
        return figures;
    }

    private static void rates(
            List<Figure> figures, String label, int inFlight, Function<String, Map<Integer, Double>> rates) {
        Map<Integer, Double> toEtcd = divided(rates.apply(OURS), rates.apply(ETCD));
        Map<Integer, Double> toCeiling = divided(rates.apply(OURS), rates.apply(Contenders.CEILING));
        add(figures, OURS + " to " + ETCD, label, toEtcd, inFlight == 1 ? Bound.atLeast(1) : null);
        add(figures, OURS + " to " + Contenders.CEILING, label, toCeiling, null);
        if (inFlight > 1) {
            Map<Integer, Double> reached = new TreeMap<>();
            toEtcd.forEach((round, ratio) ->
                    reached.put(round, Math.max(ratio / TIMES_ETCD, toCeiling.getOrDefault(round, 0.0) / OF_CEILING)));
            add(figures, "to 3 times etcd, or 80 % of the ceiling", label, reached, Bound.atLeast(1));
        }
    }

    private void memory(List<Figure> figures, String label, Function<Measured, List<Double>> mib) {
        Map<Integer, Double> ours = byRound(OURS, mib);
        Map<Integer, Double> theirs = byRound(ETCD, mib);
        add(figures, OURS, label, ours, null);
        add(figures, ETCD, label, theirs, null);
        add(figures, OURS + " to " + ETCD, label, divided(ours, theirs), null);
    }

    private Map<Integer, Double> byRound(String name, Part part, int inFlight) {
        return byRound(name, one -> StoreResults.values(one, part, inFlight));
    }

    private Map<Integer, Double> byRound(String name, Function<Measured, List<Double>> values) {
        Map<Integer, Double> byRound = new TreeMap<>();
        store.measured().stream()
                .filter(one -> one.contender().equals(name))
                .forEach(one -> values.apply(one).forEach(value -> byRound.put(one.round(), value)));
        return byRound;
    }

    private Map<Integer, Window> watched(String name, int inFlight) {
        Map<Integer, Window> byRound = new TreeMap<>();
        watched.stream()
                .filter(one -> one.contender().equals(name) && one.inFlight() == inFlight)
                .forEach(one -> byRound.put(one.round(), one.window()));
        return byRound;
    }

    private Map<Integer, Double> perSecond(String name, int inFlight) {
        Map<Integer, Double> byRound = new TreeMap<>();
        watched(name, inFlight).forEach((round, window) -> byRound.put(round, window.perSecond()));
        return byRound;
    }

    private String label(int inFlight) {
        return "changes/s to " + watchers + " watchers, " + inFlight + " in flight";
    }

    /** Divides the values of the rounds that both have. */
    static Map<Integer, Double> divided(Map<Integer, Double> dividends, Map<Integer, Double> divisors) {
        Map<Integer, Double> ratios = new TreeMap<>();
        dividends.forEach((round, dividend) -> {
            double divisor = divisors.getOrDefault(round, 0.0);
            if (divisor > 0) {
                ratios.put(round, dividend / divisor);
            }
        });
        return ratios;
    }

    /** Adds a figure, unless there are no values. */
    static void add(
            List<Figure> figures, String subject, String label, Map<Integer, Double> values, @Nullable Bound bound) {
        if (!values.isEmpty()) {
            figures.add(new Figure(subject, label, Spread.of(List.copyOf(values.values())), bound));
        }
    }
}
