package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One search for circles in the wait-for graph, breadth first, with a limit on its work.
 *
 * <p>A request waits for the holders that it cannot share the lock with, and for the requests
 * before it in the queue. A holder waits for all waiting requests of its owner, unless a hold limit
 * takes the lock from it. An owner is in a deadlock if it waits for a lock that it holds, along any
 * of these edges.
 *
 * <p>Most requests in a queue wait for the same holders, so the search passes over them. It follows
 * only those for several locks, and the first writer before a reader that could share the lock.
 * In a tree, it follows two waiters for each path and mode.
 */
final class DeadlockSearch {

    /** Maximum number of times that one search looks at a request. */
    static final int MAX_WORK = 20_000;

    static final int MAX_CIRCLES = 20;

    /** A way from a request of the owner to this waiting request; null steps at its start. */
    private record Path(
            LockEntry request,
            @Nullable LockWait step,
            @Nullable Path before) {}

    private final WaitIndex index;
    private final TreeIndex trees;

    /** The holders of the circles that were found. */
    private final TreeSet<OwnerId> reported = new TreeSet<>();

    private int work;
    private boolean cutShort;

    DeadlockSearch(WaitIndex index, TreeIndex trees) {
        this.index = index;
        this.trees = trees;
    }

    /** Says whether a limit ended the search. */
    boolean isCutShort() {
        return cutShort;
    }

    private boolean mayGoOn() {
        index.looked();
        cutShort |= ++work > MAX_WORK;
        return !cutShort;
    }

    /** Returns circles of which no two have a holder in common; every other has one of theirs. */
    List<List<LockWait>> all() {
        List<List<LockWait>> circles = new ArrayList<>();
        TreeSet<OwnerId> tried = new TreeSet<>();
        for (LockQueue queue : index.contended().values()) {
            if (!tryEach(queue.holders(), tried, circles)) {
                return circles;
            }
        }
        for (String top : trees.contended()) {
            for (TreeSpot spot : TreeSpot.at(top)) {
                if (!mayGoOn() || !tryEach(trees.holders(spot), tried, circles)) {
                    return circles;
                }
            }
        }
        return circles;
    }

    /** Adds the circles of these holders; returns false if a limit ended that. */
    private boolean tryEach(Iterable<LockEntry> holders, Set<OwnerId> tried, List<List<LockWait>> circles) {
        for (LockEntry holder : holders) {
            cutShort |= circles.size() == MAX_CIRCLES;
            if (!mayGoOn()) {
                return false;
            }
            OwnerId owner = OwnerId.of(holder);
            if (!reported.contains(owner) && tried.add(owner)) {
                circles.addAll(of(owner, 0, Long.MAX_VALUE));
            }
        }
        return true;
    }

    /** Returns one circle of this owner, or none. {@link DeadlockQuery} explains the numbers. */
    List<List<LockWait>> of(OwnerId owner, long ticket, long revision) {
        Walk walk = new Walk(owner, revision);
        walk.reach(index.of(owner, ticket, ticket == 0 ? revision : Math.min(ticket, revision)), null, null);
        List<LockWait> circle = walk.circle();
        for (LockWait wait : circle) {
            if (wait.blocker().isHeld()) {
                reported.add(OwnerId.of(wait.blocker()));
            }
        }
        return circle.isEmpty() ? List.of() : List.of(circle);
    }

    /** Visits what one owner waits for, each request and the holders of each lock once. */
    private final class Walk {

        private final OwnerId start;
        private final long revision;
        private final ArrayDeque<Path> open = new ArrayDeque<>();
        private final TreeSet<Long> tickets = new TreeSet<>();
        private final TreeSet<OwnerId> owners = new TreeSet<>();
        private final TreeSet<String> holdersSeen = new TreeSet<>();
        private final TreeWalk inTrees = new TreeWalk(trees, DeadlockSearch.this::mayGoOn);

        /** For each lock, the ticket before which the requests for several locks were reached. */
        private final TreeMap<String, Long> queueSeen = new TreeMap<>();

        Walk(OwnerId start, long revision) {
            this.start = start;
            this.revision = revision;
        }

        void reach(Collection<LockEntry> requests, @Nullable LockWait step, @Nullable Path before) {
            for (LockEntry request : requests) {
                if (!mayGoOn()) {
                    return;
                }
                if (tickets.add(request.ticket())) {
                    open.add(new Path(request, step, before));
                }
            }
        }

        /** Returns the steps back to a lock that the owner holds; none if there is no way. */
        List<LockWait> circle() {
            while (!open.isEmpty()) {
                Path path = open.remove();
                for (String name : path.request().names()) {
                    if (!mayGoOn()) {
                        return List.of();
                    }
                    LockWait last =
                            path.request().space() == LockSpace.TREES ? followInTree(path, name) : follow(path, name);
                    if (last != null) {
                        return steps(path, last);
                    }
                }
            }
            return List.of();
        }

        /** Goes on from a request in one of its queues; returns the step that closes the circle. */
        private @Nullable LockWait follow(Path path, String name) {
            LockEntry waiter = path.request();
            LockQueue queue = Objects.requireNonNull(index.contended().get(LockKey.queue(LockSpace.LOCKS, name)));
            LockEntry holder = queue.holder();
            if (holder != null && waiter.mode() == LockMode.SHARED && holder.mode() == LockMode.SHARED) {
                followWriter(path, name, queue);
            } else if (holdersSeen.add(name)) {
                LockWait last = followHolders(path, name, queue);
                if (last != null) {
                    return last;
                }
            }
            for (LockEntry earlier : index.several(name, queueSeen.getOrDefault(name, 0L), waiter.ticket())) {
                if (cutShort) {
                    break;
                }
                reach(List.of(earlier), new LockWait(waiter, name, earlier), path);
            }
            queueSeen.merge(name, waiter.ticket(), Math::max);
            return null;
        }

        /** The writer is the first that waits, unless a delay keeps readers waiting before it. */
        private void followWriter(Path path, String name, LockQueue queue) {
            for (LockEntry earlier : queue.waiters()) {
                if (earlier.ticket() >= path.request().ticket() || !mayGoOn()) {
                    return;
                }
                if (earlier.mode() == LockMode.EXCLUSIVE) {
                    reach(List.of(earlier), new LockWait(path.request(), name, earlier), path);
                    return;
                }
            }
        }

        private @Nullable LockWait followHolders(Path path, String name, LockQueue queue) {
            for (LockEntry holder : queue.holders()) {
                if (!mayGoOn()) {
                    break;
                }
                LockWait step = new LockWait(path.request(), name, holder);
                if (closesCircle(path, step)) {
                    return step;
                }
            }
            return null;
        }

        private @Nullable LockWait followInTree(Path path, String name) {
            for (LockEntry blocker : inTrees.newBlockers(path.request())) {
                LockWait step = new LockWait(path.request(), LockSpace.TREES.listed(name), blocker);
                if (!blocker.isHeld()) {
                    reach(List.of(blocker), step, path);
                } else if (closesCircle(path, step)) {
                    return step;
                }
            }
            return null;
        }

        /** Says whether a step to a holder closes the circle; if not, goes on from that holder. */
        private boolean closesCircle(Path path, LockWait step) {
            LockEntry holder = step.blocker();
            OwnerId owner = OwnerId.of(holder);
            if (holder.holdNanos() != 0 || holder.token() > revision || reported.contains(owner)) {
                return false;
            }
            if (!owner.equals(start) && owners.add(owner)) {
                reach(index.of(owner, 0, revision), step, path);
            }
            return owner.equals(start);
        }
    }

    private static List<LockWait> steps(Path end, LockWait last) {
        List<LockWait> steps = new ArrayList<>(List.of(last));
        for (Path path = end; path != null && path.step() != null; path = path.before()) {
            steps.add(path.step());
        }
        Collections.reverse(steps);
        return steps;
    }
}
