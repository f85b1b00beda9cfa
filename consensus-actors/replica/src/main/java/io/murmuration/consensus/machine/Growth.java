package io.murmuration.consensus.machine;

/**
 * The heap that a command takes at most.
 *
 * @param bytes by which the state grows; 0 = it does not grow
 * @param reserve that the command may use if the state is full
 * @param answerBytes that the response keeps in use: those of the values in it, except values that
 *     the command deletes
 * @param sparedPart the command leaves one part in so many of its reserve to others; 0 = nothing
 */
public record Growth(long bytes, Reserve reserve, long answerBytes, int sparedPart) {

    public static final Growth NONE = new Growth(0, Reserve.NONE, 0);

    /** Bytes of a key in addition to its name and value, as the quota of a store counts them. */
    public static final long OVERHEAD_BYTES = 128;

    /** Bytes of the objects of a key, which the quota does not count. */
    public static final long KEY_BYTES = 64;

    /** Additional bytes of a key that is bound to a session. */
    public static final long BOUND_BYTES = 128;

    public Growth {
        bytes = Math.max(0, bytes);
    }

    public Growth(long bytes, Reserve reserve, long answerBytes) {
        this(bytes, reserve, answerBytes, 0);
    }

    /** Returns how much of the shared margin may be in use after the command. */
    public long sharedBytes(long marginBytes) {
        long shared = reserve.sharedBytes(marginBytes);
        return sparedPart == 0 ? shared : shared - shared / sparedPart;
    }

    public static Growth of(long bytes) {
        return of(bytes, Reserve.NONE);
    }

    public static Growth of(long bytes, Reserve reserve) {
        return new Growth(bytes, reserve, 0);
    }

    /** Returns the heap that a new key takes. */
    public static long ofKey(long keyBytes, long valueBytes, boolean bound) {
        return OVERHEAD_BYTES + KEY_BYTES + keyBytes + valueBytes + (bound ? BOUND_BYTES : 0);
    }
}
