package io.murmuration.consensus.bootstrap;

/**
 * The number by which members tell each other where their arbiter is, and which store its record
 * has. Each of the two is a short hash with a detail. A mark lacks the details if they do not fit
 * into the advertisement, and is then compared without them.
 *
 * <pre>
 *   bits  0 to  6   the store; 0 if the node only knows that there is a record
 *   bit   7         {@link #AWAY}
 *   bits  8 to 15   the place
 *   bits 16 to 31   the detail of the store
 *   bits 32 to 47   the detail of the place
 * </pre>
 */
public final class ArbiterMark {

    /** The bit that says that the last call to the arbiter has failed, or outlasts a lease. */
    public static final long AWAY = 0x80;

    /** The mark of a node whose arbiter works and has no record yet, as in a move. */
    public static final long FREE = 0x80;

    static final int SHORT_BITS = 16;
    static final long SHORT = 0xffff;
    static final long ALL = 0xffff_ffff_ffffL;

    private static final long STORE = 0x7f;
    private static final long PLACE = 0xff00;
    private static final long STORE_DETAIL = 0xffff_0000L;
    private static final long PLACE_DETAIL = 0xffff_0000_0000L;

    private static final int NOWHERE = 0x5a17_c0de;

    private ArbiterMark() {}

    /** Returns the mark of a node that knows of a record in this place. */
    static long of(int place) {
        return field(place, PLACE) | field(Math.floorDiv(place, 0xff), PLACE_DETAIL);
    }

    /** Returns the mark of a node that finds the record of this store there. */
    static long of(int place, long store) {
        return of(place) | field(store, STORE) | field(Math.floorDiv(store, STORE), STORE_DETAIL);
    }

    /** Returns the mark that says only that there is a record in the place of this one; else 0. */
    static long placeOf(long mark) {
        return mark & (PLACE | PLACE_DETAIL);
    }

    /** Returns the mark of a node whose own record is old, as the store has gone to that place. */
    static long movedTo(long mark, long own) {
        return placeOf(mark) | AWAY | (own & STORE_DETAIL);
    }

    /** Returns whether a mark says so of this record. Without details, it may mean another. */
    static boolean outdates(long mark, long own) {
        return (mark & PLACE) != 0 && (mark & (STORE | AWAY)) == AWAY && agree(mark, own, 0, STORE_DETAIL);
    }

    /** Returns the mark of a node that doubts this closed record. It names no arbiter. */
    static long doubting(long store, long cluster) {
        long closed = of(NOWHERE, store ^ cluster);
        return movedTo(closed, closed);
    }

    static boolean isDoubting(long mark) {
        return (mark & (STORE | AWAY)) == AWAY && haveSamePlace(mark, of(NOWHERE));
    }

    /** No field is 0, which stands for a missing one. */
    private static long field(long value, long mask) {
        int shift = Long.numberOfTrailingZeros(mask);
        return (1 + Math.floorMod(value, mask >>> shift)) << shift;
    }

    /** Returns false also for a mark that only says that there is one. */
    public static boolean findsRecord(long mark) {
        return (mark & STORE) != 0;
    }

    /** Returns whether the node has found the record, and its last call there has not failed. */
    public static boolean usesArbiter(long mark) {
        return findsRecord(mark) && (mark & AWAY) == 0;
    }

    /** Returns whether the mark tells its place from others by one byte alone. */
    static boolean isShort(long mark) {
        return mark != 0 && (mark & PLACE_DETAIL) == 0;
    }

    static boolean haveSamePlace(long one, long other) {
        return agree(one, other, PLACE, PLACE_DETAIL);
    }

    static boolean haveSameStore(long one, long other) {
        return agree(one, other, STORE, STORE_DETAIL);
    }

    /** Returns whether both nodes find the record of one store, in one place. */
    public static boolean haveSameRecord(long one, long other) {
        return findsRecord(one) && haveSamePlace(one, other) && haveSameStore(one, other);
    }

    /** Returns whether the first node finds a record of that store, or any in that place. */
    static boolean haveSameStoreOrPlace(long one, long other) {
        return findsRecord(one) && (haveSamePlace(one, other) || haveSameStore(one, other));
    }

    private static boolean agree(long one, long other, long hash, long detail) {
        boolean haveDetails = (one & detail) != 0 && (other & detail) != 0;
        return ((one ^ other) & (haveDetails ? hash | detail : hash)) == 0;
    }
}
