package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.Measured.Cell;
import io.murmuration.benchmarks.store.Plan.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Consumer;

/** Measures writes, reads, memory and failover of every contender once a round. */
public final class Rounds {

    private static final Duration SETTLE = Duration.ofSeconds(1);
    private static final int SETTLE_IN_FLIGHT = 16;
    private static final Duration WARM_UP_PIECE = Duration.ofSeconds(1);

    private final Plan plan;
    private final Rota rota;
    private final Consumer<String> progress;

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public Rounds(Plan plan, Home home, Consumer<String> progress) {
        this("store", plan, home, progress);
    }

    Rounds(String benchmark, Plan plan, Home home, Consumer<String> progress) {
        this.plan = plan;
        this.rota = new Rota(benchmark, plan.rounds(), home, progress);
        this.progress = progress;
    }

    /** Runs all rounds. A contender that fails is left out of that round; see {@link #failures}. */
    public List<Measured> run(List<Contender> contenders) throws IOException, InterruptedException {
        return run(contenders, (turn, cluster) -> {});
    }

    /** Further measurements of a warm cluster, after those of the plan. */
    @FunctionalInterface
    interface Further {
        void measure(Rota.Turn turn, Cluster cluster) throws IOException, InterruptedException;
    }

    List<Measured> run(List<Contender> contenders, Further further) throws IOException, InterruptedException {
        List<Measured> all = rota.run(contenders, turn -> measure(turn, further));
        for (Measured measured : all) {
            if (measured.noFailover() > 0) {
                rota.failed(measured.contender(), measured.round(), "no write went through after a leader was killed");
            }
        }
        return all;
    }

    /** What could not be measured, and why. */
    public List<String> failures() {
        return rota.failures();
    }

    private Measured measure(Rota.Turn turn, Further further) throws IOException, InterruptedException {
        progress.accept(turn.who() + "starting");
        try (Cluster cluster = Cluster.underLoad(turn.contender(), turn.site(), turn.children())) {
            progress.accept(turn.who() + "warm-up, " + plan.warmUp().toSeconds() + " s");
            warmUp(cluster);
            Measured measured = new Visit(cluster, turn.contender().name(), turn.round(), turn.who()).measure();
            further.measure(turn, cluster);
            return measured;
        }
    }

    /**
     * Writes and reads alternate at the highest concurrency first, so that both are compiled then.
     */
    private void warmUp(Cluster cluster) throws IOException, InterruptedException {
        Duration left = plan.warmUp();
        for (boolean writes = true; !left.isZero(); writes = !writes) {
            Duration piece = left.compareTo(WARM_UP_PIECE) < 0 ? left : WARM_UP_PIECE;
            cluster.client().window(writes, plan.most(), piece);
            left = left.minus(piece);
        }
    }

    /** The measurements of a warm cluster. */
    private final class Visit {

        private final Cluster cluster;
        private final String name;
        private final int round;
        private final String who;
        private final List<Cell> cells = new ArrayList<>();
        private final List<Double> failovers = new ArrayList<>();

        Visit(Cluster cluster, String name, int round, String who) {
            this.cluster = cluster;
            this.name = name;
            this.round = round;
            this.who = who;
        }

        Measured measure() throws IOException, InterruptedException {
            OptionalDouble peak = OptionalDouble.empty();
            OptionalDouble now = OptionalDouble.empty();
            for (int inFlight : plan.inFlight()) {
                if (plan.hasWindows(inFlight)) {
                    windows(inFlight);
                }
                if (inFlight == plan.most() && plan.has(Part.MEMORY)) {
                    peak = cluster.memoryMib(ResidentMemory::peakKib);
                    now = cluster.memoryMib(ResidentMemory::nowKib);
                }
            }
            int none = plan.has(Part.FAILOVER) ? kill() : 0;
            return new Measured(name, round, List.copyOf(cells), peak, now, List.copyOf(failovers), none);
        }

        private void windows(int inFlight) throws IOException, InterruptedException {
            for (boolean writes : new boolean[] {true, false}) {
                if (plan.has(writes ? Part.WRITES : Part.READS) || (plan.has(Part.MEMORY) && inFlight == plan.most())) {
                    Window window = cluster.client().window(writes, inFlight, plan.window());
                    progress.accept(String.format(
                            Locale.ROOT,
                            "%s%s, %d in flight: %,.0f/s, p50 %.2f ms, p99 %.2f ms, %d failed",
                            who,
                            writes ? "writes" : "reads",
                            inFlight,
                            window.perSecond(),
                            window.p50Nanos() / 1e6,
                            window.p99Nanos() / 1e6,
                            window.failed()));
                    if (plan.has(writes ? Part.WRITES : Part.READS)) {
                        cells.add(new Cell(writes, inFlight, window));
                    }
                }
            }
        }

        /** Returns after how many kills no write succeeded. */
        private int kill() throws IOException, InterruptedException {
            int none = 0;
            int kills = round == plan.rounds() ? plan.kills() : 1;
            for (int i = 0; i < kills; i++) {
                if (i > 0) {
                    cluster.heal();
                }
                cluster.client().window(true, SETTLE_IN_FLIGHT, SETTLE);
                OptionalDouble millis = cluster.killLeader();
                millis.ifPresent(failovers::add);
                none += millis.isPresent() ? 0 : 1;
                progress.accept(who + "leader killed, next write after "
                        + (millis.isPresent() ? Math.round(millis.getAsDouble()) + " ms" : "more than was waited for"));
            }
            return none;
        }
    }
}
