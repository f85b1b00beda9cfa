package io.murmuration.testkit.cluster;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Runs a dispatcher's actors on the cluster's thread. Akka creates this class by name. */
public final class LaneConfigurator extends ExecutorServiceConfigurator {

    private final Lane lane;

    /** Called by Akka for the dispatcher with this configuration. */
    public LaneConfigurator(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        lane = Lane.of(prerequisites.settings().config());
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> new SharedExecutor(lane);
    }

    /** The executor of one dispatcher; all use the same thread. */
    private static final class SharedExecutor extends AbstractExecutorService implements ExecutorService {

        private final Lane lane;
        private volatile boolean isShutDown;

        SharedExecutor(Lane lane) {
            this.lane = lane;
        }

        @Override
        public void execute(Runnable work) {
            lane.execute(work);
        }

        @Override
        public void shutdown() {
            isShutDown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            isShutDown = true;
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return isShutDown;
        }

        @Override
        public boolean isTerminated() {
            return isShutDown;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return isShutDown;
        }
    }
}
