package io.murmuration.management.internal.http;

import io.murmuration.consensus.DurableTopic;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Says which subscribers of durable topics are stuck. The store knows of a listener that fails. One
 * that hangs or does not run shows only in a position that stays while messages wait, from when
 * this node first saw that. Thread-safe.
 */
public final class StuckSubscribers {

    static final Duration STUCK = Duration.ofSeconds(30);
    private static final int MOST = 100_000;

    /** An older look says nothing of whether the subscriber works now. */
    private static final Duration RECENT = Duration.ofSeconds(10);

    /**
     * @param atNanos since when it has been at this position
     * @param hasWorked whether it was seen to advance just before, or to have read all
     */
    private record Seen(long position, long atNanos, boolean hasWorked, boolean lags, long lookedNanos) {}

    private final Map<List<String>, Seen> waiting = BoundedMap.firstInFirstOut(MOST);

    /** Returns why a subscriber is stuck; empty if it is not. */
    public synchronized String why(DurableTopic.Report topic, DurableTopic.SubscriberReport subscriber, long nowNanos) {
        List<String> key = List.of(topic.name(), subscriber.name());
        Seen before = waiting.remove(key);
        boolean lags = subscriber.lag() > 0;
        boolean isRecent = before != null && nowNanos - before.lookedNanos() < RECENT.toNanos();
        Seen seen = before != null && before.lags() && lags && before.position() == subscriber.position()
                ? new Seen(before.position(), before.atNanos(), before.hasWorked(), true, nowNanos)
                : new Seen(subscriber.position(), nowNanos, isRecent || !lags, lags, nowNanos);
        waiting.put(key, seen);
        if (subscriber.failures() > 1) {
            return "its listener has failed " + subscriber.failures() + " times, last: " + subscriber.problem();
        } else if (!subscriber.problem().isEmpty()) {
            return subscriber.problem();
        }
        return !lags || nowNanos - seen.atNanos() < STUCK.toNanos()
                ? ""
                : "it has handled no message for " + STUCK.toSeconds()
                        + " s or more: its listener hangs, or runs nowhere";
    }

    /**
     * Returns whether messages wait for a subscriber, and this node has not seen it work lately.
     */
    synchronized boolean hasNeverWorked(DurableTopic.Report topic, DurableTopic.SubscriberReport subscriber) {
        Seen seen = waiting.get(List.of(topic.name(), subscriber.name()));
        return seen != null && !seen.hasWorked();
    }
}
