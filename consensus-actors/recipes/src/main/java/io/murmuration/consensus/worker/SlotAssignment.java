package io.murmuration.consensus.worker;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.lock.LockEntry;
import java.util.BitSet;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which slots one node is a candidate. The nodes that may run slots are the candidates
 * of an election of members. Its leader assigns the slots, and publishes the plan as its value. The
 * plan is only a proposal: the election of each slot ensures that the slot runs once.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class SlotAssignment {

    /** Actions of the assignment. They must not call back before they return. */
    public interface Effects {

        /** Takes part in the election of a slot, from now on or again. */
        void begin(int slot);

        /** Gives a slot up, or withdraws from its election. */
        void leave(int slot, String why);

        /** Sets this node's value in the election of members; see {@link #notPublished}. */
        void publish(Bytes plan, int members);

        /** The published plan cannot be read. */
        void unreadable(String why);

        /** Returns this node's session in the election of members; 0 if it has none. */
        long session();

        /** Returns what the member with this session runs; null if it has not said. */
        default @Nullable AppVersion versionOf(long session) {
            return null;
        }
    }

    private static final long PATIENCE_NANOS = 10_000_000_000L;
    private static final long REPEAT_NANOS = 3_000_000_000L;

    /**
     * A node asks for so many free slots at a time. Thousands would delay the renewal of its
     * session.
     */
    private static final int ASKED_AT_ONCE = 128;

    private final int movesAtOnce;
    private final Effects effects;
    private final BitSet assigned = new BitSet();
    private long[] holders;
    private long[] members = {};
    private Bytes published = Bytes.EMPTY;
    private Bytes sent = Bytes.EMPTY;
    private long sentNanos;
    private @Nullable SlotPlanner planner;
    private boolean slotsRead;
    private boolean deferred;
    private boolean isMember;
    private boolean leads;

    /** @param movesAtOnce how many slots move at the same time, while their nodes live */
    public SlotAssignment(int slots, int movesAtOnce, Effects effects) {
        this.movesAtOnce = movesAtOnce;
        this.effects = effects;
        holders = new long[slots];
    }

    /** This node may run slots. It gets them when it is a candidate in the election of members. */
    public void join() {
        isMember = true;
        follow();
    }

    /** This node gives all its slots up. */
    public void leave(String why) {
        isMember = false;
        assigned.stream().forEach(slot -> effects.leave(slot, why));
        assigned.clear();
    }

    /** This node has begun or ceased to lead the election of members. */
    public void leads(boolean does, long nowNanos) {
        leads = does;
        planner = null;
        tick(nowNanos);
    }

    /** Takes the session that holds each slot; {@link ShardAllocation#NOBODY} for a free one. */
    public void slotsSeen(long[] sessions, long nowNanos) {
        holders = sessions;
        slotsRead = true;
        tick(nowNanos);
        if (deferred) {
            follow();
        }
    }

    public void membersSeen(Collection<LockEntry> queue, long nowNanos) {
        members = queue.stream().mapToLong(LockEntry::session).distinct().toArray();
        for (LockEntry entry : queue) {
            if (entry.isHeld()) {
                published = entry.value();
            }
        }
        tick(nowNanos);
        follow();
    }

    /** The store has not taken the last plan. */
    public void notPublished() {
        planner = null;
    }

    /** Updates the plan, if this node leads. */
    public void tick(long nowNanos) {
        if (!leads || !slotsRead) {
            return;
        }
        SlotPlanner mine = planner;
        // A new planner starts from the holders, which the published plan may contradict.
        boolean isNew = mine == null;
        if (mine == null) {
            mine = new SlotPlanner(holders, PATIENCE_NANOS, movesAtOnce);
            planner = mine;
        }
        boolean hasChanged = mine.look(members, AppVersion.newest(members, effects::versionOf), holders, nowNanos);
        // Only the store shows which plan the members follow.
        boolean isMissing = published.isEmpty() || (nowNanos - sentNanos >= REPEAT_NANOS && !published.equals(sent));
        if (hasChanged || isNew || isMissing) {
            sent = SlotPlan.encode(mine.plan());
            sentNanos = nowNanos;
            effects.publish(sent, members.length);
        }
    }

    private void follow() {
        if (published.isEmpty() || !isMember) {
            return;
        }
        long self = effects.session();
        long[] owners;
        try {
            // Without a session, the plan may be that of nodes with another number of slots.
            owners = self == 0 ? new long[holders.length] : SlotPlan.decode(published, holders.length);
        } catch (IllegalArgumentException e) {
            effects.unreadable(String.valueOf(e.getMessage()));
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
            } else if (isOwn && !assigned.get(slot)) {
                assigned.set(slot);
                effects.begin(slot);
            } else if (!isOwn && assigned.get(slot)) {
                assigned.clear(slot);
                effects.leave(slot, "the slot moves to another node");
            }
        }
    }
}
