package io.murmuration.benchmarks.load;

import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Observes a lock that changes hands: how often it does, how long nobody holds it, and whether it
 * excludes others. It does not if two waiters hold it at once, or if a token is not greater than
 * all earlier ones.
 *
 * <p>Counting starts when every waiter has held the lock once, because not all are in the queue
 * before. Thread-safe.
 */
public final class Turns {

    private static final long GRACE_SECONDS = 60;

    private final int waiters;
    private final long settleNanos;
    private final long windowNanos;
    private final long begun = System.nanoTime();
    private final BitSet hadIt = new BitSet();
    private final CountDownLatch settled = new CountDownLatch(1);
    private final CountDownLatch left;
    private final Histogram free = new Histogram(Window.DIGITS);
    private boolean counting;
    private volatile boolean over;
    private boolean held;
    private long start;
    private long freeSince;
    private long lastToken = Long.MIN_VALUE;
    private long tokenAtStart;
    private long tokenAtEnd;
    private long handOvers;
    private long failures;
    private @Nullable String broken;
    private @Nullable Throwable firstFailure;

    Turns(int waiters, long settleNanos, long windowNanos) {
        this.waiters = waiters;
        this.settleNanos = settleNanos;
        this.windowNanos = windowNanos;
        this.left = new CountDownLatch(waiters);
    }

    /**
     * A waiter, counted from 0, holds the lock.
     *
     * @param token greater than that of every earlier holder
     */
    public synchronized void taken(int waiter, long token) {
        long now = System.nanoTime();
        if (held) {
            isBroken("waiter " + waiter + " has it with token " + token + " while token " + lastToken
                    + " was not given back");
        } else if (token <= lastToken) {
            isBroken("waiter " + waiter + " has it with token " + token + " after token " + lastToken);
        }
        held = true;
        lastToken = token;
        hadIt.set(waiter);
        if (counting && now - start < windowNanos) {
            handOvers++;
            tokenAtEnd = token;
            free.recordValue(now - freeSince);
        } else if (!counting && hadIt.cardinality() == waiters && now - begun >= settleNanos) {
            counting = true;
            start = now;
            tokenAtStart = token;
            tokenAtEnd = token;
            settled.countDown();
        }
    }

    private void isBroken(String how) {
        if (broken == null) {
            broken = how;
        }
    }

    /** The holder is about to release the lock. */
    public synchronized void givingBack() {
        held = false;
        freeSince = System.nanoTime();
    }

    /** Returns whether the waiters should stop. */
    public boolean isOver() {
        return over;
    }

    /** A waiter failed to acquire or to release the lock. */
    public synchronized void failed(Throwable failure) {
        failures++;
        if (firstFailure == null) {
            firstFailure = failure;
        }
    }

    /** A waiter has stopped. */
    public void left() {
        left.countDown();
    }

    /**
     * Waits until all waiters have stopped.
     *
     * @throws IllegalStateException if the lock did not exclude others, if a waiter never held it,
     *     or if some waiters did not stop
     */
    Contended await() throws InterruptedException {
        boolean began = settled.await(settleNanos + TimeUnit.SECONDS.toNanos(GRACE_SECONDS), TimeUnit.NANOSECONDS);
        if (began) {
            // Nobody stops before the time is over, so this waits only for the time.
            left.await(windowNanos, TimeUnit.NANOSECONDS);
        }
        over = true;
        boolean gone = left.await(GRACE_SECONDS, TimeUnit.SECONDS);
        return result(began, gone);
    }

    private synchronized Contended result(boolean began, boolean gone) {
        if (firstFailure != null) {
            System.err.println(failures + " times a waiter failed; the first: " + firstFailure);
        }
        if (broken != null) {
            throw new IllegalStateException("this is no lock: " + broken);
        }
        if (!began) {
            throw new IllegalStateException("in " + GRACE_SECONDS + " s only " + hadIt.cardinality() + " of " + waiters
                    + " waiters had the lock");
        }
        if (!gone) {
            throw new IllegalStateException(
                    left.getCount() + " waiters of " + waiters + " still wait, " + GRACE_SECONDS + " s after the end");
        }
        if (handOvers == 0) {
            throw new IllegalStateException("nobody got the lock in the time that counts");
        }
        Window window = new Window(
                handOvers, failures, windowNanos, free.getValueAtPercentile(50), free.getValueAtPercentile(99));
        return new Contended(window, tokenAtEnd - tokenAtStart);
    }
}
