package io.murmuration.testkit.cluster;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs Akka's dispatcher for blocking work on separate threads. The cluster's time waits for that
 * work ({@link VirtualTimeLoop#blocking}). Akka creates this class by name.
 */
public final class AsideConfigurator extends ExecutorServiceConfigurator {

    private static final int MAX_THREADS = 64;

    private final Lane lane;

    /** Called by Akka for the dispatcher with this configuration. */
    public AsideConfigurator(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        lane = Lane.of(prerequisites.settings().config());
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> new Pool(lane.virtualTimeLoop, threadFactory);
    }

    private static final class Pool extends ThreadPoolExecutor {

        private final VirtualTimeLoop virtualTimeLoop;

        Pool(VirtualTimeLoop virtualTimeLoop, ThreadFactory threads) {
            super(0, MAX_THREADS, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads, new CallerRunsPolicy());
            this.virtualTimeLoop = virtualTimeLoop;
        }

        @Override
        public void execute(Runnable work) {
            super.execute(virtualTimeLoop.blocking(work));
        }
    }
}
