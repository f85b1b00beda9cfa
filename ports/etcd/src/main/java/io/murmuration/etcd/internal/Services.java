package io.murmuration.etcd.internal;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.etcd.internal.auth.AuthService;
import io.murmuration.etcd.internal.auth.CallAuthenticator;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.cluster.ClientUrl;
import io.murmuration.etcd.internal.cluster.ClusterService;
import io.murmuration.etcd.internal.cluster.Health;
import io.murmuration.etcd.internal.cluster.MaintenanceService;
import io.murmuration.etcd.internal.cluster.MetricsPage;
import io.murmuration.etcd.internal.cluster.OwnNode;
import io.murmuration.etcd.internal.kv.CopyCheck;
import io.murmuration.etcd.internal.kv.FirstRevision;
import io.murmuration.etcd.internal.kv.KvService;
import io.murmuration.etcd.internal.kv.LagCheck;
import io.murmuration.etcd.internal.lease.LeaseService;
import io.murmuration.etcd.internal.lock.LockService;
import io.murmuration.etcd.internal.watch.LeaderCheck;
import io.murmuration.etcd.internal.watch.WatchService;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** All services of one node. */
public final class Services {

    private final ActorSystem<?> system;
    private final Headers headers;
    private final Methods methods;
    private final ServingNode serving;
    private final CompletionStage<Void> reached;

    public Services(ActorSystem<?> system, Duration progressInterval) {
        this.system = system;
        Coordination coordination = Coordination.get(system);

        headers = new Headers(coordination);
        OwnNode node = new OwnNode(system, headers);

        CallAuthenticator gatekeeper = new CallAuthenticator(system);

        serving = ServingNode.get(system);
        reached = serving.reached().thenAccept(headers::reachedLeader);
        coordination.listen(event -> serving.start(), OwnDispatcher.of(system));
        LeaderCheck leader = new LeaderCheck(coordination.kv(), headers);
        Authenticator sender = new CopyCheck(serving, headers).after(gatekeeper);
        methods = new Methods(new LagCheck(serving)
                .before(leader.before(node.before(new FirstRevision(coordination::kv).before(sender)))));

        long heapBytes = HeapShares.of(system.settings().config()).bytes();

        // KV
        new KvService(headers, coordination.kv(), heapBytes).addTo(methods);

        // Watch, Lock, Election
        new WatchService(coordination, headers, gatekeeper, leader, WatchService.Limits.of(heapBytes, progressInterval))
                .addTo(methods);
        new LockService(headers, LockService.MOST_WAITING).addTo(methods);

        // Auth
        new AuthService(system, gatekeeper, headers).addTo(methods);

        // Lease, Cluster, Maintenance, pages
        new LeaseService(headers, coordination.kv()).addTo(methods);
        new ClusterService(system, node, headers).addTo(methods);
        new MaintenanceService(system, node, headers).addTo(methods);
        new Health(coordination, node, serving).addTo(methods);
        new MetricsPage(system, node, methods).add();
    }

    public Methods methods() {
        return methods;
    }

    /** Completes when the node has reached a leader. Starts consensus if nothing has done so. */
    public CompletionStage<Void> leaderReached() {
        serving.start();
        return reached;
    }

    /**
     * Tells the services where the port listens.
     *
     * @param clientUrl where clients reach it; empty for that address
     */
    public void listening(InetSocketAddress address, String clientUrl) {
        ClientUrl.publish(system, headers, address, clientUrl);
    }
}
