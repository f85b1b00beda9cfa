package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Leadership;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import scala.Product;

/** One run of a slot on this node, from its start until its actors have ended. Thread-safe. */
final class SlotRun {

    private static final ThreadLocal<@Nullable SlotRun> CURRENT = new ThreadLocal<>();

    final LocalRegion<?> region;
    final int slot;
    final Leadership leadership;
    volatile boolean isStopping;

    /** Whether it has used half of its time to stop. */
    volatile boolean isOverdue;

    /** Whether the region has halted it by itself. Only the region uses it. */
    boolean isHalted;

    /** Whether one of its actors has handled a message. */
    volatile boolean hasHandled;

    /** What a full stash of Akka has dropped on each thread, during its current message. */
    private final Map<Thread, Object> overflow = new ConcurrentHashMap<>();

    SlotRun(LocalRegion<?> region, int slot, Leadership leadership) {
        this.region = region;
        this.slot = slot;
        this.leadership = leadership;
    }

    /** Returns the run of the actor that this thread runs; null outside workers and entities. */
    static @Nullable SlotRun current() {
        return CURRENT.get();
    }

    /** This thread begins to run code of the application, and has entered {@link #busy}. */
    void begin() {
        CURRENT.set(this);
    }

    BusyThreads busy() {
        return region.runs().busy();
    }

    /** Akka's persistence or supervision had no room in its stash, on this thread. */
    void stashFull(Object dropped) {
        // Persistence wraps a command.
        boolean isWrapped = dropped.getClass().getName().contains(".persistence.typed.")
                && dropped instanceof Product one
                && one.productArity() == 1;
        overflow.put(Thread.currentThread(), isWrapped ? ((Product) dropped).productElement(0) : dropped);
    }

    /** Returns whether that has happened to the message that this thread has just passed on. */
    boolean hadNoRoom(Object message) {
        return !overflow.isEmpty() && overflow.remove(Thread.currentThread()) == message;
    }

    /** That code has returned. */
    void end() {
        if (!overflow.isEmpty()) {
            overflow.remove(Thread.currentThread());
        }
        CURRENT.set(null);
        busy().leave();
    }
}
