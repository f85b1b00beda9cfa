package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Apache ZooKeeper with its defaults.
 *
 * @param tls whether servers and clients use TLS with certificates on both sides
 */
record ZooKeeper(Home home, String load, boolean tls) implements Contender {

    private static final String NAME = "zookeeper";

    private static final List<String> JVM = List.of("-Xmx512m");
    private static final List<String> LOCK_JVM = List.of("-Xmx512m", "-Xss256k");
    private static final String LOADS = "io.murmuration.benchmarks.peers.zookeeper.";
    private static final int CLIENT = 0;
    private static final int QUORUM = 1;
    private static final int ELECTION = 2;

    ZooKeeper(Home home) {
        this(home, false);
    }

    ZooKeeper(Home home, boolean tls) {
        this(home, "ZooKeeperLoad", tls);
    }

    @Override
    public Contender with(String recipe) {
        return new ZooKeeper(home, "Curator" + recipe, tls);
    }

    @Override
    public String name() {
        return tls ? NAME + Contenders.TLS : NAME;
    }

    @Override
    public String version() {
        return "ZooKeeper 3.9.5, tickTime 2000, JVM -Xmx512m";
    }

    @Override
    public String durability() {
        return "forceSync=yes, the default: a server syncs its log before it acknowledges";
    }

    @Override
    public String reads() {
        return "sync and getData in one session, sent together; one session with each server, in turn";
    }

    @Override
    public Optional<String> missing() {
        return home.hasPeer(NAME) ? Optional.empty() : Optional.of(Contenders.notBuilt(NAME));
    }

    @Override
    public int portsPerServer() {
        return 3;
    }

    @Override
    public List<String> server(Site site, int server) throws IOException {
        Path folder = Files.createDirectories(site.folder(server));
        List<String> settings = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "4lw.commands.whitelist=srvr",
                "dataDir=" + folder,
                "clientPortAddress=" + Site.HOST,
                "clientPort=" + site.port(server, CLIENT)));
        for (int i = 0; i < Site.SERVERS; i++) {
            settings.add(
                    "server." + (i + 1) + "=" + Site.HOST + ":" + site.port(i, QUORUM) + ":" + site.port(i, ELECTION));
        }
        if (tls) {
            PeerKeys keys = PeerKeys.of(site);
            settings.addAll(List.of(
                    "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                    "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                    "client.portUnification=true",
                    "sslQuorum=true"));
            for (String side : List.of("ssl.", "ssl.quorum.")) {
                settings.add(side + "keyStore.location=" + keys.file("both.pem"));
                settings.add(side + "trustStore.location=" + keys.file("ca.pem"));
                settings.add(side + "hostnameVerification=false");
            }
        }
        Files.write(folder.resolve("zoo.cfg"), settings);
        Files.writeString(folder.resolve("myid"), Integer.toString(server + 1));
        List<String> command = home.peerJvm(NAME, JVM, "org.apache.zookeeper.server.quorum.QuorumPeerMain");
        command.add(folder.resolve("zoo.cfg").toString());
        return command;
    }

    @Override
    public List<String> client(Site site) {
        List<String> options = new ArrayList<>(JVM);
        if (tls) {
            options.add("-Dzookeeper.client.secure=true");
            options.add("-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty");
            options.add("-Dzookeeper.ssl.keyStore.location=" + PeerKeys.in(site).file("both.pem"));
            options.add(
                    "-Dzookeeper.ssl.trustStore.location=" + PeerKeys.in(site).file("ca.pem"));
            options.add("-Dzookeeper.ssl.hostnameVerification=false");
        }
        return home.peerJvm(NAME, options, LOADS + load);
    }

    @Override
    public String locks() {
        return "Curator 5.9.0, InterProcessMutex: a mutex and a thread for each waiter, as it wants them; a session "
                + "with each server, waiters in turn";
    }

    @Override
    public List<String> lockClient(Site site) {
        return home.peerJvm(NAME, LOCK_JVM, LOADS + "CuratorLocks");
    }
}
