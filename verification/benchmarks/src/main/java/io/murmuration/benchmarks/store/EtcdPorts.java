package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Nodes of this project with {@code --etcd}, under the client that etcd is measured with. */
record EtcdPorts(Home home) implements Contender {

    /** Clients connect to the first port, and the second is that of gossip. */
    private static final int RAFT = 2;

    @Override
    public String name() {
        return Contenders.OURS;
    }

    @Override
    public String version() {
        return "this build, ./murmuration node --etcd with its own JVM options, client jetcd-core 0.8.7";
    }

    @Override
    public String durability() {
        return new Murmuration(home).durability();
    }

    @Override
    public String reads() {
        return new Etcd(home, false).reads();
    }

    @Override
    public Optional<String> missing() {
        return new Murmuration(home).missing().or(() -> new EmptyServer(home).missing());
    }

    @Override
    public int portsPerServer() {
        return 3;
    }

    @Override
    public List<String> server(Site site, int server) throws IOException {
        return server(site, server, "--etcd");
    }

    /** The command line of a node whose port for clients is opened by this option. */
    List<String> server(Site site, int server, String option) throws IOException {
        List<String> command = new ArrayList<>(new Murmuration(home).server(site, server));
        command.set(command.indexOf("--raft") + 1, Site.HOST + ":" + site.port(server, RAFT));
        command.addAll(List.of(option, site.address(server)));
        return command;
    }

    @Override
    public List<String> client(Site site) {
        return new Etcd(home, false).client(site);
    }
}
