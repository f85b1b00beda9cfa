package io.murmuration.consensus.raft;

import java.util.List;

/** An input of {@link Raft}, as a value: what a record of a replica consists of. */
public sealed interface RaftInput {

    /** Receives each input before the core handles it, and what it gives out. */
    interface Listener {

        /** Called at the start of a call; the state of the core is still that before it. */
        void taken(RaftInput input, long nowNanos);

        /** The core has given this out. */
        void gave(Ready ready);

        /** Returns the store from which the core reads from now on. */
        LogStore reading(LogStore store);
    }

    /** See {@link Raft#tick}. */
    record Tick() implements RaftInput {

        static final Tick TICK = new Tick();
    }

    /** See {@link Raft#ready}. */
    record Take() implements RaftInput {

        static final Take TAKE = new Take();
    }

    /** See {@link Raft#step}. */
    record Step(RaftMessage message) implements RaftInput {}

    /** See {@link Raft#propose(List)}. */
    record Propose(List<byte[]> payloads) implements RaftInput {}

    /** See {@link Raft#propose(ConfigChange)}. */
    record ProposeChange(ConfigChange change) implements RaftInput {}

    /** See {@link Raft#apply}. */
    record Apply(ConfigChange change) implements RaftInput {}

    /** See {@link Raft#applied}. */
    record Applied(long index) implements RaftInput {}

    /** See {@link Raft#replacingState}. */
    record ReplacingState(boolean underWay) implements RaftInput {}

    /** See {@link Raft#campaign}. */
    record Campaign() implements RaftInput {}

    /** See {@link Raft#seal}. */
    record Seal() implements RaftInput {}

    /** See {@link Raft#takeOver}. */
    record TakeOver(long term, ConfigChange change) implements RaftInput {}

    /** See {@link Raft#transferLeadership}. */
    record Transfer(long target) implements RaftInput {}

    /** See {@link Raft#forgetLeader}. */
    record ForgetLeader() implements RaftInput {}

    /** See {@link Raft#read}. */
    record Read(long context, boolean lease) implements RaftInput {}

    /** See {@link Raft#leaseHolds}. */
    record CheckLease() implements RaftInput {}

    /** See {@link Raft#hint}. */
    record Hint(long leader) implements RaftInput {}

    /** See {@link Raft#reportUnreachable}. */
    record Unreachable(long peer) implements RaftInput {}

    /** See {@link Raft#reportSnapshot}. */
    record SnapshotReport(long peer, boolean arrived) implements RaftInput {}

    /** See {@link Raft#defer}. */
    record Defer(long lastTerm, long lastIndex) implements RaftInput {}
}
