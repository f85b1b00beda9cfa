package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Progress;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.ReplicaSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates the status of the group as seen by this replica. */
final class StatusReport {

    private static final int RECENT_TERMS = 32;

    private StatusReport() {}

    static GroupStatus of(ReplicaContext context, Snapshotter snapshots, boolean quorum) {
        Raft raft = context.raft();
        ReplicaSet all = raft.configuration().replicas();
        List<ReplicaStatus> replicas = new ArrayList<>(all.size());
        for (int i = 0; i < all.size(); i++) {
            replicas.add(replica(context, snapshots, all.at(i)));
        }
        // A new replica knows no configuration before its first snapshot.
        boolean learner = all.isEmpty() || raft.configuration().isLearner(raft.id());
        return new GroupStatus(
                context.settings.group(),
                context.settings.clusterId(),
                raft.id(),
                learner ? "learner" : raft.role().name().toLowerCase(Locale.ROOT),
                raft.leader(),
                raft.term(),
                raft.commitIndex(),
                context.state.index(),
                raft.firstIndex(),
                raft.lastIndex(),
                context.state.machine().hash(),
                quorum,
                replicas,
                context.state.level());
    }

    /**
     * @param runs false if the replica has stopped, or leads with a disk that takes no writes
     * @param reliance null unless it leads
     */
    static ReplicaFacts facts(ReplicaContext context, boolean runs, @Nullable QuietTimes reliance, boolean isOneOfTwo) {
        Raft raft = context.raft();
        ReplicaSet voters =
                raft.configuration().voters().union(raft.configuration().outgoing());
        return new ReplicaFacts(
                context.settings.group(),
                raft.id(),
                raft.term(),
                raft.termAt(raft.lastIndex()),
                raft.lastIndex(),
                context.state.index(),
                context.state.machine().version(),
                runs ? inherited(raft) : Collections.emptyNavigableMap(),
                reliance != null,
                runs && raft.hearsLeader(),
                isOneOfTwo,
                runs && raft.isSealed(),
                Arrays.stream(voters.toArray())
                        .mapToObj(id -> address(context, id))
                        .toList(),
                context.state.level(),
                reliance == null ? QuietTimes.NONE : reliance);
    }

    /** Searches for the entry before the first one of the present term that the log still has. */
    private static NavigableMap<Long, Long> inherited(Raft raft) {
        NavigableMap<Long, Long> all = new TreeMap<>();
        long end = raft.lastIndex();
        do {
            long term = raft.termAt(end);
            end = indexBefore(raft, term, end);
            all.put(term, end);
        } while (end >= raft.firstIndex() && all.size() < RECENT_TERMS);
        return all;
    }

    private static long indexBefore(Raft raft, long term, long last) {
        long low = raft.firstIndex() - 1;
        long high = last;
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (raft.termAt(middle) == term) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }

    private static ReplicaAddress address(ReplicaContext context, long id) {
        ReplicaAddress known = context.state.address(id);
        return known == null ? new ReplicaAddress(id, "", "", FeatureLevel.FIRST) : known;
    }

    private static ReplicaStatus replica(ReplicaContext context, Snapshotter snapshots, long id) {
        Raft raft = context.raft();
        Configuration configuration = raft.configuration();
        ReplicaAddress address = address(context, id);
        String role = id == raft.leader() ? "leader" : configuration.isVoter(id) ? "voter" : "learner";
        Progress progress = raft.tracker().get(id);
        if (!context.leads() || progress == null) {
            boolean active = id == raft.id() || id == raft.leader();
            return new ReplicaStatus(address, role, -1, active, half(configuration, id));
        }
        boolean self = id == raft.id();
        String state = progress.keepsUpWithBatches()
                ? "batched"
                : progress.state().name().toLowerCase(Locale.ROOT);
        boolean failing = state.equals("snapshot") && snapshots.keepsFailing(id);
        return new ReplicaStatus(
                address, role, progress.match(), self || progress.isHeard(), self ? "" : failing ? "failing" : state);
    }

    private static String half(Configuration configuration, long id) {
        boolean stays = configuration.voters().contains(id);
        if (!configuration.isJoint() || stays == configuration.outgoing().contains(id)) {
            return "";
        }
        return stays ? "incoming" : "outgoing";
    }
}
