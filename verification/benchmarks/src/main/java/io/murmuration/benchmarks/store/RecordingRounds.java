package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Window;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Compares the processor time for a write of nodes that record what their protocols take in with
 * that of nodes that do not. Both clusters run at the same time and take turns with the load, so
 * that a disturbance of the machine affects both.
 */
public final class RecordingRounds {

    private static final int IN_FLIGHT = 64;
    private static final Duration WARM_UP_PIECE = Duration.ofSeconds(1);

    private final int rounds;
    private final Duration window;
    private final Duration warmUp;
    private final Home home;
    private final Consumer<String> progress;
    private final FreePorts ports = new FreePorts();

    /** The microseconds of processor time that all three nodes use for a write. */
    public record Pair(double recorded, double unrecorded) {}

    /**
     * Prepares a run. {@code progress} receives lines about what is being done.
     *
     * @param window how long each cluster is measured in a round, in four parts
     * @param warmUp how long each cluster is under load before that
     */
    public RecordingRounds(int rounds, Duration window, Duration warmUp, Home home, Consumer<String> progress) {
        this.rounds = rounds;
        this.window = window;
        this.warmUp = warmUp;
        this.home = home;
        this.progress = progress;
    }

    /** Runs all rounds, each with new processes and empty folders. */
    public List<Pair> run() throws IOException, InterruptedException {
        List<Pair> pairs = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            String who = "recording: round " + round + " of " + rounds + ": ";
            progress.accept(who + "starting");
            Pair pair = round(round);
            pairs.add(pair);
            progress.accept(String.format(
                    Locale.ROOT,
                    "%s%.1f us a write with records, %.1f without, ratio %.3f",
                    who,
                    pair.recorded(),
                    pair.unrecorded(),
                    pair.recorded() / pair.unrecorded()));
        }
        return pairs;
    }

    private Pair round(int round) throws IOException, InterruptedException {
        Path folder = Rota.fresh(home.work("recording").resolve("round-" + round));
        Murmuration nodes = new Murmuration(home);
        try (Children children = new Children();
                Cluster recorded = begin(nodes, folder.resolve("recorded"), children);
                Cluster unrecorded = begin(nodes.withoutRecords(), folder.resolve("unrecorded"), children)) {
            for (Duration done = Duration.ZERO; done.compareTo(warmUp) < 0; done = done.plus(WARM_UP_PIECE)) {
                recorded.client().window(true, IN_FLIGHT, WARM_UP_PIECE);
                unrecorded.client().window(true, IN_FLIGHT, WARM_UP_PIECE);
            }
            Load with = new Load(recorded);
            Load without = new Load(unrecorded);
            Duration part = window.dividedBy(4);
            // The order of the turns changes, so that a steady change of the machine cancels out.
            for (Load each : round % 2 == 0
                    ? List.of(with, without, without, with, with, without, without, with)
                    : List.of(without, with, with, without, without, with, with, without)) {
                each.run(part);
            }
            return new Pair(with.microsPerWrite(), without.microsPerWrite());
        } finally {
            Rota.remove(folder);
        }
    }

    private Cluster begin(Contender nodes, Path folder, Children children) throws IOException, InterruptedException {
        Site site = new Site(folder, ports.take(Site.SERVERS * nodes.portsPerServer()));
        return Cluster.underLoad(nodes, site, children);
    }

    /** What a cluster has done and used. */
    private static final class Load {

        private final Cluster cluster;
        private Duration used = Duration.ZERO;
        private long writes;

        Load(Cluster cluster) {
            this.cluster = cluster;
        }

        void run(Duration part) throws IOException, InterruptedException {
            Duration before = cluster.processorTime();
            Window done = cluster.client().window(true, IN_FLIGHT, part);
            used = used.plus(cluster.processorTime().minus(before));
            writes += done.completed();
            if (done.failed() > 0) {
                throw new IOException(done.failed() + " writes failed");
            }
        }

        double microsPerWrite() throws IOException {
            if (writes == 0 || used.isZero()) {
                throw new IOException("no write was completed, or the system does not report processor time");
            }
            return used.toNanos() / 1e3 / writes;
        }
    }
}
