package io.murmuration.membership.swim;

import io.murmuration.gossip.view.ViewDigest;
import io.murmuration.gossip.view.ViewSync;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entry of one name in the {@link MemberTable}. Only the table changes the record. */
final class Entry extends ViewSync.Peer {

    private static final int MAX_FORMER = 16;

    private static final long NEVER_HEARD_NANOS = 3_600_000_000_000L;

    final long nameHash;
    MemberRecord record;

    /** Why the member is suspected or dead. The silence is that at {@link #evidenceAt}. */
    @Nullable
    Evidence evidence;

    /** When the member was suspected or declared dead, on this node's clock. */
    long evidenceAt;

    /**
     * When this node itself last received a packet of the member, in running time. At first, when
     * it learned of the member.
     */
    long heardAt;

    /** When this node last received a packet of the member, with its own pauses counted. */
    long receivedAt;

    /** Whether this node has ever received a packet of the member. */
    boolean heard;

    /** Whether the member does not answer this node's own probes. */
    boolean silent;

    /**
     * Whether the member can take part in failure detection: alive, and not silent for this node.
     */
    boolean answering;

    /** The last processes of this name that this node has seen replaced, oldest first. */
    private List<NodeId> former = List.of();

    /**
     * Another live node with this name, which other members have in their views. The name is then
     * left out when views are compared. Packets of the other node are processed, but it is in no
     * list.
     */
    @Nullable
    Entry namesake;

    /**
     * Since when the member has been alive in this node's view without interruption, in running
     * time.
     */
    long aliveSince;

    /** Whether this process was ever suspected or dead in this node's view. */
    boolean wasSuspected;

    /** When this node learned that the member was dead or had left. */
    long endedAt;

    /** When this node last told the member that it is suspected or dead. */
    long notifiedAt = Long.MIN_VALUE / 2;

    /** The newest protocol version of the member, as counted in the table while it is live. */
    int liveVersion;

    /** Index in the table's list of other live members; -1 if it is not in the list. */
    int liveIndex = -1;

    Entry(MemberRecord record) {
        this.record = record;
        this.nameHash = ViewDigest.hash(record.id().name());
    }

    String name() {
        return record.id().name();
    }

    @Override
    public NodeId id() {
        return record.id();
    }

    MemberState state() {
        return record.state();
    }

    boolean isLive() {
        return record.state().isLive();
    }

    /**
     * Returns the time since this node last received a packet of the member; an hour if it never
     * has. It is told to others or compared with their claims, so this node's pauses count.
     */
    long sinceReceived(long now) {
        return heard ? now - receivedAt : NEVER_HEARD_NANOS;
    }

    /** Returns whether {@code id} is the other live node with this name. */
    boolean hasNamesake(NodeId id) {
        return namesake != null && namesake.id().equals(id);
    }

    /** Returns whether the digest contains the member. */
    boolean isCounted() {
        return isLive() && namesake == null;
    }

    Attributes attributes() {
        return Objects.requireNonNull(record.attributes());
    }

    Address address() {
        return attributes().address();
    }

    /** Returns the hash of a live member for the digest. A suspicion does not change it. */
    long digestItem() {
        // Views differ in their suspicions for seconds at a time. With the state in the hash, each
        // suspicion could start needless comparisons of views.
        long process = ViewDigest.mix(nameHash ^ ViewDigest.mix(record.id().uid()));
        return ViewDigest.mix(process
                + ViewDigest.mix(record.incarnation() * 31 + attributes().version()));
    }

    int bucket() {
        return ViewDigest.bucketOf(nameHash);
    }

    @Override
    public String toString() {
        return record.id() + " " + record.state() + "@" + record.incarnation();
    }

    /** Notes that a newer process has replaced this one. */
    void replaced(NodeId process) {
        List<NodeId> last = new ArrayList<>(former.subList(former.size() < MAX_FORMER ? 0 : 1, former.size()));
        last.add(process);
        former = last;
    }

    boolean hasReplaced(NodeId process) {
        return former.contains(process);
    }
}
