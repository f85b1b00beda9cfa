package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.entity.Message;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.worker.EntityMessage.Outgoing;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import io.murmuration.consensus.internal.worker.EntityMessage.Plain;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages of a region, and reads the replies that it gets, on a thread that nothing
 * else needs. What has come together meanwhile leaves in one frame. If a serializer hangs, another
 * thread goes on with the other ids.
 *
 * <p>The caller of each method has the lock of the region.
 */
final class Serializing {

    /**
     * A serializer is left behind after so many ticks, and its message is dropped after so many.
     */
    private static final int SLOW_TICKS = 2;

    private static final int HANGING_TICKS = 60;
    private static final int MAX_SLOW = 8;

    /** The thread serves other regions after so many messages. */
    private static final int THROUGHPUT = 1_024;

    /**
     * A frame costs as much as dozens of messages in it. So while more are likely to come, it waits
     * for as long as it grows, a few times at most.
     */
    private static final long LINGER_NANOS = 200_000;

    private static final int LINGERS = 4;

    private static final Loss HANGS = Loss.dropped(
            Reason.MALFORMED,
            "its serializer has not returned within " + HANGING_TICKS * Region.TICK_NANOS / 1_000_000_000 + " s");

    private static final Loss MOVED = Loss.dropped(Reason.UNAVAILABLE, "its slot has moved");

    private final Object lock;
    private final Region<EntityMessage, ActorRef<Object>> region;
    private final WorkerNode node;
    private final Queue<Item.Reply<EntityMessage>> replies = new ArrayDeque<>();
    private final List<Runner> slow = new ArrayList<>();
    private @Nullable Runner runner;

    Serializing(Object lock, Region<EntityMessage, ActorRef<Object>> region, WorkerNode node) {
        this.lock = lock;
        this.region = region;
        this.node = node;
    }

    /** There is something to write or to flush. */
    void wake() {
        if (runner == null) {
            runner = new Runner();
            node.serializers().execute(runner);
        }
    }

    void read(String asker, EntityMessage reply) {
        replies.add(new Item.Reply<>(asker, reply));
        wake();
    }

    void tick() {
        Runner current = runner;
        if (current != null && current.thread != null && ++current.ticks >= SLOW_TICKS && slow.size() < MAX_SLOW) {
            slow.add(current);
            runner = null;
            wake();
        }
        for (Runner each : slow) {
            if (++each.ticks == HANGING_TICKS) {
                each.giveUp();
            }
        }
    }

    /** Returns whether a serializer runs at this moment. */
    boolean isBusy() {
        return (runner != null && runner.thread != null) || slow.stream().anyMatch(each -> each.ticks < HANGING_TICKS);
    }

    boolean hasReplies() {
        return !replies.isEmpty();
    }

    private final class Runner implements Runnable {

        /** The thread that is in a serializer now. */
        @Nullable
        Thread thread;

        @Nullable
        Message<EntityMessage> message;

        int ticks;

        @Override
        public void run() {
            int lingers = 0;
            int collected = 0;
            for (int done = 0; done < THROUGHPUT; done++) {
                Item.Reply<EntityMessage> reply;
                Message<EntityMessage> next;
                synchronized (lock) {
                    thread = null;
                    if (runner != this) {
                        slow.remove(this);
                        Thread.interrupted();
                        return;
                    }
                    reply = replies.poll();
                    next = reply == null ? region.nextToPack() : null;
                    if (reply == null && next == null) {
                        int before = collected;
                        collected = region.growing();
                        if (collected == 0 || collected == before || ++lingers > LINGERS) {
                            runner = null;
                            region.flush();
                            return;
                        }
                    }
                    message = next;
                    thread = Thread.currentThread();
                    ticks = 0;
                }
                if (reply != null) {
                    node.replies().arrived(reply.asker(), reply.content());
                } else if (next != null) {
                    pack(next);
                } else {
                    LockSupport.parkNanos(LINGER_NANOS);
                }
            }
            synchronized (lock) {
                thread = null;
                region.transmit();
                Thread.interrupted();
            }
            node.serializers().execute(this);
        }

        private void pack(Message<EntityMessage> next) {
            EntityMessage content = next.content();
            if (content instanceof EntityMessage.OfCourier) {
                finish(() -> region.notPacked(next, MOVED, node.nowNanos()));
                return;
            }
            try {
                Packed packed = content instanceof Plain plain
                        ? node.packing().pack(plain.message(), next.id(), plain.trace())
                        : (Packed) content;
                int bytes = EntitySerializer.size(packed, next.id());
                finish(() -> region.packed(next, new Outgoing(content, packed), bytes, node.nowNanos()));
            } catch (Packing.Refused refused) {
                finish(() -> region.notPacked(next, refused.ofMessage(), node.nowNanos()));
            }
        }

        /** Does nothing if the message was given up meanwhile. */
        private void finish(Runnable result) {
            synchronized (lock) {
                if (message != null) {
                    message = null;
                    result.run();
                }
            }
        }

        void giveUp() {
            Message<EntityMessage> hanging = message;
            if (hanging != null) {
                finish(() -> region.notPacked(hanging, HANGS, node.nowNanos()));
            }
            if (thread != null) {
                thread.interrupt();
            }
        }
    }
}
