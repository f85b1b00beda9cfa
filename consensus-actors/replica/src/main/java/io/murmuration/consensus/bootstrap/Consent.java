package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.ClusterRecord.State;
import io.murmuration.consensus.bootstrap.GenerationNote.Kind;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The consent of a person who has restored or recovered a node. It covers the loss of one cluster
 * that has stopped, and of nothing that begins or runs afterwards.
 */
final class Consent {

    /** In the note of a node that has not read a record yet. */
    private static final long UNBOUND = 0;

    /** In the note of a node whose consent has ended. No record has this generation. */
    private static final long ENDED = -1;

    /** A swap of a stopped cluster may land late, but only a running one can add another. */
    private static final int CHANGES_OF_A_RUNNING_CLUSTER = 2;

    private final int place;
    private @Nullable String version;
    private int changes;

    /** @param place a hash of where the arbiter is */
    Consent(int place) {
        this.place = place;
    }

    /** Returns the note that the node has to keep, now that it has found this record. */
    GenerationNote after(GenerationNote own, long cluster, ClusterRecord record, @Nullable String found) {
        changes += version == null || Objects.equals(version, found) ? 0 : 1;
        version = found;
        boolean isLater = (own.generation() != UNBOUND && own.generation() != record.generation)
                || (own.madeMicros() != 0 && record.beganMicros > own.madeMicros());
        boolean runs = changes >= CHANGES_OF_A_RUNNING_CLUSTER && record.state != State.CLOSED;
        long generation = isLater || runs ? ENDED : record.generation;
        return new GenerationNote(
                Kind.RESTORED,
                place,
                record.store,
                generation,
                cluster,
                "",
                List.of(),
                own.madeMicros(),
                own.sourceMillis());
    }

    static boolean hasEnded(GenerationNote note) {
        return note.generation() == ENDED;
    }

    /** Returns whether the cluster of a node that was recovered as it ran has gone on by itself. */
    static boolean wasNeedless(long cluster, ClusterRecord record) {
        return ClusterIdLineage.continues(cluster, record.cluster)
                || record.formerClusters().stream().anyMatch(former -> ClusterIdLineage.continues(cluster, former));
    }
}
