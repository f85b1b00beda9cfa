package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.RestartSupervisor;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Says when Akka would only stash a message: while a persistent actor recovers or writes, and while
 * a supervisor waits to restart its actor. There the message would be out of reach. It could not
 * move with its slot, would vanish if the actor stopped, and would be handled without a look at the
 * session. So it waits before the guard meanwhile.
 *
 * <p>Akka has no API for this. {@code StopSignalTest} holds what this class assumes.
 */
final class AkkaStash {

    private static final Field RESTARTING = Arrays.stream(RestartSupervisor.class.getDeclaredFields())
            .filter(field -> field.getName().endsWith("restartingInProgress") && field.trySetAccessible())
            .findAny()
            .orElseThrow(() -> new IllegalStateException("this version of Akka is not supported"));

    private static final String PERSISTENCE = Behavior.class.getPackageName().replace("actor.typed", "persistence.");
    private static final Pattern FAILED_WRITE =
            Pattern.compile("\\$(WriteMessageFailure|WriteMessageRejected|UpsertFailure|DeleteFailure)$");

    private AkkaStash() {}

    static boolean wouldTake(Behavior<?> behavior) {
        return isInBackoff(behavior)
                || (isPersistent(behavior) && !state(behavior).endsWith("$HandlingCommands"));
    }

    /** Returns whether a persistent actor writes events, its state or a snapshot. */
    static boolean isWriting(Behavior<?> behavior) {
        if (!isPersistent(behavior) || isInBackoff(behavior)) {
            return false;
        }
        String state = state(behavior);
        return state.contains("$Persisting") || state.endsWith("$StoringSnapshot");
    }

    /** Returns whether a message is one of Akka's persistence, which its stash does not take. */
    static boolean isOwn(Object message) {
        return message.getClass().getName().startsWith(PERSISTENCE);
    }

    static boolean isFailedWrite(Object message) {
        return isOwn(message)
                && FAILED_WRITE.matcher(message.getClass().getName()).find();
    }

    private static String state(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                ? state(outer.nestedBehavior())
                : behavior.getClass().getName();
    }

    static boolean isPersistent(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && (isOfPersistence(outer.interceptor()) || isPersistent(outer.nestedBehavior()));
    }

    private static boolean isOfPersistence(Object interceptor) {
        return !(interceptor instanceof EntityGuard)
                && interceptor.getClass().getName().contains(".persistence.typed.");
    }

    static boolean isInBackoff(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && (waits(outer.interceptor()) || isInBackoff(outer.nestedBehavior()));
    }

    private static boolean waits(Object interceptor) {
        try {
            return interceptor instanceof RestartSupervisor && RESTARTING.get(interceptor) != null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
