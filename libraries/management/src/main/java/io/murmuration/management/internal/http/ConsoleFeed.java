package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * What all open consoles of a node share: the {@link Headline}, and a look each second at whether
 * the store has changed. It looks only while a console is open.
 */
final class ConsoleFeed {

    /** Shorter than elsewhere, so that a lost majority shows soon. */
    private static final long VIEW_MILLIS = 1_000;

    private static final long EACH_MILLIS = 1_000;
    private static final long FRESH_NANOS = Duration.ofMillis(500).toNanos();

    /** The views that a node without a store has nothing for. */
    private static final List<String> OF_STORE =
            List.of("replicas", "locks", "elections", "entities", "jobs", "numbers", "services", "config", "keys");

    private final ManagedNode node;
    private final RaftRoutes raft;
    private final CopyOnWriteArrayList<EventStream> streams = new CopyOnWriteArrayList<>();
    private final Timeline history = new Timeline(System::currentTimeMillis);
    private final Trends trends = new Trends();
    private final StuckSubscribers stalls = new StuckSubscribers();
    private final StuckWork troubles = new StuckWork(stalls);
    private final boolean writes;
    private @Nullable Timer looking;
    private @Nullable ObjectNode headline;
    private long madeNanos;
    private volatile String seen = "";

    ConsoleFeed(ManagedNode node, ConsoleMode mode) {
        this.node = node;
        this.writes = mode == ConsoleMode.WRITE;
        this.raft = new RaftRoutes(node, VIEW_MILLIS);
        // Until the node ends.
        node.listen(history);
        if (mode != ConsoleMode.OFF) {
            node.record(history, trends);
        }
    }

    StuckSubscribers stalls() {
        return stalls;
    }

    ObjectNode trends() {
        return trends.toJson();
    }

    /** Returns the last changes. */
    ObjectNode history() {
        return history.toJson();
    }

    /** Returns the headline, which is at most half a second old. */
    synchronized ObjectNode headline() throws InterruptedException {
        ObjectNode known = headline;
        if (known == null || System.nanoTime() - madeNanos > FRESH_NANOS) {
            ClusterStore store = node.store().orElse(null);
            ObjectNode group = store == null ? null : raft.status(store);
            MembershipView view = node.view();
            Headline cluster = Headline.of(view, group);
            known = (store == null || cluster.isBad() ? cluster : cluster.with(troubles(store))).toJson();
            known.put("node", view.self()).put("cluster", node.clusterName());
            known.put("writes", writes).put("events", history.count());
            Headline.goneForGood(view).forEach(known.putArray("gone")::add);
            if (group != null) {
                known.set("store", figures(group));
            }
            known.set("parts", parts(view, group, cluster));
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

    private ObjectNode figures(ObjectNode group) throws InterruptedException {
        ObjectNode json = group.objectNode().put("leader", group.path("leader").asText());
        ArrayNode voters = json.putArray("voters");
        for (JsonNode replica : group.path("replicas")) {
            if (!replica.path("role").asText().equals("learner")) {
                voters.add(replica.path("node"));
            }
        }
        long backupMillis = group.path("arbiter").path("backup_ms").asLong();
        if (group.has("arbiter")) {
            json.set("arbiter", group.path("arbiter"));
        }
        try {
            CoordinationStats stats =
                    node.consensusStats().toCompletableFuture().get();
            stats.replicas().stream()
                    .map(CoordinationStats.Replica::usage)
                    .filter(usage -> usage.quotaBytes() > 0 && usage.limitBytes() > 0)
                    .forEach(
                            usage -> json.put("used_bytes", usage.takenBytes()).put("limit_bytes", usage.limitBytes()));
            backupMillis = Math.max(backupMillis, stats.backups().newest().toEpochMilli());
            json.put(
                    "backs_up",
                    !node.store()
                            .orElseThrow()
                            .coordination()
                            .settings()
                            .backupInterval()
                            .isZero());
        } catch (ExecutionException late) {
            // The headline says what is wrong.
        }
        return backupMillis == 0
                ? json
                : json.put("backup_age_ms", Math.max(0, System.currentTimeMillis() - backupMillis));
    }

    /** Returns what the tabs show. */
    private ObjectNode parts(MembershipView view, @Nullable ObjectNode group, Headline cluster) {
        ObjectNode parts = troubles.parts();
        parts.putObject("members").put("count", view.live().size()).put("warns", Headline.missesMembers(view));
        if (group == null) {
            OF_STORE.forEach(name -> parts.putObject(name).put("used", false));
        } else {
            JsonNode replicas = group.path("replicas");
            boolean isSilent = replicas.findValues("answers").stream().anyMatch(each -> !each.asBoolean());
            parts.putObject("replicas").put("count", replicas.size()).put("warns", isSilent || cluster.isBad());
        }
        return parts;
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
        try {
            all.addAll(StuckWork.ofGroups(
                    node.consensusStats().toCompletableFuture().get().replicas()));
        } catch (ExecutionException late) {
            all.add(new StuckWork.Trouble("The Raft groups of this node are not checked.", "They have not answered."));
        }
        all.addAll(troubles.of(store));
        return all.stream().distinct().toList();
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
