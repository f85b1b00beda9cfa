package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.transport.Aside;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Founds and ends the cluster of a transient node. {@link TransientStorage} does the work on
 * another thread, and the results return to the node's actor, which alone uses this.
 */
final class TransientNode {

    private static final Logger LOG = LoggerFactory.getLogger(TransientNode.class);
    private static final Duration FOLDER_PATIENCE = Duration.ofSeconds(20);

    private final CoordinationActor node;
    private final TransientStorage storage;
    private final Executor aside;
    private final SuccessorWatch successors;
    private String logged = "";

    TransientNode(CoordinationActor node, TransientStorage storage, ActorSystem<?> system) {
        this.node = node;
        this.storage = storage;
        aside = system.dispatchers().lookup(Aside.WORK);
        successors = new SuccessorWatch(node, storage, system);
        storage.leaveFormerCluster(FOLDER_PATIENCE);
        aside.execute(storage::checkFolder);
    }

    /** Reads what a cluster would begin with, and passes that to the bootstrap. */
    void prepare(long request, long wallMicros) {
        aside.execute(() -> {
            try {
                Acceptance.Origin origin = storage.origin(wallMicros);
                node.toBootstrap((bootstrap, now) -> bootstrap.prepared(request, origin, now));
            } catch (IOException | RuntimeException e) {
                String why = String.valueOf(e.getMessage());
                node.toBootstrap((bootstrap, now) -> {
                    if (!why.equals(logged)) {
                        logged = why;
                        LOG.error("no cluster is founded: reason={}", why);
                    }
                    bootstrap.notPrepared(request, why, now);
                });
            }
        });
    }

    void accept(Acceptance acceptance) {
        storage.accept(acceptance);
    }

    /** Creates the logs of this founder, and then starts its replica. */
    void found(Acceptance acceptance, String name, ReplicaHost hosts) {
        aside.execute(() -> {
            try {
                storage.found(acceptance, name);
                node.toBootstrap((bootstrap, now) -> {
                    hosts.founded();
                    node.enter(acceptance.clusterId(), acceptance.replicaOf(name));
                });
            } catch (IOException | RuntimeException e) {
                node.toBootstrap((bootstrap, now) -> node.fail("this node cannot found its cluster: ", e));
            }
        });
    }

    /**
     * Starts over as an empty node if another member says that the cluster is over. If this node
     * finds that out itself, it says so and stops. Returns whether it does one of these.
     */
    boolean leavesEnded(Fleet fleet, long cluster, Runnable startOver) {
        boolean ended = fleet.hasEnded(cluster);
        if (!ended && !successors.isReplaced(cluster)) {
            return false;
        }
        successors.watchNone();
        if (!ended) {
            stopReplaced(cluster, startOver);
            return true;
        }
        LOG.warn("the cluster has ended, so this node starts over: cluster={}", Long.toHexString(cluster));
        node.stopReplicas(() -> {
            storage.setAside("Cluster " + Long.toHexString(cluster) + " has ended");
            startOver.run();
        });
        return true;
    }

    /** The node stays a member, so that the others hear of the end. Its files stay, too. */
    private void stopReplaced(long cluster, Runnable forget) {
        node.leaves(Stage.ENDED);
        node.stopReplicas(() -> {
            forget.run();
            node.fail(
                    "",
                    new IllegalStateException("cluster " + Long.toHexString(cluster) + " was replaced: the backup"
                            + " folder names a newer one, and the seeds list none of its instances. Its writes since"
                            + " the backup from which that one began are lost. Stop this instance"));
        });
    }

    /** Deletes the files of a node that no group needs any more. */
    void discard() {
        storage.discard();
    }

    /**
     * Saves what would be lost with this node. The last voter stops acknowledging, writes a final
     * backup, and never serves again. A replica that was not relieved writes an ordinary one.
     *
     * @param progress receives the numbers of bytes that the backup writes and reads back
     */
    void end(ReplicaHost hosts, Handover.Outcome outcome, LongConsumer progress, Runnable then) {
        successors.watchNone();
        boolean isLast = outcome == Handover.Outcome.LAST;
        if (outcome == Handover.Outcome.OUT || (!isLast && !storage.hasBackups())) {
            then.run();
            return;
        }
        CompletableFuture<Backup> sealed = new CompletableFuture<>();
        hosts.on(new ReplicaHostCommand.Freeze(sealed, isLast, isLast));
        CompletionStage<Backup> result = sealed;
        result.whenCompleteAsync(
                (last, refused) -> {
                    if (last == null) {
                        LOG.warn("no last backup is written: reason={}", refused.getMessage());
                        then.run();
                    } else {
                        node.stopReplicas(() -> aside.execute(() -> save(last, isLast, progress, then)));
                    }
                },
                node);
    }

    private void save(Backup last, boolean isLast, LongConsumer progress, Runnable then) {
        try {
            if (!isLast) {
                storage.rescue(last, progress);
            } else if (storage.end(last, progress)) {
                node.execute(() -> node.leaves(Stage.ENDED));
            }
        } finally {
            node.execute(then);
        }
    }
}
