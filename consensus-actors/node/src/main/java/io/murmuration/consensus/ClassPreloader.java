package io.murmuration.consensus;

import io.murmuration.security.internal.Daemons;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads the classes of a node on a second thread, while the first one reads settings and starts
 * Akka. Most of a start is loading and verifying classes, one after the other.
 *
 * <p>It follows the types of fields from a few classes, and runs no code of any.
 */
final class ClassPreloader {

    /** In the order in which a start needs them. */
    private static final List<String> ROOTS = List.of(
            "akka.actor.ActorSystemImpl",
            "akka.actor.LocalActorRefProvider",
            "akka.actor.ActorCell",
            "akka.actor.typed.internal.adapter.ActorAdapter",
            "io.murmuration.membership.MembershipActor",
            "io.murmuration.consensus.internal.client.ClientActor",
            "io.murmuration.consensus.internal.node.CoordinationActor",
            "io.murmuration.consensus.internal.node.RaftActor",
            "io.murmuration.consensus.store.Store",
            "io.murmuration.consensus.transport.SocketTransport");

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private ClassPreloader() {}

    /** Begins to load, once, if there is a second processor. */
    static void start() {
        if (Runtime.getRuntime().availableProcessors() > 1 && !STARTED.getAndSet(true)) {
            Daemons.start("murmuration-classes", ClassPreloader::run);
        }
    }

    private static void run() {
        try {
            load(ClassPreloader.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError | RuntimeException e) {
            // The start loads what it needs by itself, and reports what is missing. The class
            // loader may be closed by now, so that not even a logger could be loaded.
        }
    }

    /** Returns the classes that it has loaded, without those of the JDK. */
    static Set<Class<?>> load(ClassLoader loader) throws ClassNotFoundException {
        Set<Class<?>> loaded = new HashSet<>();
        ArrayDeque<Class<?>> waiting = new ArrayDeque<>();
        for (String root : ROOTS) {
            waiting.add(Class.forName(root, false, loader));
            for (Class<?> type = waiting.poll(); type != null; type = waiting.poll()) {
                if (type.getClassLoader() != null && loaded.add(type)) {
                    for (Field field : type.getDeclaredFields()) { // makes the JVM verify the class
                        waiting.add(field.getType());
                    }
                    if (type.getSuperclass() != null) {
                        waiting.add(type.getSuperclass());
                    }
                }
            }
        }
        return loaded;
    }
}
