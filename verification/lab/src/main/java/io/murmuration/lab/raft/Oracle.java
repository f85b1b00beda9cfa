package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.Progress;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Violation;
import java.util.List;

/**
 * Observes all replicas and their disks, and checks every {@link Invariant} of safety when it could
 * be violated: after each input of a core, before each message, and for each entry that is appended
 * or applied. The cost depends on what changed, not on the length of the log.
 */
final class Oracle {

    private final List<SimulatedReplica> replicas;
    private final Tally tally;
    private final Proposals proposals;
    private final CommittedLog committed;
    private final LogMatching matching = new LogMatching();
    private final Terms terms = new Terms();
    private final Leases leases;
    private final long[] term;
    private final long[] commit;
    private final Role[] role;
    private final long[] lastChange;

    /** Creates an oracle. {@code replicas} may grow up to {@code capacity}. */
    Oracle(List<SimulatedReplica> replicas, int capacity, SnapshotMeta start, Proposals proposals, Tally tally) {
        this.replicas = replicas;
        this.tally = tally;
        this.proposals = proposals;
        leases = new Leases(capacity);
        term = new long[capacity];
        commit = new long[capacity];
        role = new Role[capacity];
        lastChange = new long[capacity];
        committed = new CommittedLog(start);
    }

    CommittedLog committed() {
        return committed;
    }

    /** Called before the group starts, with a log of which some entries may be committed. */
    void founded(DurableLog log) {
        LogMirror mirror = new LogMirror();
        mirror.reset(log);
        committed.extend(
                mirror, log.hardState().commit(), log.term(log.hardState().commit()), "the founder");
    }

    /** Called when a process has started from its disk. */
    void started(SimulatedReplica replica) {
        int index = replica.index();
        Raft core = replica.core();
        role[index] = core.role();
        term[index] = core.term();
        commit[index] = 0;
        lastChange[index] = 0;
        HardState stored = replica.disk().log().hardState();
        Invariant.MONOTONE_TERM.require(core.term() >= stored.term(), () -> replica + " has lost its term");
        observe(replica);
    }

    void stopped(SimulatedReplica replica) {
        leases.stopped(replica);
    }

    /** Called after a core has processed an input or changed its configuration. */
    void observe(SimulatedReplica replica) {
        int index = replica.index();
        Raft core = replica.core();
        boolean isNewTerm = core.term() != term[index];
        if (isNewTerm) {
            Invariant.MONOTONE_TERM.require(
                    core.term() > term[index], () -> replica + " returned to term " + core.term());
            term[index] = core.term();
        }
        Role before = role[index];
        Role now = core.role();
        if (now != before) {
            Invariant.VOTES_IN_FORCE.require(
                    now != Role.CANDIDATE || !committed.isChangedWithin(core.appliedIndex(), core.commitIndex()),
                    () -> replica + " is a candidate with the outdated configuration " + core.configuration());
            tally.add(new RaftSeeds.RoleChange(before, now));
            role[index] = now;
        }
        if (now == Role.LEADER && (now != before || isNewTerm) && terms.leads(index, core.term())) {
            tally.add(Count.ELECTIONS);
            requireElected(core, core.configuration().voters(), replica);
            requireElected(core, core.configuration().outgoing(), replica);
            leases.requireNoneOlder(replica, core.term(), replicas);
            committed.requireComplete(replica.mirror(), core.term(), replica.toString());
        }
        if (core.commitIndex() > committed.last() && (now == Role.LEADER || before == Role.LEADER)) {
            extend(replica, core);
        }
    }

    private void requireElected(Raft core, ReplicaSet voters, SimulatedReplica replica) {
        int votes = 0;
        for (int i = 0; i < voters.size(); i++) {
            votes += terms.voted(SimulatedReplica.indexOf(voters.at(i)), core.term(), core.id()) ? 1 : 0;
        }
        if (!voters.isEmpty() && 2 * votes <= voters.size()) {
            throw new Violation(
                    Invariant.ELECTED_BY_MAJORITY,
                    replica + " is leader of term " + core.term() + " with " + votes + " votes of " + voters);
        }
    }

    /**
     * Called when the core has no further output. Checks its commit index and the end of its log.
     */
    void idle(SimulatedReplica replica) {
        int index = replica.index();
        Raft core = replica.core();
        long last = core.lastIndex();
        LogMirror written = replica.mirror();
        Invariant.LOG_AS_WRITTEN.require(
                last == written.last() && core.termAt(last) == written.term(last),
                () -> replica + " has a log that ends with " + core.termAt(last) + "/" + last
                        + ", but it has written up to " + written.term(written.last()) + "/" + written.last());
        long now = core.commitIndex();
        if (now == commit[index]) {
            return;
        }
        Invariant.MONOTONE_COMMIT.require(now > commit[index], () -> replica + " returned to commit index " + now);
        LogMirror log = replica.mirror();
        Invariant.MONOTONE_COMMIT.require(
                now <= log.last(), () -> replica + " commits " + now + ", which is beyond its log");
        if (now > committed.last()) {
            throw new Violation(
                    Invariant.COMMITTED_ON_MAJORITY, replica + " commits " + now + ", which no leader committed");
        }
        committed.compare(log, commit[index] + 1, now, replica.toString());
        commit[index] = now;
    }

    private void extend(SimulatedReplica replica, Raft core) {
        long index = core.commitIndex();
        LogMirror log = replica.mirror();
        tally.add(Tally.Common.COMMITTED, index - committed.last());
        committed.extend(log, index, core.term(), replica.toString());
        long entryTerm = committed.term(index);
        Invariant.COMMITTED_BY_OWN_TERM.require(
                entryTerm == core.term(),
                () -> replica + " of term " + core.term() + " commits " + entryTerm + "/" + index
                        + " by counting replicas");
        Configuration inForce = core.configuration();
        requireOnMajority(inForce.voters(), index, entryTerm, replica);
        requireOnMajority(inForce.outgoing(), index, entryTerm, replica);
        requireTrueProgress(core, replica);
        leases.requireNoneOlder(replica, core.term(), replicas);
        for (SimulatedReplica other : replicas) {
            if (other != replica && other.leads() && other.core().term() > core.term()) {
                committed.requireComplete(other.mirror(), other.core().term(), other.toString());
            }
        }
    }

    /**
     * Checks that followers have the entries that a leader considers replicated, unless a newer
     * leader has changed their logs.
     */
    private void requireTrueProgress(Raft core, SimulatedReplica replica) {
        for (int i = 0; i < core.tracker().size(); i++) {
            Progress peer = core.tracker().at(i);
            DurableLog stored =
                    replicas.get(SimulatedReplica.indexOf(peer.id())).disk().log();
            long entryTerm = replica.mirror().term(peer.match());
            // For its own log, a leader may count entries of earlier terms that are not synced yet.
            // Only entries of its own term matter.
            boolean known = peer.id() != core.id()
                    && peer.match() > replica.mirror().base()
                    && stored.hardState().term() <= core.term();
            Invariant.TRUE_PROGRESS.require(
                    !known || stored.covers(peer.match(), entryTerm),
                    () -> replica + " considers r" + peer.id() + " to have " + entryTerm + "/" + peer.match());
        }
    }

    private void requireOnMajority(ReplicaSet voters, long index, long entryTerm, SimulatedReplica replica) {
        int holders = 0;
        for (int i = 0; i < voters.size(); i++) {
            int voter = SimulatedReplica.indexOf(voters.at(i));
            if (replicas.get(voter).disk().log().covers(index, entryTerm)) {
                holders++;
            }
        }
        if (!voters.isEmpty() && 2 * holders <= voters.size()) {
            throw new Violation(
                    Invariant.COMMITTED_ON_MAJORITY,
                    replica + " commits " + entryTerm + "/" + index + ", which is on the disks of " + holders + " of "
                            + voters);
        }
    }

    /** Called when the core outputs a write. */
    void appends(SimulatedReplica replica, StorageAppend append) {
        LogMirror log = replica.mirror();
        SnapshotMeta snapshot = append.snapshot();
        if (snapshot != null) {
            tally.add(Count.SNAPSHOTS_INSTALLED);
            requireFits(snapshot, replica);
            requireKept(replica, snapshot.index() + 1);
            log.reset(snapshot.index(), snapshot.term());
        }
        List<Entry> entries = append.entries();
        if (entries.isEmpty()) {
            return;
        }
        long first = entries.get(0).index();
        if (first <= log.last() && first > log.base()) {
            Invariant.LEADER_APPEND_ONLY.require(
                    replica.core().role() != Role.LEADER, () -> replica + " is leader and overwrites entry " + first);
            tally.add(Count.TRUNCATIONS);
            lastChange[replica.index()] = lastChange[replica.index()] < first ? lastChange[replica.index()] : 0;
            requireKept(replica, entries.get(entries.size() - 1).index() + 1);
        }
        long before = log.term(first - 1);
        for (Entry entry : entries) {
            if (entry.index() > log.base()) {
                matching.check(entry, before, replica.toString());
            }
            if (entry.type() == EntryType.CONFIGURATION) {
                requireOneChange(replica, entry.index());
            }
            before = entry.term();
        }
        log.append(entries);
    }

    /**
     * Checks that no committed entry is deleted when the log is truncated at {@code index} (Raft
     * §5.4.3). A leader of an earlier term than the one that committed the entry may still replace
     * it on a replica that has not heard of the newer term: that replica was not counted.
     */
    private void requireKept(SimulatedReplica replica, long index) {
        LogMirror log = replica.mirror();
        Invariant.COMMITTED_KEPT.require(
                !log.holds(index)
                        || index > committed.last()
                        || log.term(index) != committed.term(index)
                        || replica.core().term() < committed.byTerm(index),
                () -> replica + " deletes committed entry " + log.term(index) + "/" + index + " from its log");
    }

    private void requireOneChange(SimulatedReplica replica, long index) {
        Raft core = replica.core();
        long previous = lastChange[replica.index()];
        Invariant.ONE_CHANGE.require(
                core.role() != Role.LEADER || previous >= index || previous <= core.appliedIndex(),
                () -> replica + " appends a configuration change at " + index + " before the one at " + previous
                        + " is applied");
        lastChange[replica.index()] = index;
    }

    private void requireFits(SnapshotMeta snapshot, SimulatedReplica replica) {
        Invariant.SNAPSHOT_FITS.require(
                snapshot.index() <= committed.last() && committed.term(snapshot.index()) == snapshot.term(),
                () -> replica + " installs " + snapshot + ", which was not committed");
        committed.checkSnapshot(snapshot.index(), snapshot.configuration(), replica.toString());
    }

    /** Called when a message is sent. */
    void sends(SimulatedReplica replica, RaftMessage message) {
        if (message instanceof RaftMessage.VoteReply vote && !vote.preVote() && !vote.reject()) {
            requireVote(replica, vote);
        } else if (message instanceof RaftMessage.AppendReply reply && !reply.reject()) {
            requireStored(replica, reply);
        }
    }

    private void requireVote(SimulatedReplica replica, RaftMessage.VoteReply vote) {
        HardState stored = replica.disk().log().hardState();
        boolean durable = stored.term() > vote.term() || (stored.term() == vote.term() && stored.vote() == vote.to());
        Invariant.DURABLE_CLAIMS.require(
                durable,
                () -> replica + " reports a vote for r" + vote.to() + " in term " + vote.term() + ", but its disk has "
                        + stored);
        terms.votes(replica.index(), vote.term(), vote.to());
    }

    private void requireStored(SimulatedReplica replica, RaftMessage.AppendReply reply) {
        LogStore stored = replica.disk().log();
        boolean term = stored.hardState().term() >= reply.term();
        boolean entries =
                stored.lastIndex() >= reply.index() || replica.disk().log().snapshotIndex() >= reply.index();
        if (!term || !entries) {
            throw new Violation(
                    Invariant.DURABLE_CLAIMS,
                    replica + " acknowledges " + reply.index() + " in term " + reply.term() + ", but its disk has "
                            + stored.lastIndex() + " and " + stored.hardState());
        }
        SimulatedReplica leader = replicas.get(SimulatedReplica.indexOf(reply.to()));
        if (leader.leads() && leader.core().term() == reply.term() && stored.term(reply.index()) > 0) {
            long theirs = leader.mirror().term(reply.index());
            Invariant.DURABLE_CLAIMS.require(
                    theirs == stored.term(reply.index())
                            || (theirs < 0 && reply.index() <= leader.mirror().last()),
                    () -> replica + " acknowledges " + reply.index() + " but has another entry there than " + leader);
        }
    }

    /** Called after a core has processed an append of its leader. */
    void follows(SimulatedReplica replica, AppendEntries append, long commitBefore) {
        long verified = append.prevIndex() + append.entries().size();
        long now = replica.core().commitIndex();
        Invariant.COMMITTED_AS_VERIFIED.require(
                now <= Math.max(commitBefore, verified),
                () -> replica + " commits " + now + ", but its leader has verified only up to " + verified);
    }

    /** Called when a replica has applied an entry. */
    void applied(SimulatedReplica replica, Entry entry) {
        if (committed.applied(entry.index(), replica.machine().state(), replica.toString())) {
            proposals.committed(entry);
        }
    }

    /** Called when a replica has applied a configuration change. */
    void configured(SimulatedReplica replica, long index, Configuration configuration) {
        committed.configured(index, configuration, replica.toString());
    }

    /** Called when a replica has restored a snapshot. */
    void restored(SimulatedReplica replica) {
        HashMachine machine = replica.machine();
        committed.applied(machine.index(), machine.state(), replica.toString());
    }

    /** Returns whether any replica may have a current configuration that contains this replica. */
    boolean mayBelong(SimulatedReplica replica) {
        for (SimulatedReplica other : replicas) {
            if (other != replica
                    && other.isRunning()
                    && other.core().configuration().contains(replica.id())) {
                return true;
            }
        }
        return committed.configuration().contains(replica.id());
    }

    void leaseGranted(SimulatedReplica replica, long validUntilNanos) {
        leases.granted(replica, validUntilNanos, replica.core().term(), replicas);
    }
}
