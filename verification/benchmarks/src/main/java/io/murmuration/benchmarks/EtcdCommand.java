package io.murmuration.benchmarks;

import io.murmuration.benchmarks.SideBySide.Field;
import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.EtcdRounds;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.Plan;
import io.murmuration.benchmarks.store.Plan.Part;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the port for etcd's API beside etcd, with one client program. */
@Command(
        name = "etcd",
        description = "One client of etcd's API against an empty gRPC server (the ceiling), three nodes with --etcd "
                + "and three servers of etcd: writes, linearizable reads, memory, watchers of one prefix.",
        mixinStandardHelpOptions = true)
final class EtcdCommand implements Callable<Integer> {

    private static final int MAX_IN_FLIGHT = 4096;
    private static final int MAX_WATCHERS = 10_000;
    private static final String WATCHERS = "watchers";
    private static final List<String> PARTS = List.of("writes", "reads", "memory", WATCHERS);
    private static final List<String> PEERS = List.of(Contenders.CEILING, "etcd");

    @Mixin
    private SideBySide sideBySide = new SideBySide(2, 2, 24);

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours: some of ceiling, etcd, or none (default: ${DEFAULT-VALUE}).")
    private List<String> peers = PEERS;

    @Option(
            names = "--in-flight",
            split = ",",
            description = "Operations at once, 1 to 4096 (default: ${DEFAULT-VALUE}).")
    private List<Integer> inFlight = List.of(1, 16, 256);

    @Option(names = "--watchers", description = "Watchers of one prefix, 1 to 10000 (default: ${DEFAULT-VALUE}).")
    private int watchers = 1000;

    @Option(names = "--only", split = ",", description = "What to measure (default: ${DEFAULT-VALUE}).")
    private List<String> only = PARTS;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Plan plan = plan();
        Home home = Home.told();
        Field field = sideBySide.field(Contenders.ofEtcdApi(home, sideBySide.withOurs(), peers));
        if (field.contenders().isEmpty()) {
            return SideBySide.MISSED;
        }
        EtcdRounds run = new EtcdRounds(plan, only.contains(WATCHERS) ? watchers : 0, home, sideBySide::say);
        StoreResults store = new StoreResults(plan, Contenders.OURS, field.names(), run.run(field.contenders()));
        EtcdResults results = new EtcdResults(store, watchers, run.watched());
        return sideBySide.finish(
                field,
                new Comparison(
                        "etcd",
                        "256-byte values, 1024 keys",
                        "linearizable read",
                        Contender::reads,
                        results.rows(),
                        results.figures(),
                        Map.of(),
                        run.failures()));
    }

    private Plan plan() {
        sideBySide.check(peers, PEERS);
        sideBySide.require(sideBySide.plot().isEmpty(), "--plot is not available for this benchmark");
        sideBySide.require(
                !inFlight.isEmpty() && inFlight.stream().allMatch(n -> n >= 1 && n <= MAX_IN_FLIGHT),
                "--in-flight must be from 1 to " + MAX_IN_FLIGHT + ": " + inFlight);
        sideBySide.require(
                watchers >= 1 && watchers <= MAX_WATCHERS,
                "--watchers must be from 1 to " + MAX_WATCHERS + ": " + watchers);
        sideBySide.require(PARTS.containsAll(only), "--only must be some of " + String.join(", ", PARTS) + ": " + only);
        EnumSet<Part> parts = EnumSet.allOf(Part.class);
        parts.removeIf(part -> !only.contains(part.word()));
        return new Plan(sideBySide.rounds(), sideBySide.window(), sideBySide.warmUp(), inFlight, parts, 1);
    }
}
