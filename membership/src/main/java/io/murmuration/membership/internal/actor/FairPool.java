package io.murmuration.membership.internal.actor;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ForkJoinExecutorConfigurator;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Akka's fork-join pool, with its settings, in which busy actors cannot starve the others.
 *
 * <p>Since JDK 17, a thread of that pool takes no task from outside while it has tasks of its own,
 * and an actor that always has messages gives it one after the other. Here a thread that gives
 * itself a task first puts those from outside in line before it.
 *
 * <p>Akka creates this class by its name in {@code murmuration-artery.conf}.
 */
public final class FairPool extends ExecutorServiceConfigurator {

    /** The limit of the tasks that go before one task of a thread. */
    private static final int MAX_AHEAD = 64;

    private final ForkJoinExecutorConfigurator plain;

    public FairPool(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        plain = new ForkJoinExecutorConfigurator(dispatcher.getConfig("fork-join-executor"), prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        ExecutorServiceFactory pools = plain.createExecutorServiceFactory(id, threads);
        return () -> new Service(pools.createExecutorService());
    }

    /** Only a subclass may take the tasks from outside. */
    private abstract static class Outside extends ForkJoinTask<Void> {

        private static final long serialVersionUID = 1;

        static void letIn() {
            for (int count = 0; count < MAX_AHEAD; count++) {
                ForkJoinTask<?> task = pollSubmission();
                if (task == null) {
                    return;
                }
                task.fork();
            }
        }
    }

    private static final class Service extends AbstractExecutorService {

        private final ExecutorService pool;

        Service(ExecutorService pool) {
            this.pool = pool;
        }

        @Override
        public void execute(Runnable task) {
            if (pool.equals(ForkJoinTask.getPool())) {
                Outside.letIn();
            }
            pool.execute(task);
        }

        @Override
        public void shutdown() {
            pool.shutdown();
        }

        @Override
        public List<Runnable> shutdownNow() {
            return pool.shutdownNow();
        }

        @Override
        public boolean isShutdown() {
            return pool.isShutdown();
        }

        @Override
        public boolean isTerminated() {
            return pool.isTerminated();
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            return pool.awaitTermination(timeout, unit);
        }
    }
}
