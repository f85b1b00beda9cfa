package io.murmuration.consensus.exchange;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import java.util.List;
import java.util.function.Consumer;

/** A response of a replica. It has the id of the request. */
@SuppressWarnings("ArrayRecordComponent") // encoded once by the state machine and passed on, never compared
public sealed interface Response {

    /**
     * Maximum size of the body of a response, and of a query, in bytes. It fits into one packet.
     */
    int MOST_BODY_BYTES = (4 << 20) - 64;

    long id();

    /**
     * The request succeeded.
     *
     * @param index of the log entry; for a query, the last entry applied to the state that was read
     * @param ageNanos how old the state that was read may be; 0 for commands and confirmed reads,
     *     {@link Long#MAX_VALUE} if unknown
     * @param body the state machine's answer, at most {@link #MOST_BODY_BYTES}; empty if the group
     *     itself answers
     */
    record Done(long id, long index, long ageNanos, byte[] body) implements Response {}

    /** The request failed, see {@link io.murmuration.consensus.api.CoordinationException}. */
    record Failed(long id, Outcome outcome, Reason reason, String message, long detail) implements Response {

        /** How every release begins its refusal of one session or lease too many. */
        public static final String SESSION_LIMIT = "session limit reached";

        /** The message of a replica whose queue is full, whether it leads or not. */
        public static final String QUEUE_FULL = "too many requests wait at this replica: retry later";

        /** The refusal of a command in order that has overtaken another one. */
        public static final String OUT_OF_ORDER = "an earlier command of the session is not done yet";
    }

    /**
     * The request was not done, because this replica is not the leader. It may be sent to another
     * one.
     *
     * @param replica id of the leader, 0 if unknown
     * @param endpoint of the leader, empty if unknown
     */
    record NotLeader(long id, long replica, String endpoint) implements Response {}

    /**
     * Sessions were renewed: a majority has confirmed the leader after the request arrived.
     *
     * @param renewed the sessions that are valid for another TTL, counted from when the request was
     *     sent
     * @param unknown the sessions that have ended or were never opened
     */
    record Renewed(long id, long[] renewed, long[] unknown) implements Response {}

    /**
     * A session as seen by the leader.
     *
     * @param ttlMillis granted time to live
     * @param remainingMillis remaining time to live at the leader
     */
    record SessionState(long session, long ttlMillis, long remainingMillis, boolean lease) {}

    record Sessions(long id, List<SessionState> sessions) implements Response {}

    /**
     * Events of a watch.
     *
     * @param others further watches of the connection that get the same events
     */
    record Watched(long id, List<WatchEvent> events, List<Long> others) implements Response {

        public Watched(long id, List<WatchEvent> events) {
            this(id, events, List.of());
        }

        /** Passes a response for each of its watches to {@code receiver}. */
        public void split(Consumer<Response> receiver) {
            receiver.accept(new Watched(id, events));
            others.forEach(other -> receiver.accept(new Watched(other, events)));
        }
    }

    record Group(long id, GroupStatus status) implements Response {}

    record Autopilot(long id, AutopilotReport report) implements Response {}
}
