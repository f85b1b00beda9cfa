package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.TinyService;
import java.nio.charset.StandardCharsets;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;

/** A small service with a client of a ZooKeeper server. The argument is the server's address. */
final class CuratorInService {

    private static final int RETRY_MILLIS = 100;

    private CuratorInService() {}

    public static void main(String[] arguments) throws Exception {
        TinyService.run(() -> {
            CuratorFramework client = CuratorFrameworkFactory.newClient(arguments[0], new RetryForever(RETRY_MILLIS));
            client.start();
            return () -> client.create().forPath("/first", "write".getBytes(StandardCharsets.UTF_8));
        });
    }
}
