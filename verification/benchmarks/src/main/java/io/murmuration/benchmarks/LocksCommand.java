package io.murmuration.benchmarks;

import io.murmuration.benchmarks.SideBySide.Field;
import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.LockPlan;
import io.murmuration.benchmarks.store.LockRounds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how often a contended lock changes hands, beside other systems in the same run. */
@Command(
        name = "locks",
        description = "Three durable servers and a client, each a process, beside others in turn: how often one lock "
                + "changes hands under few waiters and under many.",
        mixinStandardHelpOptions = true)
final class LocksCommand implements Callable<Integer> {

    private static final int MAX_WAITERS = 4096;

    /** The second compiler of a JVM waits for up to 20,000 calls, and a hand-over makes one. */
    private static final int WARM_UP_SECONDS = 60;

    @Mixin
    private SideBySide sideBySide = new SideBySide(5, 4, WARM_UP_SECONDS);

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours: zookeeper, by Curator's recipe, or none "
                    + "(default: ${DEFAULT-VALUE}).")
    private List<String> peers = Contenders.LOCK_PEERS;

    @Option(names = "--waiters", split = ",", description = "Waiters at once, 1 to 4096 (default: ${DEFAULT-VALUE}).")
    private List<Integer> waiters = List.of(10, 1000);

    @Override
    public Integer call() throws IOException, InterruptedException {
        LockPlan plan = plan();
        Home home = Home.told();
        Field field = sideBySide.field(home, peers);
        if (field.contenders().isEmpty()) {
            return SideBySide.MISSED;
        }
        LockRounds run = new LockRounds(plan, home, sideBySide::say);
        LockResults results = new LockResults(plan, Contenders.OURS, field.names(), run.run(field.contenders()));
        if (sideBySide.plot().isPresent()) {
            LockPlot.write(results, sideBySide.plot().get());
        }
        return sideBySide.finish(field, comparison(results, run.failures()));
    }

    private LockPlan plan() {
        sideBySide.check(peers, Contenders.LOCK_PEERS);
        sideBySide.require(
                !waiters.isEmpty() && waiters.stream().allMatch(n -> n >= 1 && n <= MAX_WAITERS),
                "--waiters must be from 1 to " + MAX_WAITERS + ": " + waiters);
        return new LockPlan(sideBySide.rounds(), sideBySide.window(), sideBySide.warmUp(), waiters);
    }

    static Comparison comparison(LockResults results, List<String> failures) {
        return new Comparison(
                "locks",
                "one lock, given back as soon as it is had",
                "locks",
                Contender::locks,
                results.rows(),
                results.figures(),
                Map.of(),
                failures);
    }
}
