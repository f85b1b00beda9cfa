package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Response;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Passes responses and events to the lock requests of a client between two restarts, to their
 * sessions, and to watches of their queues.
 */
final class LockRequests {

    /** The process that runs the lock requests. */
    interface Host {

        /**
         * Sends a command under a session without another deadline than the session's end; returns
         * the call.
         */
        long command(long session, byte[] command);

        /** Sends a linearizable read. */
        long query(byte[] question);

        long watch(WatchSpec spec);

        void cancelWatch(long watch);

        void watchTaken(long watch, long revision);

        /** Returns until when a session is certainly valid, on the process's clock. */
        long validUntil(long session);

        long nowNanos();

        /** Runs work in a separate step after this time of the process's clock. */
        void later(long nanos, Runnable work);

        /** Called before this lock request is sent. */
        default void asks(Acquire request, byte[] command) {}

        /** Called before this release is sent, possibly several times. */
        default void asks(Release release, byte[] command) {}

        /** Called when a request was reported as not done. */
        default void notDone(byte[] command) {}

        default void woken() {}

        /**
         * Called before and after each step of a recipe. The process may be killed there; returns
         * whether it goes on.
         */
        default boolean goesOn() {
            return true;
        }
    }

    /** Gets the result of a call. */
    interface Reply {

        void done(byte[] body);

        void failed(CoordinationException why);
    }

    private final Host process;
    private final Map<Long, Reply> calls = new TreeMap<>();
    private final Map<Long, Consumer<WatchEvent>> watches = new TreeMap<>();
    private final Set<Long> everWatched = new TreeSet<>();

    LockRequests(Host process) {
        this.process = process;
    }

    Host process() {
        return process;
    }

    void command(long session, byte[] command, Reply reply) {
        if (process.goesOn()) {
            calls.put(process.command(session, command), reply);
            process.goesOn();
        }
    }

    void query(byte[] question, Reply reply) {
        calls.put(process.query(question), reply);
    }

    /** Registers a reply for a call that was sent elsewhere. */
    void expect(long call, Reply reply) {
        calls.put(call, reply);
    }

    long watch(WatchSpec spec, Consumer<WatchEvent> watcher) {
        long id = process.watch(spec);
        watches.put(id, watcher);
        everWatched.add(id);
        return id;
    }

    void cancelWatch(long id) {
        if (watches.remove(id) != null) {
            process.cancelWatch(id);
        }
    }

    /** Passes a response on; returns false if nothing here waits for it. */
    boolean completed(long call, Response response) {
        Reply reply = calls.remove(call);
        if (reply == null) {
            return false;
        }
        if (process.goesOn()) {
            reply.done(response instanceof Response.Done done ? done.body() : new byte[0]);
            process.goesOn();
        }
        return true;
    }

    /** Passes a failure on; returns false if nothing here waits for it. */
    boolean failed(long call, CoordinationException why) {
        Reply reply = calls.remove(call);
        if (reply == null) {
            return false;
        }
        reply.failed(why);
        return true;
    }

    /** Passes events on; returns false if the watch was never opened here. */
    boolean watched(long watch, List<WatchEvent> events) {
        for (WatchEvent event : events) {
            Consumer<WatchEvent> watcher = watches.get(watch);
            if (watcher == null) {
                break;
            }
            if (event instanceof WatchEvent.Changed changed) {
                process.woken();
                process.later(0, () -> process.watchTaken(watch, changed.revision()));
            } else if (event instanceof WatchEvent.Compacted || event instanceof WatchEvent.Ended) {
                watches.remove(watch);
            }
            watcher.accept(event);
        }
        return everWatched.contains(watch);
    }
}
