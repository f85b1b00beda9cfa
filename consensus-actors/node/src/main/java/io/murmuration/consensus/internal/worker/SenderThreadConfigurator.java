package io.murmuration.consensus.internal.worker;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Lets an Akka dispatcher run an idle actor on the thread that sends it a message. For an actor
 * that only passes messages on, waking another thread costs more than the work. The sender handles
 * one batch at most; what is left then goes to a pool. Akka creates this class by its name.
 */
public final class SenderThreadConfigurator extends ExecutorServiceConfigurator {

    private static final int THREADS = 2;
    private static final int IDLE_SECONDS = 10;
    private static final ThreadLocal<Boolean> IS_LENT = ThreadLocal.withInitial(() -> false);

    public SenderThreadConfigurator(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        return () -> new SenderFirst(threads);
    }

    /** The queue of the pool has each actor once at most. */
    private static final class SenderFirst extends ThreadPoolExecutor {

        SenderFirst(ThreadFactory threads) {
            super(THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
            allowCoreThreadTimeOut(true);
        }

        @Override
        public void execute(Runnable mailbox) {
            if (IS_LENT.get() || isShutdown() || Thread.currentThread().isInterrupted()) {
                super.execute(mailbox);
                return;
            }
            IS_LENT.set(true);
            try {
                mailbox.run();
            } catch (Exception e) {
                // Akka takes an interrupt from the thread and throws it, which the sender must not
                // lose.
                if (!(e instanceof InterruptedException)) {
                    throw e;
                }
                Thread.currentThread().interrupt();
            } finally {
                IS_LENT.set(false);
            }
        }
    }
}
