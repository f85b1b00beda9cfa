package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.Fleet.Instance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Decides whether one transient node holds a replica: the voters and two spares do, spread over the
 * zones. Each node decides for itself, from the same order. While views differ, too many may take
 * one, and the surplus is given up later.
 */
public final class Spares {

    /** The result for this node. */
    public enum Advice {
        /** Nothing is to be done until the members change. */
        STAY,
        /** Nothing is to be done yet: ask again soon. */
        WAIT,
        TAKE,
        GIVE_UP
    }

    private static final int SPARES = 2;

    /** After this time the next node takes a replica, if the one before it has not. */
    private static final long TURN_NANOS = 5_000_000_000L;

    private static final long ISOLATED_TURN_NANOS = 2_000_000_000L;
    private static final long SURPLUS_NANOS = 10_000_000_000L;

    /** A rolling update stops the oldest instances first. */
    private static final Comparator<Instance> NEWEST_FIRST = Comparator.comparingLong(
                    (Instance each) -> -each.member().id().uid())
            .thenComparing(Instance::name);

    private final long cluster;
    private final int wanted;

    /** How many holders were missing, or too many if negative, and since when. */
    private int missing;

    private long sinceNanos;

    public Spares(long cluster, int voters) {
        this.cluster = cluster;
        wanted = voters + SPARES;
    }

    /** Advises a node that has no replica. */
    public Advice withoutReplica(Fleet fleet, long nowNanos) {
        TreeMap<String, Integer> load = new TreeMap<>();
        List<Instance> candidates = new ArrayList<>();
        int holders = 0;
        for (Instance each : fleet.instances()) {
            // Its own advertisement may be out of date.
            if (each.isEligible() && each.holds(cluster) && !each.name().equals(fleet.self())) {
                holders++;
                load.merge(each.zone(), 1, Integer::sum);
            } else if (each.isEligible() && each.isFor(cluster)) {
                candidates.add(each);
            }
        }
        int heaviest = load.values().stream().max(Integer::compare).orElse(0);
        boolean uneven = candidates.stream().anyMatch(each -> load.getOrDefault(each.zone(), 0) + 1 < heaviest);
        long waited = lasted(Math.max(wanted - holders, uneven && holders == wanted ? 1 : 0), nowNanos);
        if (missing == 0) {
            return Advice.STAY;
        }
        Comparator<Instance> order = Comparator.comparing((Instance each) -> load.getOrDefault(each.zone(), 0))
                .thenComparing(NEWEST_FIRST);
        for (long turns = missing + waited / TURN_NANOS; turns > 0 && !candidates.isEmpty(); turns--) {
            Instance next = candidates.stream().min(order).orElseThrow();
            if (next.name().equals(fleet.self())) {
                return Advice.TAKE;
            }
            candidates.remove(next);
            load.merge(next.zone(), 1, Integer::sum);
        }
        return candidates.isEmpty() ? Advice.STAY : Advice.WAIT;
    }

    /**
     * Advises a node that has no replica, and that gossip does not reach. It cannot hear that the
     * holders leave, so up to twice as many nodes take a replica beforehand (T-10).
     *
     * @param holders the nodes of the replicas, as the group itself names them
     */
    Advice whileIsolated(Fleet fleet, Collection<String> holders, long nowNanos) {
        long waited = lasted(Math.max(0, 2 * wanted - holders.size()), nowNanos);
        // Any number of the nodes before this one may have left, so the turns double.
        long turns = (long) missing << Math.min(waited / ISOLATED_TURN_NANOS, Short.SIZE);
        boolean isDue = fleet.instances().stream()
                .filter(each -> each.isEligible() && each.isFor(cluster))
                .filter(each -> !each.holds(cluster) && !holders.contains(each.name()))
                .sorted(NEWEST_FIRST)
                .limit(turns)
                .anyMatch(each -> each.name().equals(fleet.self()));
        return isDue ? Advice.TAKE : Advice.WAIT;
    }

    /**
     * Advises a node that has a replica. The oldest learner of the zone with the most replicas
     * gives a surplus up.
     *
     * @param learners the replicas that do not vote
     */
    public Advice withReplica(Fleet fleet, Collection<Long> learners, long nowNanos) {
        List<Instance> holders = fleet.instances().stream()
                .filter(each -> each.isEligible() && each.holds(cluster))
                .toList();
        TreeMap<String, Integer> load = new TreeMap<>();
        holders.forEach(each -> load.merge(each.zone(), 1, Integer::sum));
        int heaviest = load.values().stream().max(Integer::compare).orElse(0);
        long waited = lasted(holders.size() > wanted ? -1 : 0, nowNanos);
        boolean chosen = missing < 0
                && holders.stream()
                        .filter(each -> learners.contains(each.advertisement().replicaId()))
                        .filter(each -> load.getOrDefault(each.zone(), 0) == heaviest)
                        .max(NEWEST_FIRST)
                        .filter(each -> each.name().equals(fleet.self()))
                        .isPresent();
        if (!chosen) {
            return Advice.STAY;
        }
        return waited >= SURPLUS_NANOS ? Advice.GIVE_UP : Advice.WAIT;
    }

    private long lasted(int count, long nowNanos) {
        if (count != missing) {
            missing = count;
            sinceNanos = nowNanos;
        }
        return nowNanos - sinceNanos;
    }
}
