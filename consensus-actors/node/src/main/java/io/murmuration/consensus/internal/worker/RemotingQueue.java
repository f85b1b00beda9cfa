package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import akka.actor.Address;
import akka.actor.Dropped;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.entity.WaitingReplies;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps messages for ordinary actors, such as the replies of workers and entities, from vanishing
 * when Akka's queue for their node is full. Akka reports that on the thread of the sender, before
 * {@code tell} returns.
 *
 * <p>The sender waits for room, since its next message would overtake one that waited anywhere
 * else. Once the queue has stood still for 10 s, messages are dropped at once. Only those of the
 * old protocol, whose senders must not wait, are kept here. Thread-safe.
 */
final class RemotingQueue {

    private static final long PAUSE_NANOS = 1_000_000;

    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

    /** A queue that has refused nothing for so long has moved, unless its node is suspected. */
    private static final long MOVED_NANOS = Duration.ofSeconds(1).toNanos();

    /** When a queue has first and last refused a message, since it took one. */
    private record Stall(long firstNanos, long lastNanos) {}

    private static final Duration ROUND = Duration.ofMillis(10);
    private static final int WAITING = 100_000;
    private static final int NODES = 10_000;

    /** The toolkit's own actors repeat what they need. Those of older workers do not. */
    private static final Pattern OWN_ACTOR = Pattern.compile("/system/murmuration-(?!worker-|slot-)[^/]*");

    /** Whether Akka has refused the message that this thread repeats; null if it repeats none. */
    private final ThreadLocal<@Nullable Boolean> refused = new ThreadLocal<>();

    private final WaitingReplies<Address, Dropped> waiting = new WaitingReplies<>(WAITING);
    private final Map<Address, Stall> stalled = BoundedMap.firstInFirstOut(NODES);
    private final ExtendedActorSystem system;
    private final Timing timing;
    private final MemberWatch members;
    private final Packing packing;
    private final Replies replies;
    private boolean hasRounds;

    RemotingQueue(ActorSystem<?> system, Timing timing, MemberWatch members, Packing packing, Replies replies) {
        this.system = (ExtendedActorSystem) system.classicSystem();
        this.timing = timing;
        this.members = members;
        this.packing = packing;
        this.replies = replies;
    }

    /** Akka has dropped a message for another node. */
    void onDropped(Dropped dropped) {
        ActorPath to = dropped.recipient().path();
        // The sender of these may have the lock of a region, and must not wait.
        boolean isWire = dropped.message() instanceof EntityMessage.Wire;
        if (dropped.message() instanceof EntityMessage.LinkFrame
                || (!isWire && OWN_ACTOR.matcher(to.toStringWithoutAddress()).matches())) {
            return;
        }
        if (dropped.reason().contains("versized")) {
            String why = "its reply is lost: " + packing.tooLarge(dropped.message());
            replies.fail(dropped.recipient(), to.name(), Loss.unknown(Reason.TOO_LARGE, why));
        } else if (dropped.reason().contains("overflow")) {
            if (refused.get() != null) {
                refused.set(true);
            } else if (isWire) {
                keep(dropped);
            } else if (!waitsForRoom(dropped, to.address())) {
                lost(dropped);
            }
        }
    }

    private boolean waitsForRoom(Dropped dropped, Address node) {
        // The remoting ends before the workers, and its queue then stands still for good.
        while (!system.isTerminating()
                && !standsStill(node)
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(PAUSE_NANOS);
            if (repeat(dropped)) {
                moved(node);
                return true;
            }
        }
        return false;
    }

    /** Notes a refusal. A thread waits in real time, whatever the clock of the node is. */
    private synchronized boolean standsStill(Address node) {
        long now = System.nanoTime();
        Stall before = stalled.get(node);
        boolean isNew =
                before == null || (now - before.lastNanos() > MOVED_NANOS && !members.isSuspected(node.toString()));
        Stall stall = new Stall(before == null || isNew ? now : before.firstNanos(), now);
        stalled.put(node, stall);
        return now - stall.firstNanos() >= PATIENCE_NANOS;
    }

    private synchronized void moved(Address node) {
        stalled.remove(node);
    }

    /** Returns whether the queue has taken the message. */
    private boolean repeat(Dropped dropped) {
        refused.set(false);
        try {
            dropped.recipient().tell(dropped.message(), dropped.sender());
            return Boolean.FALSE.equals(refused.get());
        } finally {
            refused.remove();
        }
    }

    private void keep(Dropped dropped) {
        Address node = dropped.recipient().path().address();
        synchronized (this) {
            if (waiting.add(node, dropped)) {
                if (!hasRounds) {
                    hasRounds = true;
                    timing.after(ROUND, this::round);
                }
                return;
            }
        }
        lost(dropped);
    }

    private void round() {
        List<Dropped> lost = new ArrayList<>();
        synchronized (this) {
            waiting.round(this::repeat, lost::add);
            hasRounds = !waiting.isEmpty();
            if (hasRounds) {
                timing.after(ROUND, this::round);
            }
        }
        lost.forEach(this::lost);
    }

    private void lost(Dropped dropped) {
        String why = "Akka's queue for " + dropped.recipient().path().address() + " stays full";
        replies.fail(dropped.recipient(), "", Loss.unknown(Reason.OVERLOADED, why));
    }

    /** Returns how many messages wait for a node that is not suspected. */
    synchronized int waiting() {
        return waiting.size(node -> !members.isSuspected(node.toString()));
    }
}
