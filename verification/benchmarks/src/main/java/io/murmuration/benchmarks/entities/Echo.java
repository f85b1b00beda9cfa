package io.murmuration.benchmarks.entities;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The actor that is measured, as an entity and as a singleton. It has no state, and says where it
 * runs.
 */
public final class Echo {

    /** Is serialized by Jackson CBOR. */
    public interface Wire {}

    /** What the actor handles. */
    public sealed interface Command extends Wire {}

    /** Asks for a {@link Pong}. */
    public record Ping(String text, ActorRef<Pong> replyTo) implements Command {}

    /** Stops the singleton after the messages that it has got. */
    public record Stop() implements Command {}

    /** The reply, from the node with this number. */
    public record Pong(String text, int node) implements Wire {}

    /** What a durable entity saves for each ping: as its state, or as an event. */
    public record Saved(String text, long count) implements Wire {}

    private final int node;
    private final AtomicInteger alive = new AtomicInteger();
    private final Behavior<Command> behavior;

    Echo(int node) {
        this.node = node;
        Behavior<Command> running = Behaviors.receive(
                (context, command) -> {
                    if (command instanceof Ping ping) {
                        ping.replyTo().tell(answer(ping));
                        return Behaviors.same();
                    }
                    return Behaviors.stopped();
                },
                (context, signal) -> {
                    if (signal instanceof PostStop) {
                        alive.decrementAndGet();
                    }
                    return Behaviors.same();
                });
        behavior = Behaviors.setup(context -> {
            alive.incrementAndGet();
            return running;
        });
    }

    /** Returns the reply of this node. */
    public Pong answer(Ping ping) {
        return new Pong(ping.text(), node);
    }

    /** Returns the behavior. All actors share it, so that their heap is that of the library. */
    public Behavior<Command> behavior() {
        return behavior;
    }

    /** Returns how many such actors run on this node. */
    int alive() {
        return alive.get();
    }
}
