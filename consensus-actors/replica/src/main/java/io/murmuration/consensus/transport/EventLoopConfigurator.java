package io.murmuration.consensus.transport;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import java.util.concurrent.ThreadFactory;

/**
 * Lets an Akka dispatcher run its actors on an {@link EventLoop}:
 *
 * <pre>{@code
 * type = Dispatcher
 * executor = "io.murmuration.consensus.transport.EventLoopConfigurator"
 * throughput = 256
 * event-loop.spin = 0 us
 * }</pre>
 *
 * <p>Akka creates it by its class name.
 */
public final class EventLoopConfigurator extends ExecutorServiceConfigurator {

    private static final String SPIN = "event-loop.spin";

    private final long spinNanos;

    /** Called by Akka, with the configuration of the dispatcher. */
    public EventLoopConfigurator(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.spinNanos =
                config.hasPath(SPIN) ? SettingsReader.of(config).duration(SPIN).toNanos() : 0;
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> EventLoop.start(threadFactory, spinNanos);
    }
}
