package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out that the platform has replaced the cluster of a running transient node (T-9). The
 * backup folder alone does not prove it, as another deployment may use the folder by mistake. Only
 * the node's actor uses this.
 */
final class SuccessorWatch {

    private static final Logger LOG = LoggerFactory.getLogger(SuccessorWatch.class);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final CoordinationActor node;
    private final TransientStorage storage;
    private final Membership membership;
    private final Timing timing;
    private final Executor aside;

    /** The cluster of this node; 0 = none. */
    private long cluster;

    private long replaced;
    private long warnedOf;

    /** Whether the seeds have ever listed this node. A virtual address never does. */
    private boolean wasListed;

    SuccessorWatch(CoordinationActor node, TransientStorage storage, ActorSystem<?> system) {
        this.node = node;
        this.storage = storage;
        membership = Membership.get(system);
        timing = Timing.of(system);
        aside = system.dispatchers().lookup(Aside.WORK);
        if (storage.hasBackups()) {
            later();
        }
    }

    /** Watches this cluster from now on. Returns whether it was found replaced. */
    boolean isReplaced(long own) {
        cluster = own;
        return own == replaced;
    }

    void watchNone() {
        cluster = 0;
    }

    private void later() {
        timing.after(PAUSE, () -> node.execute(this::look));
    }

    /** A folder that hangs holds one thread only. */
    private void look() {
        long own = cluster;
        if (own == 0) {
            later();
            return;
        }
        aside.execute(() -> {
            boolean hasSuccessor = storage.hasSuccessor(own);
            node.execute(() -> lookUpSeeds(own, hasSuccessor));
            later();
        });
    }

    private void lookUpSeeds(long own, boolean hasSuccessor) {
        if (own == cluster && (hasSuccessor || !wasListed)) {
            CompletionStage<List<Address>> seeds = membership.lookUpSeeds();
            seeds.thenAcceptAsync(found -> listed(own, hasSuccessor, found), node);
        }
    }

    private void listed(long own, boolean hasSuccessor, List<Address> seeds) {
        MembershipView view = membership.view();
        List<Fleet.Instance> listed = Fleet.of(view).listed(seeds);
        wasListed |= listed.stream().anyMatch(each -> each.name().equals(view.self()));
        if (!hasSuccessor || own != cluster) {
            return;
        }
        boolean unlisted = !seeds.isEmpty()
                && listed.stream().noneMatch(each -> each.advertisement().clusterId() == own);
        boolean listsOther = listed.stream().anyMatch(each -> !each.isFor(own));
        if (unlisted && (listsOther || (wasListed && seesMajority(view)))) {
            replaced = own;
            node.changed();
        } else if (warnedOf != own) {
            warnedOf = own;
            LOG.error(
                    "another cluster was founded after this one, and uses the same backups: cluster={}"
                            + " advice=\"stop one of them, or give them different cluster names\"",
                    Long.toHexString(own));
        }
    }

    /** A minority that is cut off cannot tell whether the seeds list the rest of its cluster. */
    private boolean seesMajority(MembershipView view) {
        ReplicaHost hosts = node.hosts();
        HostedReplica store = hosts == null ? null : hosts.hosted(Coordination.STORE);
        return store != null && store.hasMajority(view, Member::isLive);
    }
}
