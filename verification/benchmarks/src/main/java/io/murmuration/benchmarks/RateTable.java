package io.murmuration.benchmarks;

import io.murmuration.benchmarks.load.Window;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Formats the rates of several contenders as text and as JSON. */
final class RateTable {

    private static final List<String> HEADER =
            List.of("measure", "contender", "median", "range", "p50 ms", "p99 ms", "failed");
    private static final int FIRST_FIGURE = 2;
    private static final int LAST_FIGURE = 6;
    private static final double NANOS_A_MILLI = 1e6;

    private RateTable() {}

    /**
     * One contender under one load.
     *
     * @param keys the fields that identify the load in JSON, in their order
     * @param windows one for each round, at least one
     */
    record Row(String label, String name, Map<String, Object> keys, List<Window> windows) {

        List<Double> rates() {
            return of(Window::perSecond);
        }

        private List<Double> of(ToDoubleFunction<Window> property) {
            return windows.stream().map(property::applyAsDouble).toList();
        }

        Spread p50() {
            return Spread.of(of(window -> window.p50Nanos() / NANOS_A_MILLI));
        }

        Spread p99() {
            return Spread.of(of(window -> window.p99Nanos() / NANOS_A_MILLI));
        }

        long failed() {
            return windows.stream().mapToLong(Window::failed).sum();
        }
    }

    /** Returns aligned lines, the first with the column names; none if there are no rows. */
    static List<String> lines(List<Row> rows) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(HEADER);
        for (Row row : rows) {
            Spread rate = Spread.of(row.rates());
            lines.add(List.of(
                    row.label(),
                    row.name(),
                    FigureTable.number(rate.median()),
                    FigureTable.number(rate.least()) + " - " + FigureTable.number(rate.most()),
                    FigureTable.number(row.p50().median()),
                    FigureTable.number(row.p99().median()),
                    Long.toString(row.failed())));
        }
        return rows.isEmpty() ? List.of() : Columns.aligned(lines, FIRST_FIGURE, LAST_FIGURE);
    }

    /** Returns an object for each row, with all single values. */
    static List<Map<String, Object>> objects(List<Row> rows) {
        List<Map<String, Object>> objects = new ArrayList<>();
        for (Row row : rows) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("contender", row.name());
            fields.putAll(row.keys());
            Map<String, Object> rate = FigureTable.fields(Spread.of(row.rates()));
            rate.put("values", row.rates());
            fields.put("per_second", rate);
            fields.put("p50_ms", FigureTable.fields(row.p50()));
            fields.put("p99_ms", FigureTable.fields(row.p99()));
            fields.put("failed", row.failed());
            objects.add(fields);
        }
        return objects;
    }
}
