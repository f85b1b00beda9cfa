package io.murmuration.consensus.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import java.util.List;

/**
 * The effects of a {@link ClientCore}. Implementations must not call the core before they return.
 */
public interface ClientEffects {

    /**
     * Sends a request. {@link ClientCore#response} or {@link ClientCore#lost} reports the result.
     */
    void send(String endpoint, Request request);

    /** A call succeeded, with {@code Done}, {@code Sessions}, {@code Group} or {@code Renewed}. */
    void completed(long call, Response response);

    /** A call failed. */
    void failed(long call, CoordinationException why);

    /**
     * A command is over, which has {@link #completed} or {@link #failed}.
     *
     * @param nanos since the caller gave it
     */
    default void commandOver(Outcome outcome, long nanos) {}

    /** A session's state changed. */
    void session(long session, SessionState state);

    /** A response has renewed a session, which is certainly valid until this time. */
    default void renewed(long session, long validUntilNanos) {}

    /** Events of a watch, in order, each revision once. */
    void watched(long watch, List<WatchEvent> events);
}
