package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.queue.ItemState;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueuedItem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The rule that the delivery of an item does not count while it waits for a thread. */
final class DeliveryCounts {

    /** Claims of items that wait in the process of their consumer. */
    private final Set<Claim> waiting = new TreeSet<>();

    /** Deliveries of each item that count, without that of a claim that lasts. */
    private final Map<Long, Integer> counted = new HashMap<>();

    /**
     * Consumers that may still work on items they have lost. What they tell the cluster about their
     * threads can be older than the loss.
     */
    private final Set<Long> late = new TreeSet<>();

    void waits(Claim claim) {
        waiting.add(claim);
    }

    void begins(Claim claim) {
        waiting.remove(claim);
    }

    /** @param settled claims that the command has settled */
    void changed(Changed made, Set<Claim> settled) {
        List<Bytes> ended = new ArrayList<>();
        Set<Long> closed = new TreeSet<>();
        Map<Long, Integer> before = new HashMap<>();
        for (Change change : made.changes()) {
            Bytes key = change.entry().key();
            if (!QueueKey.isOurs(key)) {
                continue;
            }
            ItemState state = QueueKey.stateOf(key);
            if (state != null && !change.isDelete()) {
                QueuedItem item = QueuedItem.of(change.entry());
                int now = item.deliveries() - (state == ItemState.CLAIMED ? 1 : 0);
                before.put(item.number(), counted.getOrDefault(item.number(), 0));
                counted.put(item.number(), now);
            } else if (state == ItemState.CLAIMED) {
                ended.add(key);
            } else if (state == null && change.isDelete()) {
                closed.add(QueueKey.itemOf(key));
            }
        }
        for (Bytes key : ended) {
            Claim claim = QueueKey.claimOf(key);
            Integer former = before.get(claim.item());
            boolean waited = waiting.remove(claim);
            Invariant.QUEUES.require(
                    !waited
                            || former == null
                            || former.equals(counted.get(claim.item()))
                            || late.contains(QueueKey.consumerOf(key)),
                    () -> "a delivery of item " + claim.item() + " counts at revision " + made.revision()
                            + ", but it was not begun");
        }
        for (Bytes key : ended) {
            if (!settled.contains(QueueKey.claimOf(key)) && !closed.contains(QueueKey.consumerOf(key))) {
                late.add(QueueKey.consumerOf(key));
            }
        }
    }
}
