package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.LockMode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A simple reference model of lock queues: one list that is searched for each operation. */
final class NaiveQueues {

    /** A request. Only the order of tickets and tokens matters. */
    static final class Wish {
        final List<String> names;
        final LockMode mode;
        final int permits;
        final long session;
        final String owner;
        long delayNanos;
        final long holdNanos;
        int count = 1;
        long token;
        long grantedNanos;

        Wish(Acquire request) {
            names = request.names();
            mode = request.mode();
            permits = request.permits();
            session = request.session();
            owner = request.owner().utf8();
            delayNanos = request.delayNanos();
            holdNanos = request.holdNanos();
        }

        @Override
        public String toString() {
            return names + " " + mode + " " + permits + " of " + session + "/" + owner + " x" + count
                    + (token == 0 ? " waits" : " token " + token);
        }
    }

    static final int LIMIT = 3;

    final List<Wish> wishes = new ArrayList<>();
    final TreeMap<String, Long> closedUntil = new TreeMap<>();

    List<Wish> of(String name) {
        return wishes.stream().filter(wish -> wish.names.contains(name)).toList();
    }

    void endSession(long session, long logNanos) {
        for (Wish wish : List.copyOf(wishes)) {
            if (wish.session == session) {
                wishes.remove(wish);
                if (wish.token != 0 && wish.delayNanos > 0) {
                    wish.names.forEach(name -> closedUntil.merge(name, logNanos + wish.delayNanos, Math::max));
                }
            }
        }
    }

    /** Ends holds and delays that are due; returns whether there were any. */
    boolean elapsed(long logNanos) {
        boolean any = closedUntil.values().removeIf(until -> until <= logNanos);
        return wishes.removeIf(
                        wish -> wish.token != 0 && wish.holdNanos > 0 && wish.grantedNanos + wish.holdNanos <= logNanos)
                || any;
    }

    /** Grants all requests that can be granted. */
    void grant(long token, long logNanos) {
        for (Wish wish : wishes) {
            if (wish.token == 0 && wish.names.stream().allMatch(name -> isFree(name, wish))) {
                wish.token = token;
                wish.grantedNanos = logNanos;
            }
        }
    }

    boolean isFree(String name, Wish wish) {
        if (closedUntil.containsKey(name)) {
            return false;
        }
        int permits = wish.permits;
        for (Wish other : of(name)) {
            if (other == wish) {
                return permits <= LIMIT;
            }
            boolean together =
                    other.mode == wish.mode && (wish.mode == LockMode.SHARED || wish.mode == LockMode.PERMITS);
            if (other.token == 0 || !together) {
                return false;
            }
            permits += other.permits;
        }
        return permits <= LIMIT;
    }
}
