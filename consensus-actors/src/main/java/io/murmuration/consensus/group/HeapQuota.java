package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.Command;
import io.murmuration.consensus.exchange.Request.OpenSession;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.TreeMap;

/**
 * Limits the state to what fits the smallest heap among the voters. The leader rejects a request
 * that would make the state too large before it is logged. Every replica applies what is logged,
 * whatever its heap.
 *
 * <p>Voters report in their heartbeat replies how much state their heap holds. Voters of older
 * releases report nothing and set no limit. No limit is raised until every voter has replied to
 * this leader.
 */
final class HeapQuota {

    /** The request does not fit. */
    static final long NONE = -1;

    /** The answer to the request does not fit, because too many answers are not acknowledged. */
    static final long NONE_FOR_ANSWER = -2;

    /** The heap used by one session, in the table and in the leader's timers. */
    private static final long SESSION_BYTES = 512;

    /** Locks and sessions may use one part in {@value} of the limit, however full the rest is. */
    private static final int LOCK_PART = 5;

    /**
     * The kept answers of sessions may use one part in {@value} of the limit on top of a full
     * state.
     */
    private static final int ANSWER_PART = 5;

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

    HeapQuota(ReplicaContext context) {
        this.context = context;
        disks = new DiskQuota(context);
    }

    /** A replica has reported how much state its heap holds; 0 = unknown. */
    void reported(long replica, long bytes) {
        reported.put(replica, bytes);
    }

    /** Finds the smallest heap, or the disk that holds less than that. */
    private void look() {
        Configuration now = context.raft().configuration();
        heldBytes = Long.MAX_VALUE;
        isSure = true;
        reported.keySet().removeIf(replica -> !now.contains(replica));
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
        if (context.state.index() < fitIndex) {
            return;
        }
        byte[] command = footprint().fit(heldBytes, isSure);
        if (command != null && commands.propose(commands.dated(Envelope.COMMAND, command), Proposals.NO_CLIENT, 0)) {
            fitIndex = context.raft().lastIndex();
        }
    }

    /**
     * Returns the maximum number of bytes by which a request makes the state and the kept answers
     * grow; {@link #NONE} or {@link #NONE_FOR_ANSWER} if they do not fit.
     *
     * @param pending growth by requests that are proposed and not applied yet
     */
    long growth(Request request, long pending) {
        long growth = 0;
        long answer = 0;
        boolean forLocks = true;
        if (request instanceof OpenSession open) {
            growth = sessions().isOpen(open.session()) ? 0 : SESSION_BYTES;
        } else if (request instanceof Command command && !isRepeated(command)) {
            Growth most = footprint().growth(ByteBuffer.wrap(command.command()), isOverfull());
            growth = most.bytes();
            forLocks = most.forLocks();
            answer = command.session() == 0 ? 0 : most.answerBytes();
        }
        if (growth > 0 && !hasRoom(growth, pending, forLocks)) {
            return NONE;
        }
        return answer == 0 || hasRoomForAnswer(pending + growth + answer) ? growth + answer : NONE_FOR_ANSWER;
    }

    /**
     * Returns whether the state is far above its limit, because it was written with a larger heap.
     * A former value that is still in use then leaves no room for a new one.
     */
    private boolean isOverfull() {
        return footprint().takenBytes() - heldBytes / LOCK_PART > heldBytes;
    }

    private boolean hasRoomForAnswer(long more) {
        return heldBytes == Long.MAX_VALUE
                || footprint().takenBytes() + keptBytes() + more <= heldBytes + heldBytes / ANSWER_PART;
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
        return command.session() != 0
                && sessions().peek(command.session(), command.sequence()) != SessionTable.Lookup.NEW;
    }

    private boolean hasRoom(long growth, long pending, boolean forLocks) {
        if (fitIndex == 0) {
            look(); // before the first tick of this leader
        }
        long sessionBytes = sessions().size() * SESSION_BYTES;
        long state = footprint().takenBytes() + pending + growth;
        if (forLocks) {
            return state + keptBytes() <= heldBytes
                    || footprint().lockBytes() + sessionBytes + growth <= heldBytes / LOCK_PART;
        }
        long stored = Math.max(state, context.state.machine().storedBytes() + pending + growth);
        return state + keptBytes() <= withoutMargin(heldBytes)
                && stored <= withoutMargin(footprint().quotaBytes(heldBytes));
    }

    private static long withoutMargin(long bytes) {
        return bytes - bytes / HeapEstimate.MARGIN_PART;
    }

    /**
     * Returns the refusal of a request that does not fit.
     *
     * @param why {@link #NONE} or {@link #NONE_FOR_ANSWER}
     */
    Refusal refusal(long why) {
        return why == NONE ? full() : ANSWERS_FULL;
    }

    private Refusal full() {
        long taken = takenBytes();
        long quota = footprint().quotaBytes(heldBytes);
        if (quota < heldBytes) {
            return Refusal.notDone(
                    Reason.QUOTA,
                    "the store is full: it uses " + taken + " of the " + quota
                            + " bytes of its quota, and the rest is reserved"
                            + " for locks: " + footprint().remedy() + ", or raise the quota (store.quota)");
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
                        + ", and the rest is reserved for locks; the history is already"
                        + " compacted: " + footprint().remedy()
                        + ", or start that node with a larger heap (-Xmx)");
    }

    /** Returns the size of the state: in the heap or as its quota counts, whichever is more. */
    long takenBytes() {
        return Math.max(footprint().takenBytes(), context.state.machine().storedBytes());
    }

    /** This replica is no longer the leader. */
    void lostLeadership() {
        fitIndex = 0;
        reported.clear();
        disks.forget();
    }

    private HeapEstimate footprint() {
        return context.state.machine().footprint();
    }

    private SessionTable sessions() {
        return context.state.sessions();
    }
}
