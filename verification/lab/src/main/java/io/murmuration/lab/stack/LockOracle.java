package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.testkit.history.LockBreach;
import io.murmuration.testkit.history.LockFact;
import io.murmuration.testkit.history.LockFact.Cause;
import io.murmuration.testkit.history.LockJudge;
import io.murmuration.testkit.history.LockTrail;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The true state of locks and elections, and what clients know of it. */
final class LockOracle {

    /** A command about locks that a client sends. */
    private static final class Asked {
        final @Nullable Release release;
        boolean applied;
        boolean refused;

        Asked(@Nullable Release release) {
            this.release = release;
        }
    }

    private final StackCluster cluster;
    private final LockTrail trail = new LockTrail();
    private final Map<Bytes, Asked> asked = new HashMap<>();
    private final Map<Long, LockWorkload> clients = new HashMap<>();
    private final Set<Bytes> remaining = new TreeSet<>();

    /** The holder's token for each election, by name. */
    private final Map<String, Long> holders = new HashMap<>();

    LockOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    /** Called before a client sends this unique request. */
    void asks(LockWorkload client, Acquire request, byte[] command) {
        clients.put(request.session(), client);
        asked.put(Bytes.copyOf(command), new Asked(null));
    }

    /** Called before a client sends this release, possibly several times. */
    void asks(Release request, byte[] command) {
        asked.put(Bytes.copyOf(command), new Asked(request));
    }

    /** Called when a client was told that its request is not done and never will be. */
    void notDone(Bytes command) {
        Asked ask = asked.get(command);
        if (ask != null && ask.release == null) {
            ask.refused = true;
            Invariant.TRUE_OUTCOME.require(!ask.applied, () -> "a lock request was applied but reported as not done");
        }
    }

    /**
     * Called when the first replica has applied a command, with the changes that it made, if any.
     */
    void applied(Applied at, byte[] command, @Nullable Changed made) {
        Asked ask = asked.get(Bytes.wrap(command));
        if (ask == null) {
            record(made, List.of(), gone -> Cause.NONE);
            return;
        }
        if (ask.release == null && made != null) {
            Invariant.EXACTLY_ONCE.require(
                    !ask.applied, () -> "a lock request was applied again at index " + at.index());
            Invariant.TRUE_OUTCOME.require(
                    !ask.refused, () -> "a lock request was reported as not done, but applied at index " + at.index());
            ask.applied = true;
        }
        Release release = ask.release;
        record(made, List.of(), gone -> release == null ? Cause.NONE : causeOf(release, gone));
    }

    private static Cause causeOf(Release release, LockEntry gone) {
        boolean matches = release.space() == gone.space()
                && gone.names().contains(release.name())
                && release.session() == gone.session()
                && release.owner().equals(gone.owner())
                && (release.token() == 0 || release.token() == gone.token())
                && gone.count() == 1;
        return !matches ? Cause.NONE : gone.isHeld() ? Cause.RELEASED : Cause.CANCELLED;
    }

    /** Called when sessions have ended. */
    void ended(long[] sessions, @Nullable Changed made) {
        List<Long> ids = Arrays.stream(sessions).boxed().toList();
        record(made, ids, gone -> ids.contains(gone.session()) ? Cause.SESSION_ENDED : Cause.NONE);
    }

    /** Called when log time has advanced. */
    void elapsed(Applied at, @Nullable Changed made) {
        record(made, List.of(), gone -> gone.dueNanos() <= at.logNanos() ? Cause.TIME_OVER : Cause.NONE);
    }

    private void record(@Nullable Changed made, List<Long> ended, LockTrail.Causes causes) {
        if (made == null) {
            return;
        }
        int known = trail.facts().size();
        trail.changed(made, ended, causes, cluster.nowNanos());
        for (Change change : made.changes()) {
            if (LockTrail.isOfLocks(change.entry().key())) {
                update(change);
            }
        }
        List<LockFact> added =
                List.copyOf(trail.facts().subList(known, trail.facts().size()));
        for (LockFact fact : added) {
            count(fact);
        }
    }

    private void update(Change change) {
        Bytes key = change.entry().key();
        if (!change.isDelete()) {
            remaining.add(key);
            hold(change.entry());
            return;
        }
        remaining.remove(key);
        KeyValue previous = change.previous();
        LockWorkload client = previous == null ? null : clients.get(previous.session());
        if (previous != null && LockKey.of(key) != null) {
            LockEntry gone = LockEntry.of(previous);
            gone.names().forEach(name -> holders.remove(name, gone.token()));
        }
        if (previous != null && client != null) {
            client.removed(LockEntry.of(previous).ticket());
        }
    }

    private void hold(KeyValue entry) {
        if (LockKey.of(entry.key()) != null && entry.key().startsWith(LockSpace.ELECTIONS.prefix())) {
            LockEntry shown = LockEntry.of(entry);
            if (shown.isHeld()) {
                holders.put(shown.names().get(0), shown.token());
            }
        }
    }

    /** Returns the true holder's token for an election, 0 if there is none. */
    long holder(String election) {
        return holders.getOrDefault(election, 0L);
    }

    private void count(LockFact fact) {
        Tally tally = cluster.tally();
        if (fact instanceof LockFact.Asked) {
            tally.add(Count.LOCKS_ASKED);
        } else if (fact instanceof LockFact.Granted granted) {
            tally.add(granted.token() == granted.ticket() ? Count.LOCKS_GRANTED : Count.LOCKS_HANDED_OVER);
        } else if (fact instanceof LockFact.Shut) {
            tally.add(Count.LOCKS_DELAYED);
        } else if (fact instanceof LockFact.Gone gone) {
            switch (gone.cause()) {
                case RELEASED -> tally.add(Count.LOCKS_RELEASED);
                case CANCELLED -> tally.add(Count.LOCKS_CANCELLED);
                case SESSION_ENDED -> tally.add(Count.LOCKS_EXPIRED);
                case TIME_OVER -> tally.add(Count.LOCKS_TIME_OVER);
                case NONE -> {}
            }
        }
    }

    /** Records that a client relies on its lock from now on. */
    void told(long ticket, long token) {
        trail.add(new LockFact.Told(ticket, token, cluster.nowNanos()));
        cluster.tally().add(Count.LOCKS_TOLD);
    }

    /** Records that a client no longer relies on its lock. */
    void letGo(long ticket) {
        trail.add(new LockFact.LetGo(ticket, cluster.nowNanos()));
    }

    /** Describes the locks that remain, or returns null if there are none. */
    @Nullable
    String remaining() {
        return remaining.isEmpty() ? null : "locks remain: " + remaining;
    }

    void check() {
        Optional<LockBreach> breach = LockJudge.checkComplete(trail.facts());
        if (breach.isPresent()) {
            throw new Violation(Invariant.LOCKS, breach.get().toString());
        }
    }
}
