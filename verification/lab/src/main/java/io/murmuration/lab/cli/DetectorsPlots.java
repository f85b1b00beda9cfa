package io.murmuration.lab.cli;

import io.murmuration.lab.detectors.Comparison.Row;
import io.murmuration.lab.detectors.Detector;
import java.awt.Color;
import java.awt.Font;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.ChartEncoder;
import org.knowm.xchart.style.CategoryStyler;
import org.knowm.xchart.style.Styler;

/** Draws a comparison of detectors. No other class loads the chart library or AWT. */
final class DetectorsPlots {

    private DetectorsPlots() {}

    /** Writes two files for each size of the cluster, and one of the idle traffic. */
    static void draw(DetectorsReport report, Path folder) throws IOException {
        System.setProperty("java.awt.headless", "true");
        for (int nodes : report.sizes()) {
            List<Row> rows = report.rowsOf(nodes).stream()
                    .filter(row -> row.tuned() || row.detector() == Detector.MURMURATION)
                    .toList();
            CategoryChart deaths = chart("False deaths at equal detection time: " + report.heading(nodes), "");
            add(deaths, rows, row -> row.outcome().falseDeaths());
            save(deaths, folder.resolve("false-deaths-" + nodes + ".png"));

            CategoryChart times = chart("From a crash until all know it: " + report.heading(nodes), "seconds");
            add(times, rows, row -> row.outcome().knownToAll());
            save(times, folder.resolve("detection-" + nodes + ".png"));
        }
        if (!report.idle().isEmpty()) {
            CategoryChart cost = chart("Idle traffic by the number of nodes", "bytes per second and node");
            for (Detector detector : Detector.values()) {
                List<DetectorsReport.Idle> own = report.idle().stream()
                        .filter(one -> one.detector() == detector)
                        .toList();
                cost.addSeries(
                        detector.title(),
                        own.stream().map(one -> String.valueOf(one.nodes())).toList(),
                        own.stream().map(one -> one.traffic().bytes()).toList());
            }
            save(cost, folder.resolve("idle.png"));
        }
    }

    /** A time that is not finite has no bar. */
    private static void add(CategoryChart chart, List<Row> rows, ToDoubleFunction<Row> figure) {
        for (Detector detector : Detector.values()) {
            List<Row> own =
                    rows.stream().filter(row -> row.detector() == detector).toList();
            chart.addSeries(
                    own.get(0).title(),
                    own.stream().map(row -> row.scenario().title()).toList(),
                    own.stream()
                            .map(figure::applyAsDouble)
                            .map(value -> Double.isFinite(value) ? value : 0)
                            .toList());
        }
    }

    private static CategoryChart chart(String title, String unit) {
        CategoryChart chart = new CategoryChart(1_300, 480);
        chart.setTitle(title);
        chart.setYAxisTitle(unit);
        Font text = new Font(Font.SANS_SERIF, Font.PLAIN, 14);
        CategoryStyler style = chart.getStyler();
        style.setSeriesColors(new Color[] {new Color(0x0072B2), new Color(0xE69F00), new Color(0x009E73)});
        style.setChartBackgroundColor(Color.WHITE);
        style.setLegendPosition(Styler.LegendPosition.OutsideS);
        style.setLegendLayout(Styler.LegendLayout.Horizontal);
        style.setLegendFont(text);
        style.setAxisTickLabelsFont(text);
        style.setPlotGridVerticalLinesVisible(false);
        style.setYAxisMin(0.0);
        style.setDecimalPattern("#,##0.#");
        style.setLabelsVisible(true);
        style.setLabelsPosition(1);
        style.setLabelsFontColorAutomaticEnabled(false);
        style.setLabelsFont(text.deriveFont(12f));
        return chart;
    }

    private static void save(CategoryChart chart, Path file) throws IOException {
        ChartEncoder.saveChart(chart, file.toString(), "png");
    }
}
