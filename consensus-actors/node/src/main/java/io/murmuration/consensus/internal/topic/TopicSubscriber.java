package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.DurableTopic.Message;
import io.murmuration.consensus.DurableTopic.Start;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.topic.Problem;
import io.murmuration.consensus.topic.TopicKeys;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.security.text.ShownText;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds where a subscription starts, and calls its listener with one message at a time. */
public final class TopicSubscriber implements DurableTopic.Subscription {

    private static final Logger LOG = LoggerFactory.getLogger(TopicSubscriber.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    /** A named subscriber whose listener fails looks so often whether the message was skipped. */
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** From so many failures for one message on, the store has that as a problem. */
    private static final int REPORTED_FROM = 2;

    /** A listener that has had one message for so many looks hangs, which is a problem, too. */
    private static final int HANGS_FROM = 30;

    private static final String IGNORES = "its listener hangs, and ignores the interrupt: restart its node";

    /** Failures that a retry does not mend. */
    private static final Set<Reason> FINAL =
            Set.of(Reason.PERMISSION_DENIED, Reason.MALFORMED, Reason.FUTURE_REVISION, Reason.WRONG_CLUSTER);

    private final TopicStore store;
    private final @Nullable Bytes name;
    private final DurableTopic.Listener listener;
    private final @Nullable String subscriber;
    private final Calls calls;
    private final NodeTopics node;
    private final RunningCode code;
    private final TopicReader reader;
    private final CompletableFuture<Long> started = new ClientFuture<>();
    private final CompletableFuture<Void> ended = new ClientFuture<>();

    /** Completed when it is closed and the listener has returned. */
    private final CompletableFuture<Void> quiet = new CompletableFuture<>();

    private volatile @Nullable StoredPosition stored;
    private volatile long position;
    private volatile boolean closed;

    /** How often the listener has failed for the next message. */
    private volatile int failures;

    /** The position of the last message that is skipped. */
    private volatile long skipped;

    /** The first message of the subscription, if a restore has left the positions before it out. */
    private volatile long afterRestore;

    private volatile @Nullable Reason logged;

    /** Whether a delivery runs, or is scheduled. */
    private boolean delivering;

    /** Numbers the calls of the listener. */
    private long callsBegun;

    /** Whether it is looked at how long the calls of the listener take. */
    private boolean watched;

    /** The problem of this subscription that the store may have. */
    private volatile @Nullable Problem reported;

    private volatile boolean counted;

    /** The thread that calls the listener now. */
    private @Nullable Thread calling;

    /** Before the next retry of the listener. Only the delivery uses it. */
    private Duration pause = FIRST_PAUSE;

    /**
     * How a subscription calls its listener.
     *
     * @param attempts after which a message that fails is skipped; 0 = never
     * @param mayCall asked before each call; the subscription ends if not
     */
    public record Calls(DurableTopic.Listener listener, Executor executor, int attempts, BooleanSupplier mayCall) {}

    /** Creates a subscription; {@code subscriber} is null if it has no name. */
    public TopicSubscriber(TopicStore store, @Nullable String subscriber, Calls calls, NodeTopics node) {
        this.store = store;
        this.subscriber = subscriber;
        this.name = subscriber == null ? null : store.keys().subscriber(subscriber);
        this.calls = calls;
        this.listener = calls.listener();
        this.node = node;
        this.code = node.code();
        reader = new TopicReader(store, this::wake, this::failed);
    }

    /** Starts it. It ends with the node at the latest. */
    public TopicSubscriber start(Supplier<CompletionStage<Start>> start) {
        Runnable cancel = code.endWithNode(this::stop);
        ended().whenComplete((done, failure) -> cancel.run());
        if (name != null && node.began(name) > 1) {
            LOG.warn(
                    "this node has a subscription of this name already, and each of them gets every message:"
                            + " topic={} subscriber={} advice=close the first, or use consume for one at a time",
                    topic(),
                    ShownText.one(String.valueOf(subscriber)));
        }
        counted = name != null;
        begin(start);
        return this;
    }

    private void begin(Supplier<CompletionStage<Start>> start) {
        if (closed) {
            return;
        }
        CompletionStage<OptionalLong> known =
                name == null ? CompletableFuture.completedStage(OptionalLong.empty()) : store.position(name);
        known.thenCompose(kept -> kept.isPresent()
                        ? CompletableFuture.completedStage(Start.after(kept.getAsLong()))
                        : start.get())
                .thenCompose(from -> store.last().thenCompose(last -> begin(from, last)))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        failed(GroupClient.reasonOf(failure));
                        store.kv().timing().forCallbacks().again(TopicReader.RETRY, () -> begin(start));
                    }
                });
    }

    private CompletionStage<Void> begin(Start start, long last) {
        long after = start instanceof Start.After given ? given.position() : start instanceof Start.Now ? last : 0;
        if (after > last) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.FUTURE_REVISION,
                    "topic '" + topic() + "' has no position " + after + ": its newest is " + last,
                    last);
        }
        return store.pageAfter(after).thenCompose(page -> {
            long beforeOldest =
                    page.messages().isEmpty() ? last : page.messages().get(0).position() - 1;
            long from = start instanceof Start.Oldest ? beforeOldest : after;
            CompletionStage<?> noted = name == null || subscriber == null || closed
                    ? CompletableFuture.completedStage(null)
                    : store.advance(name, from).thenCombine(store.dropPassed(subscriber), (moved, dropped) -> moved);
            CompletionStage<Boolean> jumps =
                    from < beforeOldest ? store.keepsUpTo(from) : CompletableFuture.completedStage(false);
            return noted.thenAcceptBoth(jumps, (done, isJump) -> {
                afterRestore = isJump ? beforeOldest + 1 : 0;
                position = from;
                stored = name == null ? null : new StoredPosition(store, name, from, reader::seen, this::failed);
                started.complete(from);
                reader.accept(from, page);
            });
        });
    }

    private void failed(CoordinationException why) {
        if (FINAL.contains(why.reason())) {
            end(why);
        } else if (!closed && logged != why.reason()) {
            logged = why.reason();
            LOG.info("subscriber tries again: topic={} why={}", topic(), why.getMessage());
        }
    }

    private void wake() {
        synchronized (this) {
            if (delivering || reader.peek() == null) {
                return;
            }
            delivering = true;
        }
        schedule();
    }

    private void schedule() {
        try {
            if (!closed) {
                calls.executor().execute(this::deliver);
            }
        } catch (RejectedExecutionException refused) {
            end(CoordinationException.refused(Reason.UNAVAILABLE, "the executor of the subscriber refuses work"));
        }
    }

    private void deliver() {
        RunningCode.Run run = code.beginUnlessStopping(Thread.currentThread()::interrupt);
        if (run == null) {
            return;
        }
        try (run) {
            for (Message next = enter(); next != null; next = enter()) {
                call(next);
                if (Thread.interrupted()) {
                    // It is not meant for the next message. An executor that was shut down refuses.
                    leave();
                    store.kv().timing().forCallbacks().after(Duration.ZERO, this::schedule);
                    return;
                }
            }
        } catch (Throwable thrown) {
            leave();
            listenerFailed(thrown);
        }
    }

    private void listenerFailed(Throwable thrown) {
        Message next = reader.peek();
        if (next == null || closed) {
            return;
        }
        int before = failures; // Only the delivery writes it.
        failures = before + 1;
        // What has failed may be the notice of the positions before the message.
        long failing = position == next.position() - 1 ? next.position() : next.position() - 1;
        if (failures == calls.attempts()) {
            LOG.error(
                    "message skipped, since the listener has failed each time: topic={} position={} attempts={}",
                    topic(),
                    failing,
                    failures,
                    thrown);
            skipped = failing;
            store.kv().timing().forCallbacks().after(Duration.ZERO, this::schedule);
            return;
        }
        Duration wait = pause;
        Duration twice = wait.multipliedBy(2);
        pause = twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
        LOG.warn("listener failed: topic={} position={} again after={}", topic(), next.position(), wait, thrown);
        if (failures >= REPORTED_FROM) {
            report(new Problem(failing, failures, thrown.toString()));
        }
        retryAfter(wait, failing);
    }

    /** Stores the position, too: a subscriber without one is in no list, and cannot be moved. */
    private void report(Problem problem) {
        if (subscriber != null && name != null && skipped != problem.position()) {
            reported = problem;
            store.advanceUnlessLost(name, position, reader.seen());
            store.report(subscriber, problem);
        }
    }

    /** Keeps the problem in the store, and returns what that has of it. */
    private CompletionStage<TopicStore.Noted> lookUp(String own, Problem problem) {
        return store.lookUp(own, problem).whenComplete((noted, failure) -> {
            Problem now = reported;
            if (closed || now == null || now.position() != problem.position()) {
                store.withdraw(own, problem.position());
            }
        });
    }

    /** Looks each second whether the listener is still in the call with this number. */
    private void watch(String own, long call, int looks) {
        store.kv().timing().forCallbacks().after(LOOK, () -> {
            long now;
            long at;
            synchronized (this) {
                now = callsBegun;
                at = position;
                watched = calling != null && !closed;
                if (!watched) {
                    return;
                }
            }
            boolean hangs = now == call && looks > HANGS_FROM;
            Problem problem = reported;
            if (now == call && looks == HANGS_FROM) {
                LOG.warn("listener has not returned: topic={} position={} seconds={}", topic(), at + 1, looks);
                report(new Problem(at + 1, 1, "its listener has not returned for " + looks + " s or more"));
            } else if (problem != null) {
                lookUp(own, problem).thenAccept(noted -> interruptIfSkipped(noted, at + 1, hangs));
            }
            watch(own, now, now == call ? looks + 1 : 0);
        });
    }

    private synchronized void interruptIfSkipped(TopicStore.Noted noted, long hanging, boolean hangs) {
        Problem problem = noted.problem();
        if (problem.skips(hanging) && skipped != hanging && position == hanging - 1) {
            LOG.warn("message skipped on request, listener interrupted: topic={} position={}", topic(), hanging);
            skipped = hanging;
            interrupt();
        } else if (hangs
                && problem.skips(hanging)
                && position == hanging - 1
                && problem.error().equals(Problem.SKIPPED)) {
            LOG.error("listener ignores the interrupt, restart this node: topic={} position={}", topic(), hanging);
            store.kv().put(noted.key(), new Problem(problem.position(), 0, IGNORES).encode());
        }
    }

    /** Meanwhile a named subscriber looks whether an operator has skipped the message. */
    private void retryAfter(Duration wait, long failing) {
        Duration step = wait.compareTo(LOOK) < 0 || subscriber == null ? wait : LOOK;
        store.kv().timing().forCallbacks().after(step, () -> {
            String own = subscriber;
            Problem problem = reported;
            if (own == null || closed || failures < REPORTED_FROM || problem == null) {
                schedule();
                return;
            }
            lookUp(own, problem).whenComplete((noted, failure) -> {
                if (noted != null && noted.problem().skips(failing)) {
                    LOG.warn("message skipped on request: topic={} position={}", topic(), failing);
                    skipped = failing;
                }
                if (skipped == failing || failure != null || step.equals(wait)) {
                    schedule();
                } else {
                    retryAfter(wait.minus(step), failing);
                }
            });
        });
    }

    /** Interrupts the listener, if it runs. */
    synchronized void interrupt() {
        if (calling != null) {
            calling.interrupt();
        }
    }

    /** Returns the message for which this thread calls the listener now; null ends the delivery. */
    private @Nullable Message enter() {
        leave();
        synchronized (this) {
            Message next = closed ? null : reader.peek();
            delivering = next != null;
            calling = next == null ? null : Thread.currentThread();
            callsBegun++;
            if (next != null && subscriber != null && !watched) {
                watched = true;
                watch(subscriber, callsBegun, 1);
            }
            if (skipped == position && skipped > 0) {
                Thread.interrupted(); // that was meant for the message before
            }
            return next;
        }
    }

    private void leave() {
        synchronized (this) {
            calling = null;
        }
        if (closed) {
            quiet.complete(null);
        }
    }

    private void call(Message message) throws Exception {
        long before = message.position() - 1;
        if (!calls.mayCall().getAsBoolean()) {
            end(null);
        } else if (position < before && skipped == before) {
            reach(before);
        } else if (position == before) {
            if (skipped != message.position()) {
                listener.onMessage(message);
            }
            reach(message.position());
            reader.remove();
        } else if (message.position() == afterRestore
                || reader.isLost(position)
                || TopicKeys.isJumpOfRestore(position, message.position())) {
            listener.onRestored(position, message.position());
            LOG.warn(
                    "subscriber goes on after a restore of the store, which has lost what was published"
                            + " after its backup: topic={} position={} next={}",
                    topic(),
                    position,
                    message.position());
            reach(before);
        } else if (listener.onMissed(position + 1, before)) {
            LOG.warn("subscriber goes on without messages: topic={} from={} to={}", topic(), position + 1, before);
            reach(before);
        } else {
            end(new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.NOT_KEPT,
                    "messages " + (position + 1) + " to " + before + " of topic '" + topic() + "' are no longer kept:"
                            + " return true from onMissed to go on without them, or retain more",
                    message.position()));
        }
    }

    private void reach(long next) {
        position = next;
        pause = FIRST_PAUSE;
        logged = null;
        Problem problem = reported;
        if (subscriber != null && problem != null) {
            reported = null;
            store.solved(subscriber, problem.position());
        }
        failures = 0;
        StoredPosition kept = stored;
        if (kept != null) {
            kept.reach(next);
        }
    }

    private void end(@Nullable CoordinationException why) {
        boolean isQuiet;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            isQuiet = calling == null;
        }
        reader.close();
        if (counted && name != null) {
            node.ended(name);
        }
        if (why != null) {
            LOG.error("subscription ended: topic={} why={}", topic(), why.getMessage());
        }
        started.completeExceptionally(
                why != null ? why : CoordinationException.refused(Reason.UNAVAILABLE, "the subscription was closed"));
        CompletionStage<Void> returned = quiet;
        returned.thenCompose(done -> storeAtLast()).whenComplete((done, failure) -> {
            if (why == null && failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(why != null ? why : GroupClient.reasonOf(failure));
            }
        });
        if (isQuiet) {
            quiet.complete(null);
        }
    }

    private CompletionStage<Void> storeAtLast() {
        StoredPosition kept = stored;
        Problem problem = reported;
        if (subscriber != null && problem != null) {
            store.withdraw(subscriber, problem.position());
        }
        return kept == null ? CompletableFuture.completedStage(null) : kept.close();
    }

    private String topic() {
        return store.keys().topic();
    }

    @Override
    public CompletionStage<Long> started() {
        return started.copy();
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended.copy();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public CompletionStage<Void> stop() {
        end(null);
        return ended();
    }

    @Override
    public void close() {
        end(null);
        if (!runsThisThread() && !EventLoop.runsThisThread()) {
            quiet.join();
        }
    }

    /** Returns whether the listener calls this. */
    synchronized boolean runsThisThread() {
        return calling == Thread.currentThread();
    }
}
