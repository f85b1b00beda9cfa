package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Bytes;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks on trees with their intents, which decides who is granted. It follows from the keys:
 * a request has one key, and its intents exist only here.
 *
 * <p>A request is blocked by a delay on, above or below its path, and by the requests of other
 * owners whose modes exclude its own: by those that are held, and by those that wait with a ticket
 * before its {@linkplain #place place}.
 *
 * <p>Each waiting request remembers one blocker, and is looked at again only when that has gone. A
 * grant never unblocks anybody, so the result is that of looking at all requests by ticket,
 * whichever blockers a replica remembers.
 */
final class TreeIndex {

    /** The effort of a search among the marks. */
    private static final long LOOK = 16;

    /** Stands for a delay where the ticket of a blocker is expected. */
    private static final long DELAY = 0;

    private static final long NOBODY = -1;

    /** A request at a spot. The holders of a spot come before its waiters. */
    private record Mark(TreeSpot spot, boolean waits, long ticket) {}

    private record Wait(long blocker, long waiter) {}

    /** An owner in one tree. */
    private record Owner(long session, Bytes name, String top) {
        static Owner of(LockEntry request) {
            return new Owner(request.session(), request.owner(), topOf(request));
        }
    }

    private final TreeMap<Long, LockEntry> requests = new TreeMap<>();

    private final TreeSet<Mark> marks = new TreeSet<>(
            Comparator.comparing(Mark::spot).thenComparing(Mark::waits).thenComparingLong(Mark::ticket));

    private final TreeMap<Owner, TreeSet<Long>> byOwner = new TreeMap<>(
            Comparator.comparingLong(Owner::session).thenComparing(Owner::name).thenComparing(Owner::top));

    /** How many requests wait in each tree in which any do. */
    private final TreeMap<String, Integer> contended = new TreeMap<>();

    /** The paths with a delay, each followed by a slash. */
    private final TreeSet<String> closed = new TreeSet<>();

    private final TreeSet<Wait> waits =
            new TreeSet<>(Comparator.comparingLong(Wait::blocker).thenComparingLong(Wait::waiter));

    private final TreeMap<Long, Long> blockerOf = new TreeMap<>();

    /** The waiting requests that remember no blocker. */
    private final TreeSet<Long> unchecked = new TreeSet<>();

    private long effort;

    private static String topOf(LockEntry request) {
        String path = request.names().get(0);
        int slash = path.indexOf('/');
        return slash < 0 ? path : path.substring(0, slash);
    }

    /** Returns the ticket from which on a request does not queue behind those that wait. */
    static long place(LockEntry request) {
        return request.value().isEmpty()
                ? request.ticket()
                : ByteBuffer.wrap(request.value().toArray()).getLong();
    }

    /**
     * Returns a new request with its place. If others wait for a lock of its owner, that is the
     * ticket of the oldest of them. Behind that one, the owner would wait for itself.
     */
    LockEntry placed(LockEntry request) {
        long place = request.ticket();
        if (contended.containsKey(topOf(request))) {
            for (long ticket : ticketsOfOwner(request)) {
                LockEntry own = request(ticket);
                for (TreeSpot spot : own.isHeld() ? TreeSpot.against(own) : List.<TreeSpot>of()) {
                    Mark oldest = firstOfAnother(waiting(spot, 0, place), request);
                    place = oldest == null ? place : oldest.ticket();
                }
            }
        }
        return place == request.ticket()
                ? request
                : request.withValue(Bytes.wrap(
                        ByteBuffer.allocate(Long.BYTES).putLong(place).array()));
    }

    /** Returns the requests that the owner of this one has in its tree. */
    SortedSet<Long> ticketsOfOwner(LockEntry request) {
        return byOwner.getOrDefault(Owner.of(request), new TreeSet<>());
    }

    boolean isFree(LockEntry request) {
        return blocker(request) == NOBODY;
    }

    /** Returns the newest blocker that waits, so that a line of writers wakes one by one. */
    private long blocker(LockEntry request) {
        long place = place(request);
        long newest = NOBODY;
        for (TreeSpot spot : TreeSpot.against(request)) {
            NavigableSet<Mark> before =
                    marks.subSet(new Mark(spot, false, 0), true, new Mark(spot, true, place), false);
            Mark last = firstOfAnother(before.descendingSet(), request);
            last = last == null || last.waits() ? last : middleHolder(last, request);
            newest = last == null ? newest : Math.max(newest, last.ticket());
        }
        return newest == NOBODY && isClosed(request.names().get(0) + "/") ? DELAY : newest;
    }

    /**
     * Holders mostly leave in their order or against it. Either way, half of them have gone before
     * those who wait for the one in the middle are looked at again.
     */
    private @Nullable Mark middleHolder(Mark last, LockEntry request) {
        Mark first = Objects.requireNonNull(marks.ceiling(new Mark(last.spot(), false, 0)));
        Mark middle = new Mark(last.spot(), false, (first.ticket() + last.ticket()) >>> 1);
        return firstOfAnother(marks.subSet(middle, true, last, true), request);
    }

    private @Nullable Mark firstOfAnother(Iterable<Mark> among, LockEntry request) {
        effort += LOOK;
        for (Mark mark : among) {
            if (!request(mark.ticket()).hasOwnerOf(request)) {
                return mark;
            }
            effort += LOOK;
        }
        return null;
    }

    private boolean isClosed(String path) {
        String below = closed.ceiling(path);
        boolean found = below != null && below.startsWith(path);
        for (int slash = path.indexOf('/'); slash >= 0 && !found; slash = path.indexOf('/', slash + 1)) {
            found = closed.contains(path.substring(0, slash + 1));
        }
        return found;
    }

    /** Returns the oldest waiter that is free now, which the caller must grant; or null. */
    @Nullable
    LockEntry nextFree() {
        for (Long ticket = unchecked.pollFirst(); ticket != null; ticket = unchecked.pollFirst()) {
            LockEntry request = request(ticket);
            long blocker = blocker(request);
            if (blocker == NOBODY) {
                return request;
            }
            waits.add(new Wait(blocker, ticket));
            blockerOf.put(ticket, blocker);
        }
        return null;
    }

    /** Adds or replaces a request. */
    void put(LockEntry request) {
        LockEntry before = requests.put(request.ticket(), request);
        if (before == null) {
            byOwner.computeIfAbsent(Owner.of(request), none -> new TreeSet<>()).add(request.ticket());
            mark(request);
        } else if (before.isHeld() != request.isHeld()) {
            unmark(before);
            mark(request);
        }
    }

    void remove(LockEntry request) {
        requests.remove(request.ticket());
        byOwner.computeIfPresent(Owner.of(request), (owner, tickets) -> {
            tickets.remove(request.ticket());
            return tickets.isEmpty() ? null : tickets;
        });
        unmark(request);
        wake(request.ticket());
    }

    private void mark(LockEntry request) {
        for (TreeSpot spot : TreeSpot.of(request)) {
            marks.add(new Mark(spot, !request.isHeld(), request.ticket()));
        }
        if (!request.isHeld()) {
            contended.merge(topOf(request), 1, Integer::sum);
            unchecked.add(request.ticket());
        }
    }

    private void unmark(LockEntry request) {
        for (TreeSpot spot : TreeSpot.of(request)) {
            marks.remove(new Mark(spot, !request.isHeld(), request.ticket()));
        }
        if (!request.isHeld()) {
            contended.computeIfPresent(topOf(request), (top, count) -> count == 1 ? null : count - 1);
            unchecked.remove(request.ticket());
            Long blocker = blockerOf.remove(request.ticket());
            if (blocker != null) {
                waits.remove(new Wait(blocker, request.ticket()));
            }
        }
    }

    private void wake(long blocker) {
        SortedSet<Wait> woken = waits.subSet(new Wait(blocker, 0), new Wait(blocker + 1, 0));
        for (Wait wait : woken) {
            blockerOf.remove(wait.waiter());
            unchecked.add(wait.waiter());
        }
        woken.clear();
    }

    /** Stops granting on, above and below a path. */
    void close(String path) {
        closed.add(path + "/");
    }

    void open(String path) {
        closed.remove(path + "/");
        wake(DELAY);
    }

    private LockEntry request(long ticket) {
        return Objects.requireNonNull(requests.get(ticket));
    }

    private NavigableSet<Mark> waiting(TreeSpot spot, long from, long before) {
        return marks.subSet(new Mark(spot, true, from), true, new Mark(spot, true, Math.max(from, before)), false);
    }

    /** Returns the requests that hold a spot, by ticket. */
    Iterable<LockEntry> holders(TreeSpot spot) {
        return requestsOf(marks.subSet(new Mark(spot, false, 0), new Mark(spot, true, 0)));
    }

    /** Returns the requests that wait for a spot, between two tickets, the newest first. */
    Iterable<LockEntry> waiters(TreeSpot spot, long from, long before) {
        return requestsOf(waiting(spot, from, before).descendingSet());
    }

    /** Unlike a stream of a part of a set, this does not count the part first. */
    private Iterable<LockEntry> requestsOf(SortedSet<Mark> part) {
        return () -> new Iterator<>() {
            private final Iterator<Mark> each = part.iterator();

            @Override
            public boolean hasNext() {
                return each.hasNext();
            }

            @Override
            public LockEntry next() {
                return request(each.next().ticket());
            }
        };
    }

    /** Returns the holders that block a request; if there is none, the oldest waiter that does. */
    Stream<LockEntry> blockers(LockEntry request) {
        TreeSet<Long> holders = new TreeSet<>();
        long oldest = place(request);
        for (TreeSpot spot : TreeSpot.against(request)) {
            for (LockEntry holder : holders(spot)) {
                if (!holder.hasOwnerOf(request)) {
                    holders.add(holder.ticket());
                }
            }
            Mark first = firstOfAnother(waiting(spot, 0, oldest), request);
            oldest = first == null ? oldest : first.ticket();
        }
        return holders.isEmpty() && oldest < place(request)
                ? Stream.of(request(oldest))
                : holders.stream().map(this::request);
    }

    /** Says whether a request of another owner waits that this holder excludes. */
    boolean isAwaited(LockEntry holder) {
        return TreeSpot.against(holder).stream()
                .anyMatch(spot -> firstOfAnother(waiting(spot, 0, Long.MAX_VALUE), holder) != null);
    }

    /** Returns the tops of the trees in which a request waits. */
    Iterable<String> contended() {
        return contended.keySet();
    }

    long effort() {
        return effort;
    }
}
