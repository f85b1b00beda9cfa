package io.murmuration.lab.deploy;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs the {@link ClientCore} of a process. */
final class Calls implements ClientEffects {

    /** Takes the response to a call; null if the call has failed. */
    interface Then {
        void take(@Nullable Response response);
    }

    final Host host;

    /** The cluster of the replica that has answered the call whose {@link Then} runs. */
    long answeredBy;

    /** Why that call has failed; null if it has not. */
    @Nullable
    CoordinationException failure;

    private final ClientCore core;
    private final Map<Long, Then> open = new HashMap<>();
    private List<String> endpoints = List.of();
    private long arrivingFrom;
    private long tickNanos = Long.MAX_VALUE;

    Calls(Host host) {
        this.host = host;
        core = new ClientCore(ClientSettings.DEFAULT, this, host.random.nextLong(), host.now());
    }

    void endpoints(List<String> known) {
        if (!known.equals(endpoints)) {
            endpoints = known;
            core.endpoints(known, host.now());
            wantTick();
        }
    }

    void clusterChanged() {
        core.clusterChanged(host.now());
        wantTick();
    }

    void ask(LongFunction<Request> request, long withinNanos, Then then) {
        askAt("", request, withinNanos, then);
    }

    /** Asks one replica only; the leader if {@code endpoint} is empty. */
    void askAt(String endpoint, LongFunction<Request> request, long withinNanos, Then then) {
        began(core.askAt(endpoint, request, host.now() + withinNanos, host.now()), then);
    }

    void read(byte[] query, long withinNanos, Then then) {
        read(ReadMode.LINEARIZABLE, query, withinNanos, then);
    }

    void read(ReadMode mode, byte[] query, long withinNanos, Then then) {
        began(core.query(mode, query, host.now() + withinNanos, host.now()), then);
    }

    void write(byte[] command, long withinNanos, Then then) {
        began(core.command(command, host.now() + withinNanos, host.now()), then);
    }

    /** Returns the id of the session. */
    long openSession(long ttlMillis, long withinNanos, Then then) {
        ClientCore.Opening opening = core.openSession(ttlMillis, host.now() + withinNanos, host.now());
        began(opening.call(), then);
        return opening.session();
    }

    void write(long session, byte[] command, long withinNanos, Then then) {
        began(core.command(session, command, host.now() + withinNanos, host.now()), then);
    }

    void closeSession(long session, long withinNanos, Then then) {
        began(core.closeSession(session, host.now() + withinNanos, host.now()), then);
    }

    long validUntil(long session) {
        return core.validUntil(session);
    }

    private void began(long call, Then then) {
        open.put(call, then);
        wantTick();
    }

    private void wantTick() {
        long wait = Math.max(5 * DeployPlan.MILLI, Math.min(core.idleNanos(host.now()), 60 * DeployPlan.SECOND));
        long due = host.now() + wait;
        if (due < tickNanos) {
            tickNanos = due;
            host.after(wait, () -> {
                if (tickNanos == due) {
                    tickNanos = Long.MAX_VALUE;
                    core.tick(host.now());
                    wantTick();
                }
            });
        }
    }

    @Override
    public void send(String endpoint, Request request) {
        host.send(endpoint, node -> node.asked(this, request), () -> lost(endpoint, true));
    }

    void lost(String endpoint, boolean refused) {
        core.lost(endpoint, refused, "closed", host.now());
        wantTick();
    }

    void answered(String endpoint, long cluster, Response response) {
        host.run(() -> {
            arrivingFrom = cluster;
            core.response(endpoint, response, host.now());
            wantTick();
        });
    }

    @Override
    public void completed(long call, Response response) {
        end(call, response, null);
    }

    @Override
    public void failed(long call, CoordinationException why) {
        host.world.message(() -> host + " has a failed call: " + why.getMessage());
        end(call, null, why);
    }

    private void end(long call, @Nullable Response response, @Nullable CoordinationException why) {
        long cluster = arrivingFrom;
        host.after(0, () -> {
            answeredBy = cluster;
            failure = why;
            Objects.requireNonNull(open.remove(call)).take(response);
        });
    }

    @Override
    public void session(long session, SessionState state) {
        // The core opens its own session again, and a holder asks how long its session is valid.
    }

    @Override
    public void watched(long watch, List<WatchEvent> events) {
        throw new IllegalStateException("nothing is watched in this simulation");
    }
}
