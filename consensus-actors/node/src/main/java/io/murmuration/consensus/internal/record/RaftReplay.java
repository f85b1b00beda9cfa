package io.murmuration.consensus.internal.record;

import io.murmuration.consensus.machine.Holding;
import io.murmuration.consensus.raft.ConfigChangeException;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftInput;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready;
import io.murmuration.consensus.session.SessionExpiry;
import io.murmuration.consensus.session.SessionInput;
import io.murmuration.membership.internal.record.BadRecordException;
import io.murmuration.membership.internal.record.CoreRecord;
import io.murmuration.membership.internal.record.EffectHash;
import io.murmuration.membership.internal.record.RecordInput;
import io.murmuration.membership.internal.record.RecordPart;
import io.murmuration.membership.internal.record.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs the Raft core of a replica again, from a part of its record. */
public final class RaftReplay {

    private static final long[] NONE = {};

    /**
     * An expired session, and what it held.
     *
     * @param wallMillis when the leader has expired it, on the leader's wall clock; a replica that
     *     was paused or has restarted learns it later
     */
    public record Ended(long session, long wallMillis, List<Holding> held) {}

    private final RecordInput in;
    private final Map<Long, String> nodes = new TreeMap<>();
    private final RaftSettings settings;
    private final ReplayedLog log;
    private final Raft core;
    private final RaftCodec codec;
    private final EffectHash hash = new EffectHash();
    private final SessionExpiry sessions = new SessionExpiry(1);
    private final List<Ended> ended = new ArrayList<>();
    private long[] expired = {};
    private @Nullable SessionInput sessionInput;
    private @Nullable RaftInput input;
    private @Nullable Ready ready;
    private long nowNanos;
    private long offsetNanos;
    private long steps;

    /**
     * Creates the core in the state in which the part begins.
     *
     * @throws BadRecordException if that is damaged, or of another release
     */
    public RaftReplay(RecordPart part) {
        in = part.content();
        nowNanos = part.head().nanos();
        offsetNanos = part.head().offsetNanos();
        readNodes();
        settings = StateReader.read(RaftSettings.class, RaftCodec.SCOPE, in);
        log = new ReplayedLog(in);
        core = new Raft(settings, log, Math.max(0, log.firstIndex() - 1), 0, nowNanos);
        StateReader.restore(core, RaftCodec.SCOPE, in);
        StateReader.restore(sessions, RaftCodec.SCOPE, in);
        codec = new RaftCodec(core.id());
    }

    private void readNodes() {
        for (int left = in.count(in.left()); left > 0; left--) {
            nodes.put(in.fixed(), in.text());
        }
    }

    /** Returns the settings of the core. */
    public RaftSettings settings() {
        return settings;
    }

    /** Returns the names of the nodes, by the ids of their replicas; empty if unknown so far. */
    public Map<Long, String> nodes() {
        return nodes;
    }

    /** Returns the core in its present state. */
    public Raft core() {
        return core;
    }

    /** Returns the number of steps so far. */
    public long steps() {
        return steps;
    }

    /** Returns the node's monotonic time of the last step. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the node's wall clock time of the last step, in nanoseconds. */
    public long wallNanos() {
        return nowNanos + offsetNanos;
    }

    /** Returns what the core took in with the last step; null if that was one of the sessions. */
    public @Nullable RaftInput input() {
        return input;
    }

    /** Returns what the timers of sessions took in; null if the last step was one of the core. */
    public @Nullable SessionInput sessionInput() {
        return sessionInput;
    }

    /** Returns the sessions that the last step has found to be due. */
    public long[] expired() {
        return expired;
    }

    /** Returns the sessions that were ended by log entries since the step before. */
    public List<Ended> ended() {
        return ended;
    }

    /** Returns what the core gave out with the last step; null unless it was asked to. */
    public @Nullable Ready ready() {
        return ready;
    }

    /**
     * Takes the next step.
     *
     * @return false at the end of the part
     * @throws BadRecordException if the core does something else than the record says
     */
    public boolean next() {
        if (!in.hasMore()) {
            return false;
        }
        int kind = in.octet();
        while (kind == CoreRecord.CLOCK) {
            offsetNanos += in.signed();
            kind = in.octet();
        }
        nowNanos += in.signed();
        boolean ofSessions = kind >= RaftCodec.SESSION;
        input = ofSessions ? null : codec.read(kind, in);
        sessionInput = ofSessions ? RaftCodec.readSession(kind, nowNanos, in) : null;
        ready = null;
        expired = NONE;
        ended.clear();
        steps++;
        readNotes();
        try {
            if (input != null) {
                handle(input);
            } else if (sessionInput != null) {
                expired = sessions.handle(sessionInput, nowNanos);
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new BadRecordException("step " + steps + " is not possible here: " + e.getMessage(), e);
        }
        check();
        log.stepped();
        return true;
    }

    /** Reads what was recorded after the input, and is no step. */
    private void readNotes() {
        while (in.hasMore() && in.peek() > RaftRecorder.GAVE) {
            int kind = in.octet();
            if (kind == RaftRecorder.SESSION_ENDS) {
                long session = in.fixed();
                long wallMillis = in.signed();
                List<Holding> held = new ArrayList<>();
                for (int left = in.count(in.left()); left > 0; left--) {
                    held.add(new Holding(in.text(), in.text(), in.number(), in.text()));
                }
                ended.add(new Ended(session, wallMillis, held));
            } else if (kind == RaftRecorder.NODES) {
                readNodes();
            } else {
                log.changed(kind, codec, in);
            }
        }
    }

    private void check() {
        Ready given = ready;
        boolean same = true;
        if (given != null) {
            if (given.append() != null) {
                log.store(given.append());
            }
            ReadyHash.add(given, hash);
        }
        for (long session : expired) {
            hash.add(session);
        }
        if (in.hasMore() && in.peek() == RaftRecorder.GAVE) {
            in.octet();
            same = hash.matches(in);
        }
        // What other parts of the node have read after the step.
        readNotes();
        if (!same) {
            throw new BadRecordException("step " + steps + " had another result on the node: replay the record with"
                    + " the release that wrote it");
        }
    }

    private void handle(RaftInput next) {
        switch (next) {
            case RaftInput.Step step -> core.step(step.message(), nowNanos);
            case RaftInput.Take _ -> ready = core.ready(nowNanos);
            case RaftInput.Tick _ -> core.tick(nowNanos);
            case RaftInput.Applied applied -> core.applied(applied.index());
            case RaftInput.Propose propose -> core.propose(propose.payloads());
            case RaftInput.Read read -> core.read(read.context(), read.lease(), nowNanos);
            case RaftInput.CheckLease _ -> core.leaseHolds(nowNanos);
            case RaftInput.Hint hint -> core.hint(hint.leader());
            case RaftInput.Unreachable unreachable -> core.reportUnreachable(unreachable.peer());
            default -> handleRare(next);
        }
    }

    private void handleRare(RaftInput next) {
        if (next instanceof RaftInput.ProposeChange propose) {
            core.propose(propose.change());
        } else if (next instanceof RaftInput.Apply apply) {
            try {
                core.apply(apply.change());
            } catch (ConfigChangeException refused) {
                // The node has refused it, too.
            }
        } else if (next instanceof RaftInput.ReplacingState replacing) {
            core.replacingState(replacing.underWay());
        } else if (next instanceof RaftInput.Campaign) {
            core.campaign(nowNanos);
        } else if (next instanceof RaftInput.Seal) {
            core.seal(nowNanos);
        } else if (next instanceof RaftInput.TakeOver takeOver) {
            core.takeOver(takeOver.term(), takeOver.change(), nowNanos);
        } else if (next instanceof RaftInput.Transfer transfer) {
            core.transferLeadership(transfer.target(), nowNanos);
        } else if (next instanceof RaftInput.ForgetLeader) {
            core.forgetLeader();
        } else if (next instanceof RaftInput.SnapshotReport report) {
            core.reportSnapshot(report.peer(), report.arrived());
        } else if (next instanceof RaftInput.Defer defer) {
            core.defer(defer.lastTerm(), defer.lastIndex());
        }
    }
}
