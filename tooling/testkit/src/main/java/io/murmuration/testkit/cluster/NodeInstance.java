package io.murmuration.testkit.cluster;

import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.transport.InMemoryTransport;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One start of a node, which would be one process in production. */
final class NodeInstance {

    private final Lane lane;
    private final InMemoryEnvironment environment;
    private final ActorSystem<Void> system;
    private volatile Node.@Nullable Leader leader;

    private NodeInstance(Lane lane, InMemoryEnvironment environment, ActorSystem<Void> system) {
        this.lane = lane;
        this.environment = environment;
        this.system = system;
    }

    /**
     * The inputs of a node's start.
     *
     * @param lane a new lane, which {@code config} refers to
     * @param disk the disk as the previous instance left it
     */
    record Start(Lane lane, MemoryDirectory disk, Config config, SplittableRandom random) {}

    static NodeInstance start(Start start) {
        Lane lane = start.lane();
        InMemoryEnvironment environment = new InMemoryEnvironment(lane, start.disk());
        SplittableRandom random = start.random();
        LongSupplier seeds = () -> {
            synchronized (random) {
                return random.nextLong();
            }
        };
        Surroundings runtime = new Surroundings(
                lane.virtualTimeLoop::nowNanos,
                seeds,
                network -> new InMemoryTransport(lane.links.datagrams, Links.address(lane.node)),
                () -> lane.virtualTimeLoop.nowNanos() / 1_000);
        ActorSystemSetup setup = ActorSystemSetup.create(
                BootstrapSetup.create(start.config()),
                Surroundings.setup(runtime),
                Coordination.setup(CoordinationSettings.from(start.config()), environment));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), Cluster.NAME, setup);
        lane.links.connect(lane, Adapter.toClassic(system));
        NodeInstance nodeInstance = new NodeInstance(lane, environment, system);
        Coordination.get(system).listen(nodeInstance::onEvent, Runnable::run);
        return nodeInstance;
    }

    private void onEvent(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.LeaderChanged changed) {
            leader = changed.leader().isEmpty() ? null : new Node.Leader(changed.leader(), changed.term());
        }
    }

    /** Joins the cluster and starts consensus. */
    CompletableFuture<CoordinationEvent.Joined> join() {
        CompletableFuture<CoordinationEvent.Joined> joinedConsensus =
                Coordination.get(system).start().toCompletableFuture();
        return Membership.get(system).join().toCompletableFuture().thenCompose(view -> joinedConsensus);
    }

    ActorSystem<Void> system() {
        return system;
    }

    Node.@Nullable Leader leader() {
        return leader;
    }

    void pause() {
        lane.virtualTimeLoop.halt(lane);
    }

    void resume() {
        lane.virtualTimeLoop.resume(lane);
    }

    void crash() {
        lane.virtualTimeLoop.halt(lane);
        lane.links.connections.reject(Links.endpoint(lane.node));
        environment.disconnect();
    }

    /** Shuts down in an orderly way. */
    CompletableFuture<?> leave() {
        return CoordinatedShutdown.get(Adapter.toClassic(system))
                .runAll(CoordinatedShutdown.unknownReason())
                .toCompletableFuture();
    }

    /** Terminates without notifying other nodes. */
    CompletableFuture<?> terminate() {
        environment.disconnect();
        lane.virtualTimeLoop.resume(lane);
        system.terminate();
        return system.getWhenTerminated().toCompletableFuture();
    }

    void forget() {
        lane.virtualTimeLoop.forget(lane);
        lane.close();
    }
}
