package io.murmuration.consensus.internal.arbiter;

import akka.actor.typed.ActorSystem;

/** An optional module's kind of arbiter, which {@link Arbiters} finds as a service of the JDK. */
public interface ArbiterProvider {

    /** Returns whether the URL names an arbiter of this kind. */
    boolean accepts(String url);

    /**
     * Creates the arbiter, and contacts nothing.
     *
     * @param schema of a data source; else empty
     * @throws IllegalArgumentException if the URL is invalid; the message shows no password
     */
    Arbiter open(String url, String schema, ActorSystem<?> system);
}
