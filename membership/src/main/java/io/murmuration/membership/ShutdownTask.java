package io.murmuration.membership;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.annotation.InternalApi;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * What a node does when its actor system shuts down. A member of Akka's own cluster does it in a
 * later phase: the singletons and shards of Akka may hold locks until they have moved.
 */
@InternalApi
public final class ShutdownTask {

    private static final Set<MemberStatus> MEMBER = Set.of(
            MemberStatus.joining(),
            MemberStatus.weaklyUp(),
            MemberStatus.up(),
            MemberStatus.leaving(),
            MemberStatus.exiting());

    private ShutdownTask() {}

    /**
     * Adds a task that runs once.
     *
     * @param phase of Akka's coordinated shutdown
     * @param laterPhase instead of {@code phase}, if the node is in Akka's own cluster then
     */
    public static void add(
            ActorSystem<?> system,
            String phase,
            String laterPhase,
            String name,
            Supplier<? extends CompletionStage<Done>> task) {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(Adapter.toClassic(system));
        AtomicBoolean ran = new AtomicBoolean();
        Supplier<CompletionStage<Done>> once =
                () -> ran.getAndSet(true) ? CompletableFuture.completedStage(Done.getInstance()) : task.get();
        shutdown.addTask(
                phase,
                name,
                () -> isInAkkaCluster(system) ? CompletableFuture.completedStage(Done.getInstance()) : once.get());
        shutdown.addTask(laterPhase, name, once);
    }

    /** Returns whether the tasks wait for their later phases. */
    public static boolean isInAkkaCluster(ActorSystem<?> system) {
        akka.actor.ActorSystem classic = Adapter.toClassic(system);
        return classic.settings().HasCluster()
                && MEMBER.contains(Cluster.get(classic).selfMember().status());
    }
}
