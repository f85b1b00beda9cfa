package io.murmuration.membership.wire;

import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.swim.RefuseReason;

/**
 * The numbers of the wire format, except for the types of messages, which {@link MessageCodec} has.
 * They are never changed or reused, since nodes of different versions communicate.
 */
final class WireNumbers {

    /** The first byte of every packet. */
    static final int FORMAT = 0xB1;

    /** The second byte of a packet that is not encrypted. */
    static final int NO_KEY = 0;

    // Header flags. Bits 4 to 6 are free. A reader ignores unknown flags.
    static final int ISOLATED = 1;
    static final int HAS_CLUSTER_ID = 1 << 1;
    static final int HAS_ACCUSATION = 1 << 2;
    static final int HAS_EXTENSION = 1 << 7;

    // Kinds of updates.
    static final int MEMBER = 1;
    static final int GROUP = 2;

    // The flags byte of a member record: its state in the lower four bits, and which fields follow.
    static final int STATE_MASK = 0x0f;
    static final int HAS_ATTRIBUTES = 1 << 4;
    static final int HAS_EVIDENCE = 1 << 5;
    static final int HAS_VERDICT_AGE = 1 << 6;
    static final int PORT_REFUSED = 1 << 7;

    private WireNumbers() {}

    static int of(MemberState state) {
        return switch (state) {
            case ALIVE -> 1;
            case SUSPECT -> 2;
            case DEAD -> 3;
            case LEFT -> 4;
        };
    }

    static MemberState state(int number) {
        return switch (number) {
            case 1 -> MemberState.ALIVE;
            case 2 -> MemberState.SUSPECT;
            case 3 -> MemberState.DEAD;
            case 4 -> MemberState.LEFT;
            default -> throw new MalformedPacket("unknown member state");
        };
    }

    static RefuseReason reason(int number) {
        return switch (number) {
            case 1 -> RefuseReason.OTHER_CLUSTER;
            case 2 -> RefuseReason.NO_COMMON_VERSION;
            case 3 -> RefuseReason.NAME_IN_USE;
            case 4 -> RefuseReason.STALE_UID;
            case 5 -> RefuseReason.OTHER_CLUSTER_ID;
            default -> throw new MalformedPacket("unknown reason for a refusal");
        };
    }
}
