package io.murmuration.consensus.raft;

import io.murmuration.consensus.raft.Election.Cause;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.RaftMessage.AppendReply;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.HeartbeatReply;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.Propose;
import io.murmuration.consensus.raft.RaftMessage.ReadIndex;
import io.murmuration.consensus.raft.RaftMessage.ReadIndexReply;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.StorageAppended;
import io.murmuration.consensus.raft.RaftMessage.TransferLeadership;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a Raft group (Ongaro and Ousterhout, USENIX ATC 2014; Ongaro's thesis, 2014). This
 * class passes each input to the part that handles it.
 *
 * <p>Its inputs are ticks, messages, proposals, reads and acknowledgements. After each batch of
 * inputs, while {@link #hasReady}, take a {@link Ready} and carry it out. Single-threaded; reads no
 * clock; the same seed and inputs give exactly the same output. Times are monotonic and matter for
 * leases only.
 *
 * <p>An {@link IllegalStateException} means that safety is violated (the log has lost entries that
 * it had acknowledged, or there are two leaders of one term): the node must stop.
 */
public final class Raft {

    private final Replica replica;
    private final Election election;
    private final Replication replication;
    private final SnapshotInstall snapshotInstall;
    private final Lease lease;
    private final Reads reads;
    private final Transfer transfer;
    private final TakeOver takeOver;
    private final Reconfiguration reconfiguration;
    private final ProposalGate proposalGate;
    private final DiskStallDetector diskStallDetector;
    private final ReadyBuilder readyBuilder;
    private RaftInput.@Nullable Listener listener;

    /**
     * Continues from the state in {@code store}.
     *
     * @param applied index that the state machine has applied already; entries up to there are not
     *     handed out again
     * @param seed of election timeouts and read ids: different for each replica and each start
     * @throws IllegalArgumentException if the stored state is inconsistent
     */
    public Raft(RaftSettings settings, LogStore store, long applied, long seed, long nowNanos) {
        replica = new Replica(settings, store, seed, this::termOrRoleChanged);
        replication = new Replication(replica);
        election = new Election(replica, replication);
        snapshotInstall = new SnapshotInstall(replica, replication);
        lease = new Lease(settings.reads());
        reads = new Reads(replica, replication, lease, seed);
        transfer = new Transfer(replica, replication, lease);
        takeOver = new TakeOver(replica, replication, election);
        reconfiguration = new Reconfiguration(replica, replication, lease, transfer);
        proposalGate = new ProposalGate(replica, replication, reconfiguration);
        diskStallDetector = new DiskStallDetector(settings.elections().stallTicks());
        replica.nowNanos = nowNanos;
        replica.tracker.switchTo(store.configuration(), replica.log.lastIndex());
        HardState stored = store.hardState();
        // A replica that forgot its term or its vote could vote twice in a term, or accept entries
        // of a deposed leader (thesis §3.8).
        replica.term = stored.term();
        replica.vote = stored.vote();
        replica.log.resume(stored.commit(), applied);
        replica.becomeFollower(replica.term, Replica.NONE);
        if (settings.reads().leases()) {
            // It may have granted a lease just before it was stopped.
            replica.leaseGrant.give(nowNanos, settings.reads().leaseNanos());
        }
        readyBuilder = new ReadyBuilder(replica, reads);
    }

    /**
     * Passes all inputs and outputs from now on to {@code listener} too. Only for asynchronous
     * storage: {@link #advance} is not passed on.
     */
    public void listen(RaftInput.Listener to) {
        listener = to;
        replica.log.readThrough(to::reading);
    }

    private void taken(RaftInput input, long nowNanos) {
        if (listener != null) {
            listener.taken(input, nowNanos);
        }
    }

    private void termOrRoleChanged() {
        election.reset();
        reads.reset();
        transfer.reset();
    }

    /** Returns whether a write has had no answer for much longer than a stall takes. */
    public boolean diskHangs() {
        return diskStallDetector.hangs();
    }

    /** Handles a tick. */
    public void tick(long nowNanos) {
        taken(RaftInput.Tick.TICK, nowNanos);
        at(nowNanos);
        boolean storesEntries = replica.settings.switches().asyncStorage()
                && replica.log.unstable().isInProgress();
        diskStallDetector.tick(storesEntries || replica.isStoringVote());
        // No other replica could take over from the only voter.
        boolean stalled =
                storesEntries && diskStallDetector.isStalled() && !replica.isOnlyVoter() && !replica.isTakingOver();
        if (stalled && !replica.outbox.isSilent()) {
            replica.counters.stalls++;
            if (replica.role != Role.FOLLOWER) {
                replica.becomeFollower(replica.term, Replica.NONE);
            }
            // Replies to heartbeats would make a leader count on a replica that can store nothing.
            replica.outbox.silence(true);
        }
        if (replica.isLeader()) {
            tickLeader();
        } else {
            election.tick();
        }
    }

    private void tickLeader() {
        replica.heartbeatElapsed++;
        replica.electionElapsed++;
        RaftSettings.Elections elections = replica.settings.elections();
        if (replica.electionElapsed >= elections.electionTicks()) {
            replica.electionElapsed = 0;
            if (replica.settings.switches().checkQuorum()) {
                checkQuorum();
            }
        }
        if (replica.isLeader() && replica.transferee != Replica.NONE) {
            transfer.tick(diskStallDetector.extraTicks());
        }
        if (replica.isLeader() && replica.heartbeatElapsed >= elections.heartbeatTicks()) {
            replica.heartbeatElapsed = 0;
            leaveJoint();
            reads.heartbeat();
            replication.sendBatches();
        } else if (replica.isLeader()) {
            reads.askAgain();
        }
    }

    /**
     * Steps down if no majority answers (thesis §6.2). Otherwise clients would wait for a leader
     * that commits nothing, and the followers that still hear it would ignore all candidates.
     */
    private void checkQuorum() {
        if (!replica.tracker.quorumActive() && !replica.isTakingOver()) {
            replica.becomeFollower(replica.term, Replica.NONE);
        }
        for (int i = 0; i < replica.tracker.size(); i++) {
            Progress peer = replica.tracker.at(i);
            if (peer.id != replica.id()) {
                peer.checked();
            }
        }
    }

    private void at(long nowNanos) {
        replica.nowNanos = nowNanos;
        lease.inputAt(nowNanos);
    }

    /**
     * Handles a message of another replica, or an acknowledgement of the own storage. Messages may
     * be lost, duplicated and reordered; acknowledgements of storage may not.
     */
    public void step(RaftMessage message, long nowNanos) {
        if (listener != null) {
            listener.taken(new RaftInput.Step(message), nowNanos);
        }
        at(nowNanos);
        replica.counters.messages += message.from() == replica.id() ? 0 : 1;
        if (message instanceof StorageAppended stored) {
            onStored(stored);
        } else if (isAnswer(message) && replica.tracker.get(message.from()) == null) {
            // The sender is not in the configuration. Its term must not depose this group's leader.
            replica.counters.ignoredMessages++;
        } else if (message.term() > replica.term) {
            // The check comes before the term is adopted, since the new term alone would depose the
            // leader (thesis §4.2.3).
            if (!(message instanceof RequestVote request) || !election.ignores(request)) {
                stepNewerTerm(message);
            }
        } else if (message.term() < replica.term && message.term() != 0) {
            // A vote or an acknowledgement of an older term must not count (thesis §3.3). Forwarded
            // reads and proposals have term 0, and are valid in every term.
            stepOlderTerm(message);
        } else {
            stepSameTerm(message);
        }
    }

    private static boolean isAnswer(RaftMessage message) {
        return message instanceof AppendReply
                || message instanceof HeartbeatReply
                || message instanceof VoteReply
                || message instanceof ReadIndexReply;
    }

    private void onStored(StorageAppended stored) {
        diskStallDetector.answered();
        replica.writesBeforeVote = Math.max(0, replica.writesBeforeVote - 1);
        replica.writesUnderWay = Math.max(0, replica.writesUnderWay - 1);
        replica.outbox.silence(false);
        // An acknowledgement of an older term may concern entries that were overwritten since, and
        // then written again with the same index and term (etcd's "ABA race"). It does not count.
        if (stored.index() != 0 && stored.term() == replica.term) {
            replica.log.unstable().stableTo(stored.index(), stored.entryTerm());
        }
        if (stored.snapshot() != 0) {
            replica.log.unstable().stableSnapshot(stored.snapshot());
            noteApplied(stored.snapshot());
        }
    }

    private void stepNewerTerm(RaftMessage message) {
        boolean preVote = message instanceof RequestVote request && request.preVote();
        boolean preVoteGranted = message instanceof VoteReply reply && reply.preVote() && !reply.reject();
        // A higher term ends every role (thesis §3.3). A pre-vote and its grant are the exceptions,
        // because the term that they name has not begun.
        if (!preVote && !preVoteGranted) {
            boolean fromLeader = message instanceof AppendEntries
                    || message instanceof Heartbeat
                    || message instanceof InstallSnapshot;
            replica.becomeFollower(message.term(), fromLeader ? message.from() : Replica.NONE);
        }
        stepSameTerm(message);
    }

    private void stepOlderTerm(RaftMessage message) {
        RaftSettings.Switches switches = replica.settings.switches();
        boolean fromLeader = message instanceof Heartbeat || message instanceof AppendEntries;
        if (fromLeader && (switches.checkQuorum() || switches.preVote())) {
            // Tells a former leader the new term, as it may get no vote request. Otherwise this
            // replica, with its higher term, could neither win an election nor follow that leader.
            replica.outbox.sendDurably(new AppendReply(replica.id(), message.from(), replica.term, 0, false, 0, 0));
        } else if (message instanceof RequestVote request && request.preVote()) {
            // The rejection tells the sender the present term. Without it, the replica with the
            // longest log might ask in an old term forever (etcd#8243).
            election.refuse(request);
        } else {
            replica.counters.ignoredMessages++;
        }
    }

    private void stepSameTerm(RaftMessage message) {
        if (message instanceof RequestVote request) {
            if (request.term() > replica.term || !election.ignores(request)) {
                election.onRequestVote(request);
            }
        } else if (message instanceof VoteReply reply) {
            takeOver.onVoteReply(reply);
            election.onVoteReply(reply);
        } else if (replica.isLeader()) {
            stepLeader(message);
        } else {
            stepFollower(message);
        }
    }

    private void stepLeader(RaftMessage message) {
        if (message instanceof ReadIndex read) {
            replication.onReadIndex(read.from());
            reads.onReadIndex(read);
            return;
        }
        if (message instanceof Propose forwarded) {
            proposalGate.onPropose(forwarded);
            return;
        }
        if (message instanceof TransferLeadership request) {
            transfer.start(request.target());
            return;
        }
        Progress peer = replica.tracker.get(message.from());
        if (peer == null) {
            replica.counters.ignoredMessages++;
        } else if (message instanceof AppendReply reply) {
            peer.replies++;
            replication.onAppendReply(reply, peer);
            transfer.proceed(peer);
        } else if (message instanceof HeartbeatReply reply) {
            peer.replies++;
            replication.onHeartbeatReply(peer);
            reads.onHeartbeatReply(peer, reply.round());
        } else if (message instanceof AppendEntries || message instanceof Heartbeat) {
            // Raft elects at most one leader in a term (thesis §3.4), so a voter has lost its
            // stored vote, or two processes have the same id. Continuing would let the logs
            // diverge.
            throw new IllegalStateException("two leaders of term " + replica.term + ": "
                    + Long.toHexString(message.from()) + " and this one, " + Long.toHexString(replica.id()));
        } else {
            replica.counters.ignoredMessages++;
        }
    }

    private void stepFollower(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            follow(append);
            replication.onAppendEntries(append);
        } else if (message instanceof Heartbeat heartbeat) {
            follow(heartbeat);
            if (heartbeat.leaseNanos() > 0) {
                replica.leaseGrant.give(replica.nowNanos, heartbeat.leaseNanos());
            }
            replication.onHeartbeat(heartbeat);
        } else if (message instanceof InstallSnapshot snapshot) {
            follow(snapshot);
            snapshotInstall.onInstallSnapshot(snapshot);
        } else if (replica.role != Role.FOLLOWER) {
            replica.counters.ignoredMessages++;
        } else if (message instanceof RaftMessage.TimeoutNow) {
            election.onTimeoutNow();
        } else if (message instanceof ReadIndexReply reply) {
            reads.onReadIndexReply(reply);
        } else if (message instanceof TransferLeadership request && replica.leader != Replica.NONE) {
            askForTransfer(request.target());
        } else {
            replica.counters.ignoredMessages++;
        }
    }

    /** Accepts the sender as the leader of this term. */
    private void follow(RaftMessage message) {
        // Another candidate has won this term, so this replica's campaign is over (thesis §3.4).
        if (replica.role != Role.FOLLOWER) {
            replica.becomeFollower(replica.term, message.from());
        }
        replica.leader = message.from();
        election.leaderHeard();
        takeOver.leaderHeard();
    }

    /** Proposes one command; see {@link #propose(List)}. */
    public Proposal propose(byte[] payload) {
        return propose(List.of(payload));
    }

    /**
     * Proposes commands, all or none. The payloads are kept, not copied. An accepted command can
     * still be lost if the leader changes. Committed ones come out of {@link Ready#committed}, with
     * the term and the index that they were given here ({@link #lastIndex}).
     */
    public Proposal propose(List<byte[]> payloads) {
        if (listener != null) {
            listener.taken(new RaftInput.Propose(payloads), replica.nowNanos);
        }
        return proposalGate.propose(payloads);
    }

    /** Proposes a configuration change. Only one at a time is accepted. */
    public Proposal propose(ConfigChange change) {
        taken(new RaftInput.ProposeChange(change), replica.nowNanos);
        return proposalGate.propose(change);
    }

    /**
     * Applies a configuration change that came out of {@link Ready#committed}, in the order of the
     * entries; an entry without payload is {@link ConfigChange#LEAVE_JOINT}.
     *
     * @return the new configuration
     * @throws ConfigChangeException if it cannot be applied to the present one; nothing has changed
     *     then
     */
    public Configuration apply(ConfigChange change) {
        taken(new RaftInput.Apply(change), replica.nowNanos);
        return reconfiguration.apply(change);
    }

    /**
     * Notes that all entries up to {@code index} that were handed out in {@link Ready#committed}
     * are applied.
     */
    public void applied(long index) {
        if (listener != null) {
            listener.taken(new RaftInput.Applied(index), replica.nowNanos);
        }
        noteApplied(index);
    }

    private void noteApplied(long index) {
        readyBuilder.applied(index);
        leaveJoint();
    }

    /** Proposes to leave a joint configuration, if the leader has to do so now. */
    private void leaveJoint() {
        if (reconfiguration.shouldLeaveJoint()) {
            // Rejected during a transfer of leadership: if that fails, a later tick tries again.
            proposalGate.propose(ConfigChange.LEAVE_JOINT);
        }
    }

    /**
     * Sets whether the state machine is installing a snapshot. Meanwhile this replica votes and
     * stores entries, but does not campaign, since it could serve no requests.
     */
    public void replacingState(boolean underWay) {
        if (underWay != replica.stateReplaced) {
            taken(new RaftInput.ReplacingState(underWay), replica.nowNanos);
        }
        replica.stateReplaced = underWay;
    }

    /** Campaigns at once, as after an election timeout. */
    public void campaign(long nowNanos) {
        taken(new RaftInput.Campaign(), nowNanos);
        at(nowNanos);
        election.campaign(Cause.TIME_OUT);
    }

    /**
     * Returns the applied configuration and those that follow it up to the end of the log. It is
     * empty while a snapshot or many committed entries wait to be applied.
     */
    public List<Configuration> configurationsAhead() {
        return replica.log.ask(takeOver::configurationsAhead);
    }

    /**
     * Returns the change by which this replica would go on alone. It is null unless there are two
     * voters, and all {@link #configurationsAhead} need this one and are not joint. Its log then
     * has every committed entry, provided that the group began with these two voters or came to
     * them through a joint configuration.
     */
    public @Nullable ConfigChange changeOfSurvivor() {
        return replica.log.ask(takeOver::changeOfSurvivor);
    }

    /**
     * Begins a term and votes for itself in it, without asking others. Has no effect if it has done
     * so in this term, hears a leader, or may not campaign, as under a lease that it has granted.
     */
    public void seal(long nowNanos) {
        taken(new RaftInput.Seal(), nowNanos);
        at(nowNanos);
        takeOver.seal();
    }

    /** Returns whether the seal is durable. A later term, any leader and a restart end it. */
    public boolean isSealed() {
        return takeOver.isSealed();
    }

    /**
     * Leads the term of the seal as the only voter. Has no effect unless it is sealed in that term.
     *
     * @param term for which an arbiter has given its vote to this replica
     * @param change the present {@link #changeOfSurvivor}. It is an input because a record of this
     *     core has no payloads, from which a replay could tell it
     */
    public void takeOver(long term, ConfigChange change, long nowNanos) {
        taken(new RaftInput.TakeOver(term, change), nowNanos);
        at(nowNanos);
        takeOver.takeOver(term, change);
    }

    /** Returns whether this replica leads, or has heard a leader within an election timeout. */
    public boolean hearsLeader() {
        return election.hearsLeader();
    }

    /**
     * Transfers leadership to {@code target}, or asks the leader to. It ends after a timeout at the
     * latest; {@link Ready.RoleChange} shows whether it succeeded.
     */
    public void transferLeadership(long target, long nowNanos) {
        taken(new RaftInput.Transfer(target), nowNanos);
        at(nowNanos);
        askForTransfer(target);
    }

    private void askForTransfer(long target) {
        if (replica.isLeader()) {
            transfer.start(target);
        } else if (replica.leader != Replica.NONE && replica.role == Role.FOLLOWER) {
            replica.outbox.send(new TransferLeadership(replica.id(), replica.leader, replica.term, target));
        }
    }

    /**
     * Forgets the leader without a new term, so that this replica can vote at once. Has no effect
     * with leases.
     */
    public void forgetLeader() {
        taken(new RaftInput.ForgetLeader(), replica.nowNanos);
        if (replica.role == Role.FOLLOWER && !replica.settings.reads().leases()) {
            replica.leader = Replica.NONE;
        }
    }

    /**
     * Asks for the index from which on the applied state may answer a linearizable read that was
     * invoked before this call. The answer comes with the same context in {@link Ready#reads},
     * unless a message is lost or this replica restarts. The caller needs a deadline of its own,
     * after which it asks again with another context.
     *
     * @param lease whether a lease suffices, if this leader has one at present
     */
    public void read(long context, boolean lease, long nowNanos) {
        if (listener != null) {
            listener.taken(new RaftInput.Read(context, lease), nowNanos);
        }
        at(nowNanos);
        reads.read(context, lease);
    }

    /** Returns whether a lease read that was granted before may still be answered at this time. */
    public boolean leaseHolds(long nowNanos) {
        taken(new RaftInput.CheckLease(), nowNanos);
        at(nowNanos);
        return replica.isLeader() && lease.holds(nowNanos);
    }

    /**
     * Hint that the process of {@code leader} has probably ended. A pre-vote may start early; the
     * lease that this replica has granted still holds.
     */
    public void hint(long leader) {
        taken(new RaftInput.Hint(leader), replica.nowNanos);
        election.hint(leader);
    }

    /** Notes that a message to {@code peer} was not delivered. */
    public void reportUnreachable(long peer) {
        taken(new RaftInput.Unreachable(peer), replica.nowNanos);
        Progress progress = replica.tracker.get(peer);
        if (replica.isLeader() && progress != null) {
            replication.onUnreachable(progress);
            reads.onUnreachable(progress);
        }
    }

    /** Notes that sending the snapshot for {@code peer} has succeeded or failed. */
    public void reportSnapshot(long peer, boolean arrived) {
        taken(new RaftInput.SnapshotReport(peer, arrived), replica.nowNanos);
        Progress progress = replica.tracker.get(peer);
        if (replica.isLeader() && progress != null) {
            replication.onSnapshotReport(progress, arrived);
        }
    }

    /**
     * Votes for no candidate from now on, itself included, whose log ends before this term and
     * index: another live replica is known to have more entries, which may be committed. 0, 0 ends
     * this.
     */
    public void defer(long lastTerm, long lastIndex) {
        taken(new RaftInput.Defer(lastTerm, lastIndex), replica.nowNanos);
        election.defer(lastTerm, lastIndex);
    }

    /** Returns whether there is something to do. */
    public boolean hasReady() {
        return readyBuilder.hasReady();
    }

    /** Returns everything there is to do, once. */
    public Ready ready(long nowNanos) {
        taken(RaftInput.Take.TAKE, nowNanos);
        at(nowNanos);
        Ready ready = readyBuilder.take();
        replica.counters.messages += ready.messages().size();
        if (listener != null) {
            listener.gave(ready);
        }
        return ready;
    }

    /**
     * Without asynchronous storage: notes that everything in the last {@link Ready} is stored, sent
     * and applied.
     */
    public void advance() {
        for (RaftMessage message : readyBuilder.takeOnAdvance()) {
            step(message, replica.nowNanos);
        }
        long applied = readyBuilder.takeAppliedOnAdvance();
        if (applied != 0) {
            applied(applied);
        }
    }

    public long id() {
        return replica.id();
    }

    public Role role() {
        return replica.role;
    }

    /** Returns the leader, 0 if none is known. */
    public long leader() {
        return replica.leader;
    }

    public long term() {
        return replica.term;
    }

    /** Returns the replica that this one voted for in its term, 0 for none. */
    public long vote() {
        return replica.vote;
    }

    public long commitIndex() {
        return replica.log.committed();
    }

    public long appliedIndex() {
        return replica.log.applied();
    }

    public long firstIndex() {
        return replica.log.ask(RaftLog::firstIndex);
    }

    public long lastIndex() {
        return replica.log.lastIndex();
    }

    /**
     * Returns entries from {@code from} to before {@code to}, as many as fit the limit but at least
     * one; none if they are compacted.
     */
    public List<Entry> entries(long from, long to, long maxBytes) {
        return replica.log.ask(log -> log.slice(from, to, maxBytes));
    }

    /** Returns the term of an entry, {@link LogStore#NO_TERM} if it is not in the log. */
    public long termAt(long index) {
        return replica.log.term(index);
    }

    public Configuration configuration() {
        return replica.tracker.configuration();
    }

    /** Returns the replica that leadership is being transferred to, 0 for none. */
    public long transferee() {
        return replica.transferee;
    }

    /**
     * Returns what a leader knows about its peers; of a follower, only their ids. To be read on
     * this thread.
     */
    public Tracker tracker() {
        return replica.tracker;
    }

    /** Returns whether this is one of so many learners that the leader sends them batches. */
    public boolean getsBatches() {
        Progress own = replica.tracker.get(replica.id());
        return own != null && own.batched;
    }

    public RaftCounters counters() {
        return replica.counters;
    }

    /** Sets the election timeout, which is otherwise random, for tests. */
    void setElectionTicks(int ticks) {
        replica.randomizedElectionTicks = ticks;
    }
}
