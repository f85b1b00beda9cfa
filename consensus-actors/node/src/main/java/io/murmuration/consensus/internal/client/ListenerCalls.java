package io.murmuration.consensus.internal.client;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks of applications. Their exceptions are logged, and do not affect other work on the
 * thread.
 */
public final class ListenerCalls {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerCalls.class);

    private ListenerCalls() {}

    /** Passes an event to a listener. */
    public static <E> void tell(Consumer<? super E> listener, E event) {
        run(() -> listener.accept(event), event.getClass().getSimpleName());
    }

    /**
     * Runs a callback.
     *
     * @param news the kind of event, for the log; its content may be secret
     */
    public static void run(Runnable callback, String news) {
        try {
            callback.run();
        } catch (Throwable e) {
            // Also catches checked exceptions, which Kotlin and Scala can throw anywhere, and
            // errors such as an endless recursion. They would stop the actor, or the process.
            LOG.error("listener failed: event={}", news, printable(e));
        }
    }

    /**
     * Returns what the application threw, or a stand-in with its stack trace if its text cannot be
     * read, or that of a cause. A logger would pass that failure on to its caller.
     */
    public static Throwable printable(Throwable thrown) {
        try {
            read(thrown, Collections.newSetFromMap(new IdentityHashMap<>()));
            return thrown;
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Throwable e) {
            Throwable standIn = new IllegalStateException(thrown.getClass().getName() + ", whose message fails with "
                    + e.getClass().getName());
            standIn.setStackTrace(thrown.getStackTrace());
            return standIn;
        }
    }

    @SuppressWarnings("ReturnValueIgnored") // only whether the calls return matters
    private static void read(@Nullable Throwable thrown, Set<Throwable> seen) {
        if (thrown != null && seen.add(thrown)) {
            thrown.getMessage();
            thrown.toString();
            read(thrown.getCause(), seen);
            for (Throwable suppressed : thrown.getSuppressed()) {
                read(suppressed, seen);
            }
        }
    }
}
