package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.CoordinationException;
import org.jspecify.annotations.Nullable;

/** A lock request of a client of a {@link ScriptedCluster}. Not thread-safe. */
public final class ScriptedLock {

    /** Records what happens to the request. */
    private final class Acquisition extends CoreClaim {

        Acquisition(LockRequests desk, Acquire request) {
            super(desk, request);
        }

        @Override
        public void held() {
            heldNanos = nowNanos();
            if (acquisition().hasLimit()) {
                later(
                        Math.max(0, acquisition().holdUntilNanos() - heldNanos),
                        () -> acquisition().elapsed(nowNanos()));
            }
        }

        @Override
        public void notFree() {
            ended();
        }

        @Override
        public void failed(CoordinationException why) {
            failure = why;
            ended();
        }

        @Override
        public void lost() {
            ended();
        }

        @Override
        public void over(@Nullable CoordinationException why) {
            ended();
        }
    }

    private final Acquisition acquisition;
    private long heldNanos = -1;
    private long endedNanos = -1;
    private @Nullable CoordinationException failure;

    ScriptedLock(LockRequests desk, Acquire request) {
        acquisition = new Acquisition(desk, request);
    }

    void start() {
        acquisition.acquisition().start(acquisition.nowNanos());
    }

    void release(CoordinationException why) {
        ended();
        acquisition.acquisition().withdraw(why);
        acquisition.acquisition().release();
    }

    void sessionLost(long session, CoordinationException why) {
        if (acquisition.request().session() == session) {
            acquisition.acquisition().sessionLost(why);
        }
    }

    private void ended() {
        endedNanos = endedNanos < 0 ? acquisition.nowNanos() : endedNanos;
    }

    /** Returns whether it is queued or granted. */
    public boolean isInLine() {
        return acquisition.ticket() != 0;
    }

    /** Returns whether the client ever learned that it holds the lock. */
    public boolean wasHeld() {
        return acquisition.acquisition().wasHeld();
    }

    /** Returns whether the client may rely on the lock now, by its own clock. */
    public boolean isValid() {
        return acquisition.isValid();
    }

    public long token() {
        return acquisition.acquisition().token();
    }

    /** Returns when the client learned that it holds the lock, -1 if it did not. */
    public long heldNanos() {
        return heldNanos;
    }

    /** Returns when the client learned that it lost the lock, or released it; -1 if neither. */
    public long endedNanos() {
        return endedNanos;
    }

    /** Returns how often the client received a change of the request's key. */
    public int wakeUps() {
        return acquisition.wakeUps();
    }

    public @Nullable CoordinationException failure() {
        return failure;
    }
}
