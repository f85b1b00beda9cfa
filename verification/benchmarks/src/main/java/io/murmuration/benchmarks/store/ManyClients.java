package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Kills the leader of three nodes with the launcher's defaults, beside thousands of clients. */
public final class ManyClients {

    /**
     * What the clients have seen.
     *
     * @param seconds from the kill until the last client had written
     * @param stuck clients that have not written again
     * @param lost sessions
     * @param missed watches that lack an event
     * @param leaderMib heap that the new leader has in use
     */
    public record Result(double seconds, double stuck, double lost, double missed, double leaderMib) {}

    /** A client can have a connection with each node, and a process has a limit of open files. */
    private static final int PER_PROCESS = 5_000;

    private static final long SETTLING_SECONDS = 15;

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final List<ClientProcess> crowds = new ArrayList<>();

    private final String keys;

    private final Duration ttl;

    private ManyClients(String keys, Duration ttl) {
        this.ttl = ttl;
        this.keys = keys;
    }

    /** Measures once, with a new cluster. */
    public static Result measure(int clients, Duration ttl, boolean withKeys, Home home, Consumer<String> progress)
            throws IOException, InterruptedException {
        Path folder = home.freshWork("clients");
        Murmuration product = withKeys ? new Murmuration(home).withKeys() : new Murmuration(home);
        Site site = new Site(folder, new FreePorts().take(Site.SERVERS * product.portsPerServer()));
        try (Children children = new Children()) {
            List<Process> nodes = new ArrayList<>();
            for (int node = 0; node < Site.SERVERS; node++) {
                nodes.add(children.start(product.server(site, node), site.folder(node), false));
            }
            ManyClients run =
                    new ManyClients(withKeys ? product.keys(site, "client").toString() : "", ttl);
            // One client waits for the cluster, so that the others find it running.
            run.start(1, home, site, children);
            run.writeAll(folder);
            for (int left = clients - 1; left > 0; left -= PER_PROCESS) {
                run.start(Math.min(left, PER_PROCESS), home, site, children);
            }
            run.writeAll(folder);
            progress.accept(clients + " clients have written");
            TimeUnit.SECONDS.sleep(SETTLING_SECONDS);
            return run.killLeader(nodes);
        }
    }

    private void start(int clients, Home home, Site site, Children children) throws IOException {
        String name = "crowd" + crowds.size();
        List<String> command = new ArrayList<>(home.ownJvm(
                List.of("-Xmx1g", "-Xmn200m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                "io.murmuration.benchmarks.coordination.ClientCrowd"));
        command.addAll(List.of(name, Integer.toString(clients), keys, Long.toString(ttl.toMillis())));
        command.addAll(site.addresses());
        crowds.add(new ClientProcess(children.start(command, site.folder().resolve(name), true)));
    }

    private void writeAll(Path folder) throws IOException, InterruptedException {
        double stuck = askAll("write").get(0);
        if (stuck > 0) {
            throw new IOException((long) stuck + " clients cannot write: see the logs in " + folder);
        }
    }

    private Result killLeader(List<Process> nodes) throws IOException, InterruptedException {
        Process killed = nodes.get(leader());
        long killedNanos = System.nanoTime();
        killed.destroyForcibly().waitFor();
        double stuck = askAll("write").get(0);
        double seconds = (System.nanoTime() - killedNanos) / 1e9;
        // Each session that was not renewed has ended by then.
        TimeUnit.NANOSECONDS.sleep(killedNanos + ttl.plusSeconds(5).toNanos() - System.nanoTime());
        List<Double> end = askAll("end");
        return new Result(
                seconds,
                stuck,
                end.get(1),
                end.get(0),
                LiveHeap.mib(nodes.get(leader()).pid()));
    }

    private int leader() throws IOException, InterruptedException {
        return crowds.get(crowds.size() - 1).numbers("leader", PATIENCE).get(0).intValue();
    }

    /** Asks all processes at once, and returns the sums of their first and second numbers. */
    private List<Double> askAll(String command) throws IOException, InterruptedException {
        List<Callable<List<Double>>> questions = new ArrayList<>();
        crowds.forEach(crowd -> questions.add(() -> crowd.numbers(command, PATIENCE)));
        List<Double> sums = new ArrayList<>(Collections.nCopies(2, 0.0));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<List<Double>> answer : threads.invokeAll(questions)) {
                List<Double> numbers = answer.get();
                for (int i = 0; i < numbers.size(); i++) {
                    sums.set(i, sums.get(i) + numbers.get(i));
                }
            }
            return sums;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } finally {
            threads.shutdown();
        }
    }
}
