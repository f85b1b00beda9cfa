package io.murmuration.membership.swim;

/** SipHash-2-4 of Aumasson and Bernstein: a hash whose results tell nothing of its key. */
final class SipHash {

    private long v0;
    private long v1;
    private long v2;
    private long v3;

    private SipHash(long low, long high) {
        v0 = low ^ 0x736f6d6570736575L;
        v1 = high ^ 0x646f72616e646f6dL;
        v2 = low ^ 0x6c7967656e657261L;
        v3 = high ^ 0x7465646279746573L;
    }

    /** Returns the hash under the key with these two halves. */
    static long of(long low, long high, byte[] message) {
        SipHash state = new SipHash(low, high);
        long word = 0;
        for (int i = 0; i < message.length; i++) {
            word |= (message[i] & 0xffL) << (i % 8 * 8);
            if (i % 8 == 7) {
                state.take(word);
                word = 0;
            }
        }
        state.take(word | ((long) message.length << 56));
        state.v2 ^= 0xff;
        state.mix(4);
        return state.v0 ^ state.v1 ^ state.v2 ^ state.v3;
    }

    private void take(long word) {
        v3 ^= word;
        mix(2);
        v0 ^= word;
    }

    private void mix(int rounds) {
        for (int i = 0; i < rounds; i++) {
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
        }
    }
}
