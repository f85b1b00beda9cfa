package io.murmuration.lab.cli;

import io.murmuration.agent.cli.TextTable;
import io.murmuration.lab.detectors.Comparison.Row;
import io.murmuration.lab.detectors.Detector;
import io.murmuration.lab.detectors.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The figures of a comparison of detectors, as text and as the fields of JSON. */
record DetectorsReport(int minutes, long seed, List<Row> rows, List<Idle> idle) {

    record Idle(int nodes, Detector detector, Outcome.Traffic traffic) {}

    List<Integer> sizes() {
        return rows.stream().map(Row::nodes).distinct().toList();
    }

    List<Row> rowsOf(int nodes) {
        return rows.stream().filter(row -> row.nodes() == nodes).toList();
    }

    String heading(int nodes) {
        return format("%,d nodes, %,d minutes of each scenario, seed %d", nodes, minutes, seed);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (int nodes : sizes()) {
            lines.add(heading(nodes));
            lines.add("");
            lines.addAll(table(rowsOf(nodes)));
            lines.add("");
        }
        if (!rows.isEmpty()) {
            lines.add("Times are in seconds, traffic is per second and node.");
            lines.add("first, all: from a crash until the first node, and all, hold the member dead");
            lines.add("agreed: from a mass start or the end of a cut until all know all");
            lines.add("");
            rows.stream().map(Row::scenario).distinct().forEach(scenario -> {
                lines.add(scenario.title() + ": " + scenario.description());
            });
            lines.add("");
        }
        TextTable cost = new TextTable("idle", "nodes>", "packets>", "bytes>");
        for (Idle one : idle) {
            cost.add(
                    one.detector.title(),
                    format("%,d", one.nodes),
                    format("%.2f", one.traffic.packets()),
                    format("%,.0f", one.traffic.bytes()));
        }
        lines.addAll(idle.isEmpty() ? List.of() : cost.lines());
        return lines;
    }

    private static List<String> table(List<Row> rows) {
        TextTable table = new TextTable(
                "scenario",
                "detector",
                "time-out>",
                "false deaths>",
                "held dead>",
                "first>",
                "all>",
                "agreed>",
                "packets>",
                "bytes>");
        for (Row row : rows) {
            Outcome outcome = row.outcome();
            table.add(
                    row.detector() == Detector.MURMURATION ? row.scenario().title() : "",
                    row.title(),
                    seconds(outcome.timeout()),
                    format("%,d", outcome.falseDeaths()),
                    format("%,.0f", outcome.heldDead()),
                    seconds(outcome.detection()),
                    seconds(outcome.knownToAll()),
                    seconds(outcome.agreement()),
                    format("%.1f", outcome.traffic().packets()),
                    format("%,.0f", outcome.traffic().bytes()));
        }
        return table.lines();
    }

    private static String seconds(double value) {
        if (Double.isNaN(value)) {
            return "";
        }
        return Double.isInfinite(value) ? "late" : format("%.1f", value);
    }

    /** Times are in milliseconds; -1 for what was not measured or did not happen in time. */
    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("minutes", minutes);
        fields.put("seed", seed);
        fields.put("rows", rows.stream().map(DetectorsReport::fields).toList());
        fields.put(
                "idle",
                idle.stream()
                        .map(one -> fields(one.nodes, one.detector, one.traffic))
                        .toList());
        return fields;
    }

    private static Map<String, Object> fields(Row row) {
        Outcome outcome = row.outcome();
        Map<String, Object> fields = fields(row.nodes(), row.detector(), outcome.traffic());
        fields.put("scenario", row.scenario().title());
        fields.put("tuned", row.tuned());
        fields.put("timeout_ms", millis(outcome.timeout()));
        fields.put("false_suspicions", outcome.falseSuspicions());
        fields.put("false_deaths", outcome.falseDeaths());
        fields.put("held_dead_ms", millis(outcome.heldDead()));
        fields.put("crash_suspected_ms", millis(outcome.suspected()));
        fields.put("crash_first_ms", millis(outcome.detection()));
        fields.put("crash_all_ms", millis(outcome.knownToAll()));
        fields.put("agreed_ms", millis(outcome.agreement()));
        return fields;
    }

    private static Map<String, Object> fields(int nodes, Detector detector, Outcome.Traffic traffic) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("nodes", nodes);
        fields.put("detector", detector.title());
        fields.put("packets_per_node_s", Math.round(100 * traffic.packets()) / 100.0);
        fields.put("bytes_per_node_s", Math.round(traffic.bytes()));
        return fields;
    }

    private static long millis(double seconds) {
        return Double.isFinite(seconds) ? Math.round(1_000 * seconds) : -1;
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
