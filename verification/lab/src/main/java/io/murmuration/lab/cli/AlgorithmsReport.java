package io.murmuration.lab.cli;

import io.murmuration.agent.cli.TextTable;
import io.murmuration.lab.compare.Algorithm;
import io.murmuration.lab.compare.Comparison;
import io.murmuration.lab.compare.Comparison.Cell;
import io.murmuration.lab.compare.Comparison.Run;
import io.murmuration.lab.compare.Outcome;
import io.murmuration.lab.compare.Problem;
import io.murmuration.lab.compare.Scenario;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats a comparison of algorithms for one problem: as a table, as traces, or as fields. */
record AlgorithmsReport(Comparison comparison, List<Algorithm> algorithms, List<Scenario> scenarios) {

    List<String> table() {
        Problem problem = algorithms.get(0).problem();
        List<Cell> costs = cells(problem.cost());
        TextTable table = new TextTable(row("", costs, cell -> cell.algorithm().title()));
        table.add(row("replicas", costs, cell -> cell.algorithm().replicas(comparison.f())));
        table.add(row("messages", costs, cell -> cell.cheapest().messages()));
        table.add(row("rounds", costs, cell -> cell.cheapest().rounds()));
        TextTable legend = new TextTable("scenario", "what happens, with f = " + comparison.f());
        for (Scenario scenario : scenarios) {
            table.add(row(scenario.title(), cells(scenario), Cell::text));
            legend.add(scenario.title(), scenario.text());
        }
        List<String> lines = new ArrayList<>(table.lines());
        lines.add("");
        lines.addAll(legend.lines());
        lines.add("");
        lines.addAll(explanation(problem).lines().toList());
        lines.add("A message takes 5 ms. Messages and rounds are the fewest of "
                + problem.cost().title() + ", without heartbeats.");
        lines.add("Times are the middle half of " + Comparison.RUNS + " runs. CAPITALS: two things were decided.");
        return lines;
    }

    private static String explanation(Problem problem) {
        return switch (problem) {
            case CONSENSUS -> """
                    Times are until the last client that gets an answer has it. "3 of 5": so many of the
                    honest replicas that live have decided, and the others stop.""";
            case ELECTION -> """
                    Times are until a new leader leads. "3 of 5": so many of the honest nodes that live
                    follow it. "stale": a leader of an older term acted beside its successor.""";
            case LOCK -> """
                    Times are until the last client has the lock. A holder works for 100 ms, a lock lasts 400 ms.
                    "fenced": the storage has refused the write of the first holder.""";
            case COMMIT -> """
                    Times are until a majority has decided, or all that can. "blocked": has voted, and
                    learns no outcome in three seconds.""";
        };
    }

    List<String> traces(boolean mermaid) {
        List<String> lines = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            for (Cell cell : cells(scenario)) {
                Run run = cell.shown();
                String title = cell.algorithm().title() + ", " + scenario.title() + ", seed " + run.seed() + ": "
                        + run.outcome().describe();
                if (mermaid) {
                    lines.addAll(List.of("## " + title, "", "```mermaid"));
                    lines.addAll(run.trace().mermaid());
                    lines.add("```");
                } else {
                    lines.add(title);
                    lines.addAll(run.trace().text());
                }
                lines.add("");
            }
        }
        return lines;
    }

    Map<String, Object> fields() {
        List<Map<String, Object>> cells = new ArrayList<>();
        scenarios.forEach(scenario -> cells(scenario).forEach(cell -> cells.add(fields(cell))));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("tolerate", comparison.f());
        fields.put("seed", comparison.seed());
        fields.put("runs", Comparison.RUNS);
        fields.put("cells", cells);
        return fields;
    }

    private Map<String, Object> fields(Cell cell) {
        Outcome shown = cell.shown().outcome();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("algorithm", cell.algorithm().title());
        fields.put("scenario", cell.scenario().title());
        fields.put("replicas", cell.algorithm().replicas(comparison.f()));
        fields.put("outcome", cell.text());
        fields.put("runs_with_two_things", cell.twoThings());
        if (shown.millis() != Outcome.NEVER && !shown.twoThings()) {
            fields.put("median_millis", shown.millis());
            fields.put("rounds", cell.cheapest().rounds());
        }
        fields.put("messages", cell.cheapest().messages());
        return fields;
    }

    private List<Cell> cells(Scenario scenario) {
        return algorithms.stream().map(each -> comparison.play(each, scenario)).toList();
    }

    private static String[] row(String name, List<Cell> cells, Function<Cell, Object> text) {
        return Stream.concat(Stream.of(name), cells.stream().map(text).map(String::valueOf))
                .toArray(String[]::new);
    }
}
