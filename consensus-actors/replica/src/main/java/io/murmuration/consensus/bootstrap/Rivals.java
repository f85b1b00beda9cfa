package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.Fleet.Instance;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a cluster that renews another record of this store, or another one in the same place
 * . Nothing shows which of the two has the real arbiter, so each disputes the other.
 *
 * <p>A node obeys only a dispute. A mark alone proves nothing, as a node that hangs keeps its last.
 */
final class Rivals {

    private final RecordCalls calls;

    /** The cluster that this node's record does not explain, and since when; 0 for none. */
    private long suspected;

    private long suspectedNanos;

    /** The cluster that disputes this node's, and that the seeds have listed; 0 for none. */
    private long obeyed;

    private List<Instance> disputing = List.of();

    Rivals(RecordCalls calls) {
        this.calls = calls;
    }

    /** Returns why the cluster of this node must not serve; else empty. */
    String look(Situation seen, @Nullable GenerationNote note, @Nullable List<Address> seeds, long now) {
        List<Instance> others = note == null ? List.of() : othersOf(seen, note);
        disputing =
                others.stream().filter(each -> each.advertisement().disputes()).toList();
        ClusterRecord record = calls.record();
        List<Long> unexplained = others.stream()
                .filter(each -> disputing.contains(each) || (record != null && !record.isOver(clusterOf(each))))
                .map(Rivals::clusterOf)
                .toList();
        if (!unexplained.contains(suspected)) {
            suspected = unexplained.isEmpty() ? 0 : unexplained.getFirst();
            suspectedNanos = now;
        }
        // A trial with a wrong seed stops nothing. The seeds may leave out a cluster that pauses.
        List<Instance> listed = seen.fleet().listed(seeds == null ? List.of() : seeds);
        Instance rival = disputing.stream()
                .filter(each -> clusterOf(each) == obeyed
                        || listed.stream().anyMatch(member -> clusterOf(member) == clusterOf(each)))
                .findFirst()
                .orElse(null);
        obeyed = rival == null ? 0 : clusterOf(rival);
        return rival == null
                ? ""
                : "the store pauses, as " + rival.name() + " runs cluster " + Long.toHexString(obeyed)
                        + " on another record than this node, so one of the two uses a copy of the arbiter or an empty"
                        + " mount point: mount the volume where it is away, or stop the instances of that cluster";
    }

    private static List<Instance> othersOf(Situation seen, GenerationNote note) {
        long own = ArbiterMark.of(note.place(), note.store());
        // A single survivor only suspects the others, however long they are gone.
        return seen.fleet().instances().stream()
                .filter(each -> !each.isFor(seen.cluster())
                        && each.member().state() == MemberState.ALIVE
                        && !each.name().equals(seen.fleet().self())
                        && ArbiterMark.haveSameStoreOrPlace(each.advertisement().arbiterMark(), own))
                .toList();
    }

    private static long clusterOf(Instance member) {
        return member.advertisement().clusterId();
    }

    /** Returns whether this node has renewed its record after another cluster had found its own. */
    boolean disputes() {
        return suspected != 0 && calls.hasWrittenSince(suspectedNanos);
    }

    /** Returns whether a member disputes this cluster, and the seeds have yet to list its own. */
    boolean needsSeeds() {
        return obeyed == 0 && !disputing.isEmpty();
    }
}
