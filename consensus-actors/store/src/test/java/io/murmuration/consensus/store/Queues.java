package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** A store with sessions and log time, and helpers for lock requests. */
final class Queues {

    static final Bytes ME = Bytes.of("me");

    final TreeSet<Long> live = new TreeSet<>(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L));
    Store store = new Store(live::contains);
    long logNanos = 1_000;
    int level = FeatureLevel.NEWEST;

    byte[] apply(byte[] command) {
        Applied at = at();
        if (store.dueNanos() <= logNanos) {
            store.elapsed(at);
        }
        String why = store.refuse(ByteBuffer.wrap(command));
        if (why != null) {
            throw new AssertionError(why);
        }
        return store.apply(at, ByteBuffer.wrap(command));
    }

    private Applied at() {
        return new Applied(1, logNanos, 7, 0, level);
    }

    Grant ask(Acquire request) {
        return LockMessages.decode(apply(LockMessages.encode(request)));
    }

    Grant lock(String name, long session) {
        return ask(Acquire.exclusive(name, session, ME));
    }

    Grant share(String name, long session) {
        return ask(Acquire.shared(name, session, ME));
    }

    Grant permits(String name, int permits, int limit, long session) {
        return ask(Acquire.permits(name, permits, limit, session, ME));
    }

    Grant all(long session, String... names) {
        return ask(Acquire.all(List.of(names), session, ME));
    }

    Grant stand(String election, int priority, long session) {
        return ask(Acquire.candidate(election, priority, Bytes.of("of " + session), session, ME));
    }

    Grant giveBack(LockSpace space, String name, long session, long token) {
        return LockMessages.decode(apply(LockMessages.encode(new Release(space, name, session, ME, token))));
    }

    Grant release(String name, long session, long token) {
        return giveBack(LockSpace.LOCKS, name, session, token);
    }

    Grant cancel(String name, long session) {
        return release(name, session, 0);
    }

    Grant proclaim(String election, long session, long token, Bytes value) {
        return LockMessages.decode(apply(LockMessages.encode(new Proclaim(election, session, ME, token, value))));
    }

    void end(Long... sessions) {
        long[] ended = new long[sessions.length];
        for (int i = 0; i < ended.length; i++) {
            ended[i] = sessions[i];
            live.remove(sessions[i]);
        }
        store.sessionsEnded(at(), ended);
    }

    /** Advances log time, as an entry of the log does. */
    void pass(long nanos) {
        logNanos += nanos;
        if (store.dueNanos() <= logNanos) {
            store.elapsed(at());
        }
    }

    boolean holds(String name, long token) {
        return guard(Compare.holds(name, token));
    }

    boolean guard(Compare compare) {
        Txn txn = new Txn(List.of(compare), List.of(), List.of());
        return StoreCodec.decodeTxnResult(apply(StoreCodec.encode(txn))).succeeded();
    }

    /** Returns the requests for a name in order. */
    List<LockEntry> requests(LockSpace space, String name) {
        Bytes prefix = LockKey.queue(space, name).concat(Bytes.of("#"));
        List<LockEntry> requests = new ArrayList<>();
        for (KeyValue entry : keys(prefix)) {
            if (LockKey.of(entry.key()) != null) {
                requests.add(LockEntry.of(entry));
            }
        }
        return requests;
    }

    List<LockEntry> requests(String name) {
        return requests(LockSpace.LOCKS, name);
    }

    List<KeyValue> keys(Bytes prefix) {
        return Stores.find(store, Op.Range.of(KeyRange.prefix(prefix))).entries();
    }

    /** Returns the sessions that hold the lock. */
    List<Long> holders(String name) {
        return requests(name).stream()
                .filter(LockEntry::isHeld)
                .map(LockEntry::session)
                .toList();
    }

    /** Replaces the store by one restored from its snapshot. */
    void restart() {
        List<byte[]> parts = Stores.drain(store.freeze());
        Store other = new Store(live::contains);
        var left = parts.iterator();
        other.restore(() -> left.hasNext() ? left.next() : null);
        if (other.hash() != store.hash() || other.dueNanos() != store.dueNanos()) {
            throw new AssertionError("the restored store has another state");
        }
        store = other;
    }
}
