package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Servers of ZooKeeper's protocol, all under the same client. */
public final class ZooKeeperApi implements Contender {

    /** The name of ZooKeeper's own servers. */
    public static final String PEER = "zookeeper";

    private static final String PROGRAMS = "io.murmuration.benchmarks.peers.zookeeper.";
    private static final String OPTIONS = "MURMURATION_JAVA_OPTS";

    private final Home home;
    private final Contender like;
    private final Starting starting;

    @FunctionalInterface
    private interface Starting {
        List<String> server(Site site, int server) throws IOException;
    }

    private ZooKeeperApi(Home home, Contender like, Starting starting) {
        this.home = home;
        this.like = like;
        this.starting = starting;
    }

    /**
     * Returns ours, and those of the ceiling and ZooKeeper that are among {@code peers}.
     *
     * @param launcher starts our nodes; null for the launcher of this checkout
     */
    public static List<Contender> contenders(Home home, List<String> peers, int heapMib, @Nullable Path launcher) {
        String heap = "-Xmx" + heapMib + "m";
        Path program = Objects.requireNonNullElse(launcher, home.launcher()).toAbsolutePath();
        List<Contender> all = List.of(ceiling(home, heap), ours(home, heap, program), peer(home, heap));
        return all.stream()
                .filter(one -> one.name().equals(Contenders.OURS) || peers.contains(one.name()))
                .toList();
    }

    private static Contender ceiling(Home home, String heap) {
        return new ZooKeeperApi(home, new EmptyServer(home), (site, server) -> {
            List<String> command = home.peerJvm(PEER, List.of(heap), PROGRAMS + "EmptyServer");
            command.add(Integer.toString(Cluster.VALUE_BYTES));
            site.ports().forEach(port -> command.add(port.toString()));
            return command;
        });
    }

    private static Contender ours(Home home, String heap, Path launcher) {
        EtcdPorts nodes = new EtcdPorts(home);
        String options = OPTIONS + "=" + heap + " " + System.getenv().getOrDefault(OPTIONS, "");
        return new ZooKeeperApi(home, nodes, (site, server) -> {
            List<String> command = nodes.server(site, server, "--zookeeper");
            command.set(0, launcher.toString());
            command.addAll(0, List.of("env", options));
            return command;
        });
    }

    private static Contender peer(Home home, String heap) {
        ZooKeeper ensemble = new ZooKeeper(home);
        return new ZooKeeperApi(home, ensemble, (site, server) -> {
            List<String> command = new ArrayList<>(ensemble.server(site, server));
            command.replaceAll(word -> word.startsWith("-Xmx") ? heap : word);
            return command;
        });
    }

    @Override
    public String name() {
        return like.name();
    }

    @Override
    public String version() {
        return "client ZooKeeper 3.9.5";
    }

    @Override
    public String durability() {
        return like.durability();
    }

    @Override
    public String reads() {
        return "getData, answered by the server of the session";
    }

    @Override
    public Optional<String> missing() {
        return new ZooKeeper(home).missing();
    }

    @Override
    public int processes() {
        return like.processes();
    }

    @Override
    public int portsPerServer() {
        return like.portsPerServer();
    }

    @Override
    public List<String> server(Site site, int server) throws IOException {
        return starting.server(site, server);
    }

    @Override
    public List<String> client(Site site) {
        return new ZooKeeper(home, "OneServerLoad", false).client(site);
    }
}
