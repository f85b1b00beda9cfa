package io.murmuration.benchmarks;

import io.murmuration.benchmarks.SideBySide.Field;
import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.Measured;
import io.murmuration.benchmarks.store.Plan;
import io.murmuration.benchmarks.store.Plan.Part;
import io.murmuration.benchmarks.store.Rounds;
import java.io.IOException;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the store beside other systems, all in one run. */
@Command(
        name = "store",
        description = "Three durable servers and a client, each a process, beside other stores in turn: writes, "
                + "linearizable reads, failover, memory.",
        mixinStandardHelpOptions = true)
final class StoreCommand implements Callable<Integer> {

    private static final int MAX_IN_FLIGHT = 4096;

    @Mixin
    private SideBySide sideBySide = new SideBySide(7, 2, 15);

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours: some of zookeeper, etcd, jraft, secured (ours with keys), "
                    + "plain (ours without the launcher), or none (default: ${DEFAULT-VALUE}).")
    private List<String> peers = Contenders.PEERS;

    @Option(
            names = "--in-flight",
            split = ",",
            description = "Operations at once, 1 to 4096 (default: ${DEFAULT-VALUE}).")
    private List<Integer> inFlight = List.of(1, 16, 256);

    @Option(
            names = "--only",
            split = ",",
            description = "Some of writes, reads, failover, memory (default: all of them).")
    private List<String> only = List.of();

    @Option(
            names = "--kills",
            description = "Leaders killed in a row in the last round, for failover; one in each other round "
                    + "(default: ${DEFAULT-VALUE}).")
    private int kills = 50;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Plan plan = plan();
        Home home = Home.told();
        Field field = sideBySide.field(home, peers);
        if (field.contenders().isEmpty()) {
            return SideBySide.MISSED;
        }
        Rounds run = new Rounds(plan, home, sideBySide::say);
        StoreResults results = new StoreResults(plan, Contenders.OURS, field.names(), run.run(field.contenders()));
        if (sideBySide.plot().isPresent()) {
            StorePlot.write(results, sideBySide.plot().get());
        }
        return sideBySide.finish(field, comparison(results, run.failures()));
    }

    private Plan plan() {
        sideBySide.check(peers, Contenders.STORES);
        sideBySide.require(kills >= 1, "--kills must be at least 1: " + kills);
        sideBySide.require(
                !inFlight.isEmpty() && inFlight.stream().allMatch(n -> n >= 1 && n <= MAX_IN_FLIGHT),
                "--in-flight must be from 1 to " + MAX_IN_FLIGHT + ": " + inFlight);
        EnumSet<Part> parts = EnumSet.noneOf(Part.class);
        for (String word : only) {
            for (Part part : Part.values()) {
                if (part.word().equals(word)) {
                    parts.add(part);
                }
            }
            sideBySide.require(
                    parts.stream().anyMatch(part -> part.word().equals(word)),
                    "--only must be some of writes, reads, failover, memory: " + word);
        }
        return new Plan(
                sideBySide.rounds(),
                sideBySide.window(),
                sideBySide.warmUp(),
                inFlight,
                parts.isEmpty() ? EnumSet.allOf(Part.class) : parts,
                kills);
    }

    static Comparison comparison(StoreResults results, List<String> failures) {
        return new Comparison(
                "store",
                "256-byte values, 1024 keys",
                "linearizable read",
                Contender::reads,
                StoreTable.rows(results),
                results.figures(),
                Map.of(
                        "measured",
                        results.measured().stream().map(StoreCommand::fields).toList()),
                failures);
    }

    private static Map<String, Object> fields(Measured one) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("contender", one.contender());
        fields.put("round", one.round());
        one.peakMib().ifPresent(mib -> fields.put("peak_mib", mib));
        one.nowMib().ifPresent(mib -> fields.put("resident_mib", mib));
        fields.put("failover_ms", one.failoverMillis());
        return fields;
    }
}
