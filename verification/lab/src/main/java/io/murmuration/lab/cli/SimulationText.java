package io.murmuration.lab.cli;

import io.murmuration.agent.cli.TextTable;
import io.murmuration.lab.swim.SimulationReport;
import io.murmuration.lab.swim.SimulationReport.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the figures of a simulated run as text. */
final class SimulationText {

    private SimulationText() {}

    static List<String> of(SimulationReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(format(
                "%,d nodes, %s %% loss, pauses %s, %,.1f node-hours, seed %d",
                report.nodes(), number(report.loss() * 100), report.pauses(), report.nodeHours(), report.seed()));
        lines.add("");
        lines.addAll(times(report));
        lines.add("");
        lines.addAll(counts(report));
        lines.add("");
        lines.add(format("trace %s, %,d events, %.1f s", report.traceHash(), report.events(), report.wallSeconds()));
        lines.add(result(report));
        return lines;
    }

    private static List<String> times(SimulationReport report) {
        TextTable table = new TextTable("virtual time until", "count>", "median ms>", "worst ms>");
        table.add("every node sees every other", "1", "", millis(report.form()));
        row(table, "all see a new member", report.join());
        row(table, "a crashed member is suspected", report.crashSuspected());
        row(table, "all running nodes see it as dead", report.crash());
        row(table, "paused nodes see it as dead, too", report.crashSleepers());
        row(table, "all see it restarted", report.restart());
        table.add("both sides of a partition merge", "1", "", millis(report.heal()));
        return table.lines();
    }

    private static List<String> counts(SimulationReport report) {
        TextTable table = new TextTable("count", "figure>");
        table.add("live members declared dead", whole(report.falseDeaths()));
        table.add("  by a fixed time-out of 5 s", whole(report.fixedTimeoutFalseDeaths()));
        table.add("live members suspected", whole(report.falseSuspicions()));
        table.add("members declared dead by their own side", whole(report.ownSideFailures()));
        table.add("members reported failed after they left", whole(report.failedAfterGoodbye()));
        table.add("packets per second and node", format("%.2f", report.packetsPerNodePerSecond()));
        table.add("bytes per second and node", format("%.0f", report.bytesPerNodePerSecond()));
        List<String> lines = table.lines();
        return lines.subList(1, lines.size());
    }

    private static String result(SimulationReport report) {
        if (report.holds()) {
            return "all views are equal at the end";
        }
        List<String> broken = new ArrayList<>();
        if (!report.converged()) {
            broken.add("some nodes do not see every other at the end");
        }
        if (!report.digestsEqual()) {
            broken.add("the views differ at the end");
        }
        if (report.ownSideFailures() > 0) {
            broken.add("members were declared dead by their own side");
        }
        if (report.failedAfterGoodbye() > 0) {
            broken.add("members that had left were reported failed");
        }
        if (broken.isEmpty()) {
            broken.add("something did not happen in time (-)");
        }
        return "VIOLATED: " + String.join("; ", broken);
    }

    private static void row(TextTable table, String what, Times times) {
        String count = Integer.toString(times.count());
        table.add(what, count, millis(times.median()), millis(times.worst()));
    }

    private static String millis(long millis) {
        return millis < 0 ? "-" : whole(millis);
    }

    private static String whole(long figure) {
        return format("%,d", figure);
    }

    private static String number(double figure) {
        String text = format("%.3f", figure);
        return text.replaceAll("\\.?0+$", "");
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
    private static String format(String pattern, Object... figures) {
        return String.format(Locale.ROOT, pattern, figures);
    }
}
