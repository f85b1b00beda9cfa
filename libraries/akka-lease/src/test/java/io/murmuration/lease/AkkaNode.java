package io.murmuration.lease;

import akka.actor.BootstrapSetup;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.SharedTestState;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.transport.MemoryNetwork;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.transport.InMemoryTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/**
 * A node of Akka Cluster with Murmuration, in real time. Akka's messages go through sockets, those
 * of Murmuration through a network in memory. Both can be cut.
 */
final class AkkaNode implements AutoCloseable {

    private static final Pattern MANUAL = Pattern.compile("(?s)```hocon\n(include .*?)```");

    /** Murmuration's network. */
    static final class Links {

        final InMemoryTransport.Network datagrams = new InMemoryTransport.Network();
        final MemoryNetwork connections = new MemoryNetwork();
    }

    private final Links links;
    private final int number;
    final ActorSystem<Void> system;

    /** Starts a node with the manual's configuration. {@code settings} replace parts of it. */
    AkkaNode(Links links, int number, String settings) {
        this.links = links;
        this.number = number;
        Config config = ConfigFactory.load(ConfigFactory.parseString("murmuration.membership { name = node-" + number
                        + ", seeds = [\"" + address(1) + "\", \"" + address(2) + "\"] }")
                .withFallback(ConfigFactory.parseString(settings))
                .withFallback(ConfigFactory.parseString("murmuration.consensus.raft.segment-size = 1 MiB"))
                .withFallback(manual()));
        Surroundings machine = Surroundings.machine();
        system = ActorSystem.create(
                Behaviors.empty(),
                "shop",
                ActorSystemSetup.create(
                        BootstrapSetup.create(config),
                        Surroundings.setup(new Surroundings(
                                machine.nanoClock(),
                                machine.seeds(),
                                network -> new InMemoryTransport(links.datagrams, address(number)))),
                        Coordination.setup(CoordinationSettings.from(config), new InMemory())));
    }

    static Config manual() {
        try {
            Matcher block = MANUAL.matcher(Files.readString(Path.of("../..", "docs/guides/akka.md")));
            if (!block.find()) {
                throw new AssertionError("docs/guides/akka.md has no configuration");
            }
            return ConfigFactory.parseString(block.group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Address address(int number) {
        return new Address("127.0.0.1", number);
    }

    private final class InMemory implements Premises {

        @Override
        public NodeDirectory directory() {
            return NodeDirectory.inMemory("node-" + number);
        }

        @Override
        public Transport listening(Executor owner, Transport.Receiver receiver) {
            return links.connections.open("default", "node-" + number, server(), owner, receiver);
        }

        @Override
        public Transport dialling(Executor owner, Transport.Receiver receiver) {
            return links.connections.open("default", "node-" + number, client(), owner, receiver);
        }
    }

    private String server() {
        return address(number).toString();
    }

    private String client() {
        return server() + "/client";
    }

    akka.actor.Address akka() {
        return Cluster.get(system).selfMember().address();
    }

    /** Returns the members that this node sees if all are up and reachable, or none. */
    List<akka.actor.Address> members() {
        Iterable<Member> members = Cluster.get(system).state().getMembers();
        boolean settled = Cluster.get(system).state().getUnreachable().isEmpty()
                && StreamSupport.stream(members.spliterator(), false)
                        .allMatch(member -> member.status().equals(MemberStatus.up()));
        return settled
                ? StreamSupport.stream(members.spliterator(), false)
                        .map(Member::address)
                        .toList()
                : List.of();
    }

    boolean isTerminated() {
        return system.getWhenTerminated().toCompletableFuture().isDone();
    }

    /** Drops Akka's messages between two nodes. */
    void cutAkka(AkkaNode other) {
        blackhole(other);
        other.blackhole(this);
    }

    private void blackhole(AkkaNode other) {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        Object transport = ((RemoteActorRefProvider) classic.provider()).transport();
        // The public commands for this differ between Akka and Pekko, and the state behind them
        // does not.
        try {
            Method state = ArteryTransport.class.getDeclaredMethod("testState");
            Method add = SharedTestState.class.getDeclaredMethod(
                    "addBlackhole", akka.actor.Address.class, akka.actor.Address.class);
            state.setAccessible(true);
            add.setAccessible(true);
            add.invoke(state.invoke(transport), akka(), other.akka());
            add.invoke(state.invoke(transport), other.akka(), akka());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Artery keeps its state for tests in another way", e);
        }
    }

    /** Drops Murmuration's messages between two nodes. */
    void cutMurmuration(AkkaNode other) {
        links.datagrams.cutOneWay(address(number), address(other.number));
        links.datagrams.cutOneWay(address(other.number), address(number));
        for (String mine : List.of(server(), client())) {
            for (String theirs : List.of(other.server(), other.client())) {
                links.connections.cut(mine, theirs);
            }
        }
    }

    @Override
    public void close() {
        system.terminate();
    }
}
