package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.load.MemberHost.News;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * When each node of a cluster first reported some news, by the clock of this process. Thread-safe.
 */
final class Reports {

    /**
     * News that gossip has missed comes with a full exchange, which serf's 60 nodes make once a
     * minute.
     */
    static final Duration PATIENCE = Duration.ofSeconds(150);

    private record Topic(News news, int subject) {}

    private final Map<Topic, Map<Integer, Long>> times = new HashMap<>();

    synchronized void add(News news, int observer, int subject, long nanos) {
        times.computeIfAbsent(new Topic(news, subject), any -> new HashMap<>()).putIfAbsent(observer, nanos);
        if (news == News.FAILED) {
            // An agent of serf that has missed the gossip of a leave takes the node for failed.
            add(News.LEFT, observer, subject, nanos);
        }
        notifyAll();
    }

    /** Drops what was reported about a node so far. */
    synchronized void clear(int subject) {
        times.keySet().removeIf(topic -> topic.subject() == subject);
    }

    /** Returns when the first node reported this; empty if none has. */
    synchronized OptionalLong first(News news, int subject) {
        return of(news, subject).values().stream().mapToLong(Long::longValue).min();
    }

    /**
     * Waits until all of these nodes have reported this, or the time is over; returns those that
     * have not.
     */
    synchronized List<Integer> await(News news, int subject, List<Integer> observers, Duration time)
            throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos();
                left > 0 && !of(news, subject).keySet().containsAll(observers);
                left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return observers.stream()
                .filter(observer -> !of(news, subject).containsKey(observer))
                .toList();
    }

    /**
     * Returns when the last of these nodes reported this.
     *
     * @throws IOException if some have not, and none of them does within {@code patience}
     */
    synchronized long last(News news, int subject, List<Integer> observers, Duration patience)
            throws IOException, InterruptedException {
        for (List<Integer> missing = observers; !missing.isEmpty(); ) {
            List<Integer> still = await(news, subject, missing, patience);
            if (still.equals(missing)) {
                throw new IOException("nodes " + still + " have not reported " + news + " of "
                        + MemberHost.name(subject) + " within " + patience.toSeconds() + " s");
            }
            missing = still;
        }
        Map<Integer, Long> reported = new HashMap<>(of(news, subject));
        reported.keySet().retainAll(observers);
        return Collections.max(reported.values());
    }

    private Map<Integer, Long> of(News news, int subject) {
        return times.getOrDefault(new Topic(news, subject), Map.of());
    }
}
