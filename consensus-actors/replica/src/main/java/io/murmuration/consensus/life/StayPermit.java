package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import java.util.List;
import java.util.function.Supplier;

/**
 * The permit of the replicas of one {@link Stay}. It ends for good when the node hears that its
 * cluster was recovered as another, or is a {@link SecondCluster}: that the other one falls silent
 * later would prove nothing.
 */
final class StayPermit implements Permit {

    private final Permit ofRecord;
    private final Supplier<String> whyUnsure;
    private String whyEnded = "";

    /** @param whyUnsure returns why a newer cluster may exist without a record; else empty */
    StayPermit(Permit ofRecord, Supplier<String> whyUnsure) {
        this.whyUnsure = whyUnsure;
        this.ofRecord = ofRecord;
    }

    /** Returns whether it has ended just now. */
    boolean endsBeside(long cluster, List<DiscoveredNode> members) {
        if (!whyEnded.isEmpty()) {
            return false;
        }
        for (DiscoveredNode member : members) {
            NodeAdvertisement other = member.nodeAdvertisement();
            if (other.state() == NodeAdvertisement.State.INITIALISED
                    && ClusterIdLineage.continues(other.clusterId(), cluster)) {
                whyEnded = "cluster " + Long.toHexString(cluster) + " serves no more, because it was recovered as "
                        + Long.toHexString(other.clusterId());
                return true;
            }
        }
        whyEnded = SecondCluster.whyWrong(cluster, members);
        return !whyEnded.isEmpty();
    }

    /** Returns empty while it has not ended. */
    String whyEnded() {
        return whyEnded;
    }

    @Override
    public boolean hasArbiter() {
        return ofRecord.hasArbiter();
    }

    @Override
    public String whyNotServe(long nowNanos) {
        String own = whyEnded.isEmpty() ? whyUnsure.get() : whyEnded;
        return own.isEmpty() ? ofRecord.whyNotServe(nowNanos) : own;
    }

    @Override
    public String whyNoCommands(boolean isStore) {
        return ofRecord.whyNoCommands(isStore);
    }

    @Override
    public boolean mayGrant(QuietTimes reliance, long nowNanos) {
        return ofRecord.mayGrant(reliance, nowNanos);
    }
}
