package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.election.LeaderElector.RunInActor;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.worker.ShardAllocation;
import io.murmuration.consensus.worker.SlotPlan;
import io.murmuration.consensus.worker.SlotPlanner;
import io.murmuration.consensus.worker.WorkerLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the slots of a sharded worker on one node. The nodes that may run slots are the candidates
 * of an election. Its leader assigns the slots and publishes the plan as its value. Each node takes
 * part in the elections of the slots that the plan assigns to it, and leaves the others. The plan
 * is only a proposal: the election of each slot ensures that the slot runs once.
 */
final class ShardCoordinatorActor extends AbstractBehavior<Object> implements LeaderElector.Work {

    /** Releases all slots and leaves. */
    record Leave(CompletableFuture<Void> left) {}

    private enum Wake {
        LOOK
    }

    /**
     * Describes the worker.
     *
     * @param movesAtOnce how many slots move at the same time, while their nodes live
     * @param proxies get the location of each slot, by its number
     * @param hosts get {@link WorkerActor.Begin} and {@link WorkerActor.Leave} for each slot
     * @param member whether this node may run slots
     */
    record Plan(
            LeaderElector.Context electionContext,
            String worker,
            int slots,
            int movesAtOnce,
            WorkerSettings<?> settings,
            String node,
            IntFunction<Consumer<Object>> proxies,
            IntFunction<Consumer<Object>> hosts,
            SingletonProxyActor.Places places,
            boolean member) {}

    private static final Logger LOG = LoggerFactory.getLogger(ShardCoordinatorActor.class);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final long PATIENCE = Duration.ofSeconds(10).toNanos();

    /**
     * A node asks for so many free slots at a time. Thousands would delay the renewal of its
     * session.
     */
    private static final int ASKED_AT_ONCE = 128;

    static Behavior<Object> create(Plan plan) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new ShardCoordinatorActor(context, timers, plan)));
    }

    private final Plan plan;
    private final LeaderElector leaderElector;
    private final List<ElectionWatch> watches = new ArrayList<>();
    private final Map<Integer, Consumer<Object>> hosts = new TreeMap<>();
    private final BitSet assigned = new BitSet();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final List<WorkerLocation> workerLocation = new ArrayList<>();
    private final AtomicReference<@Nullable List<LockEntry>> unseen = new AtomicReference<>();
    private long[] holders;
    private long[] members = {};
    private Bytes published = Bytes.EMPTY;
    private boolean slotsRead;
    private boolean deferred;
    private boolean leaving;
    private @Nullable SlotPlanner planner;
    private boolean leads;

    private ShardCoordinatorActor(ActorContext<Object> context, TimerScheduler<Object> timers, Plan plan) {
        super(context);
        this.plan = plan;
        int slots = plan.slots();
        holders = new long[slots];
        for (int slot = 0; slot < slots; slot++) {
            workerLocation.add(new WorkerLocation(
                    plan.node(),
                    new SingletonProxyActor.LocationSender(plan.proxies().apply(slot), plan.places())));
        }
        String election = WorkerNames.members(plan.worker());
        ActorRef<Object> self = context.getSelf();
        leaderElector = new LeaderElector(
                plan.electionContext(),
                plan.settings()
                        .lifecycleSettings(plan.electionContext().sessions().ttl()),
                new LeaderElector.Candidate(election, 0, plan.node(), Bytes.EMPTY),
                this,
                new LeaderElector.Owner(self, timers));
        Kv kv = new Kv(plan.electionContext().store());
        Bytes prefix = LockKey.queue(LockSpace.ELECTIONS, WorkerNames.slots(plan.worker()));
        watches.add(ElectionWatch.of(kv, prefix, queues -> {
            // A look takes time for each slot, so only the latest of many changes gets one.
            if (unseen.getAndSet(List.copyOf(queues)) == null) {
                self.tell(new RunInActor(() -> slotsSeen(Objects.requireNonNull(unseen.getAndSet(null)))));
            }
        }));
        watches.add(ElectionWatch.of(kv, Election.prefix(election), queue -> {
            List<LockEntry> now = List.copyOf(queue);
            self.tell(new RunInActor(() -> membersSeen(now)));
        }));
        if (plan.member()) {
            leaderElector.begin();
            timers.startTimerWithFixedDelay(Wake.LOOK, LOOK);
        }
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(RunInActor.class, this::onRunInActor)
                .onMessage(Leave.class, this::onLeave)
                .onMessageEquals(Wake.LOOK, this::onLook)
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    private Behavior<Object> onRunInActor(RunInActor runInActor) {
        runInActor.work().run();
        return this;
    }

    private Behavior<Object> onLook() {
        look();
        return this;
    }

    private Behavior<Object> onPostStop() {
        watches.forEach(ElectionWatch::close);
        return this;
    }

    /**
     * Called when candidates or leaders of slots have changed. Updates the proxies and the plan.
     */
    private void slotsSeen(Collection<LockEntry> queues) {
        long[] next = new long[holders.length];
        List<List<LockEntry>> bySlot = new ArrayList<>();
        workerLocation.forEach(each -> bySlot.add(new ArrayList<>()));
        for (LockEntry entry : queues) {
            int slot = WorkerNames.slotOf(plan.worker(), entry.names().get(0));
            if (slot >= 0 && slot < next.length) {
                bySlot.get(slot).add(entry);
                next[slot] = entry.isHeld() ? entry.session() : next[slot];
            }
        }
        for (int slot = 0; slot < bySlot.size(); slot++) {
            workerLocation.get(slot).look(bySlot.get(slot));
        }
        holders = next;
        slotsRead = true;
        look();
        if (deferred) {
            follow();
        }
    }

    private void membersSeen(Collection<LockEntry> queue) {
        members = queue.stream().mapToLong(LockEntry::session).distinct().toArray();
        for (LockEntry entry : queue) {
            if (entry.isHeld()) {
                published = entry.value();
            }
        }
        look();
        follow();
    }

    private void look() {
        if (!leads || !slotsRead) {
            return;
        }
        SlotPlanner mine = planner;
        if (mine == null) {
            mine = new SlotPlanner(holders, PATIENCE, plan.movesAtOnce());
            planner = mine;
        }
        boolean changed = mine.look(
                members, holders, plan.electionContext().store().timing().nowNanos());
        Bytes text = SlotPlan.encode(mine.plan());
        if (changed || published.isEmpty()) {
            LOG.info("slots assigned: worker={} members={}", plan.worker(), members.length);
            ActorRef<Object> self = getContext().getSelf();
            leaderElector.proclaim(text).whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.warn("slot assignment not published: worker={} reason={}", plan.worker(), failure.toString());
                    self.tell(new RunInActor(() -> planner = null));
                }
            });
        }
    }

    /**
     * Takes part in the elections of the slots that are assigned to this node, and leaves the
     * others.
     */
    private void follow() {
        if (published.isEmpty() || !plan.member() || leaving) {
            return;
        }
        long self = leaderElector.sessionId();
        long[] owners;
        try {
            // Without a session, the plan may be that of nodes with another number of slots.
            owners = self == 0 ? new long[holders.length] : SlotPlan.decode(published, holders.length);
        } catch (IllegalArgumentException e) {
            LOG.error("slot assignment not readable: worker={} reason={}", plan.worker(), e.getMessage());
            return;
        }
        long asked = assigned.stream()
                .filter(slot -> holders[slot] == ShardAllocation.NOBODY && owners[slot] == self)
                .count();
        deferred = false;
        for (int slot = 0; slot < owners.length; slot++) {
            boolean isOwn = self != 0 && owners[slot] == self;
            if (isOwn && !assigned.get(slot) && holders[slot] == ShardAllocation.NOBODY && ++asked > ASKED_AT_ONCE) {
                deferred = true;
            } else if (isOwn != assigned.get(slot)) {
                assigned.set(slot, isOwn);
                hosts.computeIfAbsent(slot, plan.hosts()::apply)
                        .accept(
                                isOwn
                                        ? new WorkerActor.Begin()
                                        : new WorkerActor.Leave(
                                                "the slot moves to another node", new CompletableFuture<>()));
            }
        }
    }

    private Behavior<Object> onLeave(Leave leave) {
        leaving = true;
        List<CompletableFuture<Void>> ends = new ArrayList<>(List.of(over));
        for (Consumer<Object> host : hosts.values()) {
            CompletableFuture<Void> left = new CompletableFuture<>();
            host.accept(new WorkerActor.Leave("this node leaves", left));
            ends.add(left);
        }
        leaderElector.leave("this node leaves");
        CompletionStage<Void> all = CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
        all.thenRun(() -> leave.left().complete(null));
        return this;
    }

    @Override
    public void start(Leadership leadership) {
        leads = true;
        planner = null;
        look();
    }

    @Override
    public void stop(String why) {
        leads = false;
        // An old plan must not be visible when this node becomes the leader again.
        leaderElector.prepare(Bytes.EMPTY);
        getContext().getSelf().tell(new RunInActor(leaderElector::ended));
    }

    @Override
    public void halt() {
        // There is nothing to stop.
    }

    @Override
    public void left() {
        leads = false;
        over.complete(null);
    }
}
