package io.murmuration.benchmarks.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One gRPC server that stores nothing, at three ports, under the client of etcd. */
record EmptyServer(Home home) implements Contender {

    private static final String PEER = "etcd";

    @Override
    public String name() {
        return Contenders.CEILING;
    }

    @Override
    public String version() {
        return "one process of grpc-java that answers at three ports, client jetcd-core 0.8.7";
    }

    @Override
    public String durability() {
        return "nothing is stored";
    }

    @Override
    public String reads() {
        return "always the same value";
    }

    @Override
    public Optional<String> missing() {
        return home.hasPeer(PEER) ? Optional.empty() : Optional.of(Contenders.notBuilt(PEER));
    }

    @Override
    public int processes() {
        return 1;
    }

    @Override
    public int portsPerServer() {
        return 1;
    }

    @Override
    public List<String> server(Site site, int server) {
        List<String> command = new ArrayList<>(
                home.peerJvm(PEER, List.of("-Xmx512m"), "io.murmuration.benchmarks.peers.etcd.EmptyServer"));
        command.add(Integer.toString(Cluster.VALUE_BYTES));
        site.ports().forEach(port -> command.add(port.toString()));
        return command;
    }

    @Override
    public List<String> client(Site site) {
        return new Etcd(home, false).client(site);
    }
}
