package io.murmuration.benchmarks.load;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ForkJoinPool;

/** A lock in memory, fair, given on other threads; it lets two in when told to. */
final class MutexTarget implements LockTarget {

    /** If set, it is given on before it is given back. */
    boolean givesTwice;

    /** By how much the token grows. */
    int step = 2;

    private final Queue<Integer> queue = new ArrayDeque<>();
    private boolean held;
    private long token;

    @Override
    public void contend(String lock, int waiters, Turns turns) {
        for (int i = 0; i < waiters; i++) {
            ask(i, turns);
        }
    }

    private void ask(int waiter, Turns turns) {
        if (turns.isOver()) {
            turns.left();
            return;
        }
        synchronized (this) {
            queue.add(waiter);
            next(turns);
        }
    }

    private void next(Turns turns) {
        Integer first = held ? null : queue.poll();
        if (first != null) {
            held = true;
            token += step;
            long mine = token;
            ForkJoinPool.commonPool().execute(() -> hold(first, mine, turns));
        }
    }

    private void hold(int waiter, long mine, Turns turns) {
        turns.taken(waiter, mine);
        if (givesTwice) {
            turns.taken(waiter, mine + 1);
        }
        turns.givingBack();
        synchronized (this) {
            held = false;
            next(turns);
        }
        ask(waiter, turns);
    }

    @Override
    public Role role(int server) {
        return server == 2 ? Role.LEADER : Role.FOLLOWER;
    }

    @Override
    public void close() {}
}
