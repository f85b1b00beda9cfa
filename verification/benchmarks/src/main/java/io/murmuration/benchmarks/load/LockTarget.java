package io.murmuration.benchmarks.load;

/** The locks of three servers, accessed through their own client. Thread-safe. */
public interface LockTarget extends Servers {

    /**
     * Sends waiters to one lock, which nobody used before. Each asks for it, tells {@link
     * Turns#taken} when it holds it and {@link Turns#givingBack} right before it gives it back,
     * waits until that is confirmed, and asks again, unless {@link Turns#isOver}; then it tells
     * {@link Turns#left}. What goes wrong it tells by {@link Turns#failed}, and asks again a little
     * later.
     *
     * <p>Returns at once, or when all have asked.
     */
    void contend(String lock, int waiters, Turns turns);
}
