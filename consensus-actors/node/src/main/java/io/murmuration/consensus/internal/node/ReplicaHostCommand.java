package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.transport.ClientPlaces;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Messages that the node's actor passes to its {@link ReplicaHost}. */
public sealed interface ReplicaHostCommand extends CoordinationActor.Command
        permits ReplicaHostCommand.ReplicaPublished,
                ReplicaHostCommand.AdmissionAnswered,
                ReplicaHostCommand.AutopilotPublished,
                ReplicaHostCommand.ReplicaStopped,
                ReplicaHostCommand.Continue,
                ReplicaHostCommand.ActorStopped,
                ReplicaHostCommand.Retired,
                ReplicaHostCommand.HandOverTimedOut,
                ReplicaHostCommand.DecommissionFailed,
                ReplicaHostCommand.DecommissionEnded,
                ReplicaHostCommand.Freeze,
                ReplicaHostCommand.Observe,
                ReplicaHostCommand.SavedBackup,
                ReplicaHostCommand.BackupIsCurrent,
                Decommission.Request {

    /** A replica has published an event. */
    record ReplicaPublished(String group, GroupEvent event) implements ReplicaHostCommand {}

    /**
     * A group has answered this node's request to join; {@code failure} is null if it was accepted.
     */
    record AdmissionAnswered(String group, @Nullable Throwable failure) implements ReplicaHostCommand {}

    /** The autopilot has published an event. */
    record AutopilotPublished(CoordinationEvent.Autopilot event) implements ReplicaHostCommand {}

    /** A replica has stopped taking part. */
    record ReplicaStopped(String group, String why) implements ReplicaHostCommand {}

    /** Work that another thread has begun goes on in the actor. */
    record Continue(Runnable work) implements ReplicaHostCommand {}

    /** The actor of a replica has stopped. */
    record ActorStopped(String group) implements ReplicaHostCommand {}

    /** A replica accepts no more requests. */
    record Retired(String group, GroupStatus status) implements ReplicaHostCommand {}

    /** The time to transfer leadership is over. */
    record HandOverTimedOut() implements ReplicaHostCommand {}

    /**
     * Requests the state of all replicas of the node, for a backup.
     *
     * @param last whether the node acknowledges nothing after it
     */
    record Freeze(CompletableFuture<Backup> backup, boolean current, boolean last) implements ReplicaHostCommand {

        /** Returns whether the node is the last voter. */
        boolean isFinal() {
            return current && last;
        }
    }

    /** Requests what the replicas of the node have counted, and the connections that were lost. */
    record Observe(CompletableFuture<Figures> figures) implements ReplicaHostCommand {}

    /**
     * The figures of a node's replicas.
     *
     * @param connectionsLost by their transport
     */
    record Figures(
            List<CoordinationStats.Replica> replicas,
            long connectionsLost,
            CoordinationStats.Backups backups,
            ClientPlaces clients) {}

    /** A scheduled backup was written, or has failed. */
    record SavedBackup(CoordinationEvent.BackedUp event) implements ReplicaHostCommand {}

    /** A backup was due, and the newest one still has everything. */
    record BackupIsCurrent() implements ReplicaHostCommand {}

    /** The node's replicas could not be removed from their groups: they stay members. */
    record DecommissionFailed() implements ReplicaHostCommand {}

    /**
     * The removal that a client has requested has ended.
     *
     * @param group whose replica got the request
     * @param failure null if the replicas are removed
     */
    record DecommissionEnded(
            String group,
            GroupEvent.DecommissionRequested request,
            @Nullable Throwable failure) implements ReplicaHostCommand {}
}
