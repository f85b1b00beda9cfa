package io.murmuration.security.internal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A 64-bit hash that is the same in every process and release. It guards against accidental
 * collisions, not against attackers.
 */
public final class Fingerprint {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private Fingerprint() {}

    /** Returns that of a part of an array. */
    public static long of(byte[] bytes, int from, int length) {
        long mixed = length * SPREAD;
        int end = from + length;
        int place = from;
        for (; place + Long.BYTES <= end; place += Long.BYTES) {
            mixed = (mixed ^ (long) LONGS.get(bytes, place)) * SPREAD;
            mixed ^= mixed >>> 32;
        }
        for (; place < end; place++) {
            mixed = (mixed ^ (bytes[place] & 0xff)) * SPREAD;
            mixed ^= mixed >>> 32;
        }
        return mixed;
    }
}
