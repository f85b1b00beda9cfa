package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.Locks;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.lock.OwnerId;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The owner of locks. Without a name, each thread is a different owner, so that two threads that
 * share a {@link Locks} exclude each other. Callbacks on the future of a lock count as the thread
 * that requested the lock: together they are a flow.
 *
 * <p>An owner whose first request blocks has the thread in its name, so that the store knows which
 * owners wait together. The first request decides, since a name must not change.
 */
public final class LockOwner {

    /** The flow of all actors, since an actor can run on any thread. */
    public static final long ACTORS = 0;

    private static final ThreadLocal<@Nullable Flow> FLOW = new ThreadLocal<>();

    /**
     * A thread with its callbacks.
     *
     * @param thread that cannot go on while the flow blocks: its own, or the one that waits for it
     *     in {@link LockedThread#run}
     */
    public record Flow(long id, long thread) {}

    private final String name;
    private final boolean named;
    private final AtomicBoolean warned = new AtomicBoolean();
    private final AtomicReference<@Nullable Boolean> blocking = new AtomicReference<>();

    private LockOwner(String name, boolean named) {
        this.name = name;
        this.named = named;
    }

    /** Returns an owner without a name, which is unique among all processes. */
    public static LockOwner drawn() {
        return new LockOwner(UUID.randomUUID().toString(), false);
    }

    public static LockOwner named(String name) {
        return new LockOwner(name, true);
    }

    /** Returns the current flow: that of this thread, if no other was set. */
    public static Flow flow() {
        Flow flow = FLOW.get();
        return flow == null ? new Flow(Thread.currentThread().threadId(), LockedThread.origin()) : flow;
    }

    /** Runs {@code work} as a part of the flow with this id, and returns its result. */
    public static <T> T within(long flow, Supplier<T> work) {
        return within(new Flow(flow, flow), work);
    }

    /** Runs {@code work} as a part of that flow, and returns its result. */
    public static <T> T within(Flow flow, Supplier<T> work) {
        Flow before = FLOW.get();
        FLOW.set(flow);
        try {
            return work.get();
        } finally {
            if (before == null) {
                FLOW.remove();
            } else {
                FLOW.set(before);
            }
        }
    }

    /** Called before each request, with whether its thread blocks until the result. */
    public void requests(boolean blocks) {
        blocking.compareAndSet(null, blocks);
    }

    /** Returns the owner's name in this flow. */
    public Bytes in(Flow flow) {
        if (named || flow.id() == ACTORS) {
            return Bytes.of(name);
        }
        String own = name + "/" + flow.id();
        return Bytes.of(Boolean.TRUE.equals(blocking.get()) ? own + OwnerId.THREAD_MARK + flow.thread() : own);
    }

    /** Returns true once, for an owner without a name: it may hold a lock twice by accident. */
    public boolean shouldWarn() {
        return !named && warned.compareAndSet(false, true);
    }
}
