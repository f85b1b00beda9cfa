package io.murmuration.lab.detectors;

import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.swim.VirtualNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * Processes, timers, UDP and TCP for the model of a detector. Messages are actions that run at
 * their receiver. They meet the latency, loss and cuts of the {@link VirtualNetwork}.
 *
 * <p>Where this is simpler than a real machine, the model gains: buffers of paused processes have
 * no limit, acknowledgements of TCP are never lost, and a connection works as soon as a cut ends.
 */
abstract class Model implements Cluster {

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** Linux repeats a lost segment after so long, twice, and then doubles the wait each time. */
    private static final long RETRANSMIT = 200 * MILLI;

    private static final long MAX_RETRANSMIT = 120 * SECOND;
    private static final int SEGMENT_BYTES = 1_400;

    /** One process. What comes while it is paused waits. */
    private static final class Life {

        final List<Runnable> timers = new ArrayList<>();
        final List<Runnable> messages = new ArrayList<>();
        boolean runs;
        boolean paused;
        long pausedUntil;
    }

    final Verdicts verdicts;
    final SplittableRandom random;
    final int size;
    private final Simulation simulation;
    private final VirtualNetwork network;
    private final Life[] lives;
    private final long[][] lastArrival;
    private double packets;
    private long bytes;

    Model(Site site) {
        simulation = site.simulation();
        network = site.network();
        verdicts = site.verdicts();
        size = site.nodes();
        random = simulation.random("model");
        lastArrival = new long[size][size];
        lives = new Life[size];
        for (int node = 0; node < size; node++) {
            lives[node] = new Life();
        }
    }

    /** Creates the state of a new process, and sets its timers. */
    abstract void boot(int node);

    @Override
    public final void start(int node) {
        lives[node] = new Life();
        lives[node].runs = true;
        boot(node);
    }

    @Override
    public final void crash(int node) {
        lives[node].runs = false;
    }

    @Override
    public final void pause(int node, long nanos) {
        Life life = lives[node];
        if (life.runs && now() + nanos > life.pausedUntil) {
            life.paused = true;
            life.pausedUntil = now() + nanos;
            simulation.at(life.pausedUntil, (kind, value) -> wake(life), 0, 0);
        }
    }

    /** Chance decides whether timers or messages come first, as for the product's nodes. */
    private void wake(Life life) {
        if (life.runs && now() == life.pausedUntil) {
            life.paused = false;
            boolean timersFirst = random.nextBoolean();
            (timersFirst ? life.timers : life.messages).forEach(Runnable::run);
            (timersFirst ? life.messages : life.timers).forEach(Runnable::run);
            life.timers.clear();
            life.messages.clear();
        }
    }

    final long now() {
        return simulation.nowNanos();
    }

    final void after(int node, long nanos, Runnable action) {
        Life life = lives[node];
        simulation.at(now() + nanos, (kind, value) -> run(life, life.timers, action), 0, 0);
    }

    /** Repeats an action, for the first time after {@code first}. */
    final void every(int node, long first, LongSupplier interval, Runnable action) {
        after(node, first, () -> {
            action.run();
            every(node, interval.getAsLong(), interval, action);
        });
    }

    private static void run(Life life, List<Runnable> waiting, Runnable action) {
        if (life.runs && life.paused) {
            waiting.add(action);
        } else if (life.runs) {
            action.run();
        }
    }

    /** Sends a datagram of {@code length} bytes with headers. */
    final void datagram(int from, int to, int length, Runnable message) {
        count(1, length);
        if (!network.isCut(from, to) && !lost()) {
            deliver(to, now() + latency(), message);
        }
    }

    /** Sends on an open connection: in order, and late by what was lost. */
    final void stream(int from, int to, int length, Runnable message) {
        int segments = 1 + length / SEGMENT_BYTES;
        count(2 * segments, length); // Each is acknowledged.
        if (connected(from, to)) {
            long at = now() + latency();
            for (long wait = RETRANSMIT / 2; lost(); wait = Math.min(2 * wait, MAX_RETRANSMIT)) {
                at += Math.max(wait, RETRANSMIT);
                count(1, length / segments);
            }
            lastArrival[from][to] = Math.max(at, lastArrival[from][to]);
            deliver(to, lastArrival[from][to], message);
        }
    }

    /** Opens a connection. A lost handshake is repeated after a second, then two, and so on. */
    final void connect(int from, int to, Runnable opened) {
        count(1, 60);
        if (connected(from, to) && lives[to].runs) {
            count(6, 320); // The rest of the handshake, and the close.
            long nanos = latency() + latency();
            for (long wait = SECOND; handshakeLost(); wait = Math.min(2 * wait, MAX_RETRANSMIT)) {
                nanos += wait;
            }
            after(from, nanos, opened);
        }
    }

    private void deliver(int to, long at, Runnable message) {
        Life life = lives[to];
        simulation.at(at, (kind, value) -> run(life, life.messages, message), 0, 0);
    }

    private boolean connected(int from, int to) {
        return !network.isCut(from, to) && !network.isCut(to, from);
    }

    private boolean lost() {
        return random.nextDouble() < network.conditions().loss();
    }

    /** Either of its two packets may be. */
    private boolean handshakeLost() {
        double passes = 1 - network.conditions().loss();
        return random.nextDouble() >= passes * passes;
    }

    private long latency() {
        return network.conditions().latency().sampleNanos(random);
    }

    /** Counts traffic. */
    final void count(double morePackets, int moreBytes) {
        packets += morePackets;
        bytes += moreBytes;
    }

    @Override
    public final long packets() {
        return Math.round(packets);
    }

    @Override
    public final long bytes() {
        return bytes;
    }
}
