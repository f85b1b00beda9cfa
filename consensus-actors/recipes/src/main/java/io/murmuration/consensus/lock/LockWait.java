package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.LockSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A request that waits for another one.
 *
 * @param waiter the waiting request
 * @param name of the lock; in a tree, the path of the waiter and a slash
 * @param blocker a holder of the lock; if there is none, the request that is next in the queue
 */
public record LockWait(LockEntry waiter, String name, LockEntry blocker) {

    /**
     * Returns which of these requests wait for which. A request waits for all holders of the lock;
     * if there is none, for the request that is next in the queue.
     *
     * @param requests in the order of their keys
     */
    public static List<LockWait> among(List<LockEntry> requests) {
        TreeMap<String, List<LockEntry>> byName = new TreeMap<>();
        TreeSet<Long> several = new TreeSet<>();
        for (LockEntry entry : requests) {
            if (entry.space() != LockSpace.TREES && (entry.names().size() == 1 || several.add(entry.ticket()))) {
                for (String name : entry.names()) {
                    byName.computeIfAbsent(name, none -> new ArrayList<>()).add(entry);
                }
            }
        }
        List<LockWait> waits = new ArrayList<>();
        byName.forEach((name, queue) -> {
            queue.sort((one, other) -> Long.compare(one.ticket(), other.ticket()));
            within(name, queue).forEach(waits::add);
        });
        inTrees(requests).forEach(waits::add);
        return List.copyOf(waits);
    }

    /**
     * Returns the same for the locks on trees among these requests. A request waits for all holders
     * that exclude it; if there is none, for the oldest request that it is queued behind.
     */
    public static Stream<LockWait> inTrees(List<LockEntry> requests) {
        List<LockEntry> ofTrees = requests.stream()
                .filter(entry -> entry.space() == LockSpace.TREES)
                .toList();
        TreeIndex trees = new TreeIndex();
        ofTrees.forEach(trees::put);
        return ofTrees.stream().filter(entry -> !entry.isHeld()).flatMap(waiter -> {
            String name = LockSpace.TREES.listed(waiter.names().get(0));
            return trees.blockers(waiter).map(blocker -> new LockWait(waiter, name, blocker));
        });
    }

    /** Returns a test of whether a request holds a lock on a tree that one of these waits for. */
    public static Predicate<LockEntry> blocksAnyOf(List<LockEntry> waitersInTrees) {
        TreeIndex trees = new TreeIndex();
        waitersInTrees.forEach(trees::put);
        return entry -> entry.space() == LockSpace.TREES && entry.isHeld() && trees.isAwaited(entry);
    }

    /**
     * Returns the same for one lock. There can be many: each reader that holds the lock blocks each
     * writer that waits.
     *
     * @param queue the requests for the lock, by ticket
     */
    public static Stream<LockWait> within(String name, List<LockEntry> queue) {
        List<LockEntry> holders = queue.stream().filter(LockEntry::isHeld).toList();
        List<LockEntry> waiting =
                queue.stream().filter(entry -> !entry.isHeld()).toList();
        if (!holders.isEmpty()) {
            return waiting.stream()
                    .flatMap(waiter -> holders.stream().map(holder -> new LockWait(waiter, name, holder)));
        }
        return waiting.stream().skip(1).map(waiter -> new LockWait(waiter, name, waiting.get(0)));
    }
}
