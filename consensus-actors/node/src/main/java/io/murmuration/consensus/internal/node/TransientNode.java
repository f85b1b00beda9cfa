package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.membership.Membership;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Founds and ends the cluster of a transient node. {@link TransientStorage} does the work on
 * another thread, and the results return to the node's actor, which alone uses this.
 */
final class TransientNode {

    private static final Logger LOG = LoggerFactory.getLogger(TransientNode.class);

    private final CoordinationActor node;
    private final TransientStorage storage;
    private final Executor aside;
    private final @Nullable ArbiterClient arbiter;
    private String logged = "";

    /** @throws IllegalArgumentException if the settings name an arbiter that cannot be used */
    TransientNode(CoordinationActor node, CoordinationSettings settings, NodeDirectory directory, ActorSystem<?> system) {
        this.node = node;
        aside = system.dispatchers().lookup(Aside.WORK);
        if (settings.arbiterUrl().isEmpty()) {
            storage = new TransientStorage(settings, directory, null);
            arbiter = null;
        } else {
            Arbiter place = Arbiters.open(settings.arbiterUrl(), system);
            String cluster = Membership.get(system).settings().swim().cluster();
            TransientBackups backups =
                    new TransientBackups(place, cluster, settings.backups().keep());
            storage = new TransientStorage(settings, directory, backups);
            arbiter = new ArbiterClient(
                    node, settings, new ArbiterClient.Places(place, backups, storage, directory), system);
        }
    }

    /** Returns null if the node has no arbiter. */
    @Nullable
    ArbiterClient arbiter() {
        return arbiter;
    }

    /** Reads what a cluster without a record would begin with, and passes that to the bootstrap. */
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

    /** Starts over as an empty node, and returns true, if another member says that the cluster is over. */
    boolean leavesEnded(Fleet fleet, long cluster, Runnable startOver) {
        if (!fleet.hasEnded(cluster)) {
            return false;
        }
        LOG.warn("the cluster has ended, so this node starts over: cluster={}", Long.toHexString(cluster));
        node.stopReplicas(() -> {
            storage.setAside("Cluster " + Long.toHexString(cluster) + " has ended");
            startOver.run();
        });
        return true;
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
        boolean isLast = outcome == Handover.Outcome.LAST;
        if (outcome == Handover.Outcome.OUT || (!isLast && arbiter == null)) {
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
        Runnable ended = () -> {
            node.leaves(Stage.ENDED);
            then.run();
        };
        Runnable next = then;
        try {
            ArbiterClient own = arbiter;
            Written written = own == null ? null : storage.save(last, isLast, progress);
            if (own == null) {
                storage.discard();
                LOG.warn("the store ends with this instance, its last voter:"
                        + " set murmuration.consensus.arbiter.url or backup.dir to keep it");
                next = ended;
            } else if (written != null && isLast) {
                next = () -> own.close(written, last.revision(), isDone -> (isDone ? ended : then).run());
            }
        } finally {
            node.execute(next);
        }
    }
}
