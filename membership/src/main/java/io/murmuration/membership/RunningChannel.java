package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.gossip.channel.Channel;
import io.murmuration.gossip.channel.Peer;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Channel}. An actor passes it messages, members and time. The application calls it
 * on its own threads, so that it reads what it has written. A lock keeps the calls apart; code of
 * the application never runs under it.
 */
final class RunningChannel<C extends Channel> {

    /** A call of the channel. */
    @FunctionalInterface
    interface Call<C, T extends @Nullable Object> {
        T apply(C channel, long nowNanos);
    }

    private sealed interface Input {}

    private record Arrived(Peer from, ByteBuffer message) implements Input {}

    private enum Wake implements Input {
        CHANGE,
        TIMER
    }

    /** Messages that wait for the actor; more are dropped. */
    private static final int MAX_WAITING = 4_096;

    /** Akka refuses timers that are months ahead. */
    private static final long LONGEST_TIMER_NANOS = 3_600_000_000_000L;

    private final C channel;
    private final PublishedView published;
    private final LongSupplier nanoClock;
    private final ActorRef<Input> actor;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicBoolean woken = new AtomicBoolean();
    private @Nullable MembershipView view;
    private boolean timerRuns;
    private long timerAt;

    RunningChannel(ActorSystem<?> system, PublishedView published, Channels.Kind kind, C channel) {
        this.channel = channel;
        this.published = published;
        this.nanoClock = Surroundings.of(system).nanoClock();
        Behavior<Input> behavior = Behaviors.withTimers(timers -> Behaviors.receiveMessage(input -> {
            handle(input, timers);
            return Behaviors.same();
        }));
        this.actor = system.systemActorOf(
                Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()),
                "murmuration-" + kind.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                OwnDispatcher.props());
    }

    /** Calls the channel on this thread, after it has got the members of the current view. */
    synchronized <T extends @Nullable Object> T call(Call<C, T> call) {
        long nowNanos = enter();
        try {
            return call.apply(channel, nowNanos);
        } finally {
            if (needsTimer(channel.untilTickNanos(nowNanos), nowNanos)) {
                wake();
            }
        }
    }

    /** Returns how many messages were malformed, or arrived while too many waited. */
    long dropped() {
        return dropped.get();
    }

    void arrived(Peer from, ByteBuffer message) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            dropped.incrementAndGet();
        } else {
            actor.tell(new Arrived(from, message));
        }
    }

    /** Makes the actor look at the view and at the channel's next tick. */
    void wake() {
        if (!woken.getAndSet(true)) {
            actor.tell(Wake.CHANGE);
        }
    }

    private synchronized void handle(Input input, TimerScheduler<Input> timers) {
        if (input == Wake.CHANGE) {
            woken.set(false);
        } else if (input == Wake.TIMER) {
            timerRuns = false;
        }
        long nowNanos = enter();
        if (input instanceof Arrived arrived) {
            waiting.decrementAndGet();
            receive(arrived, nowNanos);
        }
        if (channel.untilTickNanos(nowNanos) <= 0) {
            channel.tick(nowNanos);
        }
        long until = channel.untilTickNanos(nowNanos);
        if (needsTimer(until, nowNanos)) {
            long wait = Math.max(1, Math.min(until, LONGEST_TIMER_NANOS));
            timerRuns = true;
            timerAt = nowNanos + wait;
            timers.startSingleTimer(Wake.TIMER, Duration.ofNanos(wait));
        }
    }

    private void receive(Arrived arrived, long nowNanos) {
        try {
            channel.receive(arrived.from(), arrived.message().duplicate(), nowNanos);
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            dropped.incrementAndGet();
        }
    }

    private boolean needsTimer(long untilNanos, long nowNanos) {
        return untilNanos != Channel.NEVER && (!timerRuns || untilNanos < timerAt - nowNanos);
    }

    /** Tells the channel of a changed view, and returns the time. */
    @SuppressWarnings("ReferenceEquality") // Each change of the view is a new object.
    private long enter() {
        long nowNanos = nanoClock.getAsLong();
        MembershipView current = published.view();
        Member self = current == view ? null : current.byName().get(current.self());
        view = current;
        if (self != null) {
            List<Peer> others = new ArrayList<>();
            for (Member member : current.members()) {
                if (self.isLive() && member.isLive() && member != self) {
                    others.add(new Peer(member.name(), member.id().uid()));
                }
            }
            channel.members(new Peer(self.name(), self.id().uid()), others, nowNanos);
        }
        return nowNanos;
    }
}
