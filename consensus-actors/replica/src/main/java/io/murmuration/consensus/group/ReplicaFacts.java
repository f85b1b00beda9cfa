package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.QuietTimes;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * What the rules of the arbiter need to know of one replica.
 *
 * @param lastTerm the term of the last entry in its log
 * @param appliedIndex of the last entry in its state
 * @param version of that state, which is the revision of a store
 * @param inherited if it runs, an index for each recent term of its log: no later entry is from
 *     an earlier term
 * @param leads whether it leads with a majority, and has committed an entry of its term
 * @param hearsLeader whether it leads, or has heard a leader within an election timeout
 * @param isOneOfTwo whether it may take the group over: that is at the arbiter's feature level and
 *     has two voters, and no configuration from the applied one to the end of the log is joint, or
 *     can commit or elect without this replica
 * @param isSealed whether this process has durably voted for itself in {@code term} by a seal, and
 *     knows of no leader of it. After a restart it must be sealed again, in a later term
 * @param voters of the applied configuration; of both halves if that is joint
 * @param level the feature level of its state
 * @param reliance of the present holders and of commands that are not applied yet, if it leads
 */
public record ReplicaFacts(
        String group,
        long replica,
        long term,
        long lastTerm,
        long lastIndex,
        long appliedIndex,
        long version,
        NavigableMap<Long, Long> inherited,
        boolean leads,
        boolean hearsLeader,
        boolean isOneOfTwo,
        boolean isSealed,
        List<ReplicaAddress> voters,
        int level,
        QuietTimes reliance) {

    /** Returns an index after which the log has no entry of that term or an earlier one. */
    public long endOfTerm(long last) {
        Map.Entry<Long, Long> next = inherited.higherEntry(last);
        return next == null ? lastIndex : next.getValue();
    }
}
