package io.murmuration.sites.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.MurmurationClient;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A connection to the cluster that is copied.
 *
 * @param cluster asks for the id of that cluster, which is another one after a restore
 * @param close does not wait
 */
public record SourceSite(Supplier<Kv> kv, Supplier<CompletionStage<Long>> cluster, Runnable close) {

    /** Opens a client, which connects meanwhile. Takes the time in which an actor system starts. */
    static SourceSite open(LinkSettings link) {
        MurmurationClient client = MurmurationClient.openApart(
                String.join(",", link.addresses()),
                Map.of(
                        "murmuration.security.keys",
                        link.keys(),
                        "murmuration.consensus.client.fixed-addresses",
                        link.fixedAddresses(),
                        // A page of keys may take a while between distant sites.
                        "murmuration.consensus.client.attempt",
                        "5 s",
                        "akka.coordinated-shutdown.run-by-jvm-shutdown-hook",
                        false));
        return new SourceSite(
                client::kv,
                () -> client.admin().status().thenApply(status -> status.clusterId()),
                client.system()::terminate);
    }
}
