package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Replies for which Akka's queue to a node had no room. They are offered again in rounds, in order.
 *
 * <p>Pure and single-threaded.
 *
 * @param <N> nodes
 * @param <R> replies
 */
public final class WaitingReplies<N, R> {

    /** A node is given up after so many rounds in a row in which its queue took nothing. */
    static final int PATIENCE_ROUNDS = 1_000;

    private final class Backlog {
        final ArrayDeque<R> replies = new ArrayDeque<>();
        int fruitlessRounds;
    }

    private final int capacity;
    private final Map<N, Backlog> backlogs = new LinkedHashMap<>();
    private int size;

    public WaitingReplies(int capacity) {
        this.capacity = capacity;
    }

    /** Keeps a reply that was refused. Returns whether it had room. */
    public boolean add(N node, R reply) {
        if (size == capacity) {
            return false;
        }
        backlogs.computeIfAbsent(node, first -> new Backlog()).replies.add(reply);
        size++;
        return true;
    }

    /**
     * Offers the replies of each node until one is refused.
     *
     * @param offer returns whether the queue has taken the reply
     * @param lost gets the replies that are given up
     */
    public void round(Predicate<R> offer, Consumer<R> lost) {
        for (Iterator<Map.Entry<N, Backlog>> all = backlogs.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<N, Backlog> next = all.next();
            Backlog backlog = next.getValue();
            backlog.fruitlessRounds++;
            while (!backlog.replies.isEmpty() && offer.test(backlog.replies.element())) {
                backlog.replies.remove();
                backlog.fruitlessRounds = 0;
                size--;
            }
            if (backlog.replies.isEmpty()) {
                all.remove();
            } else if (backlog.fruitlessRounds > PATIENCE_ROUNDS) {
                size -= backlog.replies.size();
                backlog.replies.forEach(lost);
                all.remove();
            }
        }
    }

    /** Returns whether no further round is needed. */
    public boolean isEmpty() {
        return backlogs.isEmpty();
    }

    /** Returns how many replies wait for some of the nodes. */
    public int size(Predicate<N> nodes) {
        return backlogs.entrySet().stream()
                .filter(each -> nodes.test(each.getKey()))
                .mapToInt(each -> each.getValue().replies.size())
                .sum();
    }
}
