package io.murmuration.management.internal.http;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * What answers a method of a path.
 *
 * @param rights that the sender needs
 */
record Route(String path, Kind kind, Rights rights, Handler handler) {

    /** Who answers, and how much memory the response may take. */
    enum Kind {
        /** This node, whether or not it has joined the cluster. */
        NODE,
        /** This node, when it has joined. */
        MEMBER,
        /** This node, which then leaves the cluster. */
        LEAVE,
        /** The store, with a small response or none. */
        SMALL,
        /** The store, with one entry or with many, as the parameters say. */
        ENTRIES,
        /** The store, with many entries. */
        LARGE
    }

    /** Answers requests. */
    sealed interface Handler permits OfNode, EventsOfNode, EventsOfMember, OfStore, EventsOfStore {}

    /** Answers by itself. */
    @FunctionalInterface
    non-sealed interface OfNode extends Handler {

        /** Returns the response; null if it has been sent. */
        @Nullable
        Answer answer(Request request) throws IOException, InterruptedException, ExecutionException, TimeoutException;
    }

    /** Sends events to a stream, until the result is closed. */
    @FunctionalInterface
    non-sealed interface EventsOfNode extends Handler {

        AutoCloseable tell(EventStream events);
    }

    /** Checks the parameters, and returns what sends events that need no store. */
    @FunctionalInterface
    non-sealed interface EventsOfMember extends Handler {

        EventsOfNode prepare(Request request) throws IOException;
    }

    /** Answers with the rights of the sender in the store. */
    @FunctionalInterface
    non-sealed interface OfStore extends Handler {

        Reply answer(ClusterStore store, Request request) throws IOException, InterruptedException;
    }

    /** Checks the parameters, and returns what sends the events. */
    @FunctionalInterface
    non-sealed interface EventsOfStore extends Handler {

        EventsOfNode prepare(ClusterStore store, Request request) throws InterruptedException;
    }
}
