package io.murmuration.consul.internal.port;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.check.ProbeRun;
import io.murmuration.consul.internal.check.Prober;
import io.murmuration.consul.internal.check.Targets;
import io.murmuration.consul.internal.http.Listener;
import io.murmuration.membership.SecuritySettings;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A server behind a socket, on a thread of their own. Thread-safe. */
public final class Port {

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("murmuration-consul", true), NioIoHandler.newFactory());
    private final PortThread thread;
    private final Server server;
    private final Listener listener;

    public Port(ActorSystem<?> system, PortSettings settings) {
        thread = new PortThread(loop.next(), Timing.of(system));
        Targets targets = new Targets(
                settings.checkNetworks(),
                InetAddress::getAllByName,
                system.dispatchers().lookup(Aside.CHECKS));
        server = new Server(
                system, settings, thread, new Prober(ProbeRun.on(loop), thread, targets, settings.checksAtOnce()));
        listener = new Listener(
                thread,
                server::answer,
                new Listener.Bounds(settings.connections(), settings.memoryBytes()),
                SecuritySettings.from(system.settings().config()).keys());
    }

    /** Binds the address, waits for that, and returns it. */
    public InetSocketAddress open(InetSocketAddress bind) throws IOException {
        try {
            InetSocketAddress address = listener.open(loop, bind);
            thread.execute(() -> server.start(listener::connections));
            return address;
        } catch (IOException e) {
            endThread();
            throw e;
        }
    }

    /** Answers the queries that wait, and closes the port. */
    public CompletionStage<?> close() {
        return PortThread.done()
                .thenComposeAsync(now -> listener.close(), thread)
                .whenComplete((closed, failure) -> {
                    server.close();
                    endThread();
                });
    }

    /** Ends the thread, and with it all connections. */
    public void endThread() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
