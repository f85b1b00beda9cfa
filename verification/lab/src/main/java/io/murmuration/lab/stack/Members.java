package io.murmuration.lab.stack;

import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.lab.stack.StackPlan.Feature;
import java.util.SplittableRandom;

/**
 * Acts as the operator: adds another node, which joins as a learner and may be promoted, and
 * removes it again for good.
 */
final class Members {

    private final StackCluster cluster;
    private final SplittableRandom random;
    private int requests;
    private boolean removed;

    Members(StackCluster cluster) {
        this.cluster = cluster;
        random = cluster.simulation().random("members");
    }

    /** Sends the next change through the given client. */
    void next(ClientWorkload clientWorkload, ClientCore core, long now) {
        if (!cluster.plan().has(Feature.MEMBERS) || cluster.isCalm()) {
            return;
        }
        StackNode additional = cluster.additionalNode();
        int choice = random.nextInt(8);
        if (removed || (choice == 0 && requests > 0)) {
            removed = true;
            clientWorkload.ask(core, id -> new Request.RemoveReplica(id, additional.id()), now);
        } else if (requests > 0 && choice == 1) {
            clientWorkload.ask(core, id -> new Request.Reseat(id, additional.id(), 0, 0), now);
        } else if (requests > 0 && choice < 4) {
            clientWorkload.ask(core, id -> new Request.PromoteReplica(id, additional.id()), now);
        } else {
            requests++;
            clientWorkload.ask(core, id -> new Request.AddReplica(id, additional.address()), now);
        }
    }

    /** Returns whether the additional node was asked to leave, and so may stop. */
    boolean isRemoved() {
        return removed;
    }
}
