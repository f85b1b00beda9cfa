package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.MILLI;
import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.ReplicaFacts;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the groups that this node leads under a permit. It lets other voters lead, as they may
 * reach the arbiter where this node does not.
 */
final class LeadPassing {

    /** Without a lease, a leader that cannot reach the arbiter only writes no backups. */
    private static final long UNLEASED_LEAD_NANOS = 120 * SECOND;

    private static final long PAUSED_LEAD_NANOS = 5 * SECOND;

    private final RecordCalls calls;
    private final ArbitrationEffects effects;
    private final RandomGenerator random;
    private long workedNanos;

    /** A mark shows no call that hangs, so each second choice of an outage is among all voters. */
    private boolean trustsMarks = true;

    LeadPassing(RecordCalls calls, ArbitrationEffects effects, RandomGenerator random, long now) {
        this.calls = calls;
        this.effects = effects;
        this.random = random;
        workedNanos = now;
    }

    /** Renews the record for other groups. The leader of the store does that for its own node. */
    void renew(ClusterRecord record, List<ReplicaFacts> replicas, long now) {
        boolean isDue = !calls.permits(record.cluster, now + record.permitMillis() * MILLI / 3 * 2);
        if (isDue && calls.mayCall(now) && replicas.stream().anyMatch(ReplicaFacts::leads)) {
            if (calls.hasAnsweredWithin(SECOND, now)) {
                calls.swap(record.copy(), now);
            } else {
                calls.read(now);
            }
        }
    }

    /** @param isPaused whether this node serves nothing, with a lease or without */
    void look(Situation seen, boolean isPaused, long now) {
        List<ReplicaFacts> replicas = seen.replicas();
        ClusterRecord record = calls.record();
        boolean leads = replicas.stream().anyMatch(ReplicaFacts::leads);
        long patience = record != null && record.leaseMillis > 0 ? record.leaseMillis * MILLI / 4 : UNLEASED_LEAD_NANOS;
        patience = isPaused ? Math.min(patience, PAUSED_LEAD_NANOS) : patience;
        // The next leader has no permit, so this one uses its own up.
        boolean isPermitted =
                !isPaused && record != null && calls.permits(record.cluster, now + record.leaseMillis * MILLI / 20);
        if (!leads || (calls.problem().isEmpty() && !isPaused)) {
            workedNanos = now;
            trustsMarks |= calls.problem().isEmpty();
        } else if (now - workedNanos >= patience && !isPermitted) {
            workedNanos = now;
            for (ReplicaFacts each : replicas) {
                List<ReplicaAddress> others = successors(each, seen.fleet());
                if (each.leads() && !others.isEmpty()) {
                    effects.transfer(
                            each.group(),
                            others.get(random.nextInt(others.size())).replica());
                }
            }
            trustsMarks = !trustsMarks;
        }
    }

    private List<ReplicaAddress> successors(ReplicaFacts group, Fleet fleet) {
        List<ReplicaAddress> others = group.voters().stream()
                .filter(voter -> voter.replica() != group.replica())
                .sorted(Comparator.comparingLong(ReplicaAddress::replica))
                .toList();
        List<ReplicaAddress> able = others.stream()
                .filter(voter -> isAble(fleet.named(voter.node())))
                .toList();
        return trustsMarks && !able.isEmpty() ? able : others;
    }

    private static boolean isAble(Fleet.@Nullable Instance node) {
        long mark = node == null || !node.member().isLive()
                ? 0
                : node.advertisement().arbiterMark();
        return ArbiterMark.usesArbiter(mark) || mark == ArbiterMark.FREE;
    }
}
