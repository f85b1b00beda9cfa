package io.murmuration.consensus;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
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
import java.util.function.Predicate;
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
            """.replace("%s", OwnScheduler.class.getName());

    /** An actor that has not ended so long after the last phase of the shutdown is stuck. */
    private static final Duration ACTORS_PATIENCE = Duration.ofSeconds(25);

    private static final String EXTENSIONS = "akka.library-extensions";
    private static final String TYPED_EXTENSIONS = "akka.actor.typed.library-extensions";
    private static final String UNTRUSTED = "akka.remote.artery.untrusted-mode";
    private static final String RECEPTIONIST = "akka.actor.typed.receptionist.Receptionist$";
    private static final List<String> SERIALIZATION =
            List.of("akka.serialization.SerializationExtension$", "akka.stream.SystemMaterializer$");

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
        return withoutUnused(without(all, TYPED_EXTENSIONS, name -> name.startsWith("io.murmuration.")));
    }

    /**
     * Lets Akka start some of its parts when something uses them, not at once: each would load
     * hundreds of classes. Without remoting no message is serialized, and no stream runs. The
     * receptionist has work of its own only in Akka's cluster, which untrusted-mode rules out.
     */
    private static Config withoutUnused(Config settings) {
        SettingsReader read = SettingsReader.of(settings);
        if (read.is("akka.actor.provider", "local")) {
            Config fewer = without(settings, EXTENSIONS, SERIALIZATION::contains);
            return without(fewer, TYPED_EXTENSIONS, RECEPTIONIST::equals);
        }
        boolean outsideCluster = settings.hasPath(UNTRUSTED) && read.onOff(UNTRUSTED);
        return outsideCluster ? without(settings, TYPED_EXTENSIONS, RECEPTIONIST::equals) : settings;
    }

    private static Config without(Config settings, String list, Predicate<String> unused) {
        List<String> extensions = new ArrayList<>(SettingsReader.of(settings).texts(list));
        extensions.removeIf(unused);
        return settings.withValue(list, ConfigValueFactory.fromIterable(extensions));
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
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "murmuration-overdue", () -> {
                    system.scheduler()
                            .scheduleOnce(
                                    ACTORS_PATIENCE,
                                    () -> overdue.complete(Done.getInstance()),
                                    OwnDispatcher.of(system));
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
}
