package io.murmuration.lab.faults;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.consensus.Coordination;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node in this process that is only a client. */
final class ClientNode implements AutoCloseable {

    private static final long STARTING_SECONDS = 60;

    private final String name;
    private final ActorSystem<Void> system;
    private final Coordination coordination;

    private ClientNode(String name, ActorSystem<Void> system) {
        this.name = name;
        this.system = system;
        coordination = Coordination.get(system);
    }

    /**
     * Starts a client and lets it join.
     *
     * @param gossip gossip ports of nodes on this machine
     * @param deadlineSeconds deadline of its requests
     */
    static ClientNode start(String name, Path folder, List<Integer> gossip, int deadlineSeconds)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        return start(name, 0, folder, gossip, deadlineSeconds);
    }

    /**
     * Starts a client at a fixed port, so that a restart can take over its name at once.
     *
     * @param port port for gossip; 0 = any
     */
    static ClientNode start(String name, int port, Path folder, List<Integer> gossip, int deadlineSeconds)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        List<Address> seeds =
                gossip.stream().map(seed -> new Address("127.0.0.1", seed)).toList();
        NodeOptions options = new NodeOptions(
                name,
                null,
                new HostPort("127.0.0.1", port),
                null,
                seeds.stream().map(Address::toString).toList(),
                Map.of(),
                null,
                null,
                false,
                settings(folder.resolve(name + ".conf"), deadlineSeconds),
                ConsensusOptions.NONE);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "murmuration", options.config());
        ClientNode client = new ClientNode(name, system);
        Membership.get(system).join().toCompletableFuture().get(STARTING_SECONDS, TimeUnit.SECONDS);
        client.coordination.start();
        return client;
    }

    private static Path settings(Path file, int deadlineSeconds) throws IOException {
        return Files.writeString(file, String.format(Locale.ROOT, """
                murmuration.consensus {
                  role = client
                  client { deadline = %d s, candidate-ttl = 2 s }
                }
                akka.loglevel = WARNING
                # The defaults, 5 s and 3 s, are not enough where many JVMs start at once.
                akka.logger-startup-timeout = 60 s
                akka.remote.artery.bind.bind-timeout = 60 s
                """, deadlineSeconds));
    }

    String name() {
        return name;
    }

    ActorSystem<Void> system() {
        return system;
    }

    Coordination coordination() {
        return coordination;
    }

    @Override
    public void close() {
        system.terminate();
    }

    /** Leaves the cluster; completed when the node has stopped. */
    CompletionStage<Done> leave() {
        system.terminate();
        return system.getWhenTerminated();
    }
}
