package io.murmuration.lab.model;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One process of an algorithm: an input and the time go in, effects come out. Replicas have the
 * ids 0 to n - 1; clients and other helpers follow. Times are milliseconds.
 *
 * <p>Every field is on disk before an effect is carried out, unless {@link #restart} clears it.
 */
public abstract class Node {

    /** The id of no node. */
    public static final int NONE = -1;

    public static final long TICK = 10;
    public static final long HEARTBEAT = 20;

    /** The silence after which a node suspects another. */
    public static final long TIMEOUT = 100;

    /** The longest way of a message, for algorithms that assume there is one. */
    public static final long MAX_DELAY = 20;

    /**
     * What a node starts with.
     *
     * @param n number of replicas
     */
    public record Setup(int id, int n, SplittableRandom random) {}

    protected final int id;
    protected final int n;
    protected final SplittableRandom random;

    /** The node's own clock. It may differ from others, and jump. */
    protected long now;

    /** The number of ticks so far: a clock that does not jump. */
    protected long ticks;

    private final List<Effect> effects = new ArrayList<>();

    protected Node(Setup setup) {
        id = setup.id;
        n = setup.n;
        random = setup.random;
    }

    /** Handles a message. */
    protected abstract void receive(Stamped in);

    /** Is called every {@value #TICK} ms. */
    protected abstract void tick();

    /** Is called at the start and after each crash: forgets what was not on disk. */
    protected void restart() {}

    /** Returns the node that this one takes for the leader, or {@link #NONE}. */
    protected int leader() {
        return NONE;
    }

    /** Returns the number by which others tell a new leader from an old one, 0 if there is none. */
    public long term() {
        return 0;
    }

    protected final void send(int to, Message message) {
        report(new Effect.Send(to, message));
    }

    /** Sends to all replicas. What a node sends to itself arrives at once, and is not counted. */
    protected final void broadcast(Message message) {
        for (int to = 0; to < n; to++) {
            send(to, message);
        }
    }

    protected final void report(Effect effect) {
        effects.add(effect);
    }

    protected final int majority() {
        return n / 2 + 1;
    }

    /** Returns true in one tick of each period. */
    protected final boolean every(long period) {
        return ticks % (period / TICK) == 0;
    }

    /** Returns a time one to two timeouts from now, so that nodes seldom act at once. */
    protected final long randomDeadline() {
        return now + TIMEOUT + random.nextLong(TIMEOUT);
    }

    /** Runs one input, and returns its effects. */
    final List<Effect> step(long time, Runnable input) {
        now = time;
        input.run();
        List<Effect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }
}
