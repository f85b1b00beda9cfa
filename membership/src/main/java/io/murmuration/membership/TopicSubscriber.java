package io.murmuration.membership;

import io.murmuration.membership.member.NodeId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener with its bounded queue. No method calls the listener or its executor itself.
 * Thread-safe.
 */
final class TopicSubscriber {

    private static final Logger LOG = LoggerFactory.getLogger(Topic.class);

    /** What a waiting call takes beside the bytes of its message. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int MAX_BYTES = 16 << 20;

    /** A task makes calls for so long, and then lets others have its thread. */
    private static final long TASK_NANOS = 10_000_000;

    /** A message, or a gap if there is none. */
    private record Call(NodeId sender, Topic.@Nullable Message message) {
        int bytes() {
            return OVERHEAD_BYTES + (message == null ? 0 : message.size());
        }
    }

    private final String topic;
    private final Topic.Listener listener;
    private final Executor dispatcher;
    private final Executor shared;
    private final @Nullable Executor executor;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();

    /** Senders whose last waiting call is a gap. */
    private final Set<NodeId> gaps = new HashSet<>();

    private int bytes;
    private boolean running;
    private boolean closed;

    /**
     * @param dispatcher hands tasks to {@code executor}; listeners never run on it
     * @param shared runs the tasks if there is no {@code executor}, and hands them to one that runs
     *     them at once
     */
    TopicSubscriber(
            String topic, Topic.Listener listener, Executor dispatcher, Executor shared, @Nullable Executor executor) {
        this.topic = topic;
        this.listener = listener;
        this.dispatcher = dispatcher;
        this.shared = shared;
        this.executor = executor;
    }

    /** Queues a message. Returns false if it has queued a gap in its place. */
    synchronized boolean offer(Topic.Message message) {
        if (bytes >= MAX_BYTES) {
            gap(message.sender());
            return false;
        }
        gaps.remove(message.sender());
        add(new Call(message.sender(), message));
        return true;
    }

    synchronized void gap(NodeId sender) {
        if (gaps.add(sender)) {
            add(new Call(sender, null));
        }
    }

    synchronized int waiting() {
        return calls.size();
    }

    synchronized void close() {
        closed = true;
        calls.clear();
    }

    private void add(Call call) {
        if (!closed) {
            calls.add(call);
            bytes += call.bytes();
            schedule();
        }
    }

    private synchronized void schedule() {
        if (!running && !calls.isEmpty()) {
            running = true;
            Executor own = executor;
            if (own == null) {
                shared.execute(this::run);
            } else {
                dispatcher.execute(() -> handOver(own, false));
            }
        }
    }

    /**
     * An executor that would run the task on the dispatcher is asked again from a shared thread.
     */
    private void handOver(Executor own, boolean mayRunHere) {
        Thread here = Thread.currentThread();
        AtomicBoolean hasReturned = new AtomicBoolean();
        try {
            own.execute(() -> {
                if (mayRunHere || hasReturned.get() || !here.equals(Thread.currentThread())) {
                    run();
                } else {
                    shared.execute(() -> handOver(own, true));
                }
            });
        } catch (RuntimeException refused) {
            LOG.warn("listener's executor refuses tasks, tried again with the next message: topic={}", topic, refused);
            stopped();
        }
        hasReturned.set(true);
    }

    private void run() {
        try {
            long began = System.nanoTime();
            for (Call call = next(); call != null; call = goesOn(began) ? next() : null) {
                call(call);
            }
        } finally {
            stopped();
            schedule();
        }
    }

    /** An interrupt ends the task, so that the next call does not fail for it. */
    private static boolean goesOn(long beganNanos) {
        return System.nanoTime() - beganNanos < TASK_NANOS
                && !Thread.currentThread().isInterrupted();
    }

    private void call(Call call) {
        try {
            if (call.message() == null) {
                listener.onGap(call.sender());
            } else {
                listener.onMessage(call.message());
            }
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
            LOG.error("listener failed: topic={} sender={}", topic, call.sender(), e);
        }
    }

    private synchronized @Nullable Call next() {
        Call call = calls.poll();
        if (call != null) {
            bytes -= call.bytes();
            if (call.message() == null) {
                gaps.remove(call.sender());
            }
        }
        return call;
    }

    private synchronized void stopped() {
        running = false;
    }
}
