package io.murmuration.benchmarks;

import io.murmuration.benchmarks.BarPlot.Group;
import io.murmuration.benchmarks.BarPlot.Panel;
import io.murmuration.benchmarks.store.Plan.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Draws the results of the store benchmark, one panel for each part. */
final class StorePlot {

    private StorePlot() {}

    /** Writes a PNG. Replaces an existing file. */
    static void write(StoreResults results, Path file) throws IOException {
        List<Panel> panels = new ArrayList<>();
        for (Part part : results.plan().parts()) {
            List<Group> groups = new ArrayList<>();
            for (int inFlight : results.concurrencies(part)) {
                groups.add(new Group(
                        inFlight == StoreResults.ALL ? "" : inFlight + " in flight",
                        results.names().stream()
                                .map(name -> results.values(name, part, inFlight))
                                .toList()));
            }
            panels.add(new Panel(heading(part), groups));
        }
        new BarPlot(
                        "Three durable servers on one machine, 256-byte values, 1024 keys",
                        results.names(),
                        results.plan().rounds())
                .write(panels, file);
    }

    private static String heading(Part part) {
        return switch (part) {
            case WRITES -> "Writes per second (more is better)";
            case READS -> "Linearizable reads per second (more is better)";
            case FAILOVER -> "From kill -9 of the leader to the next write, ms (less is better)";
            case MEMORY -> "Peak resident memory of the three servers, MiB (less is better)";
        };
    }
}
