package io.murmuration.consensus.internal.recovery;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import io.murmuration.consensus.internal.backup.Spool;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the most advanced log of each group of an application from the other nodes, for the next
 * cluster. It asks all of them for their {@link LogOffer}, and copies one log of each group. The
 * node with most of the store gives that, if this one has less. Only the node's actor uses it.
 */
public final class LogFetch {

    /**
     * The result of a fetch.
     *
     * @param groups with the store if a node has not put that into a backup
     * @param lacking why a better log has not arrived; empty if none is known
     * @param isReachable whether that log is on a node that has answered, so that this claim must
     *     not drop it. The next one waits for that node, unless it has had its time
     * @param storeIndex up to which another node has given the newest cluster's store; 0 for none
     */
    public record Result(FormerGroups groups, String lacking, boolean isReachable, long storeIndex) {}

    /**
     * The members as they are now, since one may restart during a fetch.
     *
     * @param isHeard whether gossip shows that a node runs, and may have such logs
     * @param restarting those that had a replica, and cannot be asked yet
     */
    record Members(
            Supplier<List<DiscoveredNode>> others,
            Predicate<DiscoveredNode> isHeard,
            Supplier<List<String>> restarting) {}

    private static final Logger LOG = LoggerFactory.getLogger(LogFetch.class);

    /** A node that has lost its fellow members may still take them for live. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(2);

    private static final Duration ANSWER = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** A node whose disk hangs must not stop the recovery. */
    private static final long READ_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long SILENT_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Duration NOTICED = Duration.ofSeconds(5);

    /** A node is asked that often for a log that its disk has failed to read. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    private record Source(DiscoveredNode node, long cluster) {}

    /** A log of the store. Its age is 0 for the newest cluster, whose logs come first. */
    private record StoreLog(int age, Parking.Log end) {

        boolean isAheadOf(StoreLog other) {
            if (end.index() == 0 || other.end.index() == 0) {
                return end.index() > 0;
            }
            return age == other.age ? end.isAheadOf(other.end) : age < other.age;
        }
    }

    /** A log in an offer. Its copy has the parts that have arrived. */
    private record Row(DiscoveredNode node, long offer, int firstPart, int parts, Copy copy) {}

    private final Replicas replicas;
    private final Consumer<Result> then;
    private final Members members;
    private final long beganNanos;
    private final BooleanSupplier isNeedless;
    private final FormerGroups groups;
    private final PriorityQueue<Row> rows;
    private final List<String> awaited = new ArrayList<>();

    /** The nodes that were asked, and whether gossip showed them running then. */
    private final Map<String, Boolean> asked = new LinkedHashMap<>();

    private List<String> restarting = List.of();

    /** The logs whose copies have failed. */
    private final List<Row> interrupted = new ArrayList<>();

    /** Why a log cannot be copied although its node answers; empty if nothing is in the way. */
    private String obstacle = "";

    /** Why offers lack a log. A failing disk gets as much time as a silent node. */
    private final Map<Source, String> unreadable = new LinkedHashMap<>();

    private final Map<Source, StoreLog> stores = new LinkedHashMap<>();

    /** The best one that this node or the arbiter has; null if it wants none. */
    private @Nullable StoreLog store;

    private long storeIndex;

    /** Since when nothing else is left to copy; null before that. */
    private @Nullable Long retriedNanos;

    /**
     * @param groups receives the logs
     * @param isNeedless whether to end early, as no cluster is built any more
     */
    LogFetch(
            Replicas replicas,
            FormerGroups groups,
            Members members,
            BooleanSupplier isNeedless,
            Consumer<Result> then) {
        this.replicas = replicas;
        this.members = members;
        beganNanos = replicas.nowNanos();
        this.isNeedless = isNeedless;
        this.then = then;
        this.groups = groups;
        rows = new PriorityQueue<>(Comparator.comparing(Row::copy, groups.order()));
    }

    /** @param own how much it has of the newest cluster's store; null if it takes no other */
    void start(Parking.@Nullable Log own) {
        store = own == null ? null : new StoreLog(0, own);
        askNewMembers();
        // The timer must not keep the copies in the heap.
        List<String> slow = awaited;
        replicas.after(NOTICED, () -> {
            if (!slow.isEmpty()) {
                LOG.info("the next cluster waits for the logs of groups: nodes={}", slow);
            }
        });
        copyNext();
    }

    private void askNewMembers() {
        for (DiscoveredNode node : members.others().get()) {
            boolean isHeard = members.isHeard().test(node);
            Boolean wasHeard = asked.get(node.name());
            if (wasHeard == null || (isHeard && !wasHeard)) {
                asked.put(node.name(), isHeard);
                askForOffers(node, FIRST_ANSWER);
            }
        }
    }

    /** Returns whether {@link #copyNext} runs again, for a member that was not asked yet. */
    private boolean awaitsMembers() {
        if (groups.clusters().isEmpty() || isNeedless.getAsBoolean()) {
            return false;
        }
        askNewMembers();
        if (!awaited.isEmpty()) {
            return true;
        }
        List<String> now = members.restarting().get();
        if (now.isEmpty() || replicas.nowNanos() - beganNanos >= SILENT_NANOS) {
            return false;
        } else if (!now.equals(restarting)) {
            restarting = now;
            now.forEach(asked::remove);
            LOG.info("the next cluster waits for the logs of members that restart: nodes={}", now);
        }
        replicas.after(PAUSE, this::copyNext);
        return true;
    }

    private void askForOffers(DiscoveredNode node, Duration within) {
        for (long cluster : groups.clusters()) {
            awaited.add(node.name());
            askForOffer(new Source(node, cluster), 0, within, replicas.nowNanos());
        }
    }

    private void askForOffer(Source from, int part, Duration within, long startNanos) {
        DiscoveredNode node = from.node();
        ask(node, from.cluster(), part, within, answer -> {
            // A node that has answered before may be restarting.
            boolean isExpected = within.equals(ANSWER)
                    || asked.getOrDefault(node.name(), false)
                    || members.isHeard().test(node);
            long patienceNanos = answer != null || mayOpenLog(node) ? READ_NANOS : isExpected ? SILENT_NANOS : 0;
            if (answer != null && answer.length > 0) {
                addRows(node, from.cluster(), ByteBuffer.wrap(answer), part == LogOffer.WITH_STORE);
            } else if (obstacle.isEmpty() && replicas.nowNanos() - startNanos < patienceNanos) {
                replicas.after(PAUSE, () -> askForOffer(from, part, answer == null ? within : ANSWER, startNanos));
                return;
            } else if (part == LogOffer.WITH_STORE) {
                obstacle = obstacle.isEmpty() ? node.name() + " has more of the store, and has not given it" : obstacle;
            } else {
                LOG.warn("a node has given no logs of groups to the next cluster: node={}", node.name());
            }
            awaited.remove(node.name());
            copyNext();
        });
    }

    /** A node names its replica, and answers, only once the log of the store is open. */
    private boolean mayOpenLog(DiscoveredNode node) {
        return members.others().get().stream()
                .filter(each ->
                        each.name().equals(node.name()) && members.isHeard().test(each))
                .map(DiscoveredNode::nodeAdvertisement)
                .anyMatch(now -> now.replicaId() == 0 && now.stage() == NodeAdvertisement.Stage.STAYING);
    }

    private void addRows(DiscoveredNode node, long cluster, ByteBuffer in, boolean withStore) {
        long offer = in.getLong();
        byte[] why = new byte[in.getInt()];
        in.get(why);
        if (why.length > 0) {
            unreadable.put(
                    new Source(node, cluster),
                    node.name() + " cannot read the log of a group: " + new String(why, StandardCharsets.UTF_8));
        } else {
            unreadable.remove(new Source(node, cluster));
        }
        StoreLog ofStore = new StoreLog(
                groups.clusters().indexOf(cluster), new Parking.Log(0, in.getLong(), in.getLong(), List.of()));
        long applied = in.getLong();
        if (!withStore) {
            stores.put(new Source(node, cluster), ofStore);
        } else if (store != null && ofStore.isAheadOf(store)) {
            store = ofStore;
            storeIndex = ofStore.age() == 0 ? applied : 0;
        }
        for (int first = 1; in.hasRemaining(); ) {
            byte[] name = new byte[in.get()];
            in.get(name);
            Backup.Group group = new Backup.Group(
                    new String(name, StandardCharsets.US_ASCII), in.getLong(), in.getLong(), in.getLong());
            Parking.Log end = new Parking.Log(in.getLong(), group.term(), in.getLong(), List.of());
            int parts = in.getInt();
            Copy copy = new Copy(cluster, group, end, groups.newSpool(), "the log of " + node.name());
            rows.add(new Row(node, offer, first, parts, copy));
            first += parts;
        }
    }

    private void copyNext() {
        if (!awaited.isEmpty() || asksForStore()) {
            return;
        }
        // A node also offers the store that another claimant has asked for.
        rows.removeIf(row ->
                !groups.lacks(row.copy()) || (store == null && row.copy().name().equals(Coordination.STORE)));
        Row next = rows.poll();
        if (!obstacle.isEmpty()) {
            groups.clear();
            then.accept(new Result(groups, obstacle, true, 0));
        } else if (next == null) {
            finishOrRetry();
        } else {
            LOG.info(
                    "copying a log: group={} node={} parts={}",
                    next.copy().name(),
                    next.node().name(),
                    next.parts());
            copy(next);
        }
    }

    /** Such a node may still wait for its own turn, or may have returned during this claim. */
    private boolean asksForStore() {
        StoreLog own = store;
        Source best = stores.entrySet().stream()
                .filter(each ->
                        own != null && obstacle.isEmpty() && each.getValue().isAheadOf(own))
                .reduce((one, other) -> other.getValue().isAheadOf(one.getValue()) ? other : one)
                .map(Map.Entry::getKey)
                .orElse(null);
        if (best == null) {
            return false;
        }
        LOG.info(
                "the next cluster waits for a node with more of the store: node={}",
                best.node().name());
        stores.remove(best);
        awaited.add(best.node().name());
        askForOffer(best, LogOffer.WITH_STORE, ANSWER, replicas.nowNanos());
        return true;
    }

    private void finishOrRetry() {
        if (awaitsMembers()) {
            return;
        }
        List<String> failing = unreadable.values().stream().distinct().toList();
        if (!failing.isEmpty()) {
            if (retriedNanos == null) {
                retriedNanos = replicas.nowNanos();
                LOG.warn("the next cluster waits for unreadable logs: reasons={}", failing);
            }
            if (replicas.nowNanos() - retriedNanos < SILENT_NANOS) {
                replicas.after(RETRY, this::retry);
                return;
            }
            LOG.error("the logs of groups are still unreadable, and may have newer writes: reasons={}", failing);
        }
        Optional<String> missed = interrupted.stream()
                .map(Row::copy)
                .filter(groups::lacks)
                .map(each -> "group '" + each.name() + "' needs " + each.origin() + ", which has not arrived")
                .findFirst();
        String lacking = missed.orElse(
                failing.isEmpty()
                        ? ""
                        : failing.get(0) + " (to give that log up, move its folder out of the data directory)");
        boolean isClaim = store != null;
        then.accept(new Result(groups, lacking, isClaim && missed.isPresent(), storeIndex));
    }

    private void retry() {
        for (Source each : List.copyOf(unreadable.keySet())) {
            awaited.add(each.node().name());
            askForOffer(each, 0, ANSWER, replicas.nowNanos());
        }
    }

    private void copy(Row row) {
        Spool parts = row.copy().parts();
        long held = groups.all().stream()
                .mapToLong(each -> each.parts().heapBytes())
                .sum();
        if (held + parts.heapBytes() > Runtime.getRuntime().maxMemory() / 2) {
            obstacle = "neither the disk of this node nor half of its heap has room for the logs of the groups";
        }
        if (!obstacle.isEmpty()) {
            parts.clear();
            copyNext();
            return;
        }
        if (parts.size() == row.parts()) {
            groups.offer(row.copy());
            copyNext();
            return;
        }
        ask(row.node(), row.offer(), row.firstPart() + parts.size(), ANSWER, part -> {
            if (part == null) {
                interrupt(row);
            } else {
                parts.add(part);
                copy(row);
            }
        });
    }

    /** A node that was away or has restarted gets one more try, with a new offer. */
    private void interrupt(Row row) {
        boolean isFirst = interrupted.stream().noneMatch(other -> other.node().equals(row.node()));
        interrupted.add(row);
        rows.stream().filter(other -> other.node().equals(row.node())).forEach(interrupted::add);
        rows.removeIf(other -> other.node().equals(row.node()));
        row.copy().parts().clear();
        LOG.warn(
                "a node has stopped giving its log: node={} group={}",
                row.node().name(),
                row.copy().name());
        if (isFirst) {
            askForOffers(row.node(), ANSWER);
        }
        copyNext();
    }

    /** Passes null unless the node answers. */
    private void ask(DiscoveredNode node, long index, int part, Duration within, Consumer<byte @Nullable []> next) {
        Optional<DiscoveredNode> present = members.others().get().stream()
                .filter(each -> each.name().equals(node.name()))
                .findAny();
        Consumer<byte @Nullable []> answered = body -> {
            obstacle = isNeedless.getAsBoolean() ? "the logs are no longer needed" : obstacle;
            next.accept(body);
        };
        if (present.isEmpty() && part <= 0) {
            // Another node may have its address by now, and an offer does not name its node.
            replicas.after(PAUSE, () -> answered.accept(null));
            return;
        }
        String endpoint = present.orElse(node).nodeAdvertisement().endpoint();
        replicas.ask(List.of(endpoint), id -> new Request.CopyState(id, index, part), within, replies -> {
            CoordinationException refusal = replies.failures().get(endpoint);
            if (refusal != null && refusal.reason() == Reason.CHANGE_REFUSED) {
                obstacle = node.name() + " cannot give its logs (" + refusal.getMessage() + ")";
            }
            answered.accept(replies.responses().get(endpoint) instanceof Response.Done done ? done.body() : null);
        });
    }
}
