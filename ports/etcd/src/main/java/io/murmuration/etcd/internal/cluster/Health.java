package io.murmuration.etcd.internal.cluster;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.HealthCheckRequest;
import io.murmuration.etcd.internal.proto.HealthCheckResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** gRPC's Health service, and the pages that load balancers and clients ask first. */
public final class Health {

    /** etcd's time for a request. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final String VERSIONS = "{\"etcdserver\":\"" + MaintenanceService.VERSION + "\",\"etcdcluster\":\""
            + MaintenanceService.CLUSTER_VERSION + "\"}";

    private static final String TEXT = "text/plain; charset=utf-8";

    private final Kv kv;
    private final OwnNode node;
    private final ServingNode serving;

    public Health(Coordination coordination, OwnNode node, ServingNode serving) {
        this.serving = serving;
        kv = coordination.kv().within(PATIENCE);
        this.node = node;
    }

    public void addTo(Methods methods) {
        HealthCheckRequest prototype = HealthCheckRequest.getDefaultInstance();
        methods.unary("grpc.health.v1.Health/Check", "", prototype, (call, request) -> {
            if (!request.getService().isEmpty()) {
                throw new EtcdException(Code.NOT_FOUND, "unknown service");
            }
            return CompletableFuture.completedFuture(statusOf(request));
        });
        methods.responses(
                "grpc.health.v1.Health/Watch", "", prototype, (call, request) -> call.send(statusOf(request)));
        methods.page("/version", query -> CompletableFuture.completedFuture(Methods.Page.json(200, VERSIONS)));
        methods.page("/health", this::health);
        methods.page("/livez", query -> probe("serializable_read", Headers.NEAREST, query));
        methods.page("/readyz", this::ready);
    }

    /** As in etcd, a node serves also without a leader: it still answers serializable reads. */
    private HealthCheckResponse statusOf(HealthCheckRequest request) {
        HealthCheckResponse.ServingStatus own = serving.whyOutdated().isEmpty()
                ? HealthCheckResponse.ServingStatus.SERVING
                : HealthCheckResponse.ServingStatus.NOT_SERVING;
        return HealthCheckResponse.newBuilder()
                .setStatus(request.getService().isEmpty() ? own : HealthCheckResponse.ServingStatus.SERVICE_UNKNOWN)
                .build();
    }

    private CompletionStage<Methods.Page> health(Map<String, String> query) {
        boolean serializable = "true".equals(query.get("serializable"));
        return node.view()
                .thenCompose(view -> {
                    if (!serializable && view.leader() == 0) {
                        return CompletableFuture.completedFuture("RAFT NO LEADER");
                    }
                    return kv.status(serializable ? Headers.NEAREST : ReadMode.LINEARIZABLE)
                            .thenApply(
                                    store -> view.isFull(store) && !excludes(query, "NOSPACE") ? "ALARM NOSPACE" : "");
                })
                .exceptionally(failure -> "RAFT NO LEADER")
                // Probes that restart a node use the serializable check.
                .thenApply(reason -> reason.isEmpty() && !serializable ? serving.whyOutdated() : reason)
                .thenApply(reason -> reason.isEmpty()
                        ? Methods.Page.json(200, "{\"health\":\"true\"}")
                        : Methods.Page.json(503, "{\"health\":\"false\",\"reason\":\"" + reason + "\"}"));
    }

    private CompletionStage<Methods.Page> ready(Map<String, String> query) {
        String why = serving.whyOutdated();
        return why.isEmpty()
                ? probe("linearizable_read", ReadMode.LINEARIZABLE, query)
                : CompletableFuture.completedFuture(
                        new Methods.Page(503, TEXT, "[-]serializable_read failed: " + why + "\n"));
    }

    private CompletionStage<Methods.Page> probe(String name, ReadMode mode, Map<String, String> query) {
        if (excludes(query, name)) {
            return CompletableFuture.completedFuture(new Methods.Page(200, TEXT, "ok\n"));
        }
        return kv.status(mode)
                .handle((store, failure) -> failure == null
                        ? new Methods.Page(
                                200, TEXT, query.containsKey("verbose") ? "[+]" + name + " ok\nok\n" : "ok\n")
                        : new Methods.Page(
                                503,
                                TEXT,
                                "[-]" + name + " failed: "
                                        + EtcdException.of(failure).getMessage() + "\n"));
    }

    private static boolean excludes(Map<String, String> query, String name) {
        return Arrays.asList(query.getOrDefault("exclude", "").split(",", -1)).contains(name);
    }
}
