package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Leases: keys can be bound to them, and the application renews them itself. A {@link Session}
 * renews itself. Thread-safe; fails as {@link Kv} does.
 */
public final class Leases {

    private static final int RENEWED_MOST = 10_000;

    private final GroupClient groupClient;

    @InternalApi
    public Leases(GroupClient groupClient) {
        this.groupClient = groupClient;
    }

    /** Returns these leases with another deadline for each request. */
    public Leases within(Duration deadline) {
        return new Leases(groupClient.within(deadline));
    }

    /**
     * Grants a lease; returns its id.
     *
     * @param ttl 100 ms to 9,000,000,000 s; more than 24 h from feature level 10 on
     */
    public CompletionStage<Long> grant(Duration ttl) {
        return grant(0, ttl);
    }

    /** Grants a lease with this id; 0 for a random one. Returns the id. */
    public CompletionStage<Long> grant(long id, Duration ttl) {
        long ttlMillis = ttl.toMillis();
        long[] granted = new long[1];
        CompletionStage<Response> answer = groupClient.ask((core, deadline, now) -> {
            var opening = core.grantLease(id, ttlMillis, deadline, now);
            granted[0] = opening.session();
            return opening.call();
        });
        return answer.thenApply(done -> granted[0]);
    }

    /**
     * Grants a lease unless its id is in use. Unlike with {@link #grant}, the id may be that of a
     * lease that has just ended. Needs feature level 10.
     *
     * @param id 0 for a positive one, higher than the last that this node has chosen
     * @return the id; empty if a lease or session has it
     */
    public CompletionStage<OptionalLong> create(long id, Duration ttl) {
        long ttlMillis = ttl.toMillis();
        long[] created = new long[1];
        return groupClient.body(
                (core, deadline, now) -> {
                    var opening = core.createLease(id, ttlMillis, deadline, now);
                    created[0] = opening.session();
                    return opening.call();
                },
                done -> done.body().length == 0 ? OptionalLong.of(created[0]) : OptionalLong.empty());
    }

    /**
     * Renews several leases with one request, and describes those that exist. Ids of sessions count
     * as unknown. Fails with {@link Reason#UNSUPPORTED} if the leader runs an older release.
     *
     * @param ids at most 10,000
     */
    public CompletionStage<List<SessionState>> keepAlive(List<Long> ids) {
        if (ids.size() > RENEWED_MOST) {
            throw new IllegalArgumentException(
                    "a request renews at most " + RENEWED_MOST + " leases, not " + ids.size());
        }
        long[] leases = ids.stream().mapToLong(id -> id).toArray();
        return sessions(call -> new Request.KeepAlive(call, leases, true));
    }

    /** Renews a lease for one more TTL. */
    public CompletionStage<Void> keepAlive(long id) {
        return groupClient
                .ask((core, deadline, now) -> core.keepAlive(id, deadline, now))
                .thenApply(done -> null);
    }

    /** Ends a lease, and deletes the keys that are bound to it. */
    public CompletionStage<Void> revoke(long id) {
        return groupClient
                .ask((core, deadline, now) -> core.closeSession(id, deadline, now))
                .thenApply(done -> null);
    }

    /** Returns the granted and the remaining time to live of a lease. */
    public CompletionStage<SessionState> describe(long id) {
        return sessions(call -> new Request.DescribeSession(call, id)).thenApply(found -> found.get(0));
    }

    /** Returns all leases and sessions. */
    public CompletionStage<List<SessionState>> list() {
        return sessions(Request.ListSessions::new);
    }

    private CompletionStage<List<SessionState>> sessions(LongFunction<Request> request) {
        return groupClient
                .ask((core, deadline, now) -> core.ask(request, deadline, now))
                .thenApply(response -> {
                    if (response instanceof Response.Sessions sessions) {
                        return sessions.sessions();
                    }
                    throw new CoordinationException(
                            Outcome.NOT_DONE, Reason.UNSUPPORTED, "the leader runs an older release: update it", 0);
                });
    }
}
