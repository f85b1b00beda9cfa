package io.murmuration.lab.model;

/**
 * Takes a lock, reads, works and writes. It does not look at its clock again before it writes: a
 * pause may always come between that look and the write.
 */
public abstract class LockClient extends Node {

    /** The time after which a lock ends by itself. */
    public static final long TTL = 400;

    /** The time between the read and the write. */
    public static final long WORK = 100;

    /** The replica to ask first, for locks that ask only one. */
    protected int contact;

    private boolean wanted;
    private boolean holds;
    private int token;
    private long doneAtTick;

    protected LockClient(Setup setup) {
        super(setup);
    }

    /** Is called at once, and then in every tick, until it has led to {@link #enter}. */
    protected abstract void acquire();

    protected abstract void release();

    public final void lock(int firstContact) {
        contact = firstContact;
        wanted = true;
        acquire();
    }

    /** Returns whether it waits for the lock or holds it. */
    public final boolean isBusy() {
        return wanted;
    }

    public final boolean holds() {
        return holds;
    }

    protected final void enter(int fencingToken) {
        holds = true;
        token = fencingToken;
        doneAtTick = ticks + WORK / TICK;
        report(new Effect.Acquired(token));
    }

    @Override
    protected final void tick() {
        if (holds && ticks >= doneAtTick) {
            holds = false;
            wanted = false;
            report(new Effect.Wrote(token));
            release();
        } else if (wanted && !holds) {
            acquire();
        }
    }

    @Override
    protected final void restart() {
        holds = false;
    }
}
