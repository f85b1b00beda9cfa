package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request.AddReplica;
import io.murmuration.consensus.exchange.Request.PromoteReplica;
import io.murmuration.consensus.exchange.Request.RemoveReplica;
import io.murmuration.consensus.exchange.Request.Reseat;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.ConfigChange.Change;
import io.murmuration.consensus.raft.ConfigChange.ChangeType;
import io.murmuration.consensus.raft.ConfigChange.Transition;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.Progress;
import io.murmuration.consensus.raft.Proposal;
import io.murmuration.consensus.raft.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles changes of the group's configuration (Raft thesis, §4). A new replica is a learner first.
 * The leader promotes it when it has caught up, if there are fewer voters than expected, or if it
 * replaces the former replica of the same node, which is removed in the same change. No change is
 * started unless the voters before and after it both have a majority that responds and has caught
 * up. A dead voter is therefore removed only when its replacement has caught up.
 *
 * <p>A replica that has died counts as heard for about a second more. So a change of the voters
 * first waits until those on which it counts have replied once more, which takes a heartbeat.
 *
 * <p>The group of the store expects no number of voters here: apart from the replacement of a
 * node's former replica, the autopilot proposes its changes.
 */
final class ReconfigurationHandler {

    /** A replica has caught up if it is at most this many entries behind the commit index. */
    private static final long CAUGHT_UP_ENTRIES = 256;

    private static final byte[] NOTHING = {};

    private static final String IN_PROGRESS = "another configuration change is in progress: retry when it is complete";

    /** @param replies of each voter before and after the change, when it began to wait */
    private record Waiting(long origin, long id, List<Change> changes, Map<Long, Long> replies) {}

    private final ReplicaContext context;
    private final CommandHandler commands;
    private final FeatureLevelHandler levels;
    private @Nullable Waiting waiting;
    private long pendingIndex;
    private long pendingOrigin;
    private long pendingId;
    private AutopilotReport autopilot = AutopilotReport.NONE;

    /** The {@link GroupState#moves} at which no learner was to be promoted; -1 if one may be. */
    private int settledMoves = -1;

    ReconfigurationHandler(ReplicaContext context, CommandHandler commands) {
        this.context = context;
        this.commands = commands;
        levels = new FeatureLevelHandler(context, commands);
    }

    void take(long origin, AddReplica request) {
        if (!admits(origin, request.id())) {
            return;
        }
        ReplicaAddress replica = request.replica();
        String malformed = AddressCodec.refuse(replica);
        Refusal refusal = malformed == null ? levels.refuse(replica) : Refusal.notDone(Reason.MALFORMED, malformed);
        if (refusal != null) {
            context.refuse(origin, request.id(), refusal);
        } else if (!configuration().contains(replica.replica())) {
            // A voter with an empty log would count towards the quorum long before it could help to
            // commit anything (thesis §4.2.1).
            Change learner = new Change(ChangeType.ADD_LEARNER, replica.replica());
            change(origin, request.id(), List.of(learner), AddressCodec.encode(List.of(replica)));
        } else if (replica.equals(context.state.address(replica.replica()))) {
            context.done(origin, request.id(), NOTHING);
        } else {
            moved(origin, request.id(), replica);
        }
    }

    private void moved(long origin, long id, ReplicaAddress to) {
        byte[] body = AddressCodec.encode(List.of(to));
        byte[] envelope = commands.dated(Envelope.REPLICA_ADDRESS, body);
        if (!commands.propose(envelope, origin, id)) {
            context.refuse(origin, id, Refusal.OVERLOADED);
        }
        levels.changeProposed();
    }

    void take(long origin, PromoteReplica request) {
        if (!admits(origin, request.id())) {
            return;
        }
        long replica = request.replica();
        Configuration now = configuration();
        if (now.isVoter(replica)) {
            context.done(origin, request.id(), NOTHING);
        } else if (!now.isLearner(replica)) {
            refuse(origin, request.id(), name(replica) + " is not in the group: add it first");
        } else if (!hasCaughtUp(replica)) {
            refuse(origin, request.id(), isBehind(replica));
        } else {
            change(origin, request.id(), promotion(replica), NOTHING);
        }
    }

    void take(long origin, RemoveReplica request) {
        if (!admits(origin, request.id())) {
            return;
        }
        if (configuration().contains(request.replica())) {
            Change remove = new Change(ChangeType.REMOVE, request.replica());
            change(origin, request.id(), List.of(remove), NOTHING);
        } else {
            context.done(origin, request.id(), NOTHING);
        }
    }

    /**
     * Stores the latest report of the autopilot on this node. It is returned to clients while this
     * replica is the leader.
     */
    void autopilotSays(AutopilotReport report) {
        autopilot = report;
    }

    void describeAutopilot(long origin, long id) {
        if (context.serves()) {
            context.respond(origin, new Response.Autopilot(id, autopilot));
        } else {
            context.redirectToLeader(origin, id);
        }
    }

    void take(long origin, Reseat request) {
        if (!admits(origin, request.id())) {
            return;
        }
        Configuration now = configuration();
        List<Change> changes = new ArrayList<>();
        if (request.promote() != 0 && !now.isVoter(request.promote())) {
            if (!now.isLearner(request.promote()) || !hasCaughtUp(request.promote())) {
                refuse(
                        origin,
                        request.id(),
                        name(request.promote()) + " is not a learner that has caught up: retry when it is");
                return;
            }
            changes.addAll(promotion(request.promote()));
        }
        // A leader that removes itself leaves the group without one until an election timeout. A
        // transfer avoids that gap (thesis §4.2.2).
        if (request.demote() == context.raft().id()
                || request.remove() == context.raft().id()) {
            refuse(origin, request.id(), name(context.raft().id()) + " is the leader: transfer leadership first");
            return;
        }
        if (now.isVoter(request.demote())) {
            changes.add(new Change(ChangeType.ADD_LEARNER, request.demote()));
        }
        if (now.contains(request.remove())) {
            changes.add(new Change(ChangeType.REMOVE, request.remove()));
        }
        if (changes.isEmpty()) {
            context.done(origin, request.id(), NOTHING);
        } else {
            change(origin, request.id(), changes, NOTHING);
        }
    }

    private boolean admits(long origin, long id) {
        if (!context.serves()) {
            context.redirectToLeader(origin, id);
            return false;
        }
        if (!context.proposes()) {
            refuse(origin, id, "the leader has just been elected or transfers its leadership: retry soon");
            return false;
        }
        return true;
    }

    private void change(long origin, long id, List<Change> changes, byte[] addresses) {
        String unsafe = unsafe(changes);
        if (unsafe != null) {
            refuse(origin, id, unsafe);
        } else if (pendingIndex == 0
                && !votersAfter(changes).equals(configuration().voters())) {
            await(origin, id, changes);
        } else if (pendingIndex != 0 || !propose(origin, id, changes, addresses)) {
            refuse(origin, id, IN_PROGRESS);
        }
    }

    /** A request takes the place of the leader's own change, and of an earlier try of itself. */
    private void await(long origin, long id, List<Change> changes) {
        Waiting other = waiting;
        if (other != null && other.origin() != Proposals.NO_CLIENT && (other.origin() != origin || other.id() != id)) {
            refuse(origin, id, IN_PROGRESS);
            return;
        }
        Map<Long, Long> replies = new TreeMap<>();
        for (ReplicaSet voters : List.of(configuration().voters(), votersAfter(changes))) {
            for (int i = 0; i < voters.size(); i++) {
                replies.put(voters.at(i), replies(voters.at(i)));
            }
        }
        Waiting next = new Waiting(origin, id, changes, replies);
        waiting = next;
        settle(next);
    }

    /** Returns whether a client's change waits for replies. */
    boolean hasWaitingRequest() {
        Waiting change = waiting;
        return change != null && change.origin() != Proposals.NO_CLIENT;
    }

    /** Proposes or refuses the waiting change, if it is known by now who replies. */
    private void settle(Waiting change) {
        List<Long> promoted = change.changes().stream()
                .filter(each -> each.type() == ChangeType.ADD_VOTER)
                .map(Change::replica)
                .toList();
        String unsafe = promoted.stream()
                .filter(each -> !hasCaughtUp(each))
                .findFirst()
                .map(ReconfigurationHandler::isBehind)
                .orElse(unsafe(change.changes()));
        List<Long> replied = change.replies().keySet().stream()
                .filter(each -> each == context.raft().id()
                        || replies(each) > change.replies().getOrDefault(each, 0L))
                .filter(this::hasCaughtUp)
                .toList();
        if (unsafe != null) {
            waiting = null;
            refuse(change.origin(), change.id(), unsafe);
        } else if (pendingIndex == 0
                && isMajority(replied, configuration().voters())
                && isMajority(replied, votersAfter(change.changes()))
                && replied.containsAll(promoted)) {
            waiting = null;
            if (!propose(change.origin(), change.id(), change.changes(), NOTHING)) {
                refuse(change.origin(), change.id(), IN_PROGRESS);
            }
        }
    }

    /** The voters before a change count too: one that they cannot commit forbids a take-over. */
    private static boolean isMajority(List<Long> replied, ReplicaSet voters) {
        return replied.stream().filter(voters::contains).count() > voters.size() / 2;
    }

    private long replies(long replica) {
        Progress progress = context.raft().tracker().get(replica);
        return progress == null ? 0 : progress.replies();
    }

    private static String isBehind(long replica) {
        return name(replica) + " does not respond, or has not caught up: retry when it has";
    }

    private boolean propose(long origin, long id, List<Change> changes, byte[] addresses) {
        long index = context.raft().lastIndex() + 1;
        Proposal result = context.raft().propose(new ConfigChange(transition(changes), changes, addresses));
        if (result != Proposal.ACCEPTED) {
            return false;
        }
        levels.changeProposed();
        pendingIndex = index;
        pendingOrigin = origin;
        pendingId = id;
        return true;
    }

    /**
     * Two voters come about through a joint configuration, if one may take over. Until the leader
     * has applied a change it commits by the former voters, which need not include the survivor.
     */
    private Transition transition(List<Change> changes) {
        ReplicaSet after = votersAfter(changes);
        boolean makesTwo = after.size() == 2 && !after.equals(configuration().voters());
        return makesTwo && context.gate.hasArbiter() ? Transition.JOINT_IMPLICIT : Transition.AUTO;
    }

    private ReplicaSet votersAfter(List<Change> changes) {
        ReplicaSet after = configuration().voters();
        for (Change each : changes) {
            after = switch (each.type()) {
                case ADD_VOTER -> after.with(each.replica());
                case REMOVE, ADD_LEARNER -> after.without(each.replica());
                case UPDATE -> after;
            };
        }
        return after;
    }

    /** Returns why the change must not be started; null if it may. */
    private @Nullable String unsafe(List<Change> changes) {
        ReplicaSet before = configuration().voters();
        ReplicaSet after = votersAfter(changes);
        if (after.isEmpty()) {
            return "no voter would be left";
        }
        if (after.equals(before)) {
            return null;
        }
        if (!hasMajority(before)) {
            return "no majority of the voters responds and has caught up: restore one first";
        }
        // Without a majority after the change, the group could not even commit the change back.
        return hasMajority(after)
                ? null
                : "no majority of the voters after the change, " + after + ", responds and has caught up";
    }

    private boolean hasMajority(ReplicaSet voters) {
        int good = 0;
        for (int i = 0; i < voters.size(); i++) {
            good += hasCaughtUp(voters.at(i)) ? 1 : 0;
        }
        return good > voters.size() / 2;
    }

    private boolean hasCaughtUp(long replica) {
        Progress progress = context.raft().tracker().get(replica);
        if (progress == null || replica == context.raft().id()) {
            return progress != null;
        }
        return progress.isHeard()
                && (progress.keepsUpWithBatches()
                        || progress.match() + CAUGHT_UP_ENTRIES
                                >= context.raft().commitIndex());
    }

    /** Promotes a learner that has caught up and is needed. Called with every tick. */
    void tick() {
        levels.tick();
        Waiting change = waiting;
        if (change != null) {
            settle(change);
            return;
        }
        Configuration now = configuration();
        if (!context.proposes() || context.isRetired() || pendingIndex != 0 || now.isJoint()) {
            return;
        }
        boolean lacksVoters = now.voters().size() < context.settings.expectedVoters();
        if (!lacksVoters && settledMoves == context.state.moves()) {
            return;
        }
        settledMoves = context.state.moves();
        for (int i = 0; i < now.learners().size(); i++) {
            long learner = now.learners().at(i);
            if (!lacksVoters && !replacesVoter(learner)) {
                continue;
            }
            settledMoves = -1;
            List<Change> changes = promotion(learner);
            if (streams(learner) && unsafe(changes) == null) {
                await(Proposals.NO_CLIENT, 0, changes);
                return;
            }
        }
    }

    private boolean streams(long replica) {
        Progress progress = context.raft().tracker().get(replica);
        return progress != null && progress.state() == Progress.State.REPLICATE && hasCaughtUp(replica);
    }

    private boolean replacesVoter(long learner) {
        ReplicaAddress own = context.state.address(learner);
        ReplicaSet voters = configuration().voters();
        for (int i = 0; own != null && i < voters.size(); i++) {
            ReplicaAddress voter = context.state.address(voters.at(i));
            if (voter != null
                    && voter.replica() != context.raft().id()
                    && voter.node().equals(own.node())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the changes that promote a replica and remove the former replicas of its node. A node
     * whose data directory was wiped has a new replica id, so its old replica never returns.
     */
    private List<Change> promotion(long replica) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(ChangeType.ADD_VOTER, replica));
        ReplicaAddress own = context.state.address(replica);
        for (ReplicaAddress each : context.state.addresses()) {
            boolean formerSelf =
                    own != null && each.replica() != replica && each.node().equals(own.node());
            if (formerSelf && each.replica() != context.raft().id()) {
                changes.add(new Change(ChangeType.REMOVE, each.replica()));
            }
        }
        return changes;
    }

    /**
     * A configuration change was applied.
     *
     * @param failure why it was rejected; null if it is in force
     */
    void applied(Entry entry, @Nullable String failure) {
        if (entry.index() != pendingIndex) {
            return;
        }
        pendingIndex = 0;
        if (failure == null) {
            context.done(pendingOrigin, pendingId, NOTHING);
        } else {
            refuse(pendingOrigin, pendingId, failure);
        }
    }

    void lostLeadership() {
        levels.lostLeadership();
        autopilot = AutopilotReport.NONE;
        Waiting change = waiting;
        waiting = null;
        if (change != null && change.origin() != Proposals.NO_CLIENT) {
            context.redirectToLeader(change.origin(), change.id());
        }
        end(Refusal.LEADERSHIP_LOST);
    }

    void stop() {
        Waiting change = waiting;
        waiting = null;
        if (change != null) {
            context.refuse(change.origin(), change.id(), context.stoppedDuringRequest());
        }
        end(context.stoppedDuringRequest());
    }

    private void end(Refusal refusal) {
        if (pendingIndex != 0) {
            pendingIndex = 0;
            context.refuse(pendingOrigin, pendingId, refusal);
        }
    }

    private Configuration configuration() {
        return context.raft().configuration();
    }

    private void refuse(long origin, long id, String why) {
        context.refuse(origin, id, new Refusal(Outcome.NOT_DONE, Reason.CHANGE_REFUSED, why));
    }

    static String name(long replica) {
        return "replica " + Long.toHexString(replica);
    }
}
