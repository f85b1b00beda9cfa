package io.murmuration.membership.swim;

import io.murmuration.membership.member.NodeId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The messages between nodes. They contain time spans, never points in time, since nodes have no
 * common clock.
 */
public sealed interface SwimMessage {

    /**
     * A direct probe (SWIM §3.1).
     *
     * @param seq number of the probe, which the answer repeats
     * @param routine whether this is the regular probe of an observer, whose time the answer may
     *     shift
     * @param digest digest of the sender's view
     * @param pauses the sender's own pauses, {@code PauseProfile.encoded}
     * @param news piggybacked updates
     */
    record Ping(long seq, boolean routine, long digest, int pauses, List<Rumour> news) implements SwimMessage {}

    /**
     * The answer to a {@link Ping}.
     *
     * @param shiftMillis by how much the observer should move its next regular probe, so that the
     *     probes of all observers are spread evenly; -32,768 to 32,767
     */
    record Ack(long seq, int shiftMillis, long digest, int pauses, List<Rumour> news) implements SwimMessage {}

    /**
     * A request to probe {@code target} for the sender (SWIM §3.1).
     *
     * @param budgetMillis how long the sender waits; without an answer of the target after four
     *     fifths of it, the helper sends a {@link Nack}
     */
    record PingReq(long seq, NodeId target, int budgetMillis) implements SwimMessage {}

    /** The target of an indirect probe has answered, at {@code incarnation}. */
    record IndirectAck(long seq, NodeId target, long incarnation) implements SwimMessage {}

    /**
     * The target of an indirect probe has not answered, but the helper is alive (Lifeguard §IV-A).
     *
     * @param heardAgoMillis how long ago the helper last received a packet of the target; -1 if
     *     never
     */
    record Nack(long seq, NodeId target, long heardAgoMillis) implements SwimMessage {}

    /**
     * Sent by an observer to the other observers: {@code subject} does not answer its probes.
     *
     * @param silenceMillis how long the subject has been silent, as far as the sender knows
     * @param lethal whether the sender considers the subject dead; this counts as a vote
     */
    record Accuse(NodeId subject, long incarnation, long silenceMillis, boolean lethal) implements SwimMessage {}

    /**
     * The answer to {@link Accuse}: how long ago the sender received a packet of {@code subject}.
     */
    record Heard(NodeId subject, long incarnation, long agoMillis) implements SwimMessage {}

    /**
     * Sent by an observer to the other observers: the TCP port of {@code subject} refuses it, and
     * probes since then have no answer. This counts as a vote.
     */
    record PortRefuses(NodeId subject, long incarnation) implements SwimMessage {}

    /** Updates without another message. */
    record Gossip(List<Rumour> news) implements SwimMessage {}

    /**
     * A request to join. Members also send it to seeds and dead members, to end a partition.
     *
     * @param cookie the cookie that the receiver has sent to this address before; 0 if none
     * @param request a random number that the answers repeat, so that they are recognized from any
     *     address
     */
    record Join(MemberRecord self, long cookie, long digest, long request) implements SwimMessage {

        /** Creates a request like that of milestone 1. */
        public Join(MemberRecord self, long cookie, long digest) {
            this(self, cookie, digest, 0);
        }
    }

    /**
     * The first answer to {@link Join}. The node sends its request again with this cookie, which
     * shows that it receives packets at its address.
     *
     * @param request number of the request; 0 from a node of milestone 1
     */
    record Cookie(long cookie, long request) implements SwimMessage {

        /** Creates an answer as nodes of milestone 1 send it. */
        public Cookie(long cookie) {
            this(cookie, 0);
        }
    }

    /**
     * The answer to a {@link Join} that was accepted.
     *
     * @param request number of the request; 0 if there was none, or from a node of the first
     *     release
     */
    record Welcome(MemberRecord self, long digest, long request) implements SwimMessage {

        /** Creates an answer as nodes of milestone 1 send it. */
        public Welcome(MemberRecord self, long digest) {
            this(self, digest, 0);
        }
    }

    /**
     * The answer to a {@link Join} that was refused.
     *
     * @param uid for {@link RefuseReason#STALE_UID} and {@link RefuseReason#NAME_IN_USE}: the uid
     *     that the sender knows, or for the latter that of the receiver if the sender has seen it
     *     replaced; otherwise 0
     * @param detail the sender's side of the difference, for people; at most 255 bytes
     * @param request number of the request; 0 from a node of milestone 1
     */
    record Refuse(RefuseReason reason, long uid, String detail, long request) implements SwimMessage {

        /** Creates an answer as nodes of milestone 1 send it. */
        public Refuse(RefuseReason reason, long uid, String detail) {
            this(reason, uid, detail, 0);
        }
    }

    /**
     * Starts a comparison of two views that differ. The receiver answers with the records of the
     * buckets that differ.
     *
     * @param buckets the 64 buckets of the sender's digest
     */
    record SyncOffer(long session, List<Long> buckets) implements SwimMessage {}

    /**
     * One page of the records in the buckets that differ.
     *
     * @param page number of the page, from 0
     * @param last whether this is the last page
     * @param answer whether this page answers an offer; the other node then sends its own records
     *     next
     * @param mask the buckets that differ
     */
    record SyncPage(long session, int page, boolean last, boolean answer, long mask, List<Rumour> items)
            implements SwimMessage {}

    /** Acknowledges {@code page}. The next page may be sent. */
    record SyncAck(long session, int page, boolean answer) implements SwimMessage {}

    /** The sender leaves the cluster. It is repeated until it is acknowledged. */
    record Leave(long seq, MemberRecord self) implements SwimMessage {}

    /** Acknowledges {@link Leave}. */
    record LeaveAck(long seq) implements SwimMessage {}

    /**
     * A message of a channel, such as topics. It is no input of {@link Swim}.
     *
     * @param channel number of the channel, up to 255
     * @param body the message; readers use a duplicate, since the buffer is shared
     */
    record Data(int channel, ByteBuffer body) implements SwimMessage {}
}
