package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Contended;
import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.LocksMeasured.Cell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Measures how often a lock changes hands, for each number of waiters and each contender, once a
 * round.
 */
public final class LockRounds {

    private final LockPlan plan;
    private final Rota rota;
    private final Consumer<String> progress;

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public LockRounds(LockPlan plan, Home home, Consumer<String> progress) {
        this.plan = plan;
        this.rota = new Rota("locks", plan.rounds(), home, progress);
        this.progress = progress;
    }

    /** Runs all rounds. A contender that fails is left out of that round; see {@link #failures}. */
    public List<LocksMeasured> run(List<Contender> contenders) throws IOException, InterruptedException {
        return rota.run(contenders, this::measure);
    }

    /** What could not be measured, and why. */
    public List<String> failures() {
        return rota.failures();
    }

    private LocksMeasured measure(Rota.Turn turn) throws IOException, InterruptedException {
        progress.accept(turn.who() + "starting");
        try (Cluster cluster = Cluster.underContention(turn.contender(), turn.site(), turn.children())) {
            progress.accept(turn.who() + "warm-up, " + plan.warmUp().toSeconds() + " s");
            List<Cell> cells = new ArrayList<>();
            for (int waiters : plan.waiters()) {
                Contended contended = cluster.client()
                        .contend(waiters, cells.isEmpty() ? plan.warmUp() : plan.settle(), plan.window());
                cells.add(new Cell(waiters, contended));
                tell(turn.who(), waiters, contended.window());
            }
            return new LocksMeasured(turn.contender().name(), turn.round(), List.copyOf(cells));
        }
    }

    private void tell(String who, int waiters, Window window) {
        progress.accept(String.format(
                Locale.ROOT,
                "%s%,d waiters: %,.0f hand-overs/s, p50 %.2f ms, p99 %.2f ms, %d failed",
                who,
                waiters,
                window.perSecond(),
                window.p50Nanos() / 1e6,
                window.p99Nanos() / 1e6,
                window.failed()));
    }
}
