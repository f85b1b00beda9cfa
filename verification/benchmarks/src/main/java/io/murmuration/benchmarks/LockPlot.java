package io.murmuration.benchmarks;

import io.murmuration.benchmarks.BarPlot.Group;
import io.murmuration.benchmarks.BarPlot.Panel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws the results of the lock benchmark. */
final class LockPlot {

    private LockPlot() {}

    /** Writes a PNG. Replaces an existing file. */
    static void write(LockResults results, Path file) throws IOException {
        List<Group> groups = new ArrayList<>();
        for (int waiters : results.plan().waiters()) {
            groups.add(new Group(
                    String.format(Locale.ROOT, "%,d waiters", waiters),
                    results.names().stream()
                            .map(name -> results.rates(name, waiters))
                            .toList()));
        }
        Panel panel = new Panel("Hand-overs of one lock per second (more is better)", groups);
        new BarPlot(
                        "Three durable servers on one machine, one lock",
                        results.names(),
                        results.plan().rounds())
                .write(List.of(panel), file);
    }
}
