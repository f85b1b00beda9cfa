package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replies for which Akka's queue to a node had no room. They are sent again in rounds, at the pace
 * at which that queue takes them. An ask has one reply, so their order does not matter.
 *
 * <p>Pure and single-threaded.
 *
 * @param <N> nodes
 * @param <R> replies
 */
public final class WaitingReplies<N, R> {

    /** A node is given up after so many rounds in a row in which its queue did not shrink. */
    static final int PATIENCE_ROUNDS = 1_000;

    private static final int FASTEST = 256;

    private final class Backlog {
        final ArrayDeque<R> replies = new ArrayDeque<>();
        int pace = FASTEST;
        int sent;
        int refused;
        int fruitlessRounds;
    }

    private final int capacity;
    private final Map<N, Backlog> backlogs = new LinkedHashMap<>();
    private int size;

    public WaitingReplies(int capacity) {
        this.capacity = capacity;
    }

    /** Keeps a reply that was refused, for the first time or again. Returns whether it had room. */
    public boolean add(N node, R reply) {
        if (size == capacity) {
            return false;
        }
        Backlog backlog = backlogs.computeIfAbsent(node, first -> new Backlog());
        backlog.replies.add(reply);
        backlog.refused++;
        size++;
        return true;
    }

    /**
     * Returns the replies to send now. Those that are refused must be added before the next round.
     *
     * @param lost gets the replies that are given up
     */
    public List<R> nextRound(Consumer<R> lost) {
        backlogs.values().removeIf(backlog -> backlog.replies.isEmpty());
        List<R> round = new ArrayList<>();
        for (Backlog backlog : backlogs.values()) {
            backlog.fruitlessRounds = backlog.refused < backlog.sent ? 0 : backlog.fruitlessRounds + 1;
            if (backlog.fruitlessRounds > PATIENCE_ROUNDS) {
                size -= backlog.replies.size();
                backlog.replies.forEach(lost);
                backlog.replies.clear();
            }
            backlog.pace = backlog.refused > 0 ? Math.max(1, backlog.pace / 2) : Math.min(FASTEST, backlog.pace * 2);
            backlog.refused = 0;
            backlog.sent = Math.min(backlog.pace, backlog.replies.size());
            for (int i = 0; i < backlog.sent; i++) {
                round.add(backlog.replies.remove());
            }
        }
        size -= round.size();
        return round;
    }

    /** Returns whether no further round is needed. */
    public boolean isIdle() {
        return backlogs.isEmpty();
    }
}
