package io.murmuration.membership.swim;

import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A claim about one member. Claims about the same name are merged by {@link #join}. The process
 * with the higher uid wins. For the same process, the higher incarnation wins, and then the later
 * state in the order of {@link MemberState}. Attributes have their own version, which only the
 * member raises. So the merge is commutative, associative and idempotent: nodes that have received
 * the same claims in any order have equal views.
 *
 * @param id the member
 * @param incarnation the member's incarnation to which the claim refers, from 0
 * @param state the claimed state
 * @param attributes the member's attributes, or null if the claim does not contain them
 */
public record MemberRecord(
        NodeId id,
        long incarnation,
        MemberState state,
        @Nullable Attributes attributes) {

    /**
     * A node that may be taken for dead raises its incarnation by this when it leaves. That is more
     * than the refutations that a member can have missed, and so tells the leave from a removal.
     */
    public static final long LEAVE_STEP = 1_000_000;

    public MemberRecord {
        if (incarnation < 0) {
            throw new IllegalArgumentException("incarnation must not be negative: " + incarnation);
        }
    }

    /** Returns the merge of two claims about the same name. */
    public MemberRecord join(MemberRecord other) {
        if (id.uid() != other.id.uid()) {
            return id.uid() > other.id.uid() ? this : other;
        }
        MemberRecord winner = compareVerdict(other) >= 0 ? this : other;
        return winner.withAttributes(newer(attributes, other.attributes));
    }

    /** Compares uid, incarnation and state, in this order. Attributes do not count. */
    public int compareVerdict(MemberRecord other) {
        int byUid = Long.compare(id.uid(), other.id.uid());
        if (byUid != 0) {
            return byUid;
        }
        int byIncarnation = Long.compare(incarnation, other.incarnation);
        // At the same incarnation a suspicion overrides "alive", so old gossip cannot clear it
        // (SWIM §4.2). Unlike in SWIM, a higher incarnation also overrides a death, so that members
        // return after a partition.
        return byIncarnation != 0 ? byIncarnation : state.compareTo(other.state);
    }

    MemberRecord with(MemberState changed) {
        return new MemberRecord(id, incarnation, changed, attributes);
    }

    MemberRecord withAttributes(@Nullable Attributes changed) {
        return new MemberRecord(id, incarnation, state, changed);
    }

    /** Returns the claim without attributes, for nodes that know the member already. */
    MemberRecord bare() {
        return attributes == null ? this : withAttributes(null);
    }

    Member toMember() {
        if (attributes == null) {
            throw new IllegalStateException("the attributes of " + id + " are not known");
        }
        return new Member(id, incarnation, state, attributes);
    }

    private static @Nullable Attributes newer(@Nullable Attributes one, @Nullable Attributes two) {
        if (one == null || two == null) {
            return one == null ? two : one;
        }
        return one.compareTo(two) >= 0 ? one : two;
    }
}
