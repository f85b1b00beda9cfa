package io.murmuration.lab.faults;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** The state of all links between nodes, shared by all proxies. Thread-safe. */
final class Links {

    /** States of a link. */
    enum State {
        OPEN,
        /** Bytes wait, and connections stay open. */
        SILENT,
        /** Connections are closed, also new ones. */
        LOUD
    }

    private record Link(String from, String to) implements Comparable<Link> {

        @Override
        public int compareTo(Link other) {
            int first = from.compareTo(other.from);
            return first != 0 ? first : to.compareTo(other.to);
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<Link, State> cut = new TreeMap<>();
    private final Map<Link, Long> delays = new TreeMap<>();

    void cut(String from, String to, State how) {
        lock.lock();
        try {
            cut.put(new Link(from, to), how);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void delay(String from, String to, long millis) {
        lock.lock();
        try {
            delays.put(new Link(from, to), millis);
        } finally {
            lock.unlock();
        }
    }

    /** Opens all links. */
    void heal() {
        lock.lock();
        try {
            cut.clear();
            delays.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Opens all links from and to one node. */
    void heal(String name) {
        lock.lock();
        try {
            cut.keySet().removeIf(link -> link.from().equals(name) || link.to().equals(name));
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits while the link is silent or delayed; returns whether the connection may stay open. */
    boolean pass(String from, String to) throws InterruptedException {
        Link link = new Link(from, to);
        lock.lock();
        try {
            long delay = delays.getOrDefault(link, 0L);
            long left = TimeUnit.MILLISECONDS.toNanos(delay);
            while (left > 0 && delays.containsKey(link)) {
                left = changed.awaitNanos(left);
            }
            while (cut.getOrDefault(link, State.OPEN) == State.SILENT) {
                changed.await();
            }
            return cut.getOrDefault(link, State.OPEN) == State.OPEN;
        } finally {
            lock.unlock();
        }
    }
}
