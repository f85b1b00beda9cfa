package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

import io.murmuration.consensus.bootstrap.ClusterRecord.Survivor;
import io.murmuration.consensus.group.ReplicaFacts;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Gets the vote of the arbiter for one of two voters that misses the other. */
final class Survival {

    /** One of two voters misses the other after this time. */
    private static final long MISSING_NANOS = 2 * SECOND;

    private final RecordCalls calls;
    private final Arbitration.Effects effects;

    /** Since when each group of two voters has had no leader. */
    private final SortedMap<String, Long> missing = new TreeMap<>();

    Survival(RecordCalls calls, Arbitration.Effects effects) {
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

    void look(ClusterRecord record, List<ReplicaFacts> replicas, long now) {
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
            } else if (mayAsk && now - since >= MISSING_NANOS && calls.mayCall(now)) {
                askForVote(record, each, now);
            }
        }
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
