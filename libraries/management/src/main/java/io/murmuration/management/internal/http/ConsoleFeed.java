package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * What all open consoles of a node share: the {@link Headline}, and a look each second at whether
 * the store has changed. Costs nothing while no console is open.
 */
final class ConsoleFeed {

    /** Shorter than elsewhere, so that a lost majority shows soon. */
    private static final long VIEW_MILLIS = 1_000;

    private static final long EACH_MILLIS = 1_000;
    private static final long FRESH_NANOS = Duration.ofMillis(500).toNanos();

    private final ManagedNode node;
    private final RaftRoutes raft;
    private final CopyOnWriteArrayList<EventStream> streams = new CopyOnWriteArrayList<>();
    private final MemberHistory history = new MemberHistory(System::currentTimeMillis);
    private final StuckSubscribers stalls = new StuckSubscribers();
    private final StuckWork troubles = new StuckWork(stalls);
    private final boolean writes;
    private @Nullable Timer looking;
    private @Nullable ObjectNode headline;
    private long madeNanos;
    private volatile String seen = "";

    /** @param writes whether the console has buttons that change something */
    ConsoleFeed(ManagedNode node, boolean writes) {
        this.node = node;
        this.writes = writes;
        this.raft = new RaftRoutes(node, VIEW_MILLIS);
        // Until the node ends.
        node.listen(history);
    }

    StuckSubscribers stalls() {
        return stalls;
    }

    /** Returns the last changes of members. */
    ObjectNode history() {
        return history.toJson();
    }

    /** Returns the headline, which is at most half a second old. */
    synchronized ObjectNode headline() throws InterruptedException {
        ObjectNode known = headline;
        if (known == null || System.nanoTime() - madeNanos > FRESH_NANOS) {
            ClusterStore store = node.store().orElse(null);
            ObjectNode group = store == null ? null : raft.status(store);
            Headline cluster = Headline.of(node.view(), group);
            known = (store == null || cluster.isBad() ? cluster : cluster.with(troubles(store))).toJson();
            known.put("node", node.view().self()).put("writes", writes).put("events", history.count());
            ArrayNode views = known.putArray("views");
            if (group != null) {
                for (JsonNode replica : group.path("replicas")) {
                    if (replica.has("members")) {
                        views.add(((ObjectNode) replica).deepCopy().retain("node", "members", "members_known"));
                    }
                }
            }
            headline = known;
            madeNanos = System.nanoTime();
        }
        return known;
    }

    private List<StuckWork.Trouble> troubles(ClusterStore store) throws InterruptedException {
        List<StuckWork.Trouble> all = new ArrayList<>();
        node.notAnswering()
                .ifPresent(why -> all.add(
                        new StuckWork.Trouble("This node sends clients to other nodes.", "The reason: " + why)));
        node.zookeeper()
                .filter(port -> !port.serves())
                .ifPresent(port -> all.add(new StuckWork.Trouble(
                        "ZooKeeper's port of this node takes no clients.", "The reason: " + port.notServing())));
        node.consul()
                .filter(port -> !port.serves())
                .ifPresent(port -> all.add(new StuckWork.Trouble(
                        "Consul's port of this node does not serve.", "The reason: " + port.notServing())));
        all.addAll(troubles.of(store));
        return all;
    }

    /**
     * Tells a stream of each change: of members with its evidence, of the store that there is one.
     */
    AutoCloseable tell(EventStream events) {
        AutoCloseable members = node.listen(events);
        begin(events);
        return () -> {
            end(events);
            members.close();
        };
    }

    private synchronized void begin(EventStream events) {
        streams.add(events);
        if (looking == null) {
            Timer timer = new Timer("console", true);
            timer.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            look();
                        }
                    },
                    EACH_MILLIS,
                    EACH_MILLIS);
            looking = timer;
        }
    }

    private synchronized void end(EventStream events) {
        streams.remove(events);
        Timer timer = looking;
        if (streams.isEmpty() && timer != null) {
            timer.cancel();
            looking = null;
        }
    }

    private void look() {
        node.storeVersion().thenAccept(version -> {
            if (!version.equals(seen)) {
                seen = version;
                ObjectNode json = JsonNodeFactory.instance.objectNode();
                streams.forEach(stream -> stream.tell("changed", json));
            }
        });
    }
}
