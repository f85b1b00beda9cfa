package io.murmuration.consensus.client;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the endpoint for each call. Reads that any replica may answer go to the nearest endpoint
 * that is not down. All other calls go to the leader. An endpoint that has answered as leader
 * counts as the leader until it redirects, times out or loses its connection. While no leader is
 * known, a single call searches for it and all others wait, so that clients put little load on a
 * group without a leader.
 *
 * <p>An endpoint that is down is tried by one call at a time, with increasing back-off.
 */
final class LeaderTracker {

    /**
     * Limit of endpoints that are known from replicas only, such as that of a leader in a redirect.
     */
    private static final int MAX_LEARNED = 64;

    /** At most one ends in each tick, so these span ten seconds or more. */
    private static final int MAX_EXPIRED_SEARCHES = 1_024;

    private final IntToLongFunction backoffNanos;
    private final long attemptNanos;
    private final Map<String, Endpoint> all = new LinkedHashMap<>();
    private final Set<Long> expiredSearches = new LinkedHashSet<>();
    private List<Endpoint> known = List.of();
    private @Nullable Endpoint leader;
    private boolean proven;
    private @Nullable Call searching;
    private @Nullable Endpoint lastExpired;
    private int next;

    /**
     * @param backoffNanos returns the wait before an endpoint is tried again, after so many waits
     *     in a row
     * @param attemptNanos the usual timeout of one try
     */
    LeaderTracker(IntToLongFunction backoffNanos, long attemptNanos) {
        this.attemptNanos = attemptNanos;
        this.backoffNanos = backoffNanos;
    }

    /** Sets the endpoints, the nearest first; the state of known ones is kept. */
    void setEndpoints(List<String> endpoints) {
        known = endpoints.stream()
                .distinct()
                .map(name -> all.computeIfAbsent(name, Endpoint::new))
                .toList();
        next = 0;
        prune();
    }

    int size() {
        return known.size();
    }

    /** Returns whether {@link #setEndpoints} has named this endpoint. */
    boolean isGiven(String name) {
        return known.stream().anyMatch(endpoint -> endpoint.name.equals(name));
    }

    Endpoint endpoint(String name) {
        Endpoint endpoint = all.get(name);
        if (endpoint == null) {
            if (all.size() >= known.size() + MAX_LEARNED) {
                prune();
            }
            endpoint = new Endpoint(name);
            all.put(name, endpoint);
        }
        return endpoint;
    }

    /** Returns all endpoints, also those that only replicas have named. */
    List<Endpoint> endpoints() {
        return List.copyOf(all.values());
    }

    /** Returns the endpoint, null if it is unknown. */
    @Nullable
    Endpoint find(String name) {
        return all.get(name);
    }

    private void prune() {
        Set<Endpoint> kept = new LinkedHashSet<>(known);
        all.values()
                .removeIf(endpoint -> !kept.contains(endpoint)
                        && endpoint != leader
                        && endpoint.pending.isEmpty()
                        && endpoint.probe == null);
    }

    /** Returns the endpoint that a call may be sent to now, null if the call has to wait. */
    @Nullable
    Endpoint target(Call call, long nowNanos) {
        return switch (call.route) {
            case LEADER -> leaderFor(call, nowNanos);
            case NEAREST -> nearestFor(call, nowNanos);
            case FIXED -> fixedFor(call, nowNanos);
        };
    }

    /** A call without time for two tries passes silent endpoints over, or tries them in turn. */
    private @Nullable Endpoint nearestFor(Call call, long nowNanos) {
        Endpoint nearest = usableFrom(call.nextEndpoint, nowNanos);
        if (nearest != null
                && nearest.silent
                && !call.sent
                && !call.endless
                && call.deadlineNanos - nowNanos < 2 * attemptNanos) {
            return known.stream()
                    .filter(Endpoint::isSound)
                    .findFirst()
                    .orElseGet(() -> usableFrom(indexAfter(lastExpired == null ? nearest : lastExpired), nowNanos));
        }
        return nearest;
    }

    private @Nullable Endpoint fixedFor(Call call, long nowNanos) {
        Endpoint fixed = call.fixedEndpoint == null ? null : endpoint(call.fixedEndpoint);
        return fixed != null && fixed.isUsable(nowNanos) ? fixed : null;
    }

    private @Nullable Endpoint leaderFor(Call call, long nowNanos) {
        if (leader != null && proven) {
            return leader;
        }
        if (searching != null && searching != call) {
            return null;
        }
        searching = call;
        if (leader != null && leader.isUsable(nowNanos)) {
            return leader;
        }
        leader = null;
        Endpoint found = usableFrom(next, nowNanos);
        if (found != null) {
            next = known.indexOf(found) + 1;
        }
        return found;
    }

    private @Nullable Endpoint usableFrom(int first, long nowNanos) {
        for (int step = 0; step < known.size(); step++) {
            Endpoint endpoint = known.get((first + step) % known.size());
            if (endpoint.isUsable(nowNanos)) {
                return endpoint;
            }
        }
        return null;
    }

    /** Returns the index after this endpoint, where the next try starts. */
    int indexAfter(Endpoint endpoint) {
        return known.indexOf(endpoint) + 1;
    }

    /** Returns whether this call waits for another one that searches for the leader. */
    boolean waitsForSearch(Call call) {
        return call.route == Call.Route.LEADER && searching != null && searching != call;
    }

    /** Returns where a try starts that should reach the leader, if it is known. */
    int leaderIndex() {
        return leader == null ? 0 : Math.max(0, known.indexOf(leader));
    }

    /** Returns whether no call searches for the leader. */
    boolean needsSearch() {
        return searching == null;
    }

    /** Returns whether this endpoint is the known leader. */
    boolean isLeader(Endpoint endpoint) {
        return leader == endpoint && proven;
    }

    /** Returns whether the leader is known. */
    boolean hasLeader() {
        return leader != null && proven;
    }

    /** Notes a response of an endpoint. */
    void heard(Endpoint endpoint, long nowNanos) {
        endpoint.heard = true;
        endpoint.heardNanos = nowNanos;
        endpoint.unansweredNanos = 0;
        endpoint.down = false;
        endpoint.silent = false;
        endpoint.failures = 0;
        endpoint.probe = null;
        endpoint.foreign = "";
        endpoint.full = "";
        endpoint.refuses = false;
    }

    /**
     * Returns the refusal of an endpoint if all endpoints belong to another cluster, else an empty
     * text.
     */
    String foreign() {
        boolean all = known.stream().noneMatch(endpoint -> endpoint.foreign.isEmpty());
        return all && !known.isEmpty() ? known.get(0).foreign : "";
    }

    /**
     * Notes an endpoint that answered as the leader.
     *
     * @return whether it is a new leader, so that calls that wait for one can be sent
     */
    boolean leads(Endpoint endpoint) {
        if (leader == endpoint && proven) {
            return false;
        }
        leader = endpoint;
        proven = true;
        expiredSearches.clear();
        searching = null;
        return true;
    }

    /**
     * Notes that an endpoint is not the leader, or did not answer. {@code hint} is the leader that
     * it named, if it named one.
     */
    void notLeader(Endpoint endpoint, @Nullable Endpoint hint) {
        if (leader == endpoint || leader == null) {
            proven = false;
            leader = hint == endpoint ? null : hint;
        }
    }

    /** Notes an endpoint that is said to lead, or has led a moment ago. It is tried first. */
    void named(Endpoint endpoint) {
        if (!hasLeader()) {
            leader = endpoint;
        }
    }

    /** Notes a connection that was lost or could not be opened. */
    void lost(Endpoint endpoint, long nowNanos) {
        notLeader(endpoint, null);
        turnAwayFrom(endpoint);
        failed(endpoint, nowNanos);
    }

    /**
     * After the first fault of an endpoint, the search goes on at one that has had none, if
     * possible at one that is connected. After further faults it goes round, and so reaches all.
     */
    private void turnAwayFrom(Endpoint faulty) {
        if (!faulty.isSound()) {
            return;
        }
        int best = -1;
        for (int step = known.size() - 1; step >= 0; step--) {
            int index = (next + step) % known.size();
            Endpoint other = known.get(index);
            if (other != faulty && other.isSound() && (best < 0 || other.heard || !known.get(best).heard)) {
                best = index;
            }
        }
        next = best < 0 ? next : best;
    }

    /**
     * Notes that a call timed out. If it was to test whether the endpoint is back, the endpoint
     * stays down.
     */
    void timedOut(Endpoint endpoint, Call call, long nowNanos) {
        notLeader(endpoint, null);
        turnAwayFrom(endpoint);
        endpoint.silent = true;
        if (endpoint.probe == call) {
            failed(endpoint, nowNanos);
        }
    }

    /**
     * Notes a call whose deadline has come before its first timeout. The waits of such calls add up
     * to one, or a client that makes no others would stay with a silent endpoint.
     */
    void expired(Endpoint endpoint, Call call, long nowNanos) {
        boolean overlaps = endpoint.unansweredNanos > 0 && endpoint.expiredNanos - call.sentNanos > 0;
        endpoint.unansweredNanos += nowNanos - (overlaps ? endpoint.expiredNanos : call.sentNanos);
        endpoint.expiredNanos = nowNanos;
        lastExpired = call.route == Call.Route.NEAREST ? endpoint : lastExpired;
        if (!endpoint.isSound() || endpoint.unansweredNanos >= call.timeoutNanos(attemptNanos)) {
            timedOut(endpoint, call, nowNanos);
        }
    }

    private void failed(Endpoint endpoint, long nowNanos) {
        endpoint.down = true;
        endpoint.probe = null;
        endpoint.retryNanos = nowNanos + backoffNanos.applyAsLong(endpoint.failures);
        endpoint.failures++;
    }

    /** Notes a call whose deadline has come. If it has searched, its response still counts. */
    void keepSearchOf(Call call) {
        if (searching == call && expiredSearches.add(call.requestId) && expiredSearches.size() > MAX_EXPIRED_SEARCHES) {
            expiredSearches.remove(expiredSearches.iterator().next());
        }
    }

    /** Returns whether this is the id of such a call, and forgets it. */
    boolean takeExpiredSearch(long requestId) {
        return expiredSearches.remove(requestId);
    }

    /** Returns whether a call searches, and has not been sent to this endpoint. */
    boolean searchesBeside(Endpoint endpoint) {
        return searching != null && searching.sentTo != endpoint;
    }

    /** Ends a call's search for the leader, so that another call can search. */
    void endSearch(Call call) {
        if (searching == call) {
            searching = null;
        }
    }

    /**
     * Notes that a call is finished or waits for something else: it neither searches for the leader
     * nor tests an endpoint.
     */
    void left(Call call) {
        endSearch(call);
        Endpoint endpoint = call.sentTo;
        if (endpoint != null && endpoint.probe == call) {
            endpoint.probe = null;
        }
    }

    /** What the client knows about the replica at one endpoint. */
    static final class Endpoint {

        final String name;

        /** Calls that were sent there and are unanswered, in the order of sending. */
        final CallQueue pending = new CallQueue();

        /** Time of the last response from there; valid only if {@link #heard}. */
        long heardNanos;

        boolean heard;

        /** Whether the connection was lost and no response has arrived since. */
        boolean down;

        /** Whether a call has timed out there, and no response has arrived since. */
        boolean silent;

        /** For how long calls have waited there until their deadlines, since the last response. */
        long unansweredNanos;

        /** When the last of them has ended. */
        long expiredNanos;

        /** When one call may try it again. */
        long retryNanos;

        int failures;

        /** Its refusal if it belongs to another cluster; else empty. */
        String foreign = "";

        /** Its refusal if it had no room for this client at the last attempt; else empty. */
        String full = "";

        /** Whether no process listened there at the last attempt. */
        boolean refuses;

        /** The one call that tests whether it is reachable again. */
        @Nullable
        Call probe;

        Endpoint(String name) {
            this.name = name;
        }

        boolean isSound() {
            return !down && !silent;
        }

        boolean isUsable(long nowNanos) {
            return !down || (probe == null && nowNanos - retryNanos >= 0);
        }

        /** Returns whether a response arrived from there after {@code sentNanos}. */
        boolean heardSince(long sentNanos) {
            return heard && heardNanos - sentNanos > 0;
        }
    }
}
