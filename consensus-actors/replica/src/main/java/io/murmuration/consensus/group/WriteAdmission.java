package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.Command;
import io.murmuration.consensus.exchange.Request.OpenSession;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.machine.Reserve;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.session.SessionTable;
import java.util.List;
import java.util.TreeMap;

/**
 * Limits the state to what fits the smallest heap among the voters. The leader rejects a request
 * that would make the state too large before it is logged. Every replica applies what is logged,
 * whatever its heap.
 *
 * <p>Ordinary data ends a margin below the limit. What keeps a cluster working, or frees space,
 * goes on in a {@link Reserve}.
 *
 * <p>Voters report in their heartbeat replies how much state their heap holds. Voters of older
 * releases report nothing and set no limit. No limit is raised until every voter has replied to
 * this leader.
 */
final class WriteAdmission {

    /** The request does not fit. */
    static final long NONE = -1;

    /** The answer to the request does not fit, because too many answers are not acknowledged. */
    static final long NONE_FOR_ANSWER = -2;

    /** The request frees space, unless one that is not applied yet deletes the same keys. */
    static final long NONE_YET = -3;

    private static final List<Reserve> RESERVES = List.of(Reserve.values());

    /** The heap used by one session, in the table and in the leader's timers. */
    private static final long SESSION_BYTES = 512;

    /**
     * The kept answers of sessions may use one part in {@value} of the limit on top of a full
     * state and its reserves.
     */
    private static final int ANSWER_PART = 5;

    /** The leader warns above this part of the limit, and again after it was below the next one. */
    private static final int WARNING_PERCENT = 70;

    private static final int CALM_PERCENT = 60;

    private static final Refusal ANSWERS_FULL = Refusal.notDone(
            Reason.OVERLOADED,
            "too many answers are kept for clients that have not acknowledged them: request no values, read them"
                    + " outside of a transaction, or retry later");

    final DiskQuota disks;

    private final ReplicaContext context;
    private final TreeMap<Long, Long> reported = new TreeMap<>();
    private long heldBytes = Long.MAX_VALUE;
    private long smallest;
    private boolean isOfDisk;
    private boolean isSure;
    private long fitIndex;
    private boolean hasWarned;
    private PendingReserves reserves = new PendingReserves();

    /** Whether a request of the batch that is being proposed was admitted to a reserve. */
    private boolean usesReserve;

    WriteAdmission(ReplicaContext context) {
        this.context = context;
        disks = new DiskQuota(context);
    }

    /** A replica has reported how much state its heap holds; 0 = unknown. */
    void reported(long replica, long bytes) {
        reported.put(replica, bytes);
    }

    /** Finds the smallest heap, or the disk that holds less than that. */
    @SuppressWarnings("ReferenceEquality") // UNWATCHED is a marker.
    private void look() {
        Configuration now = context.raft().configuration();
        heldBytes = Long.MAX_VALUE;
        isSure = true;
        if (!reported.isEmpty()) {
            reported.keySet().removeIf(replica -> !now.contains(replica));
        }
        look(now.voters());
        look(now.outgoing());
        DiskQuota.Held disk = disks.ofMajority();
        isOfDisk = disk.bytes() < heldBytes && footprint() != HeapEstimate.UNWATCHED;
        if (isOfDisk) {
            heldBytes = disk.bytes();
            smallest = disk.replica();
        }
    }

    private void look(ReplicaSet voters) {
        for (int i = 0; i < voters.size(); i++) {
            long voter = voters.at(i);
            Long bytes = voter == context.raft().id()
                    ? Long.valueOf(context.settings.heap().stateBytes())
                    : reported.get(voter);
            isSure &= bytes != null;
            if (bytes != null && bytes > 0 && bytes < heldBytes) {
                heldBytes = bytes;
                smallest = voter;
            }
        }
    }

    /**
     * Adapts the limits of the state machine. Called with every tick while this leader accepts
     * proposals.
     */
    void tick(CommandHandler commands) {
        look();
        warnIfFilling();
        if (context.state.index() >= fitIndex) {
            reserves.applied(context.state.index());
            fit(commands, reserves.bytes());
        }
    }

    private void warnIfFilling() {
        long limit = limitBytes();
        long taken = takenBytes() + keptBytes();
        if (limit == 0 || taken < limit / 100 * CALM_PERCENT) {
            hasWarned = false;
        } else if (!hasWarned && taken > limit / 100 * WARNING_PERCENT) {
            hasWarned = true;
            context.effects.publish(new GroupEvent.StateFills(taken, limit));
        }
    }

    /**
     * Raises the limits of the state machine ahead of a batch that uses reserves, so that replicas
     * do not reject what the leader has admitted.
     *
     * @param pending growth by the batch, and by all proposals before it
     */
    void beforeBatch(CommandHandler commands, long pending) {
        if (usesReserve) {
            usesReserve = false;
            fit(commands, pending);
        }
    }

    /** The requests that were admitted have been proposed. */
    void afterBatch() {
        reserves.logged(context.raft().lastIndex());
    }

    private void fit(CommandHandler commands, long pending) {
        byte[] command = footprint().fit(heldBytes, isSure, pending);
        if (command != null && commands.propose(commands.dated(Envelope.COMMAND, command), Proposals.NO_CLIENT, 0)) {
            fitIndex = context.raft().lastIndex();
        }
    }

    /**
     * Returns the maximum number of bytes by which a request makes the state and the kept answers
     * grow; a negative number for {@link #refusal} if they do not fit.
     *
     * @param pending growth by requests that are proposed and not applied yet
     */
    long growth(Request request, Growth ofCommand, long pending) {
        // Only the leader may go by the size of a heap, and only before the entry is logged.
        // Replicas that each went by their own heap while applying it would diverge.
        Growth most = growthOf(request, ofCommand);
        long answer = request instanceof Command command && command.session() != 0 ? most.answerBytes() : 0;
        reserves.applied(context.state.index());
        if (most.bytes() > 0 && !hasRoom(most, pending)) {
            return most.reserve() == Reserve.EXCHANGE ? NONE_YET : NONE;
        } else if (answer > 0 && !hasRoomForAnswer(pending + most.bytes() + answer)) {
            return NONE_FOR_ANSWER;
        } else if (most.bytes() > 0 && most.reserve() != Reserve.NONE) {
            reserves.admit(most.reserve(), most.bytes());
        }
        return most.bytes() + answer;
    }

    private Growth growthOf(Request request, Growth ofCommand) {
        if (request instanceof OpenSession open && !sessions().isOpen(open.session())) {
            return Growth.of(SESSION_BYTES, open.lease() ? Reserve.LEASES : Reserve.SESSIONS);
        }
        return request instanceof Command command && !isRepeated(command) ? ofCommand : Growth.NONE;
    }

    /**
     * Returns whether the state is far above its limit, because it was written with a larger heap.
     * A former value that is still in use then leaves no room for a new one.
     */
    boolean isOverfull() {
        long beyond = footprint().takenBytes() - heldBytes;
        return beyond > 0 && beyond - coveredBytes() > heldBytes / ANSWER_PART;
    }

    private boolean hasRoomForAnswer(long more) {
        if (heldBytes == Long.MAX_VALUE) {
            return true;
        }
        long beyond = footprint().takenBytes() + keptBytes() + more - heldBytes - heldBytes / ANSWER_PART;
        return beyond <= 0 || beyond <= coveredBytes();
    }

    /** Returns the heap used by sessions, including answers that clients have not acknowledged. */
    long keptBytes() {
        return sessions().size() * SESSION_BYTES + sessions().answerBytes();
    }

    /**
     * Returns whether a command has been applied before. Such a retry changes nothing, and its
     * client needs the answer.
     */
    private boolean isRepeated(Command command) {
        if (command.session() == 0) {
            return false;
        }
        // Refused commands move no window of the table, so a new one can be beyond that.
        SessionTable.Lookup found = sessions().peek(command.session(), command.sequence());
        return found != SessionTable.Lookup.NEW && found != SessionTable.Lookup.WINDOW_FULL;
    }

    private boolean hasRoom(Growth growth, long pending) {
        if (fitIndex == 0) {
            look(); // before the first tick of this leader
        }
        long state = footprint().takenBytes() + pending + growth.bytes();
        if (isWithin(state, Growth.NONE)) {
            // The replicated quota may be that of a voter which this leader has not heard.
            usesReserve |= !isSure && growth.reserve() != Reserve.NONE;
            return true;
        }
        boolean fits = growth.reserve() != Reserve.NONE && hasReserve(growth, state);
        usesReserve |= fits;
        return fits;
    }

    /** @param state its size with this growth and all that is pending */
    private boolean hasReserve(Growth most, long state) {
        Reserve reserve = most.reserve();
        long growth = most.bytes();
        long uncovered = state - coveredBytes();
        return switch (reserve) {
            // Only the heap limits these four, whatever quota is configured.
            case LOCKS -> state + keptBytes() <= heldBytes || hasOwnRoom(reserve, growth);
            case ELECTIONS, SESSIONS, LEASES -> uncovered + keptBytes() <= heldBytes || hasOwnRoom(reserve, growth);
            // Its deletions are known only for the state that is applied.
            case EXCHANGE -> isWithin(uncovered, most) || reserves.bytesOf(reserve) == 0;
            // A key that loses its lease leaves the reserve, and stays in the state.
            case LEASED_KEYS -> isWithin(uncovered, most) || (!isOverfull() && hasOwnRoom(reserve, growth));
            default -> isWithin(uncovered, most) || hasOwnRoom(reserve, growth);
        };
    }

    /** Says whether a state of this size leaves that part of the margin which is for others. */
    private boolean isWithin(long state, Growth growth) {
        return state + keptBytes() <= limit(heldBytes, growth)
                && state + beyondHeapBytes() <= limit(footprint().quotaBytes(heldBytes), growth);
    }

    /** Returns by how much the quota counts more than the state takes in the heap. */
    private long beyondHeapBytes() {
        return takenBytes() - footprint().takenBytes();
    }

    private static long limit(long bytes, Growth growth) {
        long margin = bytes / HeapEstimate.MARGIN_PART;
        return bytes - margin + growth.sharedBytes(margin);
    }

    private boolean hasOwnRoom(Reserve reserve, long growth) {
        return usedBytes(reserve) + growth <= ownBytes(reserve);
    }

    /** Returns how much of the state is in the own rooms of the reserves, or soon will be. */
    private long coveredBytes() {
        long bytes = 0;
        for (Reserve reserve : RESERVES) {
            // Sessions are not part of the state machine.
            if (reserve != Reserve.SESSIONS && reserve != Reserve.LEASES) {
                bytes += Math.min(usedBytes(reserve), ownBytes(reserve));
            }
        }
        return bytes;
    }

    private long usedBytes(Reserve reserve) {
        long applied = switch (reserve) {
            case SESSIONS -> (sessions().size() - sessions().leases()) * SESSION_BYTES;
            case LEASES -> sessions().leases() * SESSION_BYTES;
            default -> footprint().reservedBytes(reserve);
        };
        return applied + reserves.bytesOf(reserve);
    }

    private long ownBytes(Reserve reserve) {
        return reserve.ownBytes(heldBytes, footprint().quotaBytes(heldBytes));
    }

    /**
     * Returns the size of the state and the sessions above which ordinary data is refused; 0 = no
     * limit. Only a leader knows the heaps of all voters: others go by the replicated quota.
     */
    long limitBytes() {
        long own = context.settings.heap().stateBytes();
        long held = own > 0 ? Math.min(own, heldBytes) : heldBytes;
        long quota = footprint().quotaBytes(held);
        long replicated = context.state.machine().quotaBytes();
        if (!context.proposes() && replicated > 0) {
            quota = Math.min(quota, replicated);
        }
        return quota == Long.MAX_VALUE
                ? 0
                : Math.min(limit(held, Growth.NONE) + beyondHeapBytes(), limit(quota, Growth.NONE) + keptBytes());
    }

    /**
     * Returns the refusal of a request that does not fit.
     *
     * @param why what {@link #growth} has returned for it
     */
    Refusal refusal(long why, Request request, Growth ofCommand) {
        if (why != NONE) {
            return why == NONE_YET ? Refusal.OVERLOADED : ANSWERS_FULL;
        }
        Reserve reserve = growthOf(request, ofCommand).reserve();
        return full(
                reserve == Reserve.NONE
                        ? "the rest is reserved for locks, jobs and consumers"
                        : "the reserve for " + reserve.label() + " is too small for this");
    }

    private Refusal full(String reserved) {
        long taken = takenBytes();
        long quota = footprint().quotaBytes(heldBytes);
        if (quota < heldBytes) {
            return Refusal.notDone(
                    Reason.QUOTA,
                    "the store is full: it uses " + taken + " of the " + quota + " bytes of its quota, and " + reserved
                            + ": " + footprint().remedy() + ", or raise the quota (store.quota)");
        }
        ReplicaAddress address = context.state.address(smallest);
        String node = address == null ? "a voter" : "node " + address.node();
        if (isOfDisk) {
            return Refusal.notDone(
                    Reason.QUOTA,
                    "the store is full: it uses " + taken + " of the " + quota + " bytes that fit the disk of " + node
                            + ", which needs three times the store: "
                            + footprint().remedy()
                            + ", or free space on the disks of the voters");
        }
        return Refusal.notDone(
                Reason.QUOTA,
                "the store is full: it uses " + taken + " of the " + quota
                        + " bytes that fit the smallest heap among the" + " voters, that of " + node
                        + ", and " + reserved + "; the history is already"
                        + " compacted: " + footprint().remedy()
                        + ", or start that node with a larger heap (-Xmx, and consensus.heap if that is set)");
    }

    /** Returns the size of the state: in the heap or as its quota counts, whichever is more. */
    long takenBytes() {
        return Math.max(footprint().takenBytes(), context.state.machine().storedBytes());
    }

    /** This replica is no longer the leader. */
    void lostLeadership() {
        fitIndex = 0;
        heldBytes = Long.MAX_VALUE;
        reported.clear();
        disks.forget();
        reserves = new PendingReserves();
    }

    private HeapEstimate footprint() {
        return context.state.machine().footprint();
    }

    private SessionTable sessions() {
        return context.state.sessions();
    }
}
