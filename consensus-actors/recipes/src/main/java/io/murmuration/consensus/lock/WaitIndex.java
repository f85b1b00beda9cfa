package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The requests that wait for exclusive and shared locks, as {@link DeadlockSearch} looks for them.
 * It follows from the queues. Each change is O(log n); a request that is granted at once costs
 * nothing.
 */
final class WaitIndex {

    /** The effort of looking at a request: a few searches in trees. */
    private static final long LOOK = 32;

    private record Place(OwnerId owner, long ticket) implements Comparable<Place> {

        @Override
        public int compareTo(Place other) {
            int order = owner.compareTo(other.owner);
            return order != 0 ? order : Long.compare(ticket, other.ticket);
        }
    }

    private final TreeMap<Place, LockEntry> byOwner = new TreeMap<>();

    /** The requests for several locks, by their key in each queue. */
    private final TreeMap<Bytes, LockEntry> several = new TreeMap<>();

    private final TreeMap<Bytes, LockQueue> contended = new TreeMap<>();
    private long effort;

    /**
     * Follows a change of a queue.
     *
     * @param waits whether the request waits in it now; else it is held or gone
     */
    void changed(Bytes queue, LockQueue requests, Bytes key, LockEntry entry, boolean waits) {
        boolean neverWaited = entry.token() == entry.ticket();
        if (neverWaited || entry.space() == LockSpace.ELECTIONS || entry.mode() == LockMode.PERMITS) {
            return;
        }
        Place place = new Place(OwnerId.of(entry), entry.ticket());
        if (waits) {
            byOwner.put(place, entry);
            if (entry.space() == LockSpace.LOCKS) {
                contended.put(queue, requests);
            }
            if (entry.names().size() > 1) {
                several.put(key, entry);
            }
        } else {
            byOwner.remove(place);
            several.remove(key);
            if (requests.next() == null) {
                contended.remove(queue);
            }
        }
    }

    /** Returns the waiting requests of an owner with these tickets, both included. */
    Collection<LockEntry> of(OwnerId owner, long first, long last) {
        return first > last
                ? List.of()
                : byOwner.subMap(new Place(owner, first), true, new Place(owner, last), true)
                        .values();
    }

    /** Returns the requests for several locks that wait for this one, between two tickets. */
    Collection<LockEntry> several(String name, long from, long before) {
        return from >= before
                ? List.of()
                : several.subMap(keyOf(name, from), keyOf(name, before)).values();
    }

    private static Bytes keyOf(String name, long ticket) {
        return new LockKey(LockSpace.LOCKS, name, 0, ticket).bytes();
    }

    /** Counts that a search has looked at a request. */
    void looked() {
        effort += LOOK;
    }

    long effort() {
        return effort;
    }

    /** Returns the queues in which a request waits, by their keys; without those of trees. */
    SortedMap<Bytes, LockQueue> contended() {
        return contended;
    }
}
