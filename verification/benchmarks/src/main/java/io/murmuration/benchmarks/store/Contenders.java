package io.murmuration.benchmarks.store;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The stores that can be measured. */
public final class Contenders {

    /** The name of the store that is compared with the others. */
    public static final String OURS = "murmuration";

    /** The names of the others. */
    public static final List<String> PEERS = List.of("zookeeper", "etcd", "jraft");

    /** Ours with keys, so that all connections are encrypted. */
    public static final String SECURED = "secured";

    /** Ours as in a service: in a JVM without the launcher's options and its archive of classes. */
    public static final String PLAIN = "plain";

    /** A server of etcd's API that does nothing. */
    public static final String CEILING = "ceiling";

    /** Ends the names of other stores with TLS. */
    static final String TLS = "-tls";

    /** All that the store can be measured beside. */
    public static final List<String> STORES =
            List.of("zookeeper", "etcd", "jraft", SECURED, PLAIN, "zookeeper" + TLS, "etcd" + TLS);

    /** Those of them whose locks can be measured. */
    public static final List<String> LOCK_PEERS = List.of("zookeeper");

    private Contenders() {}

    /** Returns the peers of these names, preceded by ours if wanted. */
    public static List<Contender> of(Home home, boolean ours, List<String> peers) {
        List<Contender> contenders = new ArrayList<>();
        if (ours) {
            contenders.add(new Murmuration(home));
        }
        peers.forEach(name -> contenders.add(peer(home, name)));
        return contenders;
    }

    /** Returns the servers of etcd's API that are wanted: the ceiling, ours, and etcd. */
    public static List<Contender> ofEtcdApi(Home home, boolean ours, List<String> peers) {
        return Stream.<Contender>of(new EmptyServer(home), new EtcdPorts(home), new Etcd(home, false))
                .filter(each -> each.name().equals(OURS) ? ours : peers.contains(each.name()))
                .toList();
    }

    private static Contender peer(Home home, String name) {
        return switch (name) {
            case "zookeeper" -> new ZooKeeper(home);
            case "zookeeper" + TLS -> new ZooKeeper(home, true);
            case "etcd" -> new Etcd(home, false);
            case "etcd" + TLS -> new Etcd(home, true);
            case "jraft" -> new JRaft(home);
            case SECURED -> new Murmuration(home).withKeys();
            case PLAIN -> new Murmuration(home).inPlainJvm();
            default -> throw new IllegalArgumentException("no such peer: " + name);
        };
    }

    static String notBuilt(String name) {
        return "peers/" + name + " is not built: start by verification/benchmarks/run store --peers " + name;
    }
}
