package io.murmuration.consensus.client;

import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionValidity;
import org.jspecify.annotations.Nullable;

/**
 * A session that this client keeps alive, with its commands: a queue of those that wait for a
 * sequence number, and a window of those that have one and are unanswered. Sequence numbers have no
 * gaps and are never reused.
 */
final class ClientSession {

    /** Limit of unanswered commands; replicas keep as many responses. */
    static final int WINDOW = 4_096;

    /** Limit of unanswered commands in bytes. The leader has several copies of each in memory. */
    static final long WINDOW_BYTES = 2 << 20;

    final long id;
    final long ttlMillis;

    /** Whether it is the client's own session, which the application does not see. */
    final boolean own;

    /** Commands that wait for a sequence number. */
    final CallQueue waiting = new CallQueue();

    /** The call that opens it; null once the session is open. */
    Call.@Nullable Plain opening;

    /** The response to that call, while a keep-alive checks whether the session still exists. */
    @Nullable
    Response opened;

    /** Null until the session is open. */
    @Nullable
    SessionValidity clock;

    private Call.@Nullable Command[] window = new Call.Command[16];
    private long nextSequence = 1;
    private long ackedBelow = 1;
    private long windowBytes;
    private int held;

    ClientSession(long id, long ttlMillis, boolean own) {
        this.id = id;
        this.ttlMillis = ttlMillis;
        this.own = own;
    }

    /**
     * Returns whether keep-alives include it: it is open, or the request to open it was answered.
     */
    boolean wantsRenewal() {
        return clock != null || opened != null;
    }

    /** Returns the lowest unanswered sequence number: responses below it are no longer needed. */
    long ackedBelow() {
        return ackedBelow;
    }

    long nextSequence() {
        return nextSequence;
    }

    /** Returns whether the window has room for another command. */
    boolean hasRoom() {
        return nextSequence - ackedBelow < WINDOW && windowBytes < WINDOW_BYTES;
    }

    /** Gives a command the next sequence number. */
    void number(Call.Command call) {
        if (nextSequence - ackedBelow == window.length) {
            grow();
        }
        call.sequence = nextSequence;
        windowBytes += call.bytes();
        window[(int) nextSequence & window.length - 1] = call;
        nextSequence++;
    }

    /** Returns the unanswered command with this sequence number. */
    Call.@Nullable Command at(long sequence) {
        return window[(int) sequence & window.length - 1];
    }

    /** Sets whether a command of the window waits for those before it. */
    void hold(Call.Command call, boolean waits) {
        held += (waits ? 1 : 0) - (call.held ? 1 : 0);
        call.held = waits;
    }

    /** Returns whether any command waits for those before it. */
    boolean holdsAny() {
        return held > 0;
    }

    /** Removes a command that was answered or failed, and will not be retried. */
    void release(Call.Command call) {
        hold(call, false);
        if (call.sequence == 0) {
            return;
        }
        if (at(call.sequence) == call) {
            windowBytes -= call.bytes();
        }
        window[(int) call.sequence & window.length - 1] = null;
        while (ackedBelow < nextSequence && window[(int) ackedBelow & window.length - 1] == null) {
            ackedBelow++;
        }
    }

    private void grow() {
        Call.@Nullable Command[] larger = new Call.Command[window.length * 2];
        for (long sequence = ackedBelow; sequence < nextSequence; sequence++) {
            larger[(int) sequence & larger.length - 1] = at(sequence);
        }
        window = larger;
    }
}
