package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Window;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Measures servers of etcd's API as {@link Rounds} does, and then with watchers of one prefix. */
public final class EtcdRounds {

    /** One change at a time shows the delay, several show the rate. */
    public static final List<Integer> WATCHED_IN_FLIGHT = List.of(16, 1);

    private final Plan plan;
    private final int watchers;
    private final Rounds rounds;
    private final Consumer<String> progress;
    private final List<Watched> watched = new ArrayList<>();

    /** A window of writes, each of which ends when all watchers have received it. */
    public record Watched(String contender, int round, int inFlight, Window window) {}

    /** @param watchers their number; 0 leaves that part out */
    public EtcdRounds(Plan plan, int watchers, Home home, Consumer<String> progress) {
        this.plan = plan;
        this.watchers = watchers;
        this.rounds = new Rounds("etcd", plan, home, progress);
        this.progress = progress;
    }

    /** Runs all rounds. A contender that fails is left out of that round; see {@link #failures}. */
    public List<Measured> run(List<Contender> contenders) throws IOException, InterruptedException {
        return rounds.run(contenders, this::watch);
    }

    /** Returns the windows with watchers. */
    public List<Watched> watched() {
        return List.copyOf(watched);
    }

    /** What could not be measured, and why. */
    public List<String> failures() {
        return rounds.failures();
    }

    private void watch(Rota.Turn turn, Cluster cluster) throws IOException, InterruptedException {
        String name = turn.contender().name();
        if (watchers == 0 || name.equals(Contenders.CEILING)) {
            return;
        }
        cluster.client().watch(watchers);
        Duration warmUp = plan.warmUp().dividedBy(4);
        cluster.client().window(true, WATCHED_IN_FLIGHT.get(0), warmUp);
        for (int inFlight : WATCHED_IN_FLIGHT) {
            Window window = cluster.client().window(true, inFlight, plan.window());
            watched.add(new Watched(name, turn.round(), inFlight, window));
            progress.accept(String.format(
                    Locale.ROOT,
                    "%s%,d watchers, %d in flight: %,.0f changes/s, p50 %.2f ms, %d failed",
                    turn.who(),
                    watchers,
                    inFlight,
                    window.perSecond(),
                    window.p50Nanos() / 1e6,
                    window.failed()));
        }
    }
}
