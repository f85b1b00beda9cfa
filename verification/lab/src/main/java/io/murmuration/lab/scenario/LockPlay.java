package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.lab.simulation.Moment;
import io.murmuration.lab.stack.ScriptedClient;
import io.murmuration.lab.stack.ScriptedCluster;
import io.murmuration.lab.stack.ScriptedLock;
import io.murmuration.lab.stack.ScriptedRecipes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Three nodes, and clients with one session each that want the same locks. The nodes' clocks are up
 * to 2.25 % too fast or too slow, so 15 s take 14.7 to 15.4 s of true time.
 */
final class LockPlay {

    static final Duration PATIENCE = Duration.ofSeconds(10);
    static final double SECOND = 1e9;

    final ScriptedCluster cluster;
    final List<Moment> timeline = new ArrayList<>();
    private final List<Long> sessions = new ArrayList<>();
    private int owners;

    LockPlay(int clients, Duration ttl, long seed) {
        cluster = new ScriptedCluster(3, clients, Duration.ofMillis(50), seed);
        for (int i = 1; i <= clients; i++) {
            cluster.client(i).know(List.of(cluster.endpoint(1), cluster.endpoint(2), cluster.endpoint(3)));
            sessions.add(cluster.client(i).openSession(ttl, PATIENCE));
        }
        await(() -> sessions.stream().allMatch(this::isOpen), "not all sessions are open");
    }

    private boolean isOpen(long session) {
        return cluster.client(sessions.indexOf(session) + 1).validUntil(session) > cluster.nowNanos();
    }

    long session(int client) {
        return sessions.get(client - 1);
    }

    /** Returns what a client does under its session, as {@code client-1} and so on. */
    ScriptedRecipes recipes(int client) {
        return cluster.client(client).recipes("client-" + client, session(client));
    }

    /** Requests a lock for a new owner, and waits until the request is queued. */
    ScriptedLock lock(int client, String name) {
        return claim(client, Acquire.exclusive(name, session(client), owner()));
    }

    Bytes owner() {
        return Bytes.of("owner-" + ++owners);
    }

    ScriptedLock claim(int client, Acquire request) {
        ScriptedLock claim = cluster.client(client).claim(request);
        await(claim::isInLine, "a lock request is not queued");
        return claim;
    }

    void release(int client, ScriptedLock claim) {
        cluster.client(client).release(claim);
    }

    /** Runs until the client's session was renewed. */
    void awaitRenewal(int client) {
        ScriptedClient asked = cluster.client(client);
        long before = asked.validUntil(session(client));
        await(() -> asked.validUntil(session(client)) != before, "the session is not renewed");
    }

    void await(BooleanSupplier condition, String otherwise) {
        if (!cluster.runUntil(condition, Duration.ofSeconds(60))) {
            throw new IllegalStateException(otherwise);
        }
    }

    /**
     * Writes a value on condition that the lock is held under this token; returns whether it was.
     */
    boolean write(int client, String lock, long token, String key, String value) {
        Op put = new Op.Put(Bytes.of(key), Bytes.of(value), 0, false);
        Txn txn = new Txn(List.of(Compare.holds(lock, token)), List.of(put), List.of());
        ScriptedClient.Answer answer = cluster.client(client).command(txn, PATIENCE);
        await(answer::hasEnded, "a write has no response");
        return answer.result() != null && answer.result().succeeded();
    }

    void note(String who, String what) {
        timeline.add(new Moment(Duration.ofNanos(cluster.nowNanos()), who, what));
    }

    double secondsSince(long nanos, long at) {
        return Math.round((at - nanos) / 1e7) / 100.0;
    }
}
