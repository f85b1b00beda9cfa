package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.queue.ItemState;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueuedItem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The true content of a queue, and what clients know of it. */
final class QueueOracle implements RecipeOracle {

    private final StackCluster cluster;
    private final Map<Bytes, QueueCommand> asked = new HashMap<>();
    private final Set<Bytes> applied = new TreeSet<>();

    /** All items in the queue, by number. */
    private final Map<Long, ItemState> items = new TreeMap<>();

    private final Set<Long> acknowledged = new TreeSet<>();
    private final DeliveryCounts deliveries = new DeliveryCounts();

    QueueOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    /** Called before a client sends this command, possibly several times. */
    void asks(QueueCommand command, byte[] encoded) {
        asked.put(Bytes.copyOf(encoded), command);
    }

    @Override
    public void applied(byte[] encoded, byte[] answer, @Nullable Changed made) {
        QueueCommand command = asked.get(Bytes.wrap(encoded));
        if (command instanceof QueueCommand.Put && made != null) {
            Invariant.EXACTLY_ONCE.require(
                    applied.add(Bytes.copyOf(encoded)), () -> "items were put twice: " + command);
        }
        changed(made, settlementsOf(command));
    }

    private static List<Settlement> settlementsOf(@Nullable QueueCommand command) {
        if (command instanceof QueueCommand.Settle settle) {
            return settle.settlements();
        }
        return command instanceof QueueCommand.Resize resize ? resize.settlements() : List.of();
    }

    @Override
    public void changed(@Nullable Changed made) {
        changed(made, List.of());
    }

    private void changed(@Nullable Changed made, List<Settlement> settlements) {
        if (made == null) {
            return;
        }
        Set<Long> done = new TreeSet<>();
        Set<Claim> settled = new TreeSet<>();
        for (Settlement each : settlements) {
            settled.add(each.claim());
            if (each.action() == QueueCommand.Action.ACKNOWLEDGE) {
                done.add(each.claim().item());
            }
        }
        deliveries.changed(made, settled);
        Set<Long> gone = new TreeSet<>();
        Map<Long, ItemState> here = new TreeMap<>();
        for (Change change : made.changes()) {
            Bytes key = change.entry().key();
            if (QueueKey.isOurs(key) && QueueKey.stateOf(key) != null) {
                if (change.isDelete()) {
                    gone.add(QueueKey.itemOf(key));
                } else {
                    here.put(QueuedItem.of(change.entry()).number(), QueueKey.stateOf(key));
                }
            }
        }
        gone.removeAll(here.keySet());
        for (long item : gone) {
            Invariant.QUEUES.require(
                    done.contains(item), () -> "item " + item + " was lost at revision " + made.revision());
            items.remove(item);
        }
        here.forEach((item, state) -> {
            if (state == ItemState.DEAD) {
                cluster.tally().add(Count.ITEMS_DEAD);
            }
            items.put(item, state);
        });
    }

    DeliveryCounts deliveries() {
        return deliveries;
    }

    /** Called when a client was told that it has acknowledged an item. */
    void acknowledged(long item) {
        Invariant.QUEUES.require(!items.containsKey(item), () -> "item " + item + " is acknowledged, and still there");
        Invariant.QUEUES.require(acknowledged.add(item), () -> "item " + item + " was acknowledged twice");
        cluster.tally().add(Count.ITEMS_ACKNOWLEDGED);
    }

    /** Describes the items that a consumer should have, or returns null if there are none. */
    @Override
    public @Nullable String remaining() {
        List<Long> left = items.entrySet().stream()
                .filter(each -> each.getValue() != ItemState.DEAD)
                .map(Map.Entry::getKey)
                .toList();
        return left.isEmpty() ? null : "items wait in the queue: " + left;
    }
}
