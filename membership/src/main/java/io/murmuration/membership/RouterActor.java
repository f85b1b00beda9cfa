package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.gossip.view.ViewDigest;
import io.murmuration.membership.rendezvous.Rendezvous;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each message on to one actor of a group. It accepts the messages of the group, and its own
 * private ones.
 */
final class RouterActor<T> extends AbstractBehavior<Object> {

    static final int MAX_WAITING = 1024;
    static final int MAX_WAIT_SECONDS = 30;

    private static final Logger LOG = LoggerFactory.getLogger(RouterActor.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** How a router chooses the actor for a message. */
    sealed interface Routing<T> {}

    record InTurn<T>() implements Routing<T> {}

    record AtRandom<T>() implements Routing<T> {}

    record ByKey<T>(Function<? super T, String> keyOf) implements Routing<T> {}

    /** Why a message is dropped. Each cause is also the timer that ends its pause in the log. */
    private enum Drop {
        FULL("the group has no actor, and " + MAX_WAITING + " messages wait already"),
        LATE("the group has had no actor for " + MAX_WAIT_SECONDS + " s"),
        NO_KEY("the key function has failed"),
        STOPPED("the node stops");

        final String reason;

        Drop(String reason) {
            this.reason = reason;
        }
    }

    private enum Timer {
        EXPIRE
    }

    private record Listed(GroupListing<?> listing) {}

    private record Routee(GroupListing.Entry<?> entry, long hash) {

        /** The hash has no address and no incarnation: it is the same on all nodes and restarts. */
        static Routee of(GroupListing.Entry<?> entry) {
            return new Routee(
                    entry,
                    ViewDigest.hash(entry.member().name() + entry.ref().path().toStringWithoutAddress()));
        }
    }

    private record Waiting(Object message, long keyHash, long deadlineNanos) {}

    /** Returns the behavior of a router, which adds what it drops to {@code dropped}. */
    static <T> Behavior<Object> create(Groups groups, Groups.Key<T> key, Routing<T> routing, AtomicLong dropped) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            @SuppressWarnings("unchecked") // A class has no type arguments.
            Class<GroupListing<T>> listings = (Class<GroupListing<T>>) (Class<?>) GroupListing.class;
            groups.subscribe(key, context.messageAdapter(listings, Listed::new));
            return new RouterActor<>(context, timers, key, routing, dropped);
        }));
    }

    private final TimerScheduler<Object> timers;
    private final Groups.Key<T> key;
    private final Routing<T> routing;
    private final AtomicLong dropped;
    private final Surroundings surroundings;
    private final SplittableRandom random;
    private final List<Routee> routees = new ArrayList<>();
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    /** The causes that were logged a short time ago, with their drops since then. */
    private final Map<Drop, Long> unlogged = new EnumMap<>(Drop.class);

    private long[] hashes = {};
    private long turn;

    private RouterActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            Groups.Key<T> key,
            Routing<T> routing,
            AtomicLong dropped) {
        super(context);
        this.timers = timers;
        this.key = key;
        this.routing = routing;
        this.dropped = dropped;
        surroundings = Surroundings.of(context.getSystem());
        random = new SplittableRandom(surroundings.seeds().getAsLong());
        // The routers of different nodes do not all begin with the same actor.
        turn = random.nextInt();
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Listed.class, listed -> onListing(listed.listing()))
                .onMessage(Timer.class, expire -> onExpire())
                .onMessage(Drop.class, this::onPauseEnded)
                .onAnyMessage(this::onMessage)
                .onSignal(PostStop.class, stopped -> onStop())
                .build();
    }

    private Behavior<Object> onMessage(Object message) {
        long keyHash;
        try {
            keyHash = keyHash(message);
        } catch (OutOfMemoryError fatal) {
            throw fatal;
        } catch (Throwable failure) {
            drop(Drop.NO_KEY, failure);
            return this;
        }
        if (!routees.isEmpty()) {
            send(message, keyHash);
        } else if (waiting.size() >= MAX_WAITING) {
            drop(Drop.FULL, null);
        } else {
            Duration wait = Duration.ofSeconds(MAX_WAIT_SECONDS);
            if (waiting.isEmpty()) {
                timers.startSingleTimer(Timer.EXPIRE, wait);
            }
            waiting.add(new Waiting(message, keyHash, surroundings.nowNanos() + wait.toNanos()));
        }
        return this;
    }

    private long keyHash(Object message) {
        if (routing instanceof ByKey<T> byKey) {
            String text = byKey.keyOf().apply(key.messageType().cast(message));
            return ViewDigest.hash(Objects.requireNonNull(text, "the key function has returned null"));
        }
        return 0;
    }

    private void send(Object message, long keyHash) {
        int place;
        if (routing instanceof ByKey) {
            place = Rendezvous.choose(hashes, keyHash);
        } else if (routing instanceof AtRandom) {
            place = random.nextInt(routees.size());
        } else {
            place = Math.floorMod(turn++, routees.size());
        }
        ActorRef<Object> actor = routees.get(place).entry().ref().unsafeUpcast();
        actor.tell(message);
    }

    private Behavior<Object> onListing(GroupListing<?> listing) {
        if (listing instanceof GroupListing.Snapshot<?> snapshot) {
            routees.clear();
            snapshot.entries().forEach(entry -> routees.add(Routee.of(entry)));
        } else if (listing instanceof GroupListing.Joined<?> joined) {
            routees.add(Routee.of(joined.entry()));
        } else if (listing instanceof GroupListing.Gone<?> gone) {
            routees.remove(Routee.of(gone.entry()));
        }
        // Two processes of one name have equal hashes. All nodes choose the same of them.
        routees.sort(Comparator.comparing(routee -> routee.entry().member()));
        hashes = routees.stream().mapToLong(Routee::hash).toArray();
        if (!routees.isEmpty()) {
            timers.cancel(Timer.EXPIRE);
            waiting.forEach(each -> send(each.message(), each.keyHash()));
            waiting.clear();
        }
        return this;
    }

    private Behavior<Object> onExpire() {
        long now = surroundings.nowNanos();
        for (Waiting first = waiting.peek(); first != null; first = waiting.peek()) {
            long left = first.deadlineNanos() - now;
            if (left > 0) {
                timers.startSingleTimer(Timer.EXPIRE, Duration.ofNanos(left));
                break;
            }
            waiting.remove();
            drop(Drop.LATE, null);
        }
        return this;
    }

    /** Logs the first drop of a cause at once, and further ones as a sum. */
    private void drop(Drop cause, @Nullable Throwable failure) {
        dropped.incrementAndGet();
        if (unlogged.computeIfPresent(cause, (same, count) -> count + 1) == null) {
            log(cause, 1, failure);
            pauseLog(cause);
        }
    }

    private void pauseLog(Drop cause) {
        unlogged.put(cause, 0L);
        timers.startSingleTimer(cause, LOG_INTERVAL);
    }

    private Behavior<Object> onPauseEnded(Drop cause) {
        Long count = unlogged.remove(cause);
        if (count != null && count > 0) {
            log(cause, count, null);
            pauseLog(cause);
        }
        return this;
    }

    private Behavior<Object> onStop() {
        dropped.addAndGet(waiting.size());
        unlogged.put(Drop.STOPPED, (long) waiting.size());
        unlogged.forEach((cause, count) -> {
            if (count > 0) {
                log(cause, count, null);
            }
        });
        return this;
    }

    private void log(Drop cause, long count, @Nullable Throwable failure) {
        LOG.warn("router dropped messages: group={} count={} reason={}", key.id(), count, cause.reason, failure);
    }
}
