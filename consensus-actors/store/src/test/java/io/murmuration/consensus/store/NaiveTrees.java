package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import java.util.ArrayList;
import java.util.List;

/**
 * A reference model of locks on trees, beside exclusive locks on names. It has no intents: it
 * compares the paths of each pair of requests.
 */
final class NaiveTrees {

    static final class Wish {
        final Acquire request;
        final String name;
        final long ticket;
        long place;
        int count = 1;
        long token;
        long grantedNanos;
        long delayNanos;

        Wish(Acquire request, long ticket) {
            this.request = request;
            this.name = request.names().get(0);
            this.ticket = ticket;
            this.place = ticket;
            this.delayNanos = request.delayNanos();
        }

        boolean hasOwnerOf(Wish other) {
            return request.session() == other.request.session()
                    && request.owner().equals(other.request.owner());
        }

        boolean overlaps(Wish other) {
            if (request.space() != other.request.space()) {
                return false;
            }
            return request.space() == LockSpace.TREES
                    ? (name + "/").startsWith(other.name + "/") || other.name.startsWith(name + "/")
                    : name.equals(other.name);
        }

        boolean excludes(Wish other) {
            return !hasOwnerOf(other)
                    && overlaps(other)
                    && (request.mode() == LockMode.EXCLUSIVE || other.request.mode() == LockMode.EXCLUSIVE);
        }

        /** The edges of the wait-for graph. */
        boolean waitsFor(Wish other) {
            if (token != 0) {
                return request.holdNanos() == 0 && other.token == 0 && hasOwnerOf(other);
            }
            return (other.token != 0 || other.ticket < place) && excludes(other);
        }
    }

    record Delay(Wish of, long untilNanos) {}

    final List<Wish> wishes = new ArrayList<>();
    final List<Delay> delays = new ArrayList<>();

    /** Moves a new request before the oldest one that waits for its owner in its tree. */
    void place(Wish wish) {
        String top = wish.name.split("/", -1)[0] + "/";
        for (Wish own : wishes) {
            if (own.token != 0
                    && own.hasOwnerOf(wish)
                    && own.request.space() == LockSpace.TREES
                    && wish.request.space() == LockSpace.TREES
                    && (own.name + "/").startsWith(top)) {
                for (Wish other : wishes) {
                    if (other.token == 0 && other.excludes(own)) {
                        wish.place = Math.min(wish.place, other.ticket);
                    }
                }
            }
        }
    }

    boolean isFree(Wish wish) {
        return wishes.stream().noneMatch(wish::waitsFor) && delays.stream().noneMatch(delay -> wish.overlaps(delay.of));
    }

    void grant(long token, long logNanos) {
        for (Wish wish : wishes) {
            if (wish.token == 0 && isFree(wish)) {
                wish.token = token;
                wish.grantedNanos = logNanos;
            }
        }
    }

    void endSession(long session, long logNanos) {
        for (Wish wish : wishes) {
            if (wish.request.session() == session && wish.token != 0 && wish.delayNanos > 0) {
                delays.add(new Delay(wish, logNanos + wish.delayNanos));
            }
        }
        wishes.removeIf(wish -> wish.request.session() == session);
    }

    void elapsed(long logNanos) {
        delays.removeIf(delay -> delay.untilNanos <= logNanos);
        wishes.removeIf(wish -> wish.token != 0
                && wish.request.holdNanos() > 0
                && wish.grantedNanos + wish.request.holdNanos() <= logNanos);
    }

    boolean isInDeadlock(Wish waiter) {
        List<Wish> reached = new ArrayList<>(List.of(waiter));
        for (int i = 0; i < reached.size(); i++) {
            for (Wish other : wishes) {
                if (reached.get(i).waitsFor(other) && !reached.contains(other)) {
                    reached.add(other);
                }
            }
        }
        return reached.stream().anyMatch(each -> each.token != 0 && each.waitsFor(waiter));
    }
}
