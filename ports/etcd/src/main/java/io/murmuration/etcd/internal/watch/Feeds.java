package io.murmuration.etcd.internal.watch;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** All feeds of a port: finds one for each watcher, and bounds their memory. */
final class Feeds {

    private static final long FEED_BYTES = 4 << 20;

    /** The feeds of one selection. */
    private static final class Group {

        final Set<Feed> all = new LinkedHashSet<>(2);

        /** The one to which the watchers of the others move when they have caught up. */
        @Nullable
        Feed main;
    }

    /** The limit for the events of all feeds, and again for those on their way to them. */
    final long mostBytes;

    /** The limit for the events of one feed. One revision is always allowed. */
    final long feedBytes;

    /** Bytes of events on their way from the client thread. */
    final AtomicLong inTransit = new AtomicLong();

    private final Map<Selection, Group> groups = new HashMap<>();

    /** The feeds that have events, in the order in which they were last read. */
    private final Set<Feed> holding = new LinkedHashSet<>();

    private long bytes;
    private long newest;

    Feeds(long mostBytes) {
        this.mostBytes = mostBytes;
        feedBytes = Math.min(FEED_BYTES, mostBytes / 2);
    }

    /** Returns the newest revision that the store is known to have. */
    long newest() {
        return newest;
    }

    void reached(long revision) {
        newest = Math.max(newest, revision);
    }

    /** Returns the feed from which a watcher reads next: its own, one that fits, or a new one. */
    Feed of(Watcher watcher, Executor thread) {
        Feed own = watcher.feed;
        if (own != null && own.floor() <= watcher.position) {
            return own;
        }
        watcher.leave();
        Group group = groups.computeIfAbsent(watcher.selection, selection -> new Group());
        Feed best = null;
        for (Feed feed : group.all) {
            boolean fits = feed.floor() <= watcher.position && (feed.isCurrent() || watcher.position <= feed.head());
            if (fits && (best == null || feed.head() > best.head())) {
                best = feed;
            }
        }
        if (best == null) {
            best = new Feed(watcher, thread, this);
            group.all.add(best);
        }
        watcher.join(best);
        return best;
    }

    /** Moves a watcher to the main feed of its selection if it can; returns whether it has. */
    boolean merge(Watcher watcher) {
        Group group = groups.get(watcher.selection);
        Feed main = group == null ? null : group.main;
        if (main == null || main == watcher.feed || !main.isCurrent() || main.floor() > watcher.position) {
            return false;
        }
        watcher.leave();
        watcher.join(main);
        return true;
    }

    /** Makes a feed the main one of its selection if that has none that is current. */
    void offer(Feed feed) {
        Group group = groups.get(feed.selection);
        if (group != null && feed.isCurrent() && (group.main == null || !group.main.isCurrent())) {
            group.main = feed;
        }
    }

    /** No more watchers come to this feed. */
    void remove(Feed feed) {
        Group group = groups.get(feed.selection);
        if (group != null && group.all.remove(feed)) {
            group.main = group.main == feed ? null : group.main;
            if (group.all.isEmpty()) {
                groups.remove(feed.selection);
            }
        }
    }

    /** Notes a change of the bytes that a feed keeps, and whether it has any now. */
    void holds(Feed feed, long change, boolean any) {
        bytes += change;
        if (any) {
            holding.add(feed);
        } else {
            holding.remove(feed);
        }
    }

    void wasRead(Feed feed) {
        if (holding.remove(feed)) {
            holding.add(feed);
        }
    }

    /** Empties the feeds that were read least recently, until the rest is within the limit. */
    void makeRoom() {
        while (bytes > mostBytes && holding.size() > 1) {
            holding.iterator().next().shed();
        }
    }

    long bytes() {
        return bytes;
    }

    int count() {
        return groups.values().stream().mapToInt(group -> group.all.size()).sum();
    }
}
