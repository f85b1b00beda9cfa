package io.murmuration.lab.actors;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.entity.LinkReports;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import io.murmuration.consensus.worker.LeadershipLifecycle.Phase;
import io.murmuration.consensus.worker.SlotAssignment;
import io.murmuration.consensus.worker.WorkerLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The elections of one node, and what it sees of those of the others. */
final class Placement {

    private final Node node;
    private final ActorsCluster cluster;
    private final LinkReports reports;
    private final List<Slot> slots = new ArrayList<>();
    private final List<Candidate> candidates = new ArrayList<>();
    private final @Nullable Members members;
    private final Channel slotsWatch;
    private final Channel membersWatch;
    private final Channel entriesWatch;
    private long changes;
    private boolean isCandidate;
    private LinkReports.@Nullable Entry published;

    Placement(Node node) {
        this.node = node;
        cluster = node.cluster;
        reports = new LinkReports(node.place, ActorsPlan.PATIENCE_TICKS);
        for (int slot = 0; slot < cluster.plan().slots(); slot++) {
            slots.add(new Slot(slot));
        }
        candidates.addAll(slots);
        members = cluster.plan().kind() == ActorsPlan.Kind.SINGLETON ? null : new Members();
        if (members != null) {
            candidates.add(members);
        }
        slotsWatch = node.channelFromStore();
        membersWatch = node.channelFromStore();
        entriesWatch = node.channelFromStore();
    }

    List<Candidate> candidates() {
        return candidates;
    }

    private long lagNanos() {
        long millis = cluster.oneIn(8) ? 100 : 1;
        return cluster.upTo((node.host.has(Trouble.SLOW_WATCH) ? 6_000 : millis) * ActorsPlan.MILLI);
    }

    /** A watch may skip a state that a later one has replaced. */
    void slotsChanged(List<List<LockEntry>> queues) {
        long change = ++changes;
        slotsWatch.send(lagNanos(), () -> {
            if (change == changes || cluster.oneIn(2)) {
                slotsSeen(queues);
            }
        });
    }

    private void slotsSeen(List<List<LockEntry>> queues) {
        long[] holders = new long[slots.size()];
        for (Slot slot : slots) {
            List<LockEntry> queue = queues.get(slot.election);
            holders[slot.election] = queue.isEmpty() ? 0 : queue.get(0).session();
            slot.location.look(queue);
        }
        if (members != null) {
            members.assignment.slotsSeen(holders, node.nowNanos());
        }
    }

    void membersChanged(List<LockEntry> queue) {
        Members sharded = members;
        if (sharded != null) {
            membersWatch.send(lagNanos(), () -> sharded.assignment.membersSeen(queue, node.nowNanos()));
        }
    }

    void entriesChanged(List<LinkReports.Entry> entries) {
        entriesWatch.send(lagNanos(), () -> reports.seen(entries));
    }

    void sessionLost() {
        published = null;
        candidates.forEach(Candidate::sessionLost);
    }

    void tick() {
        reports.tick(node.region);
        node.region.tick(node.nowNanos());
        Store.Session session = node.session();
        LinkReports.Entry entry = reports.entry(node.mayRun());
        if (session != null && !node.isLeaving() && !entry.equals(published)) {
            published = entry;
            node.toStore(() -> cluster.store.publish(session, entry.text()));
        }
        follow();
        if (members != null) {
            members.assignment.tick(node.nowNanos());
        }
    }

    /** Enters or leaves the elections, as this node may run slots or not. */
    void follow() {
        if (isCandidate == (node.mayRun() && reports.reporter() == null)) {
            return;
        }
        isCandidate = !isCandidate;
        Candidate first = members == null ? slots.get(0) : members;
        if (isCandidate) {
            first.begin();
            if (members != null) {
                members.assignment.join();
            }
            return;
        }
        if (node.mayRun()) {
            cluster.count(Count.NODES_REPORTED);
            cluster.note(node.place, "is reported by " + reports.reporter());
        }
        if (members != null) {
            members.assignment.leave("this node gives its slots up");
        }
        first.leave("this node gives its slots up");
    }

    /** The actors of a run have ended. */
    void stopped(Run run) {
        slots.get(run.slot).run(lifecycle -> {
            if (run.hasHandled && node.region.hasBacklog(run.slot)) {
                lifecycle.progressed();
            }
            lifecycle.ended(node.nowNanos());
        });
    }

    void resign(int slot) {
        slots.get(slot).run(lifecycle -> lifecycle.resign("the session may have expired", node.nowNanos()));
    }

    /** The election of one slot. */
    private final class Slot extends Candidate implements WorkerLocation.Listener {

        final WorkerLocation location = new WorkerLocation(node.host.name, this);

        /** The run whose start was reported, and whose stop was not. */
        private @Nullable Run here;

        Slot(int slot) {
            super(Placement.this.node, slot, Bytes.of(Placement.this.node.place));
        }

        /** A worker that pauses between two runs is not told to stop when its leadership ends. */
        @Override
        void run(Consumer<LeadershipLifecycle> input) {
            super.run(input);
            if (phase() != Phase.WORKING && phase() != Phase.RESTING) {
                stop("it has ceased to lead");
            }
        }

        @Override
        public void start(long token) {
            cluster.judge.started(election, token);
            cluster.note(node.place, "starts slot " + election + " under token " + token);
            Run run = new Run(request(), validity());
            here = run;
            node.actors.startSlot(run);
        }

        @Override
        public void stop(String why) {
            Run run = here;
            if (run != null) {
                here = null;
                cluster.note(node.place, "stops slot " + election + ": " + why);
                node.actors.stopSlot(run);
            }
        }

        @Override
        public void halt() {
            validity().end();
            node.region.haltSlot(election, node.nowNanos());
        }

        @Override
        public void at(LockEntry holder) {
            node.region.located(election, holder.token(), holder.value().utf8(), node.nowNanos());
        }

        @Override
        public void nowhere(long token) {
            node.region.gone(election, token, node.nowNanos());
        }
    }

    /** The election of the nodes that may run slots, whose leader assigns them. */
    private final class Members extends Candidate implements SlotAssignment.Effects {

        final SlotAssignment assignment =
                new SlotAssignment(slots.size(), cluster.plan().areWorkers() ? 1 : 32, this);

        Members() {
            super(Placement.this.node, slots.size(), Bytes.EMPTY);
        }

        @Override
        public void start(long token) {
            assignment.leads(true, node.nowNanos());
        }

        @Override
        public void stop(String why) {
            assignment.leads(false, node.nowNanos());
            node.after(0, () -> run(lifecycle -> lifecycle.ended(node.nowNanos())));
        }

        @Override
        public void halt() {
            // There is nothing to stop.
        }

        @Override
        public void begin(int slot) {
            slots.get(slot).begin();
        }

        @Override
        public void leave(int slot, String why) {
            slots.get(slot).leave(why);
        }

        @Override
        public void publish(Bytes plan, int count) {
            Store.Request request = request();
            if (!cluster.judge.isOrderly && cluster.oneIn(6)) {
                cluster.count(Count.PLANS_NOT_PUBLISHED);
                node.fromStore(assignment::notPublished);
            } else if (!cluster.judge.isOrderly && cluster.oneIn(6)) {
                // A later plan may overtake this one.
                node.after(
                        cluster.upTo(500 * ActorsPlan.MILLI),
                        () -> node.toStore(() -> cluster.store.proclaim(request, plan)));
            } else {
                node.toStore(() -> cluster.store.proclaim(request, plan));
            }
        }

        @Override
        public void unreadable(String why) {
            throw new IllegalStateException(why);
        }

        @Override
        public long session() {
            return sessionId();
        }
    }
}
