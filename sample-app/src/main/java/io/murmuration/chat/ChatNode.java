package io.murmuration.chat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import io.murmuration.consensus.Coordination;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One person's node: an actor system that is a member of the cluster. Thread-safe.
 *
 * <p>It leaves in order on {@link #leave} and when the process is asked to stop: it waits until the
 * last messages are seen in the room, hands its replica to another node, and leaves the cluster, so
 * that others see that the person left and did not fail.
 */
final class ChatNode {

    private static final class Leaving implements CoordinatedShutdown.Reason {

        @Override
        public String toString() {
            return "the person quits";
        }
    }

    /** Time limit for handing over its replica of the rooms. */
    private static final Duration DECOMMISSION = Duration.ofSeconds(2);

    private final ActorSystem<ChatActor.Command> system;
    private final Membership membership;
    private final AtomicBoolean superseded;

    private ChatNode(ActorSystem<ChatActor.Command> system, AtomicBoolean superseded) {
        this.system = system;
        this.superseded = superseded;
        this.membership = Membership.get(system);
    }

    /**
     * Starts the node; it is not a member yet.
     *
     * @throws RuntimeException if a setting is invalid or the port is in use; the message says
     *     which
     */
    static ChatNode start(ChatSettings settings, Screen screen) {
        // An actor system that fails while it starts can hold up the end of the process.
        MembershipSettings.from(settings.toConfig());
        AtomicBoolean superseded = new AtomicBoolean();
        ActorSystem<ChatActor.Command> system = ActorSystem.create(
                ChatActor.create(settings, screen, superseded), "murmuration-chat", settings.toConfig());
        try {
            CoordinatedShutdown.get(Adapter.toClassic(system))
                    .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "chat-flush", () -> flush(system));
            return new ChatNode(system, superseded);
        } catch (RuntimeException e) {
            system.terminate();
            throw e;
        }
    }

    /** Joins the cluster and enters the room; fails as {@link Membership#join()} does. */
    CompletionStage<MembershipView> join() {
        return membership.join().thenApply(view -> {
            CoordinatedShutdown.get(Adapter.toClassic(system))
                    .addTask(CoordinatedShutdown.PhaseServiceUnbind(), "chat-decommission", () -> decommission(system));
            system.tell(new ChatActor.Begin(membership));
            return view;
        });
    }

    /** Returns the node id, such as {@code carol#17}; only after joining. */
    String nodeId() {
        return membership.self().toString();
    }

    /** Returns this node's view of the cluster. */
    MembershipView view() {
        return membership.view();
    }

    /** Returns the actor system, for tests that stop it without leaving. */
    ActorSystem<?> system() {
        return system;
    }

    /** Carries out a line that the person typed; only after joining. */
    void type(Input input) {
        system.tell(new ChatActor.Typed(input));
    }

    /** Leaves the cluster in order. */
    CompletionStage<Done> leave() {
        return leave(system);
    }

    /** Completes when the node has stopped, for whatever reason. */
    CompletionStage<Done> ended() {
        return system.getWhenTerminated();
    }

    /** Returns whether the node had to stop because another node took its name. */
    boolean wasSuperseded() {
        return superseded.get();
    }

    static CompletionStage<Done> leave(ActorSystem<?> system) {
        return CoordinatedShutdown.get(Adapter.toClassic(system)).runAll(new Leaving());
    }

    /**
     * A person who quits returns as a new node, so the remaining nodes must not wait for this
     * replica.
     */
    private static CompletionStage<Done> decommission(ActorSystem<?> system) {
        return Coordination.get(system).decommission(DECOMMISSION).handle((done, failure) -> {
            if (failure != null) {
                system.log().warn("this node leaves without handing its replica over: reason={}", failure.getMessage());
            }
            return Done.getInstance();
        });
    }

    private static CompletionStage<Done> flush(ActorSystem<ChatActor.Command> system) {
        return AskPattern.<ChatActor.Command, Done>ask(
                        system, ChatActor.Flush::new, ChatActor.FLUSH.plusSeconds(1), system.scheduler())
                .exceptionally(late -> Done.getInstance());
    }
}
