package io.murmuration.spring;

import akka.annotation.InternalApi;
import io.murmuration.security.internal.Daemons;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Takes news from the threads of the node to the listeners of an application, which may block.
 * {@link #run} returns at once; calls during the work make it run once more. It has a thread only
 * around the work, and does nothing once the context is closed. Thread-safe.
 */
@InternalApi
public final class Announcer implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(Announcer.class);

    private final ConfigurableApplicationContext context;
    private final Runnable work;
    private final Executor executor;

    /** @param name of the thread */
    public Announcer(String name, ConfigurableApplicationContext context, Runnable work) {
        this.context = context;
        this.work = work;
        executor = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                task -> {
                    Thread thread = Daemons.create(name, task);
                    thread.setContextClassLoader(context.getClassLoader());
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public void run() {
        executor.execute(() -> {
            try {
                if (!context.isClosed()) {
                    work.run();
                }
            } catch (RuntimeException e) {
                LOG.error("listener of the application failed", e);
            }
        });
    }
}
