package io.murmuration.consensus.session;

import org.jspecify.annotations.Nullable;

/**
 * One session of the replicated table, with the answers that its client may still ask for. The
 * answers are in a ring indexed by sequence, which grows with the number of unacknowledged
 * requests.
 */
final class Session {

    /** Marks a request that was done and whose answer was not kept. */
    static final byte[] DONE = {};

    private static final int FIRST_PLACES = 8;

    final long id;
    final long ttlMillis;
    final boolean lease;
    /** The snapshot after which this copy was made; see {@link SessionTable#freeze}. */
    final long generation;

    /** Set when the session is opened or read; null if only the TTL ends it. */
    @Nullable
    SessionOwner owner;

    /** Identifies the request that created this lease; 0 if any request for its id is a retry. */
    long creation;

    /** Of a long lease, the log time after which it was not renewed; else 0. */
    long renewedNanos;

    private long ackedBelow = 1;
    private long endSequence = 1;
    private byte[] @Nullable [] ring = {};
    private long answerBytes;

    /** No gap lies below it. It only saves a search, and is no part of the replicated state. */
    private long doneBelow;

    Session(long id, long ttlMillis, boolean lease, long generation) {
        this.id = id;
        this.ttlMillis = ttlMillis;
        this.lease = lease;
        this.generation = generation;
    }

    /** Returns a copy that can be changed independently. */
    Session copy(long forGeneration) {
        Session copy = new Session(id, ttlMillis, lease, forGeneration);
        copy.owner = owner;
        copy.creation = creation;
        copy.renewedNanos = renewedNanos;
        copy.ackedBelow = ackedBelow;
        copy.endSequence = endSequence;
        copy.ring = ring.clone();
        copy.answerBytes = answerBytes;
        return copy;
    }

    long ackedBelow() {
        return ackedBelow;
    }

    /** Returns the highest remembered sequence plus one. */
    long endSequence() {
        return endSequence;
    }

    long answerBytes() {
        return answerBytes;
    }

    /** Returns the answer, {@link #DONE} if it was not kept, null if the request was not done. */
    byte @Nullable [] answer(long sequence) {
        if (sequence < ackedBelow || sequence >= endSequence) {
            return null;
        }
        return ring[place(sequence)];
    }

    /**
     * Returns whether all requests from {@code from} on and below {@code to} are done.
     *
     * @param from not below {@link #ackedBelow}
     */
    boolean isDoneBetween(long from, long to) {
        doneBelow = Math.max(doneBelow, ackedBelow);
        while (answer(doneBelow) != null) {
            doneBelow++;
        }
        long sequence = Math.max(from, doneBelow);
        while (sequence < to && answer(sequence) != null) {
            sequence++;
        }
        return sequence >= to;
    }

    /** Keeps an answer. The sequence must be new and within the window. */
    void remember(long sequence, byte[] answer) {
        if (sequence - ackedBelow >= ring.length) {
            grow(Math.toIntExact(sequence - ackedBelow + 1));
        }
        ring[place(sequence)] = answer;
        endSequence = Math.max(endSequence, sequence + 1);
        answerBytes += answer.length;
    }

    /** Discards the answers to sequences below {@code below}. */
    void trim(long below) {
        long last = Math.min(below, endSequence);
        for (long sequence = ackedBelow; sequence < last; sequence++) {
            byte[] answer = ring[place(sequence)];
            answerBytes -= answer == null ? 0 : answer.length;
            ring[place(sequence)] = null;
        }
        ackedBelow = Math.max(ackedBelow, below);
        endSequence = Math.max(endSequence, ackedBelow);
    }

    private void grow(int needed) {
        int places = Math.max(FIRST_PLACES, Integer.highestOneBit(needed - 1) << 1);
        byte[] @Nullable [] old = ring;
        ring = new byte[places][];
        for (long sequence = ackedBelow; sequence < endSequence; sequence++) {
            ring[place(sequence)] = old[(int) (sequence & old.length - 1)];
        }
    }

    private int place(long sequence) {
        return (int) (sequence & ring.length - 1);
    }

    @Override
    public String toString() {
        return "session " + Long.toHexString(id) + ", TTL " + ttlMillis + " ms";
    }
}
