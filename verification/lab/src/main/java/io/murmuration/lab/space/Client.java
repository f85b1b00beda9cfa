package io.murmuration.lab.space;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.store.StoreCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs a {@link ClientCore} that reaches every node. */
final class Client implements ClientEffects {

    private static final long DEADLINE = 3 * SpacePlan.SECOND;

    private record Call(Consumer<byte[]> done, Consumer<CoordinationException> failed) {}

    private final SpaceCluster cluster;
    private final ClientCore core;
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<Long, Call> calls = new HashMap<>();

    Client(SpaceCluster cluster) {
        this.cluster = cluster;
        core = new ClientCore(ClientSettings.DEFAULT, this, cluster.plan().seed(), 0);
        cluster.nodes.forEach(node -> nodes.put(node.settings.self().endpoint(), node));
        core.endpoints(List.copyOf(nodes.keySet()), 0);
        tick();
    }

    private void tick() {
        core.tick(cluster.nowNanos());
        cluster.after(SpacePlan.TICK, this::tick);
    }

    /** Sends a command, with a session of the client's own if {@code session} is 0. */
    void write(long session, byte[] command, Consumer<byte[]> done, Consumer<CoordinationException> failed) {
        long now = cluster.nowNanos();
        calls.put(
                session == 0
                        ? core.command(command, now + DEADLINE, now)
                        : core.command(session, command, now + DEADLINE, now),
                new Call(done, failed));
    }

    void read(Op.Range range, Consumer<RangeResult> found, Consumer<CoordinationException> failed) {
        long now = cluster.nowNanos();
        calls.put(
                core.query(ReadMode.LINEARIZABLE, StoreCodec.encode(range), now + DEADLINE, now),
                new Call(body -> found.accept(StoreCodec.decodeRange(body)), failed));
    }

    void openSession(Consumer<Long> opened, Consumer<CoordinationException> failed) {
        long now = cluster.nowNanos();
        ClientCore.Opening opening = core.openSession(5_000, now + DEADLINE, now);
        calls.put(opening.call(), new Call(body -> opened.accept(opening.session()), failed));
    }

    void closeSession(long session) {
        long now = cluster.nowNanos();
        calls.put(core.closeSession(session, now + DEADLINE, now), new Call(body -> {}, why -> {}));
    }

    void answered(Node from, Response response) {
        core.response(from.settings.self().endpoint(), response, cluster.nowNanos());
    }

    void lost(Node node) {
        core.lost(node.settings.self().endpoint(), true, "closed", cluster.nowNanos());
    }

    @Override
    public void send(String endpoint, Request request) {
        cluster.ask(Objects.requireNonNull(nodes.get(endpoint)), request);
    }

    @Override
    public void completed(long call, Response response) {
        byte[] body = response instanceof Response.Done done ? done.body() : new byte[0];
        cluster.after(0, () -> {
            Call ended = Objects.requireNonNull(calls.remove(call));
            try {
                ended.done.accept(body);
            } catch (CoordinationException refusedByTheStore) {
                ended.failed.accept(refusedByTheStore);
            }
        });
    }

    @Override
    public void failed(long call, CoordinationException why) {
        cluster.message(() -> "a call fails: " + why.getMessage());
        cluster.after(0, () -> Objects.requireNonNull(calls.remove(call)).failed.accept(why));
    }

    @Override
    public void session(long session, SessionState state) {
        // The next call with a lost session fails.
    }

    @Override
    public void watched(long watch, List<WatchEvent> events) {
        throw new IllegalStateException("nothing is watched in this simulation");
    }
}
