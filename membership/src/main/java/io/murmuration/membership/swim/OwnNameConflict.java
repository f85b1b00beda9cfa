package io.murmuration.membership.swim;

import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Rumour.MemberClaim;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reacts to a newer process with this node's own name. There are two cases. A process at this
 * node's own address, or one that has ended, was started while the clock was ahead: then this node
 * takes a higher uid. A process that runs at another address has taken the name if other members no
 * longer know this node, or if one has seen it replace this node: so this node asks some of them to
 * let it join again.
 */
final class OwnNameConflict {

    private static final int TRIES = 5;
    private static final long TRY_NANOS = 300_000_000;
    private static final int ASKED_AT_ONCE = 8;

    /** How long this node does not ask again after members have confirmed it. */
    private static final long CONFIRMED_NANOS = 30_000_000_000L;

    private final Node node;
    private final MemberTable table;
    private final MemberUpdates memberUpdates;
    private final Joining joining;
    private final DuplicateNames namesakes;
    private @Nullable MemberClaim newer;
    /** The newer process that was last heard of, also after members have confirmed this one. */
    private @Nullable NodeId rival;

    private boolean refused;
    private boolean replaced;
    private int tries;
    private int renewals; // how often to repeat the request to join with the new uid
    private long nextAt = Node.NEVER;
    private long confirmedUntil;

    OwnNameConflict(
            Node node, MemberTable table, MemberUpdates memberUpdates, Joining joining, DuplicateNames namesakes) {
        this.node = node;
        this.table = table;
        this.memberUpdates = memberUpdates;
        this.joining = joining;
        this.namesakes = namesakes;
    }

    /**
     * Processes an update about a newer process with this node's name, while this node is a member.
     */
    void contested(MemberClaim claim) {
        MemberRecord record = claim.record();
        boolean here =
                record.attributes() != null && record.attributes().address().isSameAs(node.attributes.address());
        if (here || !record.state().isLive()) {
            renew(record.id().uid());
        } else if (node.nowNanos() < confirmedUntil) {
            namesakes.defers(table.self(), claim);
        } else if (newer == null) {
            newer = claim;
            rival = record.id();
            refused = false;
            tries = 0;
            nextAt = node.nowNanos();
        }
    }

    /** Called when a member still has this node in its view. */
    void confirmed() {
        if (newer != null) {
            namesakes.defers(table.self(), newer);
            settle();
            confirmedUntil = node.nowNanos() + CONFIRMED_NANOS;
        }
    }

    /**
     * Called when a member has another live node with this name in its view.
     *
     * @param asReplaced whether that member has seen it replace this node. Then the word of members
     *     that were cut off with this node does not count
     */
    void refused(boolean asReplaced) {
        refused = true;
        if (asReplaced && rival != null) {
            replaced = true;
            nextAt = node.nowNanos();
        }
    }

    /** Takes the next uid above {@code known} and informs the others. */
    void renew(long known) {
        if (known < node.id.uid()
                || known >= Long.MAX_VALUE - 1
                || !table.self().isLive()) {
            return;
        }
        settle();
        rival = null;
        table.replaceSelf(new NodeId(node.id.name(), known + 1));
        memberUpdates.enqueue(table.self());
        table.groups().of(table.self()).forEach(memberUpdates::enqueue);
        memberUpdates.rounds().sendToAll();
        node.effects().renewUid(node.id);
        renewals = TRIES;
        nextAt = node.nowNanos();
    }

    private void settle() {
        newer = null;
        nextAt = Node.NEVER;
    }

    /** Asks other members. Returns the other process when it has taken the name. */
    @Nullable
    NodeId tick() {
        if (replaced) {
            return rival;
        } else if (node.nowNanos() < nextAt) {
            return null;
        }
        if (newer == null) {
            // Members in whose view the old process has left ignore updates from an unknown node.
            nextAt = --renewals > 0 ? node.nowNanos() + TRY_NANOS : Node.NEVER;
            askOthers();
            return null;
        }
        if (tries >= TRIES) {
            NodeId by = newer.record().id();
            settle();
            return refused ? by : null;
        }
        tries++;
        nextAt = node.nowNanos() + TRY_NANOS;
        askOthers();
        return null;
    }

    private void askOthers() {
        List<Entry> others = new ArrayList<>(table.others());
        while (others.size() > ASKED_AT_ONCE) {
            others.remove(node.random.nextInt(others.size()));
        }
        others.forEach(other -> joining.ask(other.address(), other.id().uid(), null));
    }

    long nextAt() {
        return nextAt;
    }
}
