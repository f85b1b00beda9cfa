package io.murmuration.benchmarks.store;

import io.murmuration.benchmarks.load.Servers.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/** Three servers and a client of one contender, each in its own process. Not thread-safe. */
final class Cluster implements AutoCloseable {

    static final int KEYS = 1024;
    static final int VALUE_BYTES = 256;

    private static final Duration START = Duration.ofSeconds(60);
    private static final Duration FAILOVER = Duration.ofSeconds(30);
    private static final Duration STOP = Duration.ofSeconds(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Contender contender;
    private final Site site;
    private final Children children;
    private final List<Process> servers = new ArrayList<>();
    private final Process clientProcess;
    private final ClientProcess client;

    private Cluster(Contender contender, Site site, Children children, List<String> client) throws IOException {
        this.contender = contender;
        this.site = site;
        this.children = children;
        for (int i = 0; i < contender.processes(); i++) {
            servers.add(startServer(i));
        }
        clientProcess = children.start(client, site.folder().resolve("client"), true);
        this.client = new ClientProcess(clientProcess);
    }

    /**
     * Starts all processes, waits until the servers agree on a leader, and writes every key once.
     */
    static Cluster underLoad(Contender contender, Site site, Children children)
            throws IOException, InterruptedException {
        Cluster cluster = idle(contender, site, children);
        try {
            cluster.client.preload();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts all processes, and waits until the servers agree on a leader. */
    static Cluster idle(Contender contender, Site site, Children children) throws IOException, InterruptedException {
        List<String> client = new ArrayList<>(contender.client(site));
        client.addAll(site.addresses());
        client.add(Integer.toString(KEYS));
        client.add(Integer.toString(VALUE_BYTES));
        return start(contender, site, children, client);
    }

    /**
     * Starts all processes, with a client whose waiters compete for locks, and waits until there is
     * a leader.
     */
    static Cluster underContention(Contender contender, Site site, Children children)
            throws IOException, InterruptedException {
        List<String> client = new ArrayList<>(contender.lockClient(site));
        client.addAll(site.addresses());
        return start(contender, site, children, client);
    }

    private static Cluster start(Contender contender, Site site, Children children, List<String> client)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(contender, site, children, client);
        try {
            cluster.awaitWhole();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private Process startServer(int server) throws IOException {
        List<String> command = contender.server(site, server);
        return children.start(command, site.folder(server), false);
    }

    ClientProcess client() {
        return client;
    }

    /** Waits until one server leads and the others follow. */
    void awaitWhole() throws IOException, InterruptedException {
        long begun = System.nanoTime();
        List<Role> roles = client.roles();
        while (Collections.frequency(roles, Role.LEADER) != 1
                || Collections.frequency(roles, Role.FOLLOWER) != Site.SERVERS - 1) {
            for (int i = 0; i < contender.processes(); i++) {
                if (!servers.get(i).isAlive()) {
                    throw new IOException("server " + (i + 1) + " of " + contender.name() + " ended with code "
                            + servers.get(i).exitValue() + ": see "
                            + site.folder(i).resolve(Children.LOG));
                }
            }
            if (System.nanoTime() - begun > START.toNanos()) {
                throw new IOException("after " + START.toSeconds() + " s the servers of " + contender.name()
                        + " are still " + roles + ": see " + Children.LOG + " in the folders of " + site.folder());
            }
            LockSupport.parkNanos(POLL_NANOS);
            roles = client.roles();
        }
    }

    /** Kills the leader while one client writes; empty if no write succeeded afterwards. */
    OptionalDouble killLeader() throws IOException, InterruptedException {
        int leader = client.roles().indexOf(Role.LEADER);
        if (leader < 0) {
            return OptionalDouble.empty();
        }
        OptionalDouble millis = client.failover(servers.get(leader).pid(), FAILOVER);
        children.kill(servers.get(leader));
        return millis;
    }

    /** Restarts the killed servers with their data, and waits until they are back. */
    void heal() throws IOException, InterruptedException {
        for (int i = 0; i < contender.processes(); i++) {
            if (!servers.get(i).isAlive()) {
                servers.set(i, startServer(i));
            }
        }
        awaitWhole();
    }

    /** The sum over the servers, in MiB; empty if the system does not report it. */
    OptionalDouble memoryMib(LongFunction<OptionalLong> kib) {
        double sum = 0;
        for (Process server : servers) {
            OptionalLong one = kib.apply(server.pid());
            if (one.isEmpty()) {
                return OptionalDouble.empty();
            }
            sum += one.getAsLong() / 1024.0;
        }
        return OptionalDouble.of(sum);
    }

    /** The processor time that the servers have used since their start. */
    Duration processorTime() {
        return servers.stream()
                .map(server -> server.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** The process ids of the servers, in their order. */
    List<Long> pids() {
        return servers.stream().map(Process::pid).toList();
    }

    /** Gives all servers a moment to end by themselves, in which a profiler can write its file. */
    static void stop(Collection<Cluster> clusters) throws InterruptedException {
        List<Process> all =
                clusters.stream().flatMap(one -> one.servers.stream()).toList();
        all.forEach(Process::destroy);
        long end = System.nanoTime() + STOP.toNanos();
        for (Process server : all) {
            server.waitFor(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        clusters.forEach(Cluster::close);
    }

    @Override
    public void close() {
        children.kill(clientProcess);
        for (Process server : servers) {
            children.kill(server);
        }
    }
}
