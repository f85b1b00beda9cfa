package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Servers.Role;
import io.murmuration.benchmarks.load.Window;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Measures servers of ZooKeeper's protocol. All contenders run from the start to the end, and get
 * their load in turn, so that a disturbance of the machine hardly affects the ratios.
 */
public final class ZooKeeperRun {

    private static final Duration WARM_UP_PIECE = Duration.ofSeconds(1);

    /** The client itself gives up much earlier if nothing moves. */
    private static final Duration COMMAND = Duration.ofHours(1);

    /** What a value says, which decides its limit. */
    public enum Kind {
        /** Writes a second with several in flight. */
        MANY_WRITES,
        /** Other operations a second. */
        RATE,
        TIME,
        HEAP
    }

    /** One value of a contender. Values with the same label and window are compared. */
    public record Sample(Kind kind, String label, String contender, int window, double value) {}

    /** What a window consists of. */
    public record Load(boolean writes, int inFlight) {}

    /**
     * What is measured.
     *
     * @param roles those of the servers that the client is connected to, one after the other
     * @param children their number; 0 leaves the large tree out
     */
    public record Steps(
            Duration warmUp,
            int windows,
            Duration window,
            List<Load> loads,
            List<Role> roles,
            int children,
            int watches) {}

    private final Steps steps;
    private final Consumer<String> progress;
    private final Map<String, Cluster> clusters = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public ZooKeeperRun(Steps steps, Consumer<String> progress) {
        this.steps = steps;
        this.progress = line -> progress.accept("zookeeper: " + line);
    }

    /** Returns what could be measured; see {@link #failures}. The servers' folders stay. */
    public List<Sample> run(Home home, List<Contender> contenders) throws InterruptedException {
        try (Children children = new Children()) {
            Path work = home.freshWork("zookeeper");
            FreePorts ports = new FreePorts();
            for (Contender one : contenders) {
                Site site = new Site(work.resolve(one.name()), ports.take(Site.SERVERS * one.portsPerServer()));
                Cluster cluster = Cluster.idle(one, site, children);
                clusters.put(one.name(), cluster);
                int leader = use(cluster, Role.LEADER);
                cluster.client().preload();
                progress.accept(one.name() + " runs in " + site.folder() + " as " + cluster.pids() + ", server"
                        + (leader + 1) + " leads");
            }
            warmUp();
            for (int window = 0; window < steps.windows(); window++) {
                for (Load load : steps.loads()) {
                    windows(load, window);
                }
            }
            for (int i = 0; steps.children() > 0 && i < steps.roles().size(); i++) {
                tree(steps.roles().get(i), i == 0);
            }
            Cluster.stop(clusters.values());
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()));
        }
        return List.copyOf(samples);
    }

    /** What could not be measured, and why. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Goes through all loads and roles, so that the code of each gets compiled. */
    private void warmUp() throws IOException, InterruptedException {
        progress.accept("warm-up, " + steps.warmUp().toSeconds() + " s each");
        List<Load> loads = steps.loads().isEmpty() ? List.of(new Load(true, 256), new Load(false, 256)) : steps.loads();
        for (int piece = 0; piece < steps.warmUp().dividedBy(WARM_UP_PIECE); piece++) {
            Role role = steps.roles().get(piece % steps.roles().size());
            Load load = loads.get(piece / steps.roles().size() % loads.size());
            for (String name : inTurn(0, role == steps.roles().get(0))) {
                use(cluster(name), role);
                cluster(name).client().window(load.writes(), load.inFlight(), WARM_UP_PIECE);
            }
        }
    }

    /** The ceiling is the same in all roles, so it has one window for all. */
    private void windows(Load load, int number) throws IOException, InterruptedException {
        Kind kind = load.writes() && load.inFlight() > 1 ? Kind.MANY_WRITES : Kind.RATE;
        String what = (load.writes() ? "setData" : "getData") + "/s, " + load.inFlight() + " in flight";
        for (Role role : steps.roles()) {
            for (String name : inTurn(number, role == steps.roles().get(0))) {
                use(cluster(name), role);
                Window window = cluster(name).client().window(load.writes(), load.inFlight(), steps.window());
                for (Role as : name.equals(Contenders.CEILING) ? steps.roles() : List.of(role)) {
                    samples.add(new Sample(kind, at(what, as), name, number, window.perSecond()));
                }
                String line = String.format(
                        Locale.ROOT,
                        "%s, %s: %,.0f, p50 %.2f ms, p99 %.2f ms",
                        name,
                        at(what, role),
                        window.perSecond(),
                        window.p50Nanos() / 1e6,
                        window.p99Nanos() / 1e6);
                if (window.failed() > 0 || window.completed() == 0) {
                    failed(line + ", " + window.failed() + " failed");
                } else {
                    progress.accept(line);
                }
            }
        }
    }

    /** Each role has a parent of its own, so the heap is measured with the first only. */
    private void tree(Role role, boolean withHeap) throws IOException, InterruptedException {
        String children = " /" + role + " " + steps.children();
        String watches = " /" + role + " " + steps.watches();
        for (String name : inTurn(steps.roles().indexOf(role), false)) {
            use(cluster(name), role);
            time(at("ms to create " + steps.children() + " children", role), name, 0, "fill" + children);
        }
        for (int window = 0; window < steps.windows(); window++) {
            for (String name : inTurn(window, false)) {
                int server = use(cluster(name), role);
                cluster(name).client().numbers("arm" + watches, COMMAND);
                time(at("ms for getChildren", role), name, window, "list" + children);
                time(at("ms until " + steps.watches() + " events", role), name, window, "fire" + watches);
                if (withHeap && window == steps.windows() - 1) {
                    cluster(name).client().numbers("arm" + watches, COMMAND);
                    heap(name, server);
                }
            }
        }
    }

    private void time(String label, String name, int window, String command) throws IOException, InterruptedException {
        add(new Sample(
                Kind.TIME,
                label,
                name,
                window,
                cluster(name).client().numbers(command, COMMAND).get(0)));
    }

    private void heap(String name, int watched) throws IOException, InterruptedException {
        List<Double> mib = new ArrayList<>();
        for (long pid : cluster(name).pids()) {
            mib.add(LiveHeap.mib(pid));
        }
        add(new Sample(Kind.HEAP, "live heap of the server with the watches, MiB", name, 0, mib.get(watched)));
        add(new Sample(
                Kind.HEAP, "live heap of 3 servers, MiB", name, 0, mib.stream().reduce(0.0, Double::sum)));
    }

    private void add(Sample sample) {
        samples.add(sample);
        progress.accept(
                String.format(Locale.ROOT, "%s, %s: %,.1f", sample.contender(), sample.label(), sample.value()));
    }

    /** Connects the client to a server that has this role now, and returns its number. */
    private static int use(Cluster cluster, Role role) throws IOException, InterruptedException {
        cluster.awaitWhole();
        int server = cluster.client().roles().indexOf(role);
        cluster.client().numbers("use " + server, COMMAND);
        return server;
    }

    private List<String> inTurn(int window, boolean withCeiling) {
        List<String> names = new ArrayList<>(clusters.keySet());
        if (!withCeiling) {
            names.remove(Contenders.CEILING);
        }
        Collections.rotate(names, -window);
        return names;
    }

    private Cluster cluster(String name) {
        return Objects.requireNonNull(clusters.get(name));
    }

    private static String at(String what, Role role) {
        return what + ", at the " + role.name().toLowerCase(Locale.ROOT);
    }

    private void failed(String why) {
        failures.add(why);
        progress.accept("FAILED " + why);
    }
}
