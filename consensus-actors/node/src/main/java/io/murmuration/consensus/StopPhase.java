package io.murmuration.consensus;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import java.time.Duration;
import scala.collection.immutable.List;

/**
 * The phase of Akka's shutdown in which a node waits for code of the application. It follows {@code
 * service-stop}, whose time is the application's.
 *
 * <p>No phase of Akka can be made to depend on it in every order of the class path. Akka sorts such
 * a phase by the hash of its name, and this name comes first. Where phases of the application
 * change that order, the node waits in {@code service-stop}.
 */
record StopPhase(String name, Duration time) {

    static final String OWN = "murmuration-workers-stop";

    static StopPhase of(ActorSystem<?> system) {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(Adapter.toClassic(system));
        String name = comesInTime(system, OWN) ? OWN : CoordinatedShutdown.PhaseServiceStop();
        return new StopPhase(name, Duration.ofMillis(shutdown.timeout(name).toMillis()));
    }

    /** Returns whether Akka runs that phase before the node leaves its cluster. */
    static boolean comesInTime(ActorSystem<?> system, String phase) {
        List<String> order = CoordinatedShutdown.get(Adapter.toClassic(system)).orderedPhases();
        int place = order.indexOf(phase);
        return place >= 0 && place < order.indexOf(CoordinatedShutdown.PhaseBeforeClusterShutdown());
    }
}
