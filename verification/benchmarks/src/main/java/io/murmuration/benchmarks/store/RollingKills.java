package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Kills the leader of three nodes in plain JVMs soon after another voter has started, as a rolling
 * update does. The node that was killed is the next one to start.
 */
public final class RollingKills {

    /** About as long as the client writes before it kills. */
    private static final Duration WRITES_BEFORE = Duration.ofMillis(700);

    private final int kills;
    private final Duration after;
    private final Home home;
    private final Consumer<String> progress;

    /**
     * @param after time from the start of a voter's process to the kill; longer if the voter does
     *     not follow by then
     */
    public RollingKills(int kills, Duration after, Home home, Consumer<String> progress) {
        this.kills = kills;
        this.after = after;
        this.home = home;
        this.progress = progress;
    }

    /** Returns the milliseconds from each kill to the end of the next write that succeeded. */
    public List<Double> run() throws IOException, InterruptedException {
        Rota rota = new Rota("rolling", 1, home, progress);
        List<List<Double>> rounds = rota.run(List.of(new Murmuration(home).inPlainJvm()), this::measure);
        if (rounds.isEmpty()) {
            throw new IOException(String.join("; ", rota.failures()));
        }
        return rounds.get(0);
    }

    private List<Double> measure(Rota.Turn turn) throws IOException, InterruptedException {
        List<Double> all = new ArrayList<>();
        try (Cluster cluster = Cluster.underLoad(turn.contender(), turn.site(), turn.children())) {
            kill(cluster);
            while (all.size() < kills) {
                long due = System.nanoTime() + after.minus(WRITES_BEFORE).toNanos();
                cluster.heal();
                TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
                double millis = kill(cluster);
                all.add(millis);
                progress.accept(turn.who() + "leader killed, next write after " + Math.round(millis) + " ms");
            }
        }
        return all;
    }

    private static double kill(Cluster cluster) throws IOException, InterruptedException {
        return cluster.killLeader().orElseThrow(() -> new IOException("no write succeeded after a leader was killed"));
    }
}
