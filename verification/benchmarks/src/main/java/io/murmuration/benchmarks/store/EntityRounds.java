package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.entities.EntityHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures entities and a singleton on three processes, of this project and of Akka Cluster in
 * turn. The node that asks does not run the singleton. The node that is killed does neither, so
 * that Akka keeps its coordinator of shards.
 */
public final class EntityRounds {

    /** What can be measured alone. */
    public enum Part {
        HEAP,
        ASKS,
        KILL,
        STOP,
        SAVES
    }

    /** What is measured. */
    public enum Quantity {
        ENTITIES_1("entities, 1 in flight", "asks a second"),
        ENTITIES_256("entities, 256 in flight", "asks a second"),
        SINGLETON_1("singleton, 1 in flight", "asks a second"),
        SINGLETON_256("singleton, 256 in flight", "asks a second"),
        SAVES_1("durable entities, 1 in flight", "saves a second"),
        SAVES_256("durable entities, 256 in flight", "saves a second"),
        HEAP("idle entity", "bytes of heap"),
        KILL("kill -9", "ms until all ids answer"),
        ENTITIES_LOST("entities, orderly stop", "messages lost"),
        SINGLETON_LOST("singleton, orderly stop", "messages lost");

        private final String subject;
        private final String unit;

        Quantity(String subject, String unit) {
            this.subject = subject;
            this.unit = unit;
        }

        public String subject() {
            return subject;
        }

        public String unit() {
            return unit;
        }
    }

    /**
     * What to do, the same for both.
     *
     * @param ids of the idle entities, which also must answer after a kill
     * @param warmUp under the loads in turn, in which the JVMs compile
     * @param windows of each load in each round
     * @param database the JDBC URL of the PostgreSQL for Akka's journal
     */
    public record Schedule(Set<Part> parts, int ids, Duration warmUp, int windows, Duration window, String database) {}

    /** The values of each quantity, in the order of their measuring. */
    public record Results(Map<Quantity, List<Double>> ours, Map<Quantity, List<Double>> akka) {}

    private static final Map<Quantity, String> LOADS = new EnumMap<>(Map.of(
            Quantity.ENTITIES_1, "entities 1",
            Quantity.ENTITIES_256, "entities 256",
            Quantity.SINGLETON_1, "singleton 1",
            Quantity.SINGLETON_256, "singleton 256"));

    private static final Map<Quantity, String> SAVES =
            new EnumMap<>(Map.of(Quantity.SAVES_1, "entities 1", Quantity.SAVES_256, "entities 256"));

    /** Without dead objects left in place, a full collection tells the heap that is in use. */
    private static final List<String> JVM =
            List.of("-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-Xms512m", "-Xmx512m");

    private static final String AKKA = "akka";
    private static final int ARTERY = 0;
    private static final int GOSSIP = 1;
    private static final int RAFT = 2;
    private static final int PORTS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final long WARM_UP_MILLIS = 500;
    private static final long SWEEP_TIMEOUT_MILLIS = 10_000;

    /** After a kill, an ask that has no answer is repeated after this time. */
    private static final long RETRY_MILLIS = 500;

    /** Akka's scheduler keeps the timer of an answered ask for one turn of its wheel. */
    private static final long WHEEL_MILLIS = 5_500;

    private static final long LOAD_BEFORE_STOP_MILLIS = 3_000;

    private final Schedule schedule;
    private final Home home;
    private final Consumer<String> progress;
    private final FreePorts ports = new FreePorts();
    private final Results results = new Results(new EnumMap<>(Quantity.class), new EnumMap<>(Quantity.class));

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public EntityRounds(Schedule schedule, Home home, Consumer<String> progress) {
        this.schedule = schedule;
        this.home = home;
        this.progress = progress;
    }

    /**
     * Runs the rounds, each with new nodes. Their logs stay until the next run.
     *
     * @throws IOException if a node does not respond as expected
     */
    public Results run(int rounds, boolean withAkka) throws IOException, InterruptedException {
        Path folder = home.freshWork("entities");
        for (int round = 1; round <= rounds; round++) {
            if (!Set.of(Part.STOP, Part.SAVES).containsAll(schedule.parts())) {
                compare(folder.resolve("murmuration-" + round), false);
                if (withAkka) {
                    compare(folder.resolve(AKKA + "-" + round), true);
                }
            }
            if (schedule.parts().contains(Part.STOP)) {
                try (Children children = new Children()) {
                    new Trio(folder.resolve("stop-" + round), false, false, children).stop();
                }
            }
            if (schedule.parts().contains(Part.SAVES)) {
                save(folder.resolve("durable-" + round), false);
                if (withAkka) {
                    save(folder.resolve("persistence-" + round), true);
                }
            }
        }
        return results;
    }

    private void save(Path folder, boolean akka) throws IOException, InterruptedException {
        try (Children children = new Children()) {
            new Trio(folder, akka, true, children).asks(SAVES);
        }
    }

    private void compare(Path folder, boolean akka) throws IOException, InterruptedException {
        try (Children children = new Children()) {
            Trio trio = new Trio(folder, akka, false, children);
            if (schedule.parts().contains(Part.HEAP)) {
                trio.heap();
            }
            if (schedule.parts().contains(Part.ASKS)) {
                trio.asks(LOADS);
            }
            if (schedule.parts().contains(Part.KILL)) {
                trio.kill();
            }
        }
    }

    private List<String> ours(Site site, int number) throws IOException {
        List<String> options = options(site, number);
        options.addAll(List.of(
                "-Dmurmuration.membership.name=n" + (number + 1),
                "-Dmurmuration.membership.cluster-name=" + EntityHost.NAME,
                "-Dmurmuration.membership.bind.port=" + site.port(number, GOSSIP),
                "-Dmurmuration.consensus.expect=" + Site.SERVERS,
                "-Dmurmuration.consensus.bind.port=" + site.port(number, RAFT),
                "-Dmurmuration.consensus.data-dir=" + site.folder(number).resolve("data")));
        for (int i = 0; i < Site.SERVERS; i++) {
            options.add("-Dmurmuration.membership.seeds." + i + "=" + Site.HOST + ":" + site.port(i, GOSSIP));
        }
        return home.serviceJvm(options, "io.murmuration.benchmarks.coordination.MurmurationEntities");
    }

    private List<String> akka(Site site, int number) {
        List<String> options = options(site, number);
        options.add(
                "-Dakka.cluster.seed-nodes.0=akka://" + EntityHost.NAME + "@" + Site.HOST + ":" + site.port(0, ARTERY));
        return home.peerJvm(AKKA, options, "io.murmuration.benchmarks.peers.akka.AkkaEntities");
    }

    private static List<String> options(Site site, int number) {
        List<String> options = new ArrayList<>(JVM);
        options.add("-Dakka.loglevel=WARNING");
        options.add("-Dakka.logger-startup-timeout=60s");
        options.add("-Dakka.remote.artery.canonical.hostname=" + Site.HOST);
        options.add("-Dakka.remote.artery.canonical.port=" + site.port(number, ARTERY));
        return options;
    }

    /** Three nodes, in this order: that of the singleton, the one that asks, and the third. */
    private final class Trio {

        private final Site site;
        private final Children children;
        private final Map<Quantity, List<Double>> values;
        private final List<Host> hosts = new ArrayList<>();

        Trio(Path folder, boolean akka, boolean saves, Children children) throws IOException, InterruptedException {
            this.children = children;
            site = new Site(folder, ports.take(Site.SERVERS * PORTS));
            values = akka ? results.akka() : results.ours();
            say("starting");
            for (int i = 0; i < Site.SERVERS; i++) {
                List<String> command = akka ? akka(site, i) : ours(site, i);
                command.add(String.valueOf(i));
                if (saves) {
                    command.add(1, "-D" + EntityHost.SAVES + "=" + schedule.database());
                }
                Process process = children.start(command, site.folder(i), true);
                hosts.add(new Host(process, new ClientProcess(process)));
            }
            int singleton = 0;
            for (Host host : hosts) {
                singleton = host.ask("locate").get(0).intValue();
            }
            Collections.rotate(hosts, -singleton);
            asker().ask("settle");
        }

        private Host asker() {
            return hosts.get(1);
        }

        void heap() throws IOException, InterruptedException {
            Heap before = heapOfAll();
            asker().ask("sweep " + schedule.ids() + " " + SWEEP_TIMEOUT_MILLIS);
            TimeUnit.MILLISECONDS.sleep(WHEEL_MILLIS);
            Heap after = heapOfAll();
            double started = after.actors() - before.actors();
            if (started != schedule.ids()) {
                throw new IOException(started + " more entities run, not " + schedule.ids() + ": see " + site.folder());
            }
            note(Quantity.HEAP, (after.bytes() - before.bytes()) / started);
        }

        private Heap heapOfAll() throws IOException, InterruptedException {
            Heap sum = new Heap(0, 0);
            for (Host host : hosts) {
                List<Double> one = host.ask("heap");
                sum = new Heap(sum.bytes() + one.get(0), sum.actors() + one.get(1));
            }
            return sum;
        }

        void asks(Map<Quantity, String> loads) throws IOException, InterruptedException {
            say("warming up");
            for (long done = 0; done < schedule.warmUp().toMillis(); done += loads.size() * WARM_UP_MILLIS) {
                for (String load : loads.values()) {
                    asker().ask("window " + load + " " + WARM_UP_MILLIS);
                }
            }
            for (int i = 0; i < schedule.windows(); i++) {
                for (Map.Entry<Quantity, String> load : loads.entrySet()) {
                    String command = "window " + load.getValue() + " "
                            + schedule.window().toMillis();
                    note(load.getKey(), asker().ask(command).get(0));
                }
            }
        }

        void kill() throws IOException, InterruptedException {
            asker().ask("sweep " + schedule.ids() + " " + SWEEP_TIMEOUT_MILLIS);
            long begun = System.nanoTime();
            children.kill(hosts.get(2).process());
            asker().ask("sweep " + schedule.ids() + " " + RETRY_MILLIS);
            note(Quantity.KILL, (System.nanoTime() - begun) / 1e6);
        }

        /**
         * Stops the node of the singleton while both others ask. An ask that fails counts as lost.
         */
        void stop() throws IOException, InterruptedException {
            List<Host> staying = hosts.subList(1, hosts.size());
            for (Host host : staying) {
                host.ask("load");
            }
            TimeUnit.MILLISECONDS.sleep(LOAD_BEFORE_STOP_MILLIS);
            hosts.get(0).ask("stop");
            if (!hosts.get(0).process().waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("a node that was told to stop still runs: see " + site.folder());
            }
            double[] sums = new double[4];
            for (Host host : staying) {
                List<Double> counts = host.ask("unload");
                Arrays.setAll(sums, i -> sums[i] + counts.get(i));
            }
            say(String.format(Locale.ROOT, "entities answered %,.0f asks, the singleton %,.0f", sums[0], sums[2]));
            note(Quantity.ENTITIES_LOST, sums[1]);
            note(Quantity.SINGLETON_LOST, sums[3]);
        }

        private void note(Quantity quantity, double value) {
            values.computeIfAbsent(quantity, any -> new ArrayList<>()).add(value);
            say(String.format(Locale.ROOT, "%s: %,.0f %s", quantity.subject(), value, quantity.unit()));
        }

        private void say(String line) {
            progress.accept("entities: " + site.folder().getFileName() + ": " + line);
        }
    }

    private record Heap(double bytes, double actors) {}

    private record Host(Process process, ClientProcess client) {

        List<Double> ask(String command) throws IOException, InterruptedException {
            return client.numbers(command, PATIENCE);
        }
    }
}
