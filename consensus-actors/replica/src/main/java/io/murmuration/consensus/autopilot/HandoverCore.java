package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.autopilot.DecommissionPlan.Step;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the replicas of a node that leaves are relieved, as {@link Departure} says: that of
 * the store, and on a transient node then those of applications. Single-threaded.
 */
public final class HandoverCore {

    /** What has become of the replica of the store. */
    public enum Outcome {
        /** It is still in its group, as a voter or a learner, or its files may be needed. */
        STAYS,
        /** It was removed, or there was none. */
        OUT,
        /** It is the only voter, and no other node can take over. */
        LAST
    }

    /** The node that leaves. */
    public interface Node {

        /** Returns the members as it sees them. */
        MembershipView view();

        /** Returns its replicas; null while it changes its cluster. */
        @Nullable
        Replicas replicas();

        /** Returns whether it has accepted to found a cluster that has not started here yet. */
        boolean isFounding();

        /** Returns whether it has a replica on its disk that waits for the arbiter. */
        boolean isStarting();

        /** Returns whether a member that has not started consensus has joined only lately. */
        default boolean isNew(Member undeclared) {
            return true;
        }

        /** Advertises how far the node has come. */
        void leaves(Stage stage);

        /** Passes the time to {@code input} after a delay, on the thread of the core. */
        void after(Duration delay, LongConsumer input);

        /** Calls {@link Replicas#keepVote}, unless the node only gives its replica up. */
        void keepVote(Consumer<Boolean> then);

        /** Returns whether it stops with a state that it could write to an arbiter. */
        default boolean canSave() {
            return false;
        }

        /**
         * Returns the term of another leader that has shown after that entry that it can write
         * backups; 0 if none has.
         */
        default long termOfHeirAfter(long index) {
            return 0;
        }

        /** Returns whether it stops, and its arbiter has yet to show that it takes writes. */
        default boolean awaitsArbiter() {
            return false;
        }

        /** Returns whether the arbiter has the store of this node. Otherwise the node saves it. */
        default boolean hasSaved() {
            return true;
        }

        /** Returns whether it stops, and finds its record missing. */
        default boolean missesRecord() {
            return false;
        }

        /** Writes a backup in case the node is killed, also where the record is missing. */
        default void saveAhead() {}

        /** Returns whether it is writing a backup now. */
        default boolean isSaving() {
            return false;
        }

        /** Tells the operator that there is neither such an heir nor that backup. */
        default void notSaved() {}

        /** The time limit has restarted, because an heir receives the state or voters change. */
        void extended();

        /** Tells the operator what a replica has been waiting for, once for each reason. */
        void waits(String group, String reason);

        /** Tells the operator that a replica stops although it was not relieved. */
        void notRelieved(String group, String reason);

        /** Tells the operator that no other node has taken an application's group over. */
        void lastOf(String group);

        /** The handover has ended. This is called once. */
        void ended(Outcome outcome);
    }

    /** The replicas that a node has in one cluster. */
    public interface Replicas {

        /** Returns that of the store; null if none runs. */
        @Nullable
        Replica store();

        /** Returns those of applications. */
        List<Replica> others();

        /** Returns whether a replica of the store has started, even if it has ended since. */
        boolean hasBegun();

        /** Returns whether the replica of the store has ended while it was in its group. */
        boolean hasLostStore();

        /** Returns whether the node has an arbiter, in which the state can outlive all replicas. */
        boolean hasArbiter();

        /** Calls {@link AutopilotCore#keepVote} for the store, and answers on the core's thread. */
        void keepVote(Consumer<Boolean> then);

        /** Stops the replica of the store, which was removed for good. */
        void releaseStore();

        /** Returns whether a group is being started or parked, which needs the store. */
        default boolean changesGroups() {
            return false;
        }

        /**
         * Gives the store the logs of groups, and calls {@code then} once it has them.
         *
         * @param relieved the groups that need no log of this node
         */
        default void parkGroups(Set<String> relieved, Runnable then) {
            then.run();
        }

        /** Returns the groups of applications of which the node has a log. */
        default List<String> withLogs() {
            return List.of();
        }

        /** Closes all logs after {@link #parkGroups}, and passes whether a backup has them now. */
        default void saveGroups(Consumer<Boolean> then) {
            then.accept(true);
        }
    }

    /**
     * One replica of the node.
     *
     * @param own gives what it has published last
     * @param keepLead calls {@link AutopilotCore#keepLead}
     */
    public record Replica(String group, Supplier<OwnReplica> own, GroupCalls calls, Consumer<Boolean> keepLead) {}

    /** The node asks the leader again after this time. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration ANSWER = Duration.ofSeconds(1);
    private static final Duration SLOW_ANSWER = Duration.ofSeconds(3);

    /** Reasons for waiting that end sooner are not told. */
    private static final long TOLD_AFTER_NANOS = 1_000_000_000L;

    /** A leader that can write backups usually shows that within this time. */
    private static final long HEIR_NANOS = 3_000_000_000L;

    private static final String NO_HEIR = "no heir has shown that it can write backups, so this node tries to";

    private static final String OUTAGE = "the arbiter is away, so this last voter waits for it or for an heir";

    /** A last voter that waits writes a backup so often, unless nothing has changed. */
    private static final long BACKUP_NANOS = 5_000_000_000L;

    /** The last such part of the time is left for tries of the final backup. */
    private static final int PART_FOR_TRIES = 4;

    /** A group of an application is given to the store within the last such part of the time. */
    private static final int PART_FOR_PARKING = 3;

    private final Node node;
    private final Goal goal;
    private final long patienceNanos;
    private @Nullable Outcome outcome;
    private long untilNanos;
    private boolean awaited;
    private boolean hasToldOfStart;

    /** Since when the last voter has found its arbiter away; null if it is not. */
    private @Nullable Long awayNanos;

    private long outageNanos;

    /** The first status of the leader in which the replica of the store is removed. */
    private @Nullable GroupStatus removal;

    /** The term of the leader that has shown since that it can write backups; 0 if none has. */
    private long heirTerm;

    /** The relieved groups of which the node of that first leader has all that this one has. */
    private final Set<String> groupsAtLeader = new TreeSet<>();

    private int groups;
    private final Set<String> relievedGroups = new TreeSet<>();

    /**
     * Creates a handover that has not begun.
     *
     * @param patience for how long the node waits for others
     */
    public HandoverCore(Node node, Goal goal, Duration patience) {
        this.node = node;
        this.goal = goal;
        patienceNanos = patience.toNanos();
    }

    /** Advertises that the node leaves, and starts the time limit. */
    public void begin(long nowNanos) {
        untilNanos = nowNanos + patienceNanos;
        node.leaves(Stage.LEAVING);
        leaveStore(nowNanos);
    }

    /** The node needs the store no longer. Until now, a last voter would still hand over. */
    public void await() {
        awaited = true;
    }

    /** Returns for how long the last voter has waited for an arbiter that is still away. */
    public long outageNanos() {
        return outageNanos;
    }

    /** Ends the handover where it is, unless it has ended. */
    public void end() {
        end(Outcome.STAYS);
    }

    private void end(Outcome reached) {
        if (outcome == null) {
            outcome = reached;
            node.ended(reached);
        }
    }

    private void endOut(Replicas replicas) {
        if (needsBackup(replicas)) {
            node.after(Duration.ZERO, now -> awaitBackup(replicas, now));
        } else {
            end(Outcome.OUT);
        }
    }

    private boolean lacksHeir() {
        if (removal == null || !node.canSave()) {
            return false;
        }
        heirTerm = heirTerm == 0 ? node.termOfHeirAfter(removal.appliedIndex()) : heirTerm;
        return heirTerm == 0;
    }

    /** An heir vouches only for its own replicas. Any node may take a log out of the store. */
    private boolean needsBackup(Replicas replicas) {
        if (removal == null || !node.canSave()) {
            return false;
        }
        return lacksHeir()
                || !replicas.withLogs().stream()
                        .allMatch(group ->
                                heirTerm == Objects.requireNonNull(removal).term() && groupsAtLeader.contains(group));
    }

    /** A backup that is under way gets the time that the groups have left. */
    private void awaitBackup(Replicas replicas, long now) {
        if (outcome != null) {
            return;
        }
        if (!needsBackup(replicas)) {
            end(Outcome.OUT);
        } else if (node.isSaving() && now - untilNanos < 0) {
            node.after(PAUSE, later -> awaitBackup(replicas, later));
        } else if (!replicas.withLogs().isEmpty()) {
            // They have gone on since any backup of the store.
            replicas.saveGroups(this::endWithoutHeir);
        } else {
            endWithoutHeir(node.hasSaved());
        }
    }

    private void endWithoutHeir(boolean isSaved) {
        if (!isSaved) {
            node.notSaved();
        }
        end(isSaved ? Outcome.OUT : Outcome.STAYS);
    }

    private void leaveStore(long now) {
        if (outcome != null) {
            return;
        }
        Replicas replicas = node.replicas();
        Replica store = replicas == null ? null : replicas.store();
        if (replicas != null
                && store != null
                && (goal.isTransient() || store.own().get().mayBeRelieved(goal.voters()))) {
            new Wait(replicas, store, true, now).look();
        } else if (replicas == null && node.isStarting() && now - untilNanos < 0) {
            // It may be a voter, or have the only copy of the last writes.
            if (!hasToldOfStart && now - (untilNanos - patienceNanos) >= TOLD_AFTER_NANOS) {
                hasToldOfStart = true;
                node.waits(GroupSettings.STORE, "the replica of this node starts when the arbiter has answered");
            }
            node.after(PAUSE, this::leaveStore);
        } else if (replicas == null || !goal.isTransient() || replicas.hasLostStore()) {
            end(Outcome.STAYS);
        } else if (node.isFounding() && now - untilNanos < 0) {
            // The other founders count on its vote, until the proposer gives up.
            node.after(PAUSE, this::leaveStore);
        } else if (awaited || replicas.hasBegun()) {
            leaveGroups(replicas, now);
        } else {
            // A founding that is under way may still give this node a replica.
            node.after(PAUSE, this::leaveStore);
        }
    }

    private void leaveGroups(Replicas replicas, long now) {
        node.leaves(Stage.OUT);
        List<Replica> others = replicas.others();
        groups = others.size();
        if (groups == 0) {
            replicas.parkGroups(relievedGroups, () -> endOut(replicas));
        }
        others.forEach(each -> new Wait(replicas, each, false, now).look());
    }

    /** The wait of one replica. */
    private final class Wait {

        private final Replicas replicas;
        private final Replica replica;
        private final boolean isStore;
        private final Departure departure;
        private final long beganNanos;
        private Duration answer = ANSWER;
        private String reason = "";
        private String told = "";
        private long sinceNanos;
        private boolean keepsVote;
        private long backupNanos;

        /** What the group had committed when this replica was first seen as removed; 0 before. */
        private long removedIndex;

        Wait(Replicas replicas, Replica replica, boolean isStore, long now) {
            this.replicas = replicas;
            this.replica = replica;
            this.isStore = isStore;
            beganNanos = now;
            backupNanos = now;
            // The store's last voter may have the same time limit, and must still take the log.
            long until = isStore ? untilNanos : untilNanos - patienceNanos / PART_FOR_PARKING;
            departure = new Departure(
                    replica.own().get().id(),
                    goal.isTransient(),
                    isStore && lacksBackups(),
                    now,
                    Math.max(0, until - now));
        }

        private boolean lacksBackups() {
            return goal.isTransient() && !replicas.hasArbiter();
        }

        /** The status is taken after the read, so it is not that of a former leader. */
        void look() {
            GroupCalls calls = replica.calls();
            calls.readPause(answer, (pause, failure, now) -> {
                if (failure != null) {
                    looked(null, false, now);
                } else {
                    calls.status(GroupCalls.LEADER, answer, (status, none, at) -> looked(status, pause != null, at));
                }
            });
        }

        private void lookLater() {
            node.after(PAUSE, now -> look());
        }

        private void looked(@Nullable GroupStatus status, boolean paused, long now) {
            if (outcome != null) {
                return;
            }
            MembershipView view = node.view();
            boolean mayAnswer = status == null
                    && (mayTakeOver(replica) || replica.own().get().majorityMayAnswer(view, goal.isTransient()));
            boolean slow = mayAnswer && untilNanos - now > SLOW_ANSWER.toNanos() * 2;
            // The last seconds are for a backup, if there is a place for one.
            if (slow || (mayAnswer && isStore && lacksBackups())) {
                departure.majorityLives(now);
            }
            answer = slow ? SLOW_ANSWER : status == null ? ANSWER : answer;
            Step step = status == null ? departure.unanswered(now) : next(status, view, paused, now);
            if (mayHaveOnlyCopy(status, now)) {
                beginBackup(now);
            }
            switch (step.deed()) {
                case NOTHING -> relieved(now);
                case ALONE -> alone(now);
                case PROMOTE -> change(id -> new Request.PromoteReplica(id, step.replica()));
                case TRANSFER -> change(id -> new Request.TransferLeader(id, step.replica()));
                case REMOVE -> remove(step.replica(), status != null && status.leader() == step.replica());
                case ASK, WAIT -> {
                    if (awaited && departure.awaitsMember()) {
                        beginBackup(now);
                    }
                    tell(departure.why(), now);
                    lookLater();
                }
            }
        }

        /**
         * An arbiter without its record may have been emptied. A leader saves for all replicas,
         * also while code of the application still runs. A quick handover leaves that to the heir.
         */
        private boolean mayHaveOnlyCopy(@Nullable GroupStatus status, long now) {
            return isStore
                    && now - beganNanos >= TOLD_AFTER_NANOS
                    && (status == null || status.leader() == replica.own().get().id())
                    && node.missesRecord();
        }

        /** Whatever has become of the other voter, the arbiter may let this one lead. */
        private boolean mayTakeOver(Replica one) {
            return replicas.hasArbiter() && one.own().get().isOneOfTwo();
        }

        private Step next(GroupStatus status, MembershipView view, boolean paused, long now) {
            GroupView group = GroupView.of(status, view, new AbsenceTracker(), goal, isStore);
            if (lacksBackups() && departure.extendForHeir(status.replicas(), group, now)) {
                untilNanos = now + patienceNanos;
                node.extended();
            }
            // A group of an application gets no more time, as the store must still take its log.
            if (isStore && goal.isTransient() && departure.extendForChange(group, now)) {
                node.extended();
            }
            Fleet all = isStore ? Fleet.of(view) : new Fleet(view.self(), List.of());
            // A wait costs a second backup. Without an arbiter, any member is worth it.
            List<Member> starting = all.undeclared().stream()
                    .filter(each -> lacksBackups() || node.isNew(each))
                    .toList();
            Fleet fleet = new Fleet(all.self(), all.instances(), all.clients(), starting);
            Step step = departure.next(status, group, fleet, paused, now);
            if (departure.isRemoved()) {
                removed(status);
            }
            replica.keepLead().accept(departure.isRestless());
            return isStore && lacksBackups() ? departure.withoutBackups(step, status, group, now) : step;
        }

        private void removed(GroupStatus status) {
            GroupStatus store = removal;
            removedIndex = removedIndex == 0 ? status.commitIndex() : removedIndex;
            if (isStore) {
                removal = store == null ? status : store;
            } else if (store != null
                    && store.replicas().stream()
                            .filter(each -> each.address().replica() == store.leader())
                            .anyMatch(leader -> hasLog(status, leader.address().node()))) {
                groupsAtLeader.add(replica.group());
            }
        }

        /** A replica that answers may still be receiving the state. */
        private boolean hasLog(GroupStatus group, String node) {
            return group.replicas().stream()
                    .anyMatch(each ->
                            each.address().node().equals(node) && each.active() && each.matchIndex() >= removedIndex);
        }

        /** A follower may lead by the time that its request arrives, which a reseat refuses. */
        private void remove(long removed, boolean leads) {
            change(id -> leads ? new Request.RemoveReplica(id, removed) : new Request.Reseat(id, 0, 0, removed));
        }

        /** The next status shows whether the change was made. */
        private void change(LongFunction<Request> request) {
            replica.calls().change(GroupCalls.LEADER, request, SLOW_ANSWER, (done, failure, now) -> lookLater());
        }

        /** A wait that the platform may cut short must not keep the writes from the arbiter. */
        private void beginBackup(long now) {
            if (now - backupNanos >= 0 && node.canSave()) {
                backupNanos = now + BACKUP_NANOS;
                node.saveAhead();
            }
        }

        private void tell(String why, long now) {
            if (!why.equals(reason)) {
                reason = why;
                sinceNanos = now;
            } else if (!reason.equals(told) && now - sinceNanos >= TOLD_AFTER_NANOS) {
                told = reason;
                node.waits(replica.group(), reason);
            }
        }

        private void relieved(long now) {
            if (!departure.isRemoved() && !departure.why().isEmpty()) {
                node.notRelieved(replica.group(), departure.why());
            }
            if (!isStore) {
                if (departure.isRemoved()) {
                    relievedGroups.add(replica.group());
                }
                leftGroup();
            } else if (goal.isTransient() && departure.isRemoved()) {
                // The other half of the time is for the groups of applications.
                long most = Math.max(patienceNanos / 8, untilNanos - now - patienceNanos / 2);
                release(now + Math.min(HEIR_NANOS, most / 4), now + most, now);
            } else {
                end(Outcome.STAYS);
            }
        }

        private void release(long saveNanos, long latestNanos, long now) {
            if (outcome != null) {
                return;
            }
            boolean lacksHeir = lacksHeir();
            boolean saves = lacksHeir && now - saveNanos >= 0;
            if (saves && !told.equals(NO_HEIR)) {
                told = NO_HEIR;
                node.waits(replica.group(), NO_HEIR);
            }
            if (lacksHeir && !(saves && node.hasSaved()) && now - latestNanos < 0) {
                node.after(PAUSE, later -> release(saveNanos, latestNanos, later));
                return;
            }
            replicas.releaseStore();
            leaveGroups(replicas, now);
        }

        private void alone(long now) {
            // One of two voters may not have applied all that its group has acknowledged.
            boolean isEarly = now - untilNanos < 0
                    && (replicas.changesGroups() || replicas.others().stream().anyMatch(this::mayTakeOver));
            if (!isStore) {
                node.lastOf(replica.group());
                leftGroup();
            } else if (!awaited || isEarly) {
                lookLater();
            } else if (keepsVote) {
                end(Outcome.LAST);
            } else if (awaitsArbiter(now)) {
                tell(OUTAGE, now);
                if (told.equals(OUTAGE)) {
                    // It may take backups although its record is locked.
                    beginBackup(now);
                }
                lookLater();
            } else {
                // A learner that is promoted from now on would be left as one of two voters.
                keepsVote = true;
                node.keepVote(hasStepped -> {
                    if (!hasStepped
                            && replica.own().get().configuration().voters().size() == 1) {
                        end(Outcome.LAST);
                    } else {
                        look();
                    }
                });
            }
        }

        /** A closed log takes no heir, which alone can save the store if the outage lasts. */
        private boolean awaitsArbiter(long now) {
            awayNanos = node.awaitsArbiter() ? Objects.requireNonNullElse(awayNanos, now) : null;
            long forTries = patienceNanos / PART_FOR_TRIES;
            outageNanos = awayNanos == null ? 0 : Math.min(now - awayNanos, patienceNanos - forTries);
            return awayNanos != null && untilNanos - now > forTries;
        }

        private void leftGroup() {
            if (--groups == 0) {
                replicas.parkGroups(relievedGroups, () -> endOut(replicas));
            }
        }
    }
}
