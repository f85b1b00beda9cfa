package io.murmuration.consensus.machine;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What users may do with a state machine, as of the last command that was applied. Each refusal is
 * a message for the user.
 */
public interface Access {

    /** Returns a number that is another one when the rights of some user may have changed. */
    long version();

    /** Returns why the caller may not read or watch these keys; null if it may. */
    @Nullable
    String refusalOfRead(Caller caller, KeyRange range);

    /** Returns why the caller may not do this to the group; null if it may. */
    @Nullable
    String refusalOf(Caller caller, Administration what);

    /** Returns why the caller may not use or close a session; null if it may, or there is none. */
    @Nullable
    String refusalOfSession(Caller caller, long session);

    /** Returns why the caller may not send this query; null if it may. */
    @Nullable
    String refusalOfQuery(Caller caller, ByteBuffer question);

    /** Answers a query that is not refused, without what the caller may not see. */
    byte[] query(Caller caller, ByteBuffer question);

    /** Returns why the caller may not open a session; null if it may. */
    @Nullable
    String refusalOfOpening(Caller caller);

    /** A user has opened a session. */
    void opened(Caller caller, long session);

    /** Says what a command did, for the audit log. */
    Audit describe(ByteBuffer command, byte[] answer);

    /** Says what a query asked for, for the audit log. */
    Audit describeQuery(ByteBuffer question, String refusal);

    /** What a user can do to a group beside its data. */
    enum Administration {
        /** To see all sessions and leases. */
        LIST_SESSIONS,
        /** To change replicas or the leader. */
        CHANGE_REPLICAS
    }
}
