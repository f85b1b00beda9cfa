package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Measures the contenders, one size after the other. Most of a measurement is waiting, so the
 * clusters of one size run at the same time, each in its own network namespace, unless they are too
 * heavy for that. JVMs start only while nothing is measured.
 */
public final class MembershipRounds {

    /**
     * More nodes of Akka in one JVM need more than a processor while they are idle. Those of
     * scalecube need more than two after a join, and then suspect one another without end.
     */
    private static final int MAX_HEAVY_NODES = 30;

    private static final boolean IS_SMALL_MACHINE = Runtime.getRuntime().availableProcessors() <= 2;

    /** More nodes of scalecube or Akka need the processors for themselves. */
    private static final int MAX_SHARING_NODES = 10;

    /** Processes wait for so many rounds at most. */
    private static final int PREPARED_ROUNDS = 3;

    /**
     * serf exchanges its whole state once in this time, which it adds for each doubling beyond 32
     * nodes.
     */
    private static final Duration EXCHANGE = Duration.ofSeconds(30);

    private static final int EXCHANGE_NODES = 32;
    private static final long SETTLE_SECONDS = 5;
    private static final String WORK = "membership";

    private final Plan plan;
    private final Home home;
    private final Consumer<String> progress;
    private final Lock turn = new ReentrantLock(true);
    private final Set<MeasuredCluster> failed = ConcurrentHashMap.newKeySet();

    /**
     * What to measure.
     *
     * @param processes whether each base node is a process; else those of a JVM library share one
     * @param idle how long traffic is counted; zero for the time in which each node of serf
     *     exchanges its state once
     */
    public record Plan(List<Contender> contenders, List<Integer> sizes, int rounds, boolean processes, Duration idle) {}

    /**
     * The figures of one cluster.
     *
     * @param complete false if its run has failed, and some are missing
     */
    public record Result(Contender contender, int nodes, Map<Measure, List<Double>> measured, boolean complete) {}

    @FunctionalInterface
    private interface Step {
        void take(MeasuredCluster cluster) throws IOException, InterruptedException;
    }

    /** @param progress receives lines about what is being done, from any thread */
    public MembershipRounds(Plan plan, Home home, Consumer<String> progress) {
        this.plan = plan;
        this.home = home;
        this.progress = line -> progress.accept("membership: " + line);
    }

    /** Runs all rounds. A cluster that fails is reported, and the others go on. */
    public List<Result> run() throws IOException, InterruptedException {
        Path folder = home.freshWork(WORK);
        List<Contender> present = present();
        boolean together;
        try (Network trial = new Network(folder)) {
            together = trial.isPrivate() && !plan.processes();
            if (!trial.isPrivate()) {
                progress.accept("no network namespaces (unshare, nsenter, ip): the clusters run one after the other, "
                        + "and their idle traffic includes all else that uses loopback");
            }
        }
        List<Result> results = new ArrayList<>();
        for (int nodes : plan.sizes()) {
            List<Contender> contenders = present.stream()
                    .filter(contender -> nodes <= MAX_HEAVY_NODES
                            || !(contender == Contender.AKKA || (contender == Contender.SCALECUBE && IS_SMALL_MACHINE)))
                    .toList();
            List<Contender> sharing = contenders.stream()
                    .filter(contender -> together && (nodes <= MAX_SHARING_NODES || !contender.isHeavy()))
                    .toList();
            if (!sharing.isEmpty()) {
                results.addAll(run(sharing, nodes, folder));
            }
            for (Contender contender : contenders) {
                if (!sharing.contains(contender)) {
                    results.addAll(run(List.of(contender), nodes, folder));
                }
            }
        }
        if (failed.isEmpty()) {
            home.freshWork(WORK);
        } else {
            progress.accept("the logs are in " + folder);
        }
        return results;
    }

    private List<Contender> present() throws InterruptedException {
        List<Contender> present = new ArrayList<>();
        for (Contender contender : plan.contenders()) {
            if (contender == Contender.SERF && !SerfHost.isInstalled()) {
                progress.accept("serf is skipped: it is not on the PATH (apt-get install serf)");
            } else {
                present.add(contender);
            }
        }
        return present;
    }

    private List<Result> run(List<Contender> contenders, int nodes, Path folder) throws InterruptedException {
        List<MeasuredCluster> clusters = new ArrayList<>();
        try {
            for (Contender contender : contenders) {
                progress.accept(nodes + " nodes: " + contender.label() + " starts");
                Path own = folder.resolve(contender.name().toLowerCase(Locale.ROOT) + "-" + nodes);
                clusters.add(new MeasuredCluster(contender, nodes, home, own, turn));
                take(clusters.get(clusters.size() - 1), cluster -> cluster.form(plan.processes()));
            }
            measure(clusters, nodes);
        } finally {
            clusters.forEach(MeasuredCluster::close);
        }
        return clusters.stream()
                .map(each -> new Result(each.contender(), nodes, each.measured(), !failed.contains(each)))
                .toList();
    }

    private void measure(List<MeasuredCluster> clusters, int nodes) throws InterruptedException {
        // serf's exchanges begin after a random part of this time.
        long steady = System.nanoTime() + EXCHANGE.toNanos();

        for (int done = 0; done < plan.rounds(); done += PREPARED_ROUNDS) {
            int rounds = Math.min(PREPARED_ROUNDS, plan.rounds() - done);
            progress.accept(nodes + " nodes: further processes start");
            clusters.forEach(each -> take(each, cluster -> cluster.prepare(rounds)));
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            if (done == 0) {
                TimeUnit.NANOSECONDS.sleep(steady - System.nanoTime());
                Duration idle = plan.idle().isZero() ? exchange(nodes) : plan.idle();
                progress.accept(nodes + " nodes: idle for " + idle.toSeconds() + " s");
                takeTogether(clusters, cluster -> cluster.idle(idle));
            }
            int before = done;
            takeTogether(clusters, cluster -> {
                for (int round = before + 1; round <= before + rounds; round++) {
                    progress.accept(nodes + " nodes: " + cluster.contender().label() + ", round " + round);
                    cluster.round();
                }
            });
        }
    }

    /** Returns the time in which each node of serf exchanges its whole state once. */
    static Duration exchange(int nodes) {
        int factor = 1;
        for (int size = EXCHANGE_NODES; size < nodes; size *= 2) {
            factor++;
        }
        return EXCHANGE.multipliedBy(factor);
    }

    private void takeTogether(List<MeasuredCluster> clusters, Step step) throws InterruptedException {
        List<Thread> threads = clusters.stream()
                .map(cluster -> new Thread(
                        () -> take(cluster, step), cluster.contender().label()))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void take(MeasuredCluster cluster, Step step) {
        if (failed.contains(cluster)) {
            return;
        }
        try {
            step.take(cluster);
        } catch (IOException | InterruptedException | RuntimeException e) {
            failed.add(cluster);
            cluster.close(); // it may be busy, and disturb the others
            progress.accept(cluster.contender().label() + " has failed: " + e);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
