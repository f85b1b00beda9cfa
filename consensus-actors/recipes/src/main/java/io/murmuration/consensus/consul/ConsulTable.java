package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.consul.ConsulResult.Cause;
import io.murmuration.consensus.consul.ConsulResult.Failure;
import io.murmuration.consensus.machine.KeyStore;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of Consul's clients, and their locks. A session ends at the revision at which its
 * keys are released or deleted, and their delay runs in log time. So no node has to outlive another
 * one for a lock to be freed, and no change of the leader shortens a delay.
 */
public final class ConsulTable {

    private static final long MILLI = 1_000_000;

    /** Locks that one entry of the log opens at most. */
    private static final int AT_ONCE = 1_000;

    private record Delay(long untilNanos, Bytes lock) {}

    /** The keys {@link Beside} those that a session holds. */
    private record Holdings(long reliedMillis, TreeSet<Bytes> locks) {}

    /** The delay of the empty key, which cannot exist, closes all locks. */
    private static final Bytes ALL_LOCKS = Beside.LOCK.of(Bytes.EMPTY);

    private final KeyStore keys;
    private final TreeMap<String, Holdings> holders = new TreeMap<>();

    /** How many holders rely on their locks for each time. */
    private final TreeMap<Long, Integer> relied = new TreeMap<>();

    private final TreeSet<Delay> delays =
            new TreeSet<>(Comparator.comparingLong(Delay::untilNanos).thenComparing(Delay::lock));

    /** How many keys have a lock that was ever granted. */
    private int granted;

    /** Reads what the keys hold. */
    public ConsulTable(KeyStore keys) {
        this.keys = keys;
        keys.scan(Beside.LOCK.below(Bytes.EMPTY), entry -> {
            remember(entry.key(), KeyLock.of(entry));
            return true;
        });
    }

    KeyStore keys() {
        return keys;
    }

    @Nullable
    ConsulSession session(String id) {
        KeyValue entry = keys.get(SessionKeys.session(id));
        return entry == null ? null : ConsulSession.of(entry);
    }

    int locksOf(String session) {
        Holdings holdings = holders.get(session);
        return holdings == null ? 0 : holdings.locks().size();
    }

    ConsulResult open(ConsulRequest.Open open) {
        Bytes key = SessionKeys.session(open.id());
        Bytes value = open.session().encode();
        Input.check(keys.get(key) == null, "the id of the session is in use");
        if (open.lease() != 0 && !keys.isLive(open.lease())) {
            throw CoordinationException.refused(Reason.UNKNOWN_SESSION, "the TTL of the new session is over");
        }
        Bytes checks = open.checks();
        if (checks == null) {
            keys.reserve(1, (long) key.size() + value.size());
        } else {
            KeyValue agent = keys.get(SessionKeys.agent(open.session().node()));
            if (agent == null || agent.session() == 0) {
                return ConsulResult.failed(List.of(new Failure(0, Cause.NO_AGENT, "")));
            } else if (keys.boundTo(agent.session()).size() >= Limits.DELETIONS) {
                throw CoordinationException.refused(
                        Reason.TOO_LARGE, "a node has at most " + Limits.DELETIONS + " sessions with checks");
            }
            Bytes checked = SessionKeys.checked(open.session().node(), open.id());
            keys.reserve(2, (long) key.size() + value.size() + checked.size() + checks.size());
            keys.put(checked, checks, agent.session());
        }
        keys.put(key, value, open.lease());
        return ConsulResult.DONE;
    }

    /** Ends the sessions of these keys, whose leases have ended. */
    public void leasesEnded(long logNanos, Collection<Bytes> bound) {
        bound.forEach(key -> end(SessionKeys.idOf(key), logNanos, false));
    }

    /**
     * Ends all sessions, for a cluster that follows this one.
     *
     * @param awaitsHolders whether each lock stays closed for the TTL of its holder, too
     * @return whether there were any
     */
    public boolean endAll(long logNanos, boolean awaitsHolders) {
        List<KeyValue> sessions = keys.all(KeyRange.prefix(SessionKeys.SESSIONS));
        sessions.forEach(entry -> end(SessionKeys.idOf(entry.key()), logNanos, awaitsHolders));
        return !sessions.isEmpty();
    }

    void end(String id, long logNanos, boolean awaitsHolder) {
        ConsulSession session = session(id);
        if (session == null) {
            return;
        }
        long delayMillis = awaitsHolder ? session.reliedMillis() : session.delayMillis();
        long closedUntil = delayMillis == 0 ? 0 : logNanos + delayMillis * MILLI;
        Holdings holdings = holders.get(id);
        for (Bytes beside : holdings == null ? List.<Bytes>of() : List.copyOf(holdings.locks())) {
            free(beside, session.deletes(), closedUntil);
        }
        keys.delete(SessionKeys.checked(session.node(), id));
        keys.delete(SessionKeys.session(id));
    }

    private void free(Bytes beside, boolean deletes, long closedUntil) {
        KeyLock lock = KeyLock.of(keys.get(beside));
        KeyValue entry = ownerOf(beside);
        if (deletes) {
            store(beside, KeyLock.NONE.freed(closedUntil));
            delete(entry.key());
        } else {
            store(beside, lock.freed(closedUntil));
            // The new revision wakes those that wait for the key.
            put(
                    entry.key(),
                    entry.value(),
                    Beside.flagsOf(entry, keys.get(Beside.FLAGS.of(entry.key()))),
                    entry.session());
        }
    }

    private KeyValue ownerOf(Bytes beside) {
        return keys.all(Beside.LOCK.owners(beside)).stream()
                .filter(entry -> Beside.LOCK.of(entry.key()).equals(beside))
                .findFirst()
                .orElseThrow();
    }

    void put(Bytes key, Bytes value, long flags, long lease) {
        keys.put(key, value, lease);
        if (flags == 0) {
            keys.delete(Beside.FLAGS.of(key));
        } else {
            keys.put(Beside.FLAGS.of(key), Beside.encodeFlags(flags), 0);
        }
    }

    void delete(Bytes key) {
        keys.delete(key);
        keys.delete(Beside.FLAGS.of(key));
    }

    /** Replaces the lock at a key {@link Beside} another one. */
    void store(Bytes beside, KeyLock lock) {
        forget(beside, KeyLock.of(keys.get(beside)));
        remember(beside, lock);
        if (lock.equals(KeyLock.NONE)) {
            keys.delete(beside);
        } else {
            keys.put(beside, lock.encode(), 0);
        }
    }

    private void remember(Bytes beside, KeyLock lock) {
        granted += lock.index() > 0 ? 1 : 0;
        if (lock.closedUntil() != 0) {
            delays.add(new Delay(lock.closedUntil(), beside));
        }
        if (!lock.holder().isEmpty()) {
            Holdings holdings = holders.computeIfAbsent(lock.holder(), id -> {
                long millis = Objects.requireNonNull(session(id)).reliedMillis();
                relied.merge(millis, 1, Integer::sum);
                return new Holdings(millis, new TreeSet<>());
            });
            holdings.locks().add(beside);
        }
    }

    private void forget(Bytes beside, KeyLock lock) {
        granted -= lock.index() > 0 ? 1 : 0;
        delays.remove(new Delay(lock.closedUntil(), beside));
        Holdings holdings = holders.get(lock.holder());
        if (holdings != null
                && holdings.locks().remove(beside)
                && holdings.locks().isEmpty()) {
            holders.remove(lock.holder());
            relied.computeIfPresent(holdings.reliedMillis(), (millis, count) -> count == 1 ? null : count - 1);
        }
    }

    /**
     * Lets the lock of a key go with it, and its flags. The store calls it for each key that it
     * deletes, whichever command or port that comes from.
     */
    public void deleted(Bytes key) {
        if (granted == 0 || ConsulTxn.isReserved(key)) {
            return;
        }
        Bytes beside = Beside.LOCK.of(key);
        KeyLock lock = KeyLock.of(keys.get(beside));
        if (lock.index() > 0) {
            store(beside, KeyLock.NONE.freed(lock.closedUntil()));
            keys.delete(Beside.FLAGS.of(key));
        }
    }

    /** Returns the log time before which no lock is granted; 0 = there is none. */
    public long closedUntil() {
        return KeyLock.of(keys.get(ALL_LOCKS)).closedUntil();
    }

    /** Sets that time. */
    public void close(long until) {
        store(ALL_LOCKS, KeyLock.NONE.freed(until));
    }

    /** Returns the log time at which the next delay ends; {@link Long#MAX_VALUE} = never. */
    public long dueNanos() {
        return delays.isEmpty() ? Long.MAX_VALUE : delays.first().untilNanos();
    }

    /** Forgets delays that are over. */
    public void elapsed(long logNanos) {
        for (int count = 0; count < AT_ONCE && dueNanos() <= logNanos; count++) {
            Bytes beside = delays.first().lock();
            KeyLock lock = KeyLock.of(keys.get(beside));
            store(beside, new KeyLock(lock.index(), lock.holder(), 0));
        }
    }

    /** Returns the log time at which the last delay ends; 0 = there is none. */
    public long lastClosedUntil() {
        return delays.isEmpty() ? 0 : delays.last().untilNanos();
    }

    /** Returns the longest time for which a holder relies on its lock. */
    public long reliedMillis() {
        return relied.isEmpty() ? 0 : relied.lastKey();
    }
}
