package io.murmuration.benchmarks.coordination;

import io.murmuration.benchmarks.load.TinyService;
import io.murmuration.consensus.Murmuration;
import java.time.Duration;

/** A small service with a node of a cluster. System properties have the settings of the node. */
final class NodeInService {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private NodeInService() {}

    public static void main(String[] arguments) throws Exception {
        TinyService.run(() -> {
            Murmuration node = Murmuration.start();
            return () -> {
                node.awaitCluster(PATIENCE);
                return node.coordination()
                        .kv()
                        .put("first", "write")
                        .toCompletableFuture()
                        .get();
            };
        });
    }
}
