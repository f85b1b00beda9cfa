package io.murmuration.lab.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs a cluster of processes with clients, injects faults, and checks the clients' histories:
 *
 * <pre>{@code
 * FaultReport report = FaultRun.run(FaultSettings.of(Duration.ofMinutes(3), 1), moment -> ...);
 * }</pre>
 */
public final class FaultRun {

    private static final long ROLLING_MILLIS = 10_000;

    /** Bounds the memory for the history of a long run. */
    private static final long MOST_OPERATIONS = 300_000;

    private static final long MAX_PER_SECOND = 400;

    private final FaultSettings settings;
    private final FaultTimeline timeline;
    private final Links links = new Links();
    private final Program program = Program.ofThisProcess("this");
    private final WorkingCluster cluster;
    private final FaultInjector faultInjector;
    private final Path folder;

    private FaultRun(FaultSettings settings, Consumer<FaultTimeline.Moment> audience) throws IOException {
        this.settings = settings;
        timeline = new FaultTimeline(audience);
        SplittableRandom random = new SplittableRandom(settings.seed());
        SplittableRandom randomOfFaults = random.split();
        folder = Files.createTempDirectory("murmuration-faults");
        // Ports must differ between runs, also of the same seed.
        Voters voters = new Voters(settings.nodes(), folder, links, new SplittableRandom(System.nanoTime()));
        long perSecond =
                Math.min(MAX_PER_SECOND, MOST_OPERATIONS / settings.duration().toSeconds());
        int think = (int) (1_000L * WorkingCluster.WORKERS / perSecond);
        WorkingCluster.Work work = settings.rolling()
                ? new WorkingCluster.Work(folder, think, 10, List.of())
                : new WorkingCluster.Work(folder, think, 5, List.of(program, program));
        cluster = new WorkingCluster(work, voters, links, timeline, random);
        faultInjector = new FaultInjector(voters, links, cluster.clusterStatus(), timeline, randomOfFaults);
    }

    /**
     * Makes one run. It takes some minutes longer than the duration of the faults.
     *
     * @param audience is called with each event
     * @throws IOException if a process cannot be started, or a file or port cannot be used
     */
    public static FaultReport run(FaultSettings settings, Consumer<FaultTimeline.Moment> audience)
            throws IOException, InterruptedException {
        return run(settings, audience, data -> {});
    }

    /**
     * Makes one run.
     *
     * @param afterwards is called with the folder of all files, when all processes have ended
     */
    static FaultReport run(FaultSettings settings, Consumer<FaultTimeline.Moment> audience, Consumer<Path> afterwards)
            throws IOException, InterruptedException {
        FaultRun run = new FaultRun(settings, audience);
        try (run.cluster) {
            run.play();
        }
        afterwards.accept(run.folder);
        return run.report();
    }

    private void play() throws IOException, InterruptedException {
        if (!cluster.begin(program)) {
            return;
        }
        long until = timeline.nowMillis() + settings.duration().toMillis();
        if (settings.rolling()) {
            faultInjector.roll(until, ROLLING_MILLIS);
        } else {
            cluster.lockClients().trouble(settings.kinds());
            faultInjector.commit(List.copyOf(settings.kinds()), until);
            cluster.lockClients().calm();
        }
        faultInjector.breaches().forEach(cluster.historyChecker()::add);
        links.heal();
        timeline.tell("run", "no more faults");
        cluster.end();
        if (settings.rolling()) {
            cluster.historyChecker().errorsWhenRolling(cluster.recorder(), faultInjector.committed(), timeline);
        }
    }

    private FaultReport report() throws IOException {
        Map<String, Integer> faults = new TreeMap<>(faultInjector.counts());
        faults.putAll(cluster.lockClients().counts());
        return new FaultReport(
                settings,
                cluster.operations(),
                faults,
                HistoryChecker.outages(cluster.gaps(), faultInjector.committed(), timeline),
                cluster.recorder().reasons(),
                cluster.historyChecker().violations(),
                timeline.moments(),
                timeline.nowMillis(),
                cluster.keptFolder());
    }
}
