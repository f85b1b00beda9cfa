package io.murmuration.consensus.transport;

import io.murmuration.consensus.transport.Transport.Receiver;
import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.Lane;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.consensus.wire.PacketCodec;
import io.murmuration.membership.member.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A network within one process, for tests. Packets are encoded and decoded, arrive in order, and
 * are lost only where the network is cut. A cut is silent, like a pulled cable: neither side is
 * notified. Thread-safe.
 */
public final class MemoryNetwork {

    /** From one endpoint to another. */
    private record Route(String from, String to) {}

    private final Object lock = new Object();
    private final Map<String, MemoryTransport> nodes = new LinkedHashMap<>();
    private final Map<Long, Route> connections = new LinkedHashMap<>();
    private final Map<Route, Long> routes = new LinkedHashMap<>();
    private final Set<Route> cuts = new LinkedHashSet<>();
    private final Set<String> rejected = new LinkedHashSet<>();
    private final Set<String> starved = new LinkedHashSet<>();
    private long serial;
    private long dropped;

    /** Creates a network without nodes. */
    public MemoryNetwork() {}

    /**
     * Opens a node's transport.
     *
     * @param endpoint at which others reach it, any text
     * @param owner executor of the receiver; runs one task at a time, in order
     * @throws IllegalArgumentException if the endpoint is in use
     */
    public Transport open(String cluster, String node, String endpoint, Executor owner, Receiver receiver) {
        MemoryTransport transport = new MemoryTransport(endpoint, new Handshake(cluster, node), owner, receiver);
        synchronized (lock) {
            if (nodes.putIfAbsent(endpoint, transport) != null) {
                throw new IllegalArgumentException("endpoint " + endpoint + " is in use: give each node its own");
            }
            rejected.remove(endpoint);
        }
        return transport;
    }

    /** Cuts the network between two endpoints, in both directions. */
    public void cut(String one, String other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** Drops all packets from one endpoint to the other. */
    public void cutOneWay(String from, String to) {
        synchronized (lock) {
            cuts.add(new Route(from, to));
        }
    }

    /** Heals the network between two endpoints, in both directions. */
    public void heal(String one, String other) {
        synchronized (lock) {
            cuts.remove(new Route(one, other));
            cuts.remove(new Route(other, one));
        }
    }

    /** Delivers packets from one endpoint to the other again. */
    public void healOneWay(String from, String to) {
        synchronized (lock) {
            cuts.remove(new Route(from, to));
        }
    }

    /** Heals all cuts. */
    public void healAll() {
        synchronized (lock) {
            cuts.clear();
            rejected.clear();
            starved.clear();
        }
    }

    /**
     * Ends all connections from and to an endpoint without a goodbye, and refuses new ones, as a
     * crash or a firewall does. It lasts until {@link #accept}, or until the endpoint is opened
     * again.
     */
    public void reject(String endpoint) {
        synchronized (lock) {
            if (rejected.add(endpoint)) {
                nodes.values().forEach(node -> node.reportBroken(endpoint));
                disconnect(endpoint);
            }
        }
    }

    /** Drops the entries and snapshots that are sent to an endpoint, until {@link #accept}. */
    public void starve(String endpoint) {
        synchronized (lock) {
            starved.add(endpoint);
        }
    }

    /** Ends the effects of {@link #reject} and {@link #starve}. */
    public void accept(String endpoint) {
        synchronized (lock) {
            starved.remove(endpoint);
            rejected.remove(endpoint);
        }
    }

    /** Returns how many packets were lost. */
    public long dropped() {
        synchronized (lock) {
            return dropped;
        }
    }

    private void close(MemoryTransport node) {
        synchronized (lock) {
            if (nodes.remove(node.endpoint, node)) {
                disconnect(node.endpoint);
            }
        }
    }

    private void disconnect(String endpoint) {
        for (Map.Entry<Long, Route> entry : new ArrayList<>(connections.entrySet())) {
            Route route = entry.getValue();
            if (route.from.equals(endpoint) || route.to.equals(endpoint)) {
                connections.remove(entry.getKey());
                routes.remove(route);
                tell(route.to, receiver -> receiver.closed(entry.getKey()));
                tell(route.from, receiver -> receiver.unreachable(route.to, true, "closed by the peer"));
            }
        }
    }

    private void tell(String endpoint, Consumer<Receiver> event) {
        MemoryTransport node = nodes.get(endpoint);
        if (node != null) {
            node.run(event);
        }
    }

    private final class MemoryTransport implements Transport {

        private final String endpoint;
        private final Handshake handshake;
        private final Executor owner;
        private final Receiver receiver;
        private final PacketCodec codec = new PacketCodec();
        private volatile boolean open = true;
        private Map<NodeId, String> observed = Map.of();
        private Observer observer = (process, refuses) -> {};
        private long uid;

        MemoryTransport(String endpoint, Handshake handshake, Executor owner, Receiver receiver) {
            this.endpoint = endpoint;
            this.handshake = handshake;
            this.owner = owner;
            this.receiver = receiver;
        }

        @Override
        public String endpoint() {
            return endpoint;
        }

        @Override
        public void markTransient() {
            synchronized (lock) {
                handshake.markTransient();
            }
        }

        @Override
        public void identify(long clusterId) {
            synchronized (lock) {
                handshake.identify(clusterId);
            }
        }

        @Override
        public void observe(Map<NodeId, String> processes, Observer to) {
            synchronized (lock) {
                observed = processes;
                observer = to;
            }
        }

        @Override
        public void runsAs(long own) {
            synchronized (lock) {
                uid = own;
            }
        }

        /** Reports the observed processes whose connections lead from or to that endpoint. */
        private void reportBroken(String broken) {
            Observer to = observer;
            observed.forEach((process, at) -> {
                MemoryTransport subject = nodes.get(at);
                boolean cut = cuts.contains(new Route(endpoint, at)) || cuts.contains(new Route(at, endpoint));
                boolean connected = subject != null && subject.uid == process.uid() && !cut;
                String otherEnd = broken.equals(at) ? endpoint : at;
                if (connected && (broken.equals(at) || broken.equals(endpoint)) && !rejected.contains(otherEnd)) {
                    run(mine -> to.broken(process, true));
                }
            });
        }

        @Override
        public void send(String to, Packet packet) {
            byte[] bytes = encode(packet);
            synchronized (lock) {
                Route route = new Route(endpoint, to);
                MemoryTransport target = nodes.get(to);
                Lane lane = Lane.of(packet);
                boolean isStarved = starved.contains(to) && (lane == Lane.LOG || lane == Lane.BULK);
                if (!open || cuts.contains(route) || isStarved) {
                    dropped++;
                } else if (target == null || rejected.contains(to) || rejected.contains(endpoint)) {
                    dropped++;
                    run(mine -> mine.unreachable(to, true, "no node has this endpoint"));
                } else {
                    LinkFrame answer = target.handshake.answer(handshake.greeting(lane, endpoint));
                    if (answer instanceof LinkFrame.Refused refused) {
                        dropped++;
                        run(mine -> mine.unreachable(to, false, "refused: " + refused.why()));
                    } else {
                        target.deliver(connection(route), bytes);
                    }
                }
            }
        }

        @Override
        public void answer(long connection, Packet packet) {
            byte[] bytes = encode(packet);
            synchronized (lock) {
                Route route = connections.get(connection);
                MemoryTransport target =
                        open && route != null && route.to.equals(endpoint) ? nodes.get(route.from) : null;
                if (target == null || cuts.contains(new Route(endpoint, target.endpoint))) {
                    dropped++;
                } else {
                    target.deliverAnswer(endpoint, bytes);
                }
            }
        }

        @Override
        public void close() {
            open = false;
            MemoryNetwork.this.close(this);
        }

        private byte[] encode(Packet packet) {
            byte[] bytes = new byte[codec.encodedSize(packet)];
            codec.encode(packet, ByteBuffer.wrap(bytes));
            return bytes;
        }

        private void deliver(long connection, byte[] bytes) {
            run(mine -> mine.received(connection, List.of(decode(bytes))));
        }

        private void deliverAnswer(String from, byte[] bytes) {
            run(mine -> mine.answered(from, List.of(decode(bytes))));
        }

        private Packet decode(byte[] bytes) {
            return Objects.requireNonNull(codec.decode(ByteBuffer.wrap(bytes)), "a packet kind of this release");
        }

        private void run(Consumer<Receiver> event) {
            try {
                owner.execute(() -> {
                    if (open) {
                        event.accept(receiver);
                    }
                });
            } catch (RejectedExecutionException e) {
                dropped++;
            }
        }
    }

    private long connection(Route route) {
        @Nullable Long known = routes.get(route);
        if (known != null) {
            return known;
        }
        long id = ++serial;
        routes.put(route, id);
        connections.put(id, route);
        return id;
    }
}
