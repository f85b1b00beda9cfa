package io.murmuration.management.internal.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.management.internal.http.ManagementApi;
import io.murmuration.membership.Membership;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.security.LiveKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The management endpoint of one node. It is served from {@link #start} until the actor system
 * stops. Once the node is a member, {@link #publish} makes it known to others.
 */
public final class NodeEndpoint implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeEndpoint.class);

    private final Membership membership;
    private final @Nullable ConsensusObserver consensus;
    private final ClusterNode node;
    private final ManagementApi api;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CoordinatedShutdown shutdown;
    private final @Nullable LiveKeys keys;
    private @Nullable RunFile run;

    private NodeEndpoint(
            ActorSystem<?> system,
            Optional<Coordination> coordination,
            Optional<Runnable> end,
            ManagementApi.Settings settings)
            throws IOException {
        membership = Membership.get(system);
        shutdown = CoordinatedShutdown.get(system);
        consensus = coordination
                .map(known -> new ConsensusObserver(known, membership, system))
                .orElse(null);
        Runnable leave = () -> coordination
                .map(Coordination::stop)
                .orElseGet(() -> CompletableFuture.completedStage(Done.getInstance()))
                .whenComplete((stopped, failure) -> membership.leave());
        try {
            keys = SecuritySettings.from(system.settings().config()).keys();
            node = new ClusterNode(
                    membership,
                    Optional.ofNullable(consensus),
                    new MetricSource(system, coordination, Optional.ofNullable(keys)),
                    end.isPresent(),
                    end.orElse(leave));
            api = ManagementApi.start(node, settings, keys);
        } catch (IOException | RuntimeException e) {
            closeObserver();
            throw e;
        }
    }

    /**
     * Binds the address and answers requests. Before the node has joined, it is not ready, and
     * requests that need a member are refused.
     *
     * @param coordination empty if the node takes no part in consensus
     * @param end what {@code POST /leave} does; if empty, the node only leaves the cluster
     * @throws IOException with the address, if it cannot be bound
     */
    public static NodeEndpoint start(
            ActorSystem<?> system,
            Optional<Coordination> coordination,
            Optional<Runnable> end,
            ManagementApi.Settings settings)
            throws IOException {
        NodeEndpoint endpoint = new NodeEndpoint(system, coordination, end, settings);
        endpoint.begin();
        // An actor system that is ending already, as after a failed start, runs no more tasks.
        system.getWhenTerminated().thenRun(endpoint::close);
        return endpoint;
    }

    private void begin() {
        if (consensus != null) {
            consensus.observe(node::stopped, node::unreachable);
        }
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "murmuration-not-ready", () -> {
            node.notReady("the node is leaving");
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "murmuration-close-management", () -> {
            close();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    /** Returns the address at which the endpoint listens. */
    public InetSocketAddress address() {
        return api.address();
    }

    /**
     * Writes the run file and publishes the address to all members. The node is ready then. Call
     * this again when {@code self} or {@code raft} has changed.
     *
     * @param self this node, which has joined
     * @param raft its address for consensus, as host:port; empty if it has none
     * @throws IOException if the run file cannot be written; the rest is done nevertheless
     */
    public synchronized RunFile publish(Member self, String raft, RunDirectory directory) throws IOException {
        RunFile before = run;
        boolean everywhere = address().getAddress().isAnyLocalAddress();
        InetAddress here =
                everywhere ? InetAddress.getLoopbackAddress() : address().getAddress();
        RunFile next = new RunFile(
                self.name(),
                ProcessHandle.current().pid(),
                http(here.getHostAddress()),
                self.address().toString(),
                self.endpoint(Attributes.AKKA).orElse(""),
                raft,
                before == null ? Instant.now().truncatedTo(ChronoUnit.MILLIS).toString() : before.started(),
                keys == null ? "" : keys.where());
        if (next.equals(before)) {
            return next;
        }
        run = next;
        try {
            directory.write(next);
        } finally {
            if (before == null) {
                removeAtEnd(directory, next);
                membership.updateEndpoint(
                        Attributes.HTTP, everywhere ? http(self.address().host()) : next.http());
                node.ready();
            }
        }
        return next;
    }

    private String http(String host) {
        return (keys == null ? "http://" : "https://")
                + new HostPort(host, address().getPort());
    }

    private void removeAtEnd(RunDirectory directory, RunFile file) {
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "murmuration-remove-run-file", () -> {
            try {
                directory.remove(file);
            } catch (IOException e) {
                LOG.warn("run file not removed: file={} reason={}", directory.fileOf(file.name()), e.toString());
            }
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    /** Marks the node as not ready for requests, for good. */
    public void notReady(String reason) {
        node.notReady(reason);
    }

    /** Ends all requests and closes the port. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            closeObserver();
            api.close();
        }
    }

    private void closeObserver() {
        if (consensus != null) {
            consensus.close();
        }
    }
}
