package io.murmuration.consensus.internal.client;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.internal.variant.Variant;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/** Logs where the client thread is when a callback of the application has held it for a second. */
final class HeldThread implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(HeldThread.class);
    private static final Duration LOOK = Duration.ofMillis(250);

    /** Looks are counted, not time, since a pause of the process is no callback. */
    private static final int LOOKS = 4;

    private static final List<String> LIBRARIES = List.of(
            "java.",
            "javax.",
            "jdk.",
            "sun.",
            "com.sun.",
            Variant.PACKAGE + ".",
            "scala.",
            "io.murmuration.",
            "org.slf4j.",
            "ch.qos.logback.",
            "com.typesafe.");

    private final EventLoop loop;
    private final Thread thread;
    private final Executor reports;
    private long turn;
    private int looks;

    private HeldThread(EventLoop loop, Thread thread, Executor reports) {
        this.loop = loop;
        this.thread = thread;
        this.reports = reports;
    }

    /** Looks at the current thread until the actor system ends, if it is an event loop. */
    static void watch(ActorSystem<?> system) {
        if (EventLoop.runsThisThread()) {
            HeldThread watch = new HeldThread(EventLoop.current(), Thread.currentThread(), OwnDispatcher.of(system));
            // On the thread of the timers, so that an idle node wakes no other.
            system.scheduler().scheduleWithFixedDelay(LOOK, LOOK, watch, ExecutionContext.fromExecutor(Runnable::run));
        }
    }

    @Override
    public synchronized void run() {
        long now = loop.busyTurn();
        looks = now == 0 ? 0 : now == turn ? looks + 1 : 1;
        turn = now;
        if (looks == LOOKS) {
            Thread.State state = thread.getState();
            StackTraceElement[] calls = thread.getStackTrace();
            reports.execute(() -> report(state, calls));
        }
    }

    /** The node's own code never waits there, but it can be slow on a busy machine. */
    private void report(Thread.State state, StackTraceElement[] calls) {
        boolean waits = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
        if (waits
                || Arrays.stream(calls)
                        .anyMatch(call -> LIBRARIES.stream().noneMatch(call.getClassName()::startsWith))) {
            Exception where = new Exception("the callback is here");
            where.setStackTrace(calls);
            LOG.warn(
                    "a callback has held the client thread for a second, so requests and the renewal of sessions wait:"
                            + " thread={} advice=run it elsewhere, with an Async method such as thenAcceptAsync",
                    thread.getName(),
                    where);
        }
    }
}
