package io.murmuration.consensus;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.internal.variant.Variant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The actor system of a node or client whose application has none. */
final class OwnSystem {

    private static final String RECOMMENDED = "murmuration-artery.conf";

    /** Akka's default of 5 s is not enough where several programs start at once. */
    private static final String QUIET = """
            akka {
              scheduler.implementation = "%s"
              logger-startup-timeout = 60 s
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
            }
            """.formatted(OwnScheduler.class.getName());

    private static final Duration REMOTING_PATIENCE = Duration.ofSeconds(10);

    /** An actor that has not ended so long after that is stuck. */
    private static final Duration ACTORS_PATIENCE = Duration.ofSeconds(15);

    private static final String EXTENSIONS = "akka.library-extensions";
    private static final String TYPED_EXTENSIONS = "akka.actor.typed.library-extensions";

    /** One key from the {@code reference.conf} of each library that a node needs. */
    private static final List<String> DEFAULT_KEYS =
            List.of("akka.actor.guardian-supervisor-strategy", "murmuration.membership", "murmuration.consensus");

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{([^}]+)}");

    private OwnSystem() {}

    /** Returns these settings over the recommended ones of Akka, and the defaults. */
    static Config complete(Config settings) {
        Variant.requireOne(OwnSystem.class.getClassLoader());
        try {
            if (!DEFAULT_KEYS.stream().allMatch(ConfigFactory.defaultReference()::hasPath)) {
                throw new IllegalArgumentException("the defaults of Akka or Murmuration are missing: a shaded jar must"
                        + " append the files reference.conf of all libraries to each other, not keep one of them");
            }
            return withoutUnused(ConfigFactory.load(settings.withFallback(ConfigFactory.parseString(QUIET))
                    .withFallback(ConfigFactory.parseResources(RECOMMENDED))));
        } catch (ConfigException.UnresolvedSubstitution missing) {
            String message = String.valueOf(missing.getMessage());
            Matcher name = SUBSTITUTION.matcher(message);
            throw new IllegalArgumentException(
                    name.find()
                            ? "the settings use " + name.group() + ", which has no value: set the environment variable "
                                    + name.group(1) + " (" + message + ")"
                            : message,
                    missing);
        }
    }

    /**
     * Does the same without the system properties, and without the libraries that start with an
     * actor system.
     */
    static Config apart(Config settings) {
        Config all = settings.withFallback(ConfigFactory.parseString(QUIET))
                .withFallback(ConfigFactory.parseResources(RECOMMENDED))
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve();
        List<String> extensions = new ArrayList<>(SettingsReader.of(all).texts(TYPED_EXTENSIONS));
        extensions.removeIf(name -> name.startsWith("io.murmuration."));
        return withoutUnused(all.withValue(TYPED_EXTENSIONS, ConfigValueFactory.fromIterable(extensions)));
    }

    /**
     * Without remoting no message is serialized. Akka then starts what does it, and its streams,
     * when something uses them, not at once: that would load a thousand classes.
     */
    private static Config withoutUnused(Config settings) {
        if (!SettingsReader.of(settings).is("akka.actor.provider", "local")) {
            return settings;
        }
        List<String> extensions = new ArrayList<>(SettingsReader.of(settings).texts(EXTENSIONS));
        extensions.removeAll(List.of("akka.serialization.SerializationExtension$", "akka.stream.SystemMaterializer$"));
        return settings.withValue(EXTENSIONS, ConfigValueFactory.fromIterable(extensions));
    }

    /**
     * Runs {@code work} so that it finds the resources of this library, also on a thread whose
     * context class loader does not have them, as in an executable jar.
     */
    static <T> T withResources(Supplier<T> work) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        boolean complete = before != null && before.getResource(RECOMMENDED) != null;
        thread.setContextClassLoader(complete ? before : OwnSystem.class.getClassLoader());
        try {
            return work.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Ends the actor system and waits for that, but not for ever for an actor that outlives its
     * node. On the thread that completes the futures of nodes and calls their listeners it does not
     * wait, as nothing would end then.
     */
    static void terminate(ActorSystem<?> system) {
        CompletableFuture<Done> overdue = new CompletableFuture<>();
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "murmuration-end-remoting", () -> {
                    system.scheduler()
                            .scheduleOnce(
                                    REMOTING_PATIENCE.plus(ACTORS_PATIENCE),
                                    () -> overdue.complete(Done.getInstance()),
                                    OwnDispatcher.of(system));
                    system.scheduler()
                            .scheduleOnce(REMOTING_PATIENCE, () -> abandonRemoting(system), OwnDispatcher.of(system));
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        system.terminate();
        if (!EventLoop.runsThisThread()) {
            CompletableFuture<Done> ended = system.getWhenTerminated().toCompletableFuture();
            CompletableFuture.anyOf(ended, overdue).join();
            if (!ended.isDone()) {
                system.log().warn("this node has stopped, but its actor system waits for an actor that is busy");
            }
        }
    }

    /**
     * Artery can wait for ever for a connection with TLS whose other end stays. Without the actor
     * that waits for Artery, Akka goes on to stop the rest, which closes the sockets.
     */
    private static void abandonRemoting(ActorSystem<?> system) {
        Adapter.toClassic(system)
                .actorSelection("/system/remoting-terminator")
                .tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
    }
}
