package io.murmuration.consensus.transport;

import io.murmuration.security.internal.Daemons;
import java.nio.channels.Channel;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread for the calculations of TLS handshakes. These take milliseconds, in which a heartbeat
 * would wait. Their order lets handshakes finish even if more arrive than the thread can do. For
 * the loop's thread.
 */
final class Calculations {

    /** The purpose of a calculation, the most urgent first. */
    enum Rank {
        NODE,
        /** A handshake into which work has gone. */
        BEGUN,
        /** The newest of these is first: an old one would time out before it is finished. */
        NEW
    }

    private record Job(Rank rank, long order, Channel channel, Runnable work) implements Runnable, Comparable<Job> {

        @Override
        public void run() {
            if (channel.isOpen()) {
                work.run();
            }
        }

        @Override
        public int compareTo(Job other) {
            return rank != other.rank ? rank.compareTo(other.rank) : Long.compare(order, other.order);
        }
    }

    private static final int IDLE_SECONDS = 10;

    /** Those of closed connections are removed after so many new ones. */
    private static final int CLEANING = 256;

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new PriorityBlockingQueue<>(), Daemons.named("murmuration-tls"));
    private long count;

    Calculations() {
        thread.allowCoreThreadTimeOut(true);
    }

    /** Runs {@code work} later, unless the channel is closed by then. */
    void add(Rank rank, Channel channel, Runnable work) {
        if (++count % CLEANING == 0) {
            thread.getQueue().removeIf(job -> !((Job) job).channel.isOpen());
        }
        thread.execute(new Job(rank, rank == Rank.NEW ? -count : count, channel, work));
    }
}
