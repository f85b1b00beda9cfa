package io.murmuration.benchmarks.peers.hazelcast;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.murmuration.benchmarks.load.TinyService;
import java.util.List;

/**
 * A small service with a Hazelcast member. The arguments are its port and the addresses of all
 * members. It uses no network but the loopback interface: multicast, the detection of clouds and
 * reports to the vendor are off.
 */
final class HazelcastInService {

    private static final String LOOPBACK = "127.0.0.1";

    private HazelcastInService() {}

    public static void main(String[] arguments) throws Exception {
        List<String> members = List.of(arguments).subList(1, arguments.length);
        Config config = config(Integer.parseInt(arguments[0]), members);
        TinyService.run(() -> {
            HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
            return () -> member.getMap("tiny").put("first", "write");
        });
    }

    private static Config config(int port, List<String> members) {
        Config config = new Config()
                .setClusterName("bench")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.logging.type", "slf4j");
        NetworkConfig network = config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(LOOPBACK);
        JoinConfig join = network.getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setMembers(members);
        return config;
    }
}
