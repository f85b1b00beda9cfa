package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client of one group that needs nothing of its node, and so can outlast it. It has one daemon
 * thread, and connections with the keys of the node. It follows the replicas when they change. It
 * has neither sessions nor watches. Its timers run on its thread.
 */
public final class DetachedClient implements Timing, AutoCloseable {

    /** The way to the replicas. */
    interface Network {

        /** Returns null while the network is starting. Called on the client's thread. */
        @Nullable
        Transport dial(Transport.Receiver receiver);

        default void close() {}
    }

    /** What the client takes over from that of the node. */
    record Origin(
            ClientSettings settings, Network network, long group, long clusterId, List<String> endpoints, long seed) {}

    private static final long TICK_NANOS = Duration.ofMillis(10).toNanos();
    private static final Duration FOLLOW = Duration.ofSeconds(1);

    /** A node that starts again in this process may be the only replica, at another port. */
    private static final Set<DetachedClient> RUNNING = ConcurrentHashMap.newKeySet();

    private final Origin origin;
    private final EventLoop loop = EventLoop.start(Daemons.named("murmuration-detached-client"), 0);
    private final Map<Long, CompletableFuture<Response>> calls = new HashMap<>();
    private final Wire wire = new Wire();
    private final ClientCore core;
    private @Nullable Transport transport;
    private boolean ticking;
    private volatile boolean hasAnswer;

    private DetachedClient(Origin origin) {
        this.origin = origin;
        core = new ClientCore(origin.settings(), wire, origin.seed(), System.nanoTime());
    }

    static DetachedClient start(Origin origin) {
        DetachedClient client = new DetachedClient(origin);
        RUNNING.add(client);
        client.loop.execute(() -> {
            client.core.endpoints(origin.endpoints(), client.nowNanos());
            client.follow();
        });
        return client;
    }

    /** Tells those of this process where another of its nodes finds the replicas of a cluster. */
    static void offer(long clusterId, List<String> endpoints) {
        for (DetachedClient client : RUNNING) {
            if (client.origin.clusterId() == clusterId && !endpoints.isEmpty()) {
                client.loop.execute(() -> client.use(endpoints));
            }
        }
    }

    private void use(List<String> known) {
        Set<String> endpoints = new LinkedHashSet<>(origin.settings().fixedEndpoints() ? List.of() : known);
        endpoints.addAll(origin.endpoints());
        endpoints.remove("");
        core.endpoints(List.copyOf(endpoints), nowNanos());
    }

    /**
     * Returns the way to send requests that have this deadline. Remoting takes time to start, and a
     * firewall may not know its port. Until it has an answer, the client of the node sends them.
     */
    public GroupClient requests(Duration deadline, GroupClient ofNode) {
        return new GroupClient(
                origin.group(),
                command -> (hasAnswer || !needsPort() ? requests(deadline) : ofNode)
                        .client()
                        .accept(command),
                deadline,
                this);
    }

    /** Returns whether the replicas have to connect to this client for their answers. */
    public boolean needsPort() {
        return origin.network() instanceof DetachedRemoting;
    }

    private GroupClient requests(Duration deadline) {
        return new GroupClient(
                origin.group(), command -> loop.execute(() -> call((ClientActor.Call) command)), deadline, this);
    }

    private void call(ClientActor.Call call) {
        long now = nowNanos();
        calls.put(call.ask().on(core, now + call.withinNanos(), now), call.answer());
        if (!ticking) {
            tick();
        }
    }

    private void tick() {
        core.tick(nowNanos());
        ticking = !calls.isEmpty();
        if (ticking) {
            loop.schedule(TICK_NANOS, this::tick);
        }
    }

    private void follow() {
        CompletionStage<Response> status = requests(FOLLOW.multipliedBy(5))
                .ask((client, deadline, now) -> client.ask(Request.DescribeGroup::new, deadline, now));
        status.whenComplete((response, failure) -> {
            if (response instanceof Response.Group group) {
                hasAnswer = true;
                use(group.status().replicas().stream()
                        .map(each -> each.address().endpoint())
                        .toList());
            }
            after(FOLLOW, this::follow);
        });
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public Runnable after(Duration delay, Runnable work) {
        AtomicBoolean cancelled = new AtomicBoolean();
        loop.execute(() -> loop.schedule(Timing.bounded(delay).toNanos(), () -> {
            if (!cancelled.get()) {
                work.run();
            }
        }));
        return () -> cancelled.set(true);
    }

    @Override
    public Runnable again(Duration most, Runnable work) {
        return after(Duration.ofNanos(ThreadLocalRandom.current().nextLong(most.toNanos()) + 1), work);
    }

    /** Closes the connections and ends the thread. Requests that are under way get no answer. */
    @Override
    public void close() {
        RUNNING.remove(this);
        loop.execute(() -> {
            if (transport != null) {
                transport.close();
            }
            origin.network().close();
            loop.shutdown();
        });
    }

    /** Connects the core and the transport. */
    private final class Wire implements ClientEffects, Transport.Receiver {

        @Override
        public void send(String endpoint, Request request) {
            if (transport == null) {
                transport = origin.network().dial(this);
                if (transport == null) {
                    loop.execute(() -> unreachable(endpoint, false, "the remoting has not started"));
                    return;
                }
                transport.identify(origin.clusterId());
            }
            transport.send(endpoint, new Packet.Ask(origin.group(), request));
        }

        // The callers go on in a later task, since effects must not call the core.
        @Override
        public void completed(long call, Response response) {
            loop.execute(() -> take(call).complete(response));
        }

        @Override
        public void failed(long call, CoordinationException why) {
            loop.execute(() -> take(call).completeExceptionally(why));
        }

        private CompletableFuture<Response> take(long call) {
            return Objects.requireNonNull(calls.remove(call));
        }

        @Override
        public void session(long session, SessionState state) {
            // This client has no sessions.
        }

        @Override
        public void watched(long watch, List<WatchEvent> events) {
            // This client has no watches.
        }

        @Override
        public void answered(String endpoint, List<Packet> packets) {
            for (Packet packet : packets) {
                if (packet instanceof Packet.Answer answer) {
                    core.response(endpoint, answer.response(), nowNanos());
                }
            }
        }

        @Override
        public void unreachable(String endpoint, boolean refused, String why) {
            // The endpoint may have executed the requests before its process ended.
            core.lost(endpoint, false, why, nowNanos());
        }

        @Override
        public void received(long connection, List<Packet> packets) {
            // A client accepts no connections.
        }

        @Override
        public void closed(long connection) {
            // A client accepts no connections.
        }
    }
}
