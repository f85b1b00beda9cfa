package io.murmuration.consensus.barrier;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.barrier.BarrierCommand.Answer;
import io.murmuration.consensus.machine.KeyNumbers;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands for barriers. All state is in the keys of the parties.
 *
 * <p>The parties that wait form one group. When it is complete, the keys of a single barrier are
 * deleted, and those of a double barrier say that the parties are inside. The keys of a double
 * barrier are deleted when all parties of a group have left. If the session of a party ends, the
 * keys of the others in its group say so. Barriers can be used again and again.
 *
 * <p>Rejected commands throw {@link CoordinationException} and change nothing. Their messages must
 * be the same in all releases, as those of locks.
 */
public final class BarrierTable {

    private final KeyStore store;

    public BarrierTable(KeyStore store) {
        this.store = store;
    }

    private List<Party> parties(KeyRange range) {
        List<Party> parties = new ArrayList<>();
        for (KeyValue entry : store.all(range)) {
            parties.add(Party.of(entry));
        }
        return parties;
    }

    /** Adds a party. */
    public Answer arrive(BarrierCommand.Arrive request) {
        requireLive(store, request.session());
        KeyRange waiters = waiters(request.name());
        KeyValue first = store.first(waiters);
        if (first != null) {
            checkSame(Party.of(first), request);
        }
        long number = store.revision() + 1;
        Party mine = new Party(
                number,
                request.session(),
                PartyState.WAITING,
                request.isDouble(),
                request.parties(),
                0,
                request.node());
        boolean complete = store.count(waiters) + 1 >= request.parties();
        List<Party> waiting = complete ? parties(waiters) : List.of();
        if (complete && !request.isDouble()) {
            waiting.forEach(party -> store.delete(Party.key(request.name(), party.number())));
            return new Answer(number, PartyState.GONE);
        }
        Party stored = complete ? mine.inside(number) : mine;
        Bytes key = Party.key(request.name(), number);
        store.reserve(1, key.size() + stored.encode().size());
        store.put(key, stored.encode(), request.session());
        if (complete) {
            waiting.forEach(party -> put(request.name(), party.inside(number)));
        }
        return new Answer(number, stored.state());
    }

    /**
     * Returns the range of the parties that wait. They are the last ones, since all that wait stop
     * waiting together. A binary search over the numbers finds the first.
     */
    private KeyRange waiters(String barrier) {
        long low = 0;
        long high = store.revision() + 1;
        for (long number = low; low < high; number = (low + high) >>> 1) {
            KeyValue next = store.first(from(barrier, number));
            if (next == null || Party.of(next).state() == PartyState.WAITING) {
                high = number;
            } else {
                low = Party.numberOf(next.key()) + 1;
            }
        }
        return from(barrier, low);
    }

    private static KeyRange from(String barrier, long number) {
        return new KeyRange(Party.key(barrier, number), Party.all(barrier).to());
    }

    private static void checkSame(Party party, BarrierCommand.Arrive request) {
        if (party.parties() != request.parties() || party.isDouble() != request.isDouble()) {
            throw CoordinationException.refused(
                    Reason.MALFORMED,
                    "barrier '" + request.name() + "' is in use as a " + (party.isDouble() ? "double" : "single")
                            + " one for " + party.parties() + " parties: all who use it must say the same");
        }
    }

    private void put(String barrier, Party party) {
        store.put(Party.key(barrier, party.number()), party.encode(), party.session());
    }

    /** Removes a party, or notes that it has finished inside a double barrier. */
    public Answer leave(BarrierCommand.Leave request) {
        Bytes key = Party.key(request.name(), request.party());
        KeyValue entry = store.get(key);
        if (entry == null || entry.session() != request.session()) {
            return new Answer(request.party(), PartyState.GONE);
        }
        Party mine = Party.of(entry);
        if (mine.state() != PartyState.INSIDE) {
            store.delete(key);
            return new Answer(request.party(), mine.state());
        }
        List<Party> others = othersIfAllLeave(request.name(), mine);
        if (others != null) {
            others.forEach(party -> store.delete(Party.key(request.name(), party.number())));
            store.delete(key);
            return new Answer(request.party(), PartyState.GONE);
        }
        put(request.name(), mine.leaving());
        return new Answer(request.party(), PartyState.LEAVING);
    }

    /**
     * Returns the others of a party's group by their numbers; null if one of them is not leaving. A
     * group's keys are next to each other. The search goes both ways, so it ends early in whichever
     * order the parties leave.
     */
    private @Nullable List<Party> othersIfAllLeave(String barrier, Party mine) {
        ArrayDeque<Party> others = new ArrayDeque<>();
        Party below = neighbour(barrier, mine, false);
        Party above = neighbour(barrier, mine, true);
        while (below != null || above != null) {
            if ((below != null && below.state() != PartyState.LEAVING)
                    || (above != null && above.state() != PartyState.LEAVING)) {
                return null;
            }
            if (below != null) {
                others.addFirst(below);
                below = neighbour(barrier, below, false);
            }
            if (above != null) {
                others.addLast(above);
                above = neighbour(barrier, above, true);
            }
        }
        return List.copyOf(others);
    }

    /** Returns the next or the previous party of the same group; null if there is none. */
    private @Nullable Party neighbour(String barrier, Party party, boolean isNext) {
        KeyValue entry = isNext
                ? store.first(from(barrier, party.number() + 1))
                : store.last(new KeyRange(Party.all(barrier).from(), Party.key(barrier, party.number())));
        Party found = entry == null ? null : Party.of(entry);
        return found != null && found.group() == party.group() ? found : null;
    }

    /**
     * Removes the parties of ended sessions, and tells the others of their groups.
     *
     * @param keys of barriers that are bound to the sessions
     */
    public void sessionsEnded(Collection<Bytes> keys) {
        TreeMap<Bytes, List<Party>> gone = new TreeMap<>();
        for (Bytes key : keys) {
            KeyValue entry = store.get(key);
            if (entry != null) {
                gone.computeIfAbsent(Party.barrierOf(key), none -> new ArrayList<>())
                        .add(Party.of(entry));
                store.delete(key);
            }
        }
        gone.forEach(this::tellOthers);
    }

    /** A party that had left already breaks nothing; it may have been the last one missing. */
    private void tellOthers(Bytes barrier, List<Party> gone) {
        TreeMap<Long, String> breaches = new TreeMap<>();
        for (Party party : gone) {
            if (party.state() == PartyState.WAITING || party.state() == PartyState.INSIDE) {
                breaches.putIfAbsent(party.group(), party.node());
            }
        }
        if (breaches.isEmpty()) {
            return;
        }
        for (Party party : parties(Party.all(barrier))) {
            String by = breaches.get(party.group());
            if (by != null && party.state() != PartyState.BROKEN) {
                store.put(
                        KeyNumbers.after(barrier, party.number()),
                        party.brokenBy(by).encode(),
                        party.session());
            }
        }
    }

    static void requireLive(KeyStore store, long session) {
        if (!store.isLive(session)) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.UNKNOWN_SESSION,
                    "session " + Long.toHexString(session) + " has ended or never was: open one, then ask",
                    session);
        }
    }
}
