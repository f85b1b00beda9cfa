package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.Fleet.Instance;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Certainty;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.membership.member.Address;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out without an arbiter whether the cluster of a transient node is still the current one.
 * While all its instances were down, others may have founded the next (T-8, T-9).
 */
public final class Continuity {

    /** How long a node that every founding has to ask waits for silent seeds. */
    private static final long PATIENCE_NANOS = 15_000_000_000L;

    /** The cluster of which this process is sure; 0 = none. */
    private long sure;

    /** The cluster that has begun to serve while seeds were silent; 0 = none. */
    private long presumed;

    private @Nullable List<Address> seeds;
    private String why = "";
    private @Nullable Long unsureSinceNanos;

    /** This process takes part in the founding of that cluster, or a person has made it. */
    public void begins(long cluster) {
        sure = cluster;
    }

    public Certainty certaintyOf(long cluster) {
        if (cluster == sure) {
            return Certainty.SURE;
        }
        return cluster == presumed ? Certainty.PRESUMING : Certainty.UNSURE;
    }

    /** The seeds list these addresses now; none if this node has no seeds. */
    public void listed(List<Address> addresses) {
        seeds = List.copyOf(addresses);
    }

    /** Returns why the node must not serve, as the last {@link #look} has found; else empty. */
    public String why() {
        return why;
    }

    /**
     * Returns the cluster to which this node has to give way; 0 if there is none.
     *
     * @param isAwaited whether it has returned with a replica to an address that a fixed list of
     *     seeds names. By T-1, nobody with that list has founded a cluster while it was silent
     */
    public long look(long cluster, Fleet fleet, boolean isAwaited, long nowNanos) {
        why = "";
        if (cluster == sure) {
            return 0;
        }
        long since = unsureSinceNanos == null ? nowNanos : unsureSinceNanos;
        unsureSinceNanos = since;
        List<Instance> others = fleet.instances().stream()
                .filter(each -> each.member().isLive() && !each.name().equals(fleet.self()))
                .toList();
        String open = has(others, cluster, Certainty::isSure) ? "" : whyOpen(cluster, fleet, others, true);
        if (open.isEmpty()) {
            sure = cluster;
            seeds = null;
            unsureSinceNanos = null;
            return 0;
        }
        boolean hasWaited = isAwaited && nowNanos - since >= PATIENCE_NANOS;
        if (has(others, cluster, Certainty.PRESUMING::equals)
                || (hasWaited && whyOpen(cluster, fleet, others, false).isEmpty())) {
            presumed = cluster;
        }
        List<Instance> rivals =
                others.stream().filter(each -> isRival(each, cluster, fleet)).toList();
        if (presumed == cluster && seeds != null) {
            // Only the seeds were in doubt. A trial elsewhere, or a node that waits, stops nothing.
            rivals = fleet.listed(seeds).stream()
                    .filter(rivals::contains)
                    .filter(each -> each.advertisement().isTransient()
                            && each.advertisement().certainty() != Certainty.UNSURE)
                    .toList();
            if (rivals.isEmpty()) {
                return 0;
            }
            open = whyOpen(cluster, fleet, rivals, true);
        }
        why = "this node continues from its files or joins one that does, and serves when it knows that no newer"
                + " cluster exists: " + open;
        return rivals.stream()
                .filter(each -> each.advertisement().isTransient()
                        && each.advertisement().replicaId() != 0
                        && each.advertisement().certainty().isSure()
                        && (presumed != cluster || seeds != null))
                .mapToLong(each -> each.advertisement().clusterId())
                .findFirst()
                .orElse(0);
    }

    private static boolean has(List<Instance> members, long cluster, Predicate<Certainty> certainty) {
        return members.stream()
                .map(Instance::advertisement)
                .anyMatch(said -> said.state() == State.INITIALISED
                        && said.clusterId() == cluster
                        && certainty.test(said.certainty()));
    }

    /** A node that has entered this cluster founds no other, but an empty one may be doing so. */
    private String whyOpen(long cluster, Fleet fleet, List<Instance> others, boolean needsAll) {
        for (Instance each : others) {
            if (isRival(each, cluster, fleet)) {
                return each.name() + " belongs to cluster "
                        + Long.toHexString(each.advertisement().clusterId())
                        + ". Stop the instances of the older cluster, and delete their files";
            }
        }
        List<Address> listed = seeds;
        if (listed == null) {
            return "it looks up its seeds";
        }
        for (Instance each : listed.isEmpty() ? others : fleet.listed(listed)) {
            if (others.contains(each)
                    && each.advertisement().state() != State.INITIALISED
                    && each.stage() == Stage.STAYING) {
                return each.name() + " has not joined this cluster yet";
            }
        }
        return fleet.silent(listed).stream()
                .findFirst()
                .filter(silent -> needsAll)
                .map(silent -> "the seeds list " + silent + ", where no instance has answered. Start one there, or"
                        + " take the address out of the seeds")
                .orElse("");
    }

    /** A recovery has rules of its own. */
    private static boolean isRival(Instance member, long cluster, Fleet fleet) {
        long other = member.advertisement().clusterId();
        return !member.isFor(cluster) && !fleet.hasEnded(other) && !ClusterIdLineage.areRelated(other, cluster);
    }
}
