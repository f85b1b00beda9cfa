package io.murmuration.membership.internal.variant;

import akka.Done;
import akka.actor.typed.ActorSystem;
import java.util.Optional;

/**
 * The library of actors for which Murmuration was built. {@code tooling/pekko/build} makes the
 * second variant from the same sources.
 */
public final class Variant {

    /** The package of the library: {@code akka} or {@code org.apache.pekko}. */
    public static final String PACKAGE = Done.class.getPackageName();

    /** The root of its settings, and the start of its artifacts' names. */
    public static final String NAME = PACKAGE.substring(PACKAGE.lastIndexOf('.') + 1);

    private static final String MARKER = "META-INF/murmuration/built-for-";

    private Variant() {}

    /**
     * Checks the class path. The classes of both variants have the same names, so that the order of
     * the jars would decide which of them run.
     *
     * @throws IllegalStateException if {@code loader} finds both variants
     */
    public static void requireOne(ClassLoader loader) {
        if (loader.getResource(MARKER + "pekko") != null && loader.getResource(MARKER + "akka") != null) {
            throw new IllegalStateException("Murmuration is on the class path both for Akka and for Pekko:"
                    + " keep either the artifacts whose names end in -pekko, or the others");
        }
    }

    /**
     * Returns why {@code system} cannot send to an actor, if that is of the other variant.
     *
     * @param actor the path of the actor with its address, or the address alone
     */
    public static Optional<String> mismatch(ActorSystem<?> system, String actor) {
        String own = system.address().protocol();
        boolean isActor = actor.startsWith("akka://") || actor.startsWith("pekko://");
        if (!isActor || actor.startsWith(own + "://")) {
            return Optional.empty();
        }
        return Optional.of("actors on Akka and on Pekko cannot exchange messages: this node has the protocol " + own
                + ", and the other actor is " + actor);
    }
}
