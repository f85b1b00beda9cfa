package io.murmuration.sites.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.consensus.exchange.GroupStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A connection to the cluster that is copied.
 *
 * @param status asks the leader of that cluster
 * @param close does not wait
 */
public record SourceSite(Supplier<Kv> kv, Supplier<CompletionStage<GroupStatus>> status, Runnable close) {

    /** Opens a client, which connects meanwhile. Takes the time in which an actor system starts. */
    static SourceSite open(LinkSettings link) {
        // A replica that hangs must not be the first of every attempt.
        List<String> addresses = new ArrayList<>(link.addresses());
        Collections.shuffle(addresses);
        MurmurationClient client = MurmurationClient.openApart(
                String.join(",", addresses),
                Map.of(
                        "murmuration.security.keys",
                        link.keys(),
                        "murmuration.consensus.client.fixed-addresses",
                        link.fixedAddresses(),
                        // A second request would only fill a thin line. The connection notices
                        // a site that sends nothing.
                        "murmuration.consensus.client.attempt",
                        Pull.PATIENCE.toSeconds() + " s",
                        "akka.coordinated-shutdown.run-by-jvm-shutdown-hook",
                        false));
        return new SourceSite(
                client::kv, () -> client.admin().within(Pull.PATIENCE).status(), client.system()::terminate);
    }
}
