package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.store.HostProcess.Running;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Moves a singleton worker: kills its node, or lets it leave, and measures how long it takes until
 * the worker runs on another one. One clock measures it: that of this process, which kills the
 * nodes and reads their output.
 */
public final class SingletonRounds {

    private static final String CLUSTER = "bench";
    private static final int GOSSIP = 1;
    private static final int PORTS = 2;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration SETTLE = Duration.ofSeconds(2);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int rounds;
    private final Duration ttl;
    private final Home home;
    private final Consumer<String> progress;
    private final FreePorts ports = new FreePorts();

    /** What happens to the worker's node. */
    public enum Move {
        /** It is killed while another node leads the group. */
        KILL,
        /** It is killed while it leads the group. */
        KILL_LEADER,
        /** It leaves the cluster. */
        LEAVE
    }

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public SingletonRounds(int rounds, Duration ttl, Home home, Consumer<String> progress) {
        this.rounds = rounds;
        this.ttl = ttl;
        this.home = home;
        this.progress = progress;
    }

    /**
     * Runs all rounds, each with new nodes, and returns the milliseconds of each move.
     *
     * @throws IOException if a node does not respond as expected
     */
    public Map<Move, List<Double>> run() throws IOException, InterruptedException {
        Map<Move, List<Double>> millis = new EnumMap<>(Move.class);
        for (int round = 1; round <= rounds; round++) {
            String who = "singleton: round " + round + " of " + rounds + ": ";
            progress.accept(who + "starting");
            Path folder = Rota.fresh(home.work("singleton").resolve("round-" + round));
            try (Children children = new Children();
                    Trio trio = new Trio(new Site(folder, ports.take(Site.SERVERS * PORTS)), children)) {
                for (Move move : Move.values()) {
                    double one = trio.move(move);
                    millis.computeIfAbsent(move, any -> new ArrayList<>()).add(one);
                    progress.accept(
                            String.format(Locale.ROOT, "%s%s: runs elsewhere after %.0f ms", who, words(move), one));
                }
            }
            Rota.remove(folder);
        }
        return millis;
    }

    /** Returns what happened to its node, for display. */
    public static String words(Move move) {
        return switch (move) {
            case KILL -> "kill -9, another leads the group";
            case KILL_LEADER -> "kill -9, its node leads the group";
            case LEAVE -> "graceful leave";
        };
    }

    /** Three nodes. Not thread-safe. */
    private final class Trio implements AutoCloseable {

        private final Site site;
        private final Children children;
        private final BlockingQueue<Running> runs = new LinkedBlockingQueue<>();
        private final List<HostProcess> hosts = new ArrayList<>();
        private Running last;

        Trio(Site site, Children children) throws IOException, InterruptedException {
            this.site = site;
            this.children = children;
            for (int i = 0; i < Site.SERVERS; i++) {
                hosts.add(start(i));
            }
            for (HostProcess host : hosts) {
                host.awaitReady();
            }
            last = nextRun();
        }

        private HostProcess start(int number) throws IOException {
            List<String> options = new ArrayList<>(List.of(
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx256m",
                    "-Dakka.loglevel=WARNING",
                    "-Dmurmuration.membership.name=n" + (number + 1),
                    "-Dmurmuration.membership.cluster-name=" + CLUSTER,
                    "-Dmurmuration.membership.bind.port=" + site.port(number, GOSSIP),
                    "-Dmurmuration.consensus.expect=" + Site.SERVERS,
                    "-Dmurmuration.consensus.bind.port=" + site.port(number, 0),
                    "-Dmurmuration.consensus.client.candidate-ttl=" + ttl.toMillis() + "ms",
                    "-Dmurmuration.consensus.data-dir=" + site.folder(number).resolve("data")));
            for (int i = 0; i < Site.SERVERS; i++) {
                options.add("-Dmurmuration.membership.seeds." + i + "=" + Site.HOST + ":" + site.port(i, GOSSIP));
            }
            List<String> command = home.ownJvm(options, "io.murmuration.benchmarks.coordination.SingletonHost");
            command.add(site.address(number));
            return new HostProcess(number, children.start(command, site.folder(number), true), runs);
        }

        private Running nextRun() throws IOException, InterruptedException {
            Running next = runs.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            if (next == null) {
                throw new IOException("the worker does not run anywhere, " + PATIENCE.toSeconds() + " s later: see "
                        + Children.LOG + " in the folders of " + site.folder());
            }
            return next;
        }

        /**
         * Returns the milliseconds until the worker runs on another node. Afterwards all three
         * nodes run.
         */
        double move(Move move) throws IOException, InterruptedException {
            HostProcess host = hosts.get(last.host());
            HostProcess leader = move == Move.KILL_LEADER ? host : hosts.get((last.host() + 1) % Site.SERVERS);
            letLead(leader);
            LockSupport.parkNanos(SETTLE.toNanos());
            if (!runs.isEmpty()) {
                throw new IOException("the worker has moved by itself: " + runs);
            }
            long start = System.nanoTime();
            if (move == Move.LEAVE) {
                host.leave();
            } else {
                children.kill(host.process());
            }
            Running next = nextRun();
            if (next.host() == last.host() || next.token() <= last.token()) {
                throw new IOException("the worker runs as " + next + " after it ran as " + last);
            }
            host.process().onExit().join();
            hosts.set(last.host(), start(last.host()));
            hosts.get(last.host()).awaitReady();
            last = next;
            return (next.nanos() - start) / 1e6;
        }

        private void letLead(HostProcess host) throws IOException, InterruptedException {
            long begun = System.nanoTime();
            while (!host.leads()) {
                if (System.nanoTime() - begun > PATIENCE.toNanos()) {
                    throw new IOException("the group's leadership does not go where it should");
                }
                host.lead();
                LockSupport.parkNanos(POLL_NANOS);
            }
        }

        @Override
        public void close() {
            hosts.forEach(host -> children.kill(host.process()));
        }
    }
}
