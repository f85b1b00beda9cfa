package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Election;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.entity.LinkReports;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.worker.AppVersion;
import io.murmuration.consensus.worker.SlotAssignment;
import io.murmuration.consensus.worker.WorkerLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the elections of one worker or type for as long as this node may run it, and tells
 * the region where each slot runs. Its tasks run one at a time, on the toolkit's own threads.
 * Thread-safe.
 */
final class Placement implements LocalRegion.Slots {

    private static final Logger LOG = LoggerFactory.getLogger(Placement.class);
    private static final Duration TICK = Duration.ofNanos(Region.TICK_NANOS);

    /** A link or a host has failed after the time to live of a session, but not before this. */
    private static final Duration SHORTEST_PATIENCE = Duration.ofSeconds(10);

    private static final String LEAVES = "this node leaves";

    private final WorkerType<?> type;
    private final WorkerNode node;
    private final SerialExecutor serial;
    private final LocalRegion<?> region;
    private final WorkerDescription description;
    private final Kv kv;
    private final int patienceTicks;
    private final LinkReports linkReports;
    private final Roster roster;
    private final Map<Integer, SlotElection> elections = new TreeMap<>();
    private final List<WorkerLocation> locations = new ArrayList<>();
    private final List<ElectionWatch> watches = new ArrayList<>();
    private final AtomicReference<@Nullable List<LockEntry>> unseen = new AtomicReference<>();

    /** Null for a singleton, whose candidates are all nodes that may run it. */
    private final @Nullable Members members;

    private boolean isAccepted;
    private boolean isCandidate;

    /** How long this node has left to stop its actors; null unless it stops. */
    private @Nullable Duration leaving;

    private List<String> silent = List.of();
    private String loggedObstacle = "";

    /** @param stopping whether this node stops, and needs no more sessions */
    Placement(WorkerType<?> type, WorkerNode node, LeaderElector.Context context, BooleanSupplier stopping) {
        this.type = type;
        this.node = node;
        serial = new SerialExecutor(node.own());
        region = new LocalRegion<>(type, node, this, context.store());
        description = new WorkerDescription(context, type.name(), type.description(), stopping);
        kv = new Kv(context.store());
        Duration ttl = context.sessions().ttl();
        patienceTicks = (int) (ttl.compareTo(SHORTEST_PATIENCE) > 0 ? ttl : SHORTEST_PATIENCE).dividedBy(TICK);
        linkReports = new LinkReports(region.place(), patienceTicks);
        roster = new Roster(kv, type.name(), description, linkReports, serial);
        members = type.kind() == WorkerType.Kind.SINGLETON ? null : new Members();
        for (int slot = 0; slot < type.slots(); slot++) {
            locations.add(new WorkerLocation(node.name(), new Location(slot)));
        }
    }

    LocalRegion<?> region() {
        return region;
    }

    /** Registers the description, and begins when the store has taken it. */
    void start() {
        description.prepare(roster.text(ownObstacle().isEmpty(), node.version()));
        description.start(conflict -> serial.execute(() -> onVerdict(conflict)));
        node.timing().after(TICK, () -> serial.execute(this::tick));
    }

    private void onVerdict(String conflict) {
        if (!conflict.isEmpty()) {
            LOG.error(
                    "worker refused until no node has the other description: worker={} reason={}",
                    type.name(),
                    conflict);
            for (int slot = 0; slot < (type.isEntities() ? 1 : type.slots()); slot++) {
                region.reports().tell(new WorkerEvent.Refused(type.reportedAs(slot), conflict));
            }
        }
        region.refuse(conflict);
        if (conflict.isEmpty() && !isAccepted) {
            isAccepted = true;
            watch();
            follow();
        }
    }

    private void watch() {
        Members sharded = members;
        Bytes slots = sharded == null
                ? Election.prefix(type.election(0))
                : LockKey.queue(LockSpace.ELECTIONS, WorkerNames.slots(type.name()));
        watches.add(ElectionWatch.of(kv, slots, queues -> {
            // A look takes time for each slot, so only the latest of many changes gets one.
            if (unseen.getAndSet(List.copyOf(queues)) == null) {
                serial.execute(() -> slotsSeen(Objects.requireNonNull(unseen.getAndSet(null))));
            }
        }));
        if (sharded != null) {
            watches.add(ElectionWatch.of(kv, Election.prefix(WorkerNames.members(type.name())), queue -> {
                List<LockEntry> now = List.copyOf(queue);
                serial.execute(() -> sharded.assignment.membersSeen(now, node.nowNanos()));
            }));
        }
        roster.start();
    }

    private void slotsSeen(Collection<LockEntry> queues) {
        long[] holders = new long[type.slots()];
        List<List<LockEntry>> bySlot = new ArrayList<>();
        locations.forEach(each -> bySlot.add(new ArrayList<>()));
        for (LockEntry entry : queues) {
            int slot = members == null
                    ? 0
                    : WorkerNames.slotOf(type.name(), entry.names().get(0));
            if (slot >= 0 && slot < holders.length) {
                bySlot.get(slot).add(entry);
                holders[slot] = entry.isHeld() ? entry.session() : holders[slot];
            }
        }
        for (int slot = 0; slot < holders.length; slot++) {
            locations.get(slot).look(bySlot.get(slot));
        }
        if (members != null) {
            members.assignment.slotsSeen(holders, node.nowNanos());
        }
    }

    private void tick() {
        if (region.isClosed()) {
            watches.forEach(ElectionWatch::close);
            roster.close();
            return;
        }
        node.timing().after(TICK, () -> serial.execute(this::tick));
        region.reports()
                .late(elections.values().stream()
                        .mapToLong(SlotElection::tick)
                        .max()
                        .orElse(0));
        List<String> now = region.tick(linkReports, patienceTicks);
        for (String place : now) {
            if (!silent.contains(place)) {
                LOG.warn(
                        "messages wait for a node that does not answer on Akka's remoting: {}={} node={}",
                        type.label(),
                        type.name(),
                        Places.address(place));
            }
        }
        silent = now;
        if (leaving == null) {
            roster.exchange(ownObstacle().isEmpty(), node.version());
        }
        follow();
        if (members != null) {
            members.assignment.tick(node.nowNanos());
        }
    }

    void membersChanged() {
        serial.execute(() -> {
            region.suspicionsChanged();
            follow();
        });
    }

    private String ownObstacle() {
        return leaving != null ? LEAVES : node.members().obstacle(type.settings());
    }

    /** Enters or leaves the elections, as this node may run the actors or not. */
    private void follow() {
        String reporter = linkReports.reporter();
        String obstacle = reporter == null || !ownObstacle().isEmpty()
                ? ownObstacle()
                : Places.address(reporter) + " cannot reach this node on Akka's remoting, but another candidate";
        if (!isAccepted || isCandidate == obstacle.isEmpty()) {
            return;
        }
        isCandidate = obstacle.isEmpty();
        if (!isCandidate && leaving == null) {
            LOG.warn("this node gives its slots up: {}={} reason={}", type.label(), type.name(), obstacle);
        }
        if (members != null) {
            members.follow(obstacle);
        } else if (isCandidate) {
            election(0).begin();
        } else {
            election(0).leave(obstacle, new CompletableFuture<>());
        }
    }

    private SlotElection election(int slot) {
        return elections.computeIfAbsent(
                slot, number -> new SlotElection(region, number, node, description.context(), serial));
    }

    /** Lets a singleton resign. */
    void resign(LeaderElector.Resign resignation) {
        serial.execute(() -> election(0).resign(resignation));
    }

    /**
     * Leaves all elections for good. Completed when the actors have ended and others may lead.
     *
     * @param within which the actors are interrupted
     */
    CompletionStage<Void> leave(Duration within) {
        CompletableFuture<Void> left = new CompletableFuture<>();
        serial.execute(() -> {
            leaving = within;
            elections.values().forEach(each -> each.cutDeadline(within));
            follow();
            List<CompletableFuture<Void>> ends = new ArrayList<>();
            for (SlotElection each : elections.values()) {
                ends.add(new CompletableFuture<>());
                each.leave(LEAVES, ends.get(ends.size() - 1));
            }
            if (members != null) {
                ends.add(new CompletableFuture<>());
                members.candidate.leave(LEAVES, ends.get(ends.size() - 1));
            }
            CompletionStage<Void> all = CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
            all.thenRun(() -> left.complete(null));
        });
        return left;
    }

    @Override
    public void stopped(SlotRun run) {
        serial.execute(() -> election(run.slot).stopped(run));
    }

    @Override
    public void halted(SlotRun run, String why) {
        serial.execute(() -> election(run.slot).resign(new LeaderElector.Resign(why, new CompletableFuture<>())));
    }

    /** Passes the location of a slot on another node to the region. */
    private final class Location implements WorkerLocation.Listener {

        private final int slot;

        Location(int slot) {
            this.slot = slot;
        }

        @Override
        public void at(LockEntry holder) {
            String value = holder.value().utf8();
            String obstacle = Places.obstacle(node.system(), holder.node(), value);
            if (!obstacle.isEmpty() && !obstacle.equals(loggedObstacle)) {
                loggedObstacle = obstacle;
                LOG.warn("worker cannot be reached: node={} reason={}", holder.node(), obstacle);
            }
            region.located(slot, holder.token(), Places.of(value), obstacle);
        }

        @Override
        public void nowhere(long token) {
            region.gone(slot, token);
        }
    }

    /** This node's part in the election of the nodes that may run slots. */
    private final class Members implements LeaderElector.Work, SlotAssignment.Effects {

        final SlotAssignment assignment = new SlotAssignment(type.slots(), type.movesAtOnce(), this);
        final SlotCandidate candidate = new SlotCandidate(
                description.context(),
                type.settings(),
                new LeaderElector.Candidate(WorkerNames.members(type.name()), 0, node.name(), Bytes.EMPTY),
                this,
                serial);

        void follow(String obstacle) {
            if (obstacle.isEmpty()) {
                candidate.begin();
                assignment.join();
            } else {
                assignment.leave(obstacle);
                candidate.leave(obstacle, new CompletableFuture<>());
            }
        }

        @Override
        public void start(Leadership leadership) {
            assignment.leads(true, node.nowNanos());
        }

        @Override
        public void stop(String why) {
            assignment.leads(false, node.nowNanos());
            // An old plan must not be visible when this node becomes the leader again.
            candidate.elector().prepare(Bytes.EMPTY);
            serial.execute(candidate.elector()::ended);
        }

        @Override
        public void halt() {
            // There is nothing to stop.
        }

        @Override
        public void left() {
            candidate.left();
        }

        @Override
        public void begin(int slot) {
            election(slot).begin();
        }

        @Override
        public void leave(int slot, String why) {
            election(slot).leave(why, new CompletableFuture<>());
        }

        @Override
        public void publish(Bytes plan, int count) {
            LOG.info("slots assigned: worker={} members={}", type.name(), count);
            candidate.elector().proclaim(plan).whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.warn("slot assignment not published: worker={} reason={}", type.name(), failure.toString());
                    serial.execute(assignment::notPublished);
                }
            });
        }

        @Override
        public void unreadable(String why) {
            LOG.error("slot assignment not readable: worker={} reason={}", type.name(), why);
        }

        @Override
        public @Nullable AppVersion versionOf(long session) {
            return roster.versionOf(session);
        }

        @Override
        public long session() {
            return candidate.elector().sessionId();
        }
    }
}
