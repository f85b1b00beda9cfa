package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

import io.murmuration.consensus.bootstrap.ClusterRecord.Survivor;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.ReplicaFacts;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Gets the vote of the arbiter for one of two voters that misses the other. */
final class Survival {

    /** One of two voters misses the other after this time. */
    private static final long MISSING_NANOS = 2 * SECOND;

    /** A voter without a working store gives the other one this much time to ask first. */
    private static final long WITHOUT_STORE_NANOS = 6 * SECOND;

    private final RecordCalls calls;
    private final ArbitrationEffects effects;

    /** Since when each group of two voters has had no leader. */
    private final SortedMap<String, Long> missing = new TreeMap<>();

    Survival(RecordCalls calls, ArbitrationEffects effects) {
        this.calls = calls;
        this.effects = effects;
    }

    boolean missesVoter() {
        return !missing.isEmpty();
    }

    /** The node has left its cluster. */
    void forget() {
        missing.clear();
    }

    void look(ClusterRecord record, List<ReplicaFacts> replicas, @Nullable ReplicaFacts store, long now) {
        List<ReplicaFacts> alone = replicas.stream()
                .filter(each -> each.isOneOfTwo() && !each.hearsLeader())
                .toList();
        missing.keySet().retainAll(alone.stream().map(ReplicaFacts::group).toList());
        for (ReplicaFacts each : alone) {
            long since = missing.computeIfAbsent(each.group(), group -> now);
            Survivor last = record.survivors.get(each.group());
            Survivor own = new Survivor(each.replica(), each.term());
            boolean mayAsk = record.letsSurvive(each.group(), each.replica(), each.lastTerm());
            if (each.isSealed() && own.equals(last) && calls.isConfirmed()) {
                effects.takeOver(each.group(), each.term());
            } else if (mayAsk && isTurnOf(each, store, now - since) && calls.mayCall(now)) {
                askForVote(record, each, now);
            }
        }
    }

    /**
     * A group goes on where the store does, since the other node may be replaced. If only these two
     * nodes vote in the store, one of them gets it, or its recovery takes the group along.
     */
    private static boolean isTurnOf(ReplicaFacts voter, @Nullable ReplicaFacts store, long missingNanos) {
        if (store == null || store.hearsLeader() || store.group().equals(voter.group())) {
            return missingNanos >= MISSING_NANOS;
        }
        return missingNanos >= WITHOUT_STORE_NANOS && !nodesOf(voter).containsAll(nodesOf(store));
    }

    private static List<String> nodesOf(ReplicaFacts replica) {
        return replica.voters().stream().map(ReplicaAddress::node).toList();
    }

    private void askForVote(ClusterRecord record, ReplicaFacts voter, long now) {
        Survivor last = record.survivors.get(voter.group());
        Survivor own = new Survivor(voter.replica(), voter.term());
        if (!calls.hasAnsweredWithin(SECOND, now)) {
            calls.read(now);
        } else if (!voter.isSealed() || (last != null && last.term() >= voter.term() && !own.equals(last))) {
            effects.seal(voter.group());
        } else {
            ClusterRecord next = record.copy();
            next.survivors.put(voter.group(), own);
            calls.swap(next, now);
        }
    }
}
