package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.internal.topic.TopicList;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.security.internal.Daemons;
import io.murmuration.services.catalog.SiteState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the work that does not get done: slots that run nowhere, actors that outlived their node,
 * types of entities that are refused or late, jobs that fail, subscribers that are stuck, services
 * without an instance, old copies of sites, and Raft groups without a leader. It reads the store on
 * a thread of its own, and only when it is asked.
 */
final class StuckWork {

    /** One sentence, and what to do. */
    record Trouble(String text, String advice) {}

    private static final List<Trouble> UNKNOWN = List.of(
            new Trouble("Slots, jobs, subscribers and services are not checked yet.", "The store has not answered."));

    static final String NO_ANSWER = "The store does not answer this node.";

    /** Above this share of a limit, the store counts as full. */
    private static final double FULL = 0.95;

    private static final long LEAST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A look is followed by a pause of so many times its length, up to a minute. */
    private static final int PAUSE_FACTOR = 20;

    private static final long WAIT_MILLIS = 2_000;
    private static final Duration GROUP_ANSWER = Duration.ofMillis(750);

    /** Within this, a subscriber that works stores its position, and a slot that moves arrives. */
    private static final long SECOND_LOOK_MILLIS = 500;

    /** A job is named when it is overdue for so long. */
    private static final Duration OVERDUE = Duration.ofSeconds(5);

    private static final Duration LATE = Duration.ofSeconds(30);
    private static final int PAGE = 200;
    private static final String NOT_SEEN = " has messages waiting, and has not been seen to handle one.";

    /** A service leaves the catalogue with its last instance. It is missed for so long. */
    private static final long MISSED_NANOS = Duration.ofMinutes(10).toNanos();

    /** The view of the console for each kind of trouble. */
    private static final List<String> VIEWS = List.of("entities", "services", "topics", "jobs", "elections", "keys");

    private static final int MOST_SERVICES = 10_000;

    private final StuckSubscribers stalls;

    /** When each service was last in the catalogue. Only the look in progress uses it. */
    private final Map<String, Long> services = new TreeMap<>();

    /** The slots that ran nowhere at the last look, by name. Only the look in progress uses it. */
    private Map<String, BitSet> unplaced = Map.of();

    private int types;
    private long leastNanos = Duration.ofMillis(10).toNanos();
    private volatile List<Trouble> known = UNKNOWN;
    private volatile ObjectNode parts = JsonNodeFactory.instance.objectNode();
    private volatile long nextNanos = System.nanoTime();
    private CompletableFuture<?> look = CompletableFuture.completedFuture(null);

    StuckWork(StuckSubscribers stalls) {
        this.stalls = stalls;
    }

    /** Returns the troubles; those of the last look if a new one takes long. */
    synchronized List<Trouble> of(ClusterStore store) {
        if (look.isDone() && System.nanoTime() - nextNanos >= 0) {
            look = CompletableFuture.runAsync(() -> look(store), work -> Daemons.start("console", work));
            look.thenApply(done -> true)
                    .completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return known;
    }

    /** Returns a trouble for each group of an application whose replica here has no leader. */
    static List<Trouble> ofGroups(List<CoordinationStats.Replica> replicas) {
        return replicas.stream()
                .filter(each -> !each.hasLeader())
                .map(each -> each.status().group())
                .filter(group -> !group.equals(Coordination.STORE))
                .map(StuckWork::leaderless)
                .toList();
    }

    private static Trouble leaderless(String group) {
        return new Trouble(
                "The Raft group " + group + " has no leader.",
                "Run it on the nodes that have its log. If most of its voters are gone, restore a backup.");
    }

    /** Returns which parts the last look has found in use, and which of them in trouble. */
    ObjectNode parts() {
        return parts.deepCopy();
    }

    private void look(ClusterStore store) {
        long began = System.nanoTime();
        try {
            CompletionStage<List<String>> groups = store.coordination().admin().leaderless(GROUP_ANSWER);
            List<List<Trouble>> kinds = new ArrayList<>();
            VIEWS.forEach(view -> kinds.add(new ArrayList<>()));
            addSites(store, kinds.get(1));
            addServices(store, kinds.get(1));
            boolean mayMove = addSlots(store, kinds.get(0));
            boolean mayWork = addSubscribers(store, kinds.get(2));
            if (mayMove || mayWork) {
                Thread.sleep(SECOND_LOOK_MILLIS);
                began += TimeUnit.MILLISECONDS.toNanos(SECOND_LOOK_MILLIS);
                kinds.get(0).clear();
                addSlots(store, kinds.get(0));
                kinds.get(2).clear();
                addSubscribers(store, kinds.get(2));
            }
            addRefusals(store, kinds.get(0));
            addJobs(store, kinds.get(3));
            addSingletons(store, kinds.get(4));
            addFullness(store, kinds.get(5));
            ObjectNode used = PartsInUse.of(store, types, services.size());
            for (int i = 0; i < VIEWS.size(); i++) {
                used.withObjectProperty(VIEWS.get(i)).put("warns", !kinds.get(i).isEmpty());
            }
            parts = used;
            // A group that runs nowhere takes time, but no work.
            long tookNanos = System.nanoTime() - began;
            kinds.add(StoreRoutes.await(groups).stream()
                    .map(StuckWork::leaderless)
                    .toList());
            // Few are shown, so the first of each kind comes before the rest.
            known = Stream.concat(
                            kinds.stream().flatMap(kind -> kind.stream().limit(1)),
                            kinds.stream().flatMap(kind -> kind.stream().skip(1)))
                    .toList();
            // The first looks are slow for the classes that they load.
            leastNanos = Math.min(2 * leastNanos, tookNanos);
            nextNanos =
                    System.nanoTime() + Math.min(LEAST_PAUSE_NANOS + PAUSE_FACTOR * leastNanos, 60 * LEAST_PAUSE_NANOS);
        } catch (CoordinationException e) {
            known = List.of(new Trouble(NO_ANSWER, String.valueOf(e.getMessage())));
        } catch (IOException | InterruptedException | RuntimeException e) {
            known = List.of(new Trouble(
                    "Slots, jobs, subscribers and services cannot be checked.", String.valueOf(e.getMessage())));
        }
    }

    /**
     * Adds the slots that run nowhere, if one of them did so at the last look too. Returns whether
     * there are others, which may only be moving.
     */
    private boolean addSlots(ClusterStore store, List<Trouble> found) throws IOException, InterruptedException {
        Map<String, BitSet> now = new TreeMap<>();
        boolean mayMove = false;
        List<SlotPlaces> all = SlotPlaces.read(store, store, "");
        types = all.size();
        for (SlotPlaces type : all) {
            type.outlived().keySet().forEach(place -> found.add(outlived("A slot of ", type.name(), place)));
            addDead(store, type.name(), found);
            BitSet slots = type.unplaced();
            if (!type.isInUse() || slots.isEmpty()) {
                continue;
            }
            now.put(type.name(), slots);
            if (slots.intersects(unplaced.getOrDefault(type.name(), new BitSet()))) {
                int count = slots.cardinality();
                found.add(new Trouble(
                        count + " of " + type.slots() + " slots of " + type.name() + (count == 1 ? " runs" : " run")
                                + " nowhere.",
                        "See whether a running node may run " + type.name()
                                + ", and read its log: murmuration entities " + words(type.name())));
            } else {
                mayMove = true;
            }
        }
        unplaced = now;
        return mayMove;
    }

    /** Only a node with a replica knows the limit of the heap. */
    private static void addFullness(ClusterStore store, List<Trouble> found) throws InterruptedException {
        StoreStatus status = StoreRoutes.await(store.status());
        CoordinationStats stats =
                store.coordination().stats().toCompletableFuture().join();
        if (status.liveBytes() > FULL * status.quotaBytes()
                || stats.replicas().stream()
                        .map(CoordinationStats.Replica::usage)
                        .anyMatch(usage -> usage.limitBytes() > 0 && usage.takenBytes() > FULL * usage.limitBytes())) {
            found.add(new Trouble(
                    "The store is full, or nearly so.",
                    "Delete keys, or give the nodes more heap, disk and quota. See what it holds:"
                            + " murmuration kv status"));
        }
    }

    private static void addSingletons(ClusterStore store, List<Trouble> found)
            throws IOException, InterruptedException {
        Pages.of(store, KeyRange.prefix(LockKey.queue(LockSpace.ELECTIONS, OutlivedPlace.SINGLETONS)))
                .forEach(entry -> {
                    LockKey key = LockKey.of(entry.key());
                    if (key != null) {
                        String worker = key.name().substring(OutlivedPlace.SINGLETONS.length());
                        OutlivedPlace.of(LockEntry.of(entry))
                                .ifPresent(place -> found.add(outlived("The worker ", worker, place)));
                    }
                });
    }

    private static Trouble outlived(String kind, String name, OutlivedPlace place) {
        return new Trouble(
                kind + name + " is held by an actor that outlived node " + place.node() + ".",
                "End the process of " + place.node() + ", whose log names the thread. To let a successor of " + name
                        + " run beside that actor: murmuration lease revoke " + StoreJson.hex(place.lease()));
    }

    /** Only the node that is refused, or has the late slot, knows it. */
    private static void addRefusals(ClusterStore store, List<Trouble> found) {
        for (EntityStats type : store.coordination().entityStats()) {
            if (!type.refusal().isEmpty()) {
                found.add(new Trouble(
                        "The entities of " + type.name() + " are refused on this node.",
                        "Other nodes describe them differently. See how: murmuration entities " + words(type.name())));
            } else if (type.late().compareTo(LATE) >= 0) {
                found.add(new Trouble(
                        "Reminders or stored messages of " + type.name() + " are late.",
                        "The log of this node says why. See how many wait: murmuration entity list "
                                + words(type.name())));
            }
        }
    }

    private static void addDead(ClusterStore store, String type, List<Trouble> found) throws InterruptedException {
        Op.Range all = new Op.Range(KeyRange.prefix(new EntityKeys(type).dead()), 0, 0, true, true, false);
        if (StoreRoutes.await(store.find(all, ReadMode.LINEARIZABLE)).count() > 0) {
            found.add(new Trouble(
                    "Messages for " + type + " have failed too often.",
                    "See why: murmuration entity dead " + words(type)));
        }
    }

    private static void addJobs(ClusterStore store, List<Trouble> found) throws IOException, InterruptedException {
        Pages.of(store, KeyRange.prefix(JobHistory.ALL)).forEach(entry -> {
            JobHistory history = JobHistory.of(entry.value());
            String job = JobHistory.nameOf(entry.key());
            if (history.failures() > 0) {
                found.add(new Trouble("The job " + job + " fails.", "See why " + job + " fails: murmuration job list"));
            } else if (history.overdue(Instant.now()).compareTo(OVERDUE) > 0) {
                found.add(new Trouble(
                        "The job " + job + " is overdue.",
                        "See whether a node runs " + job + ": murmuration job list. If it is gone for good: "
                                + "murmuration job reset " + words(job)));
            }
        });
    }

    /** Returns whether one of them has never been seen to work, and may yet. */
    private boolean addSubscribers(ClusterStore store, List<Trouble> found) throws InterruptedException {
        TopicList topics = new TopicList(store.kv(), ReadMode.LINEARIZABLE);
        List<DurableTopic.Report> page = List.of();
        do {
            page = StoreRoutes.await(
                    topics.after(page.isEmpty() ? "" : page.get(page.size() - 1).name(), PAGE));
            page.forEach(topic -> topic.subscribers().forEach(each -> addIfStuck(topic, each, found)));
        } while (page.size() == PAGE);
        return found.stream().anyMatch(trouble -> trouble.text().endsWith(NOT_SEEN));
    }

    private void addIfStuck(DurableTopic.Report topic, DurableTopic.SubscriberReport subscriber, List<Trouble> found) {
        String why = stalls.why(topic, subscriber, System.nanoTime());
        String who = "The subscriber " + subscriber.name() + " of " + topic.name();
        String list = "murmuration topic list " + words(topic.name());
        if (!why.isEmpty()) {
            String skip = subscriber.problem().isEmpty()
                    ? ""
                    : ". To go on without that message: murmuration topic skip "
                            + words(topic.name(), subscriber.name());
            found.add(new Trouble(who + " is stuck.", "See why: " + list + skip));
        } else if (stalls.hasNeverWorked(topic, subscriber)) {
            found.add(new Trouble(who + NOT_SEEN, "See whether " + subscriber.name() + " advances: " + list));
        }
    }

    /** Returns names as arguments of a command in a shell. */
    private static String words(String... names) {
        return (Stream.of(names).anyMatch(name -> name.startsWith("-")) ? "-- " : "")
                + String.join(" ", Stream.of(names).map(StuckWork::word).toList());
    }

    static String word(String name) {
        return name.matches("[\\w./:@][\\w./:@-]*") ? name : "'" + name.replace("'", "'\\''") + "'";
    }

    private static void addSites(ClusterStore store, List<Trouble> found) throws InterruptedException {
        for (SiteState state : SiteRoutes.states(store)) {
            if (!state.isFresh(System.currentTimeMillis())) {
                found.add(new Trouble(
                        state.complete()
                                ? "The copy of site " + state.site() + " is too old."
                                : "Site " + state.site() + " has not been copied yet.",
                        "See why: murmuration sites"));
            }
        }
    }

    private void addServices(ClusterStore store, List<Trouble> found) throws IOException, InterruptedException {
        long now = System.nanoTime();
        Map<String, ServiceRoutes.Tally> present = ServiceRoutes.tally(store);
        present.keySet().stream().limit(MOST_SERVICES).forEach(name -> services.put(name, now));
        services.values()
                .removeIf(seen -> now - seen > MISSED_NANOS || (services.size() > MOST_SERVICES && seen != now));
        for (String name : services.keySet()) {
            ServiceRoutes.Tally tally = present.get(name);
            if (tally == null || tally.inRotation() == 0) {
                found.add(new Trouble(
                        "The service " + name + " has no instance" + (tally == null ? "." : " in rotation."),
                        tally == null
                                ? "The last instance of " + name
                                        + " has gone. If that is meant, this ends within ten minutes."
                                : "See why: murmuration service show " + words(name)));
            }
        }
    }
}
