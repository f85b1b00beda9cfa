package io.murmuration.agent.node;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteTransportException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.management.ManagementSettings;
import io.murmuration.management.internal.http.ConsoleMode;
import io.murmuration.management.internal.http.ManagementApi;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.NodeEndpoint;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.management.internal.node.RunFile;
import io.murmuration.membership.JoinRefusedException;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * One node: starts the actor system and the management endpoint, joins the cluster and writes the
 * run file. SIGTERM and {@link #leave} stop it in the reverse order; it leaves the cluster first.
 */
public final class NodeProcess {

    private final ActorSystem<Void> system;
    private final Membership membership;
    private final @Nullable ConsensusLifecycle consensus;
    private final CompletableFuture<String> problem = new CompletableFuture<>();
    private @Nullable RunFile run;
    private @Nullable HostPort etcd;
    private @Nullable HostPort zookeeper;
    private @Nullable HostPort consul;

    /**
     * The address of the management endpoint.
     *
     * @param at the preferred address
     * @param orAnyPort whether to use any free port if that one is taken
     */
    public record Http(HostPort at, boolean orAnyPort) {

        /** Returns the address in the settings of the management endpoint. */
        static Http of(Config config) {
            ManagementSettings settings = ManagementSettings.from(config);
            return new Http(new HostPort(settings.bindHost(), settings.bindPort()), settings.anyPort());
        }
    }

    /**
     * The port for clients of etcd.
     *
     * @param clientUrl where they reach it; null for that of the settings
     */
    public record Etcd(HostPort at, @Nullable String clientUrl) {}

    /** The ports for clients of other stores. Null stands for what the settings say. */
    public record Ports(
            @Nullable Etcd etcd,
            @Nullable HostPort zookeeper,
            @Nullable HostPort consul,
            @Nullable String consulDatacenter) {

        static final Ports NONE = new Ports(null, null, null, null);
    }

    private NodeProcess(Config config) throws IOException {
        try {
            system = ActorSystem.create(Behaviors.empty(), "murmuration", config);
        } catch (RemoteTransportException e) {
            throw BindErrors.remoting(config, e);
        }
        try {
            membership = Membership.get(system);
            membership.joinsByItself();
            consensus = ConsensusOptions.isEnabled(config)
                    ? new ConsensusLifecycle(Coordination.get(system), membership)
                    : null;
        } catch (RuntimeException e) {
            system.terminate();
            throw e;
        }
    }

    /**
     * Starts a node and returns when it is a member.
     *
     * @param given the address of the endpoint; null for that of the settings
     * @throws IllegalArgumentException if a setting is invalid
     * @throws IOException if an address cannot be bound, or the run file cannot be written
     * @throws io.murmuration.membership.JoinRefusedException if the cluster refuses it
     * @throws IllegalStateException with what to do, if it cannot start for another reason
     */
    public static NodeProcess start(NodeOptions options, @Nullable Http given, RunDirectory directory)
            throws IOException {
        return start(options, given, Ports.NONE, directory);
    }

    /** The same for a node that also answers clients of etcd, ZooKeeper or Consul. */
    public static NodeProcess start(NodeOptions options, @Nullable Http given, Ports wanted, RunDirectory directory)
            throws IOException {
        if (given != null) {
            refuseOpenEndpoint(given, options);
        }
        Etcd etcdAt = wanted.etcd();
        EtcdEndpoint etcd =
                etcdAt == null ? null : new EtcdEndpoint(etcdAt.at(), etcdAt.clientUrl(), options.insecure());
        // With keys, only its own setting opens ZooKeeper's port to clients without TLS.
        boolean isOpen =
                options.insecure() && SecuritySettings.from(options.config()).keys() == null;
        Config ports = ZooKeeperEndpoint.PORT
                .settings(wanted.zookeeper(), isOpen)
                .withFallback(ConsulEndpoint.settings(wanted, isOpen));
        Config config = etcd == null
                ? options.config(ports, ConfigFactory.empty())
                : options.config(etcd.settings().withFallback(ports), etcd.defaults());
        refuseEtcdSettings(config, etcd != null);
        ZooKeeperEndpoint.check(config, wanted.zookeeper() != null);
        ConsulEndpoint.check(config, wanted);
        Http http = given == null ? Http.of(config) : given;

        NodeProcess process = new NodeProcess(config);
        @Nullable NodeEndpoint endpoint = null;
        try {
            endpoint = process.serve(http);
            // Before the node joins: a port that is taken does not concern the cluster.
            process.etcd = etcd == null ? null : etcd.open(process.system);
            process.zookeeper = ZooKeeperEndpoint.PORT.open(process.system);
            process.consul = ConsulEndpoint.PORT.open(process.system);
            process.join(endpoint, directory);
            new HeapTrimmer().start(process.consensus == null ? null : Coordination.get(process.system));
            return process;
        } catch (IOException | RuntimeException e) {
            if (endpoint != null) {
                endpoint.close();
            }
            process.system.terminate();
            process.system.getWhenTerminated().toCompletableFuture().join();
            throw e;
        }
    }

    /** Returns whether this process can answer etcd's API. */
    public static boolean hasEtcd() {
        return EtcdEndpoint.isOnClassPath();
    }

    private static void refuseOpenEndpoint(Http http, NodeOptions options) throws IOException {
        if (!options.insecure()
                && SecuritySettings.from(options.config()).keys() == null
                && !BindErrors.resolve("--http", http.at().host()).isLoopbackAddress()) {
            throw new IllegalArgumentException("--http " + http.at() + " is reachable from other machines, and any of "
                    + "them could stop this node: add --insecure to allow that");
        }
    }

    private static void refuseEtcdSettings(Config config, boolean wanted) {
        String enabled = EtcdEndpoint.ROOT + ".enabled";
        if (wanted && !ConsensusOptions.isEnabled(config)) {
            throw new IllegalArgumentException(
                    "--etcd needs a store: add --data DIR, --memory, --transient or --client");
        }
        if (SettingsReader.of(config).isOn(enabled) && !EtcdEndpoint.isOnClassPath()) {
            throw new IllegalArgumentException(enabled + " is for applications: give this node --etcd HOST:PORT");
        }
    }

    private NodeEndpoint serve(Http http) throws IOException {
        ManagementSettings settings = ManagementSettings.from(system.settings().config());
        List<String> hosts = new ArrayList<>(settings.origins());
        hosts.add(http.at().host());
        MembershipSettings.Network gossip = membership.settings().network();
        hosts.add(gossip.advertiseHost().isEmpty() ? gossip.bindHost() : gossip.advertiseHost());
        InetSocketAddress bind = new InetSocketAddress(
                BindErrors.resolve("--http", http.at().host()), http.at().port());
        return NodeEndpoint.start(
                system,
                coordination(),
                Optional.of(this::leave),
                ManagementApi.Settings.at(bind, http.orAnyPort(), hosts).with(ConsoleMode.named(settings.console())));
    }

    private void join(NodeEndpoint endpoint, RunDirectory directory) throws IOException {
        MembershipView view;
        try {
            view = membership.join().toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof JoinRefusedException refused) {
                throw OwnKeys.advised(refused, system.settings().config());
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        Member self = view.member(membership.self().name()).orElseThrow();
        NodeLog.setNames(self.name(), self.id().toString());
        run = endpoint.publish(self, consensus == null ? "" : consensus.start(), directory);
        membership.listen(new EndWhenSuperseded(), Runnable::run);
    }

    /** Returns what the node has written to its run file. */
    public RunFile run() {
        if (run == null) {
            throw new IllegalStateException("the node is not up");
        }
        return run;
    }

    /** Returns the address at which the node answers ZooKeeper's protocol, if it does. */
    public Optional<HostPort> zookeeper() {
        return Optional.ofNullable(zookeeper);
    }

    /** Returns the address at which the node answers Consul's HTTP API, if it does. */
    public Optional<HostPort> consul() {
        return Optional.ofNullable(consul);
    }

    /** Returns the address at which the node answers etcd's API, if it does. */
    public Optional<HostPort> etcd() {
        return Optional.ofNullable(etcd);
    }

    /** Returns the node's access to consensus, if it takes part. */
    public Optional<Coordination> coordination() {
        return Optional.ofNullable(consensus).map(ConsensusLifecycle::coordination);
    }

    /** Returns the node's view of the cluster. */
    public MembershipView view() {
        return membership.view();
    }

    /** Leaves the cluster and stops. Returns at once. */
    public void leave() {
        system.terminate();
    }

    /** Returns whether the node was told to stop, perhaps before it had started. */
    public boolean isStopping() {
        return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
    }

    /**
     * Waits until the node has stopped.
     *
     * @return the error that stopped it; empty if it was asked to stop
     */
    public String awaitEnd() {
        system.getWhenTerminated().toCompletableFuture().join();
        return problem.getNow("");
    }

    /** Stops the older of two processes with the same name. */
    private final class EndWhenSuperseded implements MembershipListener {

        @Override
        public void onSnapshot(MembershipView view) {}

        @Override
        public void onEvent(MembershipEvent event) {
            if (event instanceof MembershipEvent.SelfSuperseded superseded) {
                problem.complete(
                        "a newer process uses this node's name: " + superseded.by() + "; give each node a unique name");
                leave();
            }
        }
    }
}
