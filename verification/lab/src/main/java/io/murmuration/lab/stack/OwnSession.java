package io.murmuration.lab.stack;

import io.murmuration.consensus.api.CoordinationException;
import java.util.ArrayList;
import java.util.List;

/**
 * The session of a client for one purpose. It is opened on first use, and again when it was lost.
 */
final class OwnSession {

    private final ClientWorkload clientWorkload;
    private final List<Runnable> waiting = new ArrayList<>();
    private final boolean endsOnCrash;
    private long id;
    private boolean open;

    OwnSession(ClientWorkload clientWorkload) {
        this(clientWorkload, false);
    }

    OwnSession(ClientWorkload clientWorkload, boolean endsOnCrash) {
        this.clientWorkload = clientWorkload;
        this.endsOnCrash = endsOnCrash;
    }

    /** Returns its id, or 0 if it is not open. */
    long id() {
        return open ? id : 0;
    }

    /** Opens the session if necessary. Calls {@code then} when it is open or opening has failed. */
    void open(long ttlMillis, Runnable then) {
        if (open) {
            then.run();
            return;
        }
        waiting.add(then);
        if (id == 0) {
            id = clientWorkload.openForLocks(ttlMillis, endsOnCrash, new LockRequests.Reply() {
                @Override
                public void done(byte[] body) {
                    // It may have been lost in the meantime.
                    open = id != 0;
                    notifyWaiting();
                }

                @Override
                public void failed(CoordinationException why) {
                    id = 0;
                    notifyWaiting();
                }
            });
        }
    }

    private void notifyWaiting() {
        List<Runnable> callbacks = List.copyOf(waiting);
        waiting.clear();
        callbacks.forEach(Runnable::run);
    }

    /** Called when a session of this client is lost; returns whether it was this one, and open. */
    boolean lost(long session) {
        boolean isThis = open && session == id;
        if (isThis) {
            id = 0;
            open = false;
        }
        return isThis;
    }
}
