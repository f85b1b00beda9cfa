package io.murmuration.benchmarks.coordination;

import io.murmuration.benchmarks.load.LockClient;
import io.murmuration.benchmarks.load.LockTarget;
import io.murmuration.benchmarks.load.Turns;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Lock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The locks of this project: each waiter is an owner of its own in the node's only session, and
 * needs no thread.
 */
final class CoordinationLocks implements LockTarget {

    /** Delay after a rejected request. */
    private static final Executor AFTER_A_FAILURE =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    private final AskingNode node;

    private CoordinationLocks(List<String> addresses)
            throws InterruptedException, ExecutionException, TimeoutException {
        node = new AskingNode(addresses);
    }

    /** Main program of the client process with the waiters. */
    public static void main(String[] arguments) throws Exception {
        LockClient.main(arguments, CoordinationLocks::new);
    }

    @Override
    public void contend(String lock, int waiters, Turns turns) {
        for (int i = 0; i < waiters; i++) {
            // Each waiter has its own {@code Locks}: one owner could acquire the lock many times
            // over.
            new Waiter(i, node.coordination().locks().lock(lock), turns).ask();
        }
    }

    private record Waiter(int number, Lock lock, Turns turns) {

        void ask() {
            if (turns.isOver()) {
                turns.left();
                return;
            }
            lock.acquireAsync().whenComplete((held, failure) -> {
                if (failure != null) {
                    again(failure);
                } else {
                    hold(held);
                }
            });
        }

        private void hold(Held held) {
            turns.taken(number, held.token());
            turns.givingBack();
            held.release().whenComplete((done, failure) -> {
                if (failure != null) {
                    again(failure);
                } else {
                    ask();
                }
            });
        }

        private void again(Throwable failure) {
            turns.failed(failure);
            AFTER_A_FAILURE.execute(this::ask);
        }
    }

    @Override
    public Role role(int server) {
        return node.role(server);
    }

    @Override
    public void close() {
        node.close();
    }
}
