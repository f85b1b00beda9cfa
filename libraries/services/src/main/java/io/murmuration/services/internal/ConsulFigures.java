package io.murmuration.services.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the port for clients of Consul tells those who observe its node.
 *
 * @param notServing why it does not answer; empty if it does
 * @param waiting blocking queries
 * @param instances that were registered at it
 * @param lateChecks that wait, because too many run
 * @param requests since its start
 * @param failed requests since its start that were answered with 500
 */
public record ConsulFigures(
        String notServing, int connections, int waiting, int instances, int lateChecks, long requests, long failed) {

    private static final ExtensionId<Newest> NEWEST = new ExtensionId<>() {
        @Override
        public Newest createExtension(ActorSystem<?> system) {
            return new Newest();
        }
    };

    /** Returns those of a port that does not listen. */
    public static ConsulFigures notOpen(String why) {
        return new ConsulFigures(why, 0, 0, 0, 0, 0, 0);
    }

    /** Returns what the port of a node has last reported; empty if it has none. */
    public static Optional<ConsulFigures> of(ActorSystem<?> system) {
        return Optional.ofNullable(NEWEST.apply(system).figures);
    }

    /** Makes these the figures of a node. */
    public void report(ActorSystem<?> system) {
        NEWEST.apply(system).figures = this;
    }

    public boolean serves() {
        return notServing.isEmpty();
    }

    private static final class Newest implements Extension {
        volatile @Nullable ConsulFigures figures;
    }
}
