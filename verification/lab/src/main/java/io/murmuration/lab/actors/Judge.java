package io.murmuration.lab.actors;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Loss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Follows every message to its end. No node has this knowledge. */
final class Judge {

    /** An ask must not be so old, and still open, when its actor is halted. */
    private static final long PROMPT_NANOS = ActorsPlan.SECOND;

    final boolean isOrderly;
    private final ActorsCluster cluster;
    private final List<Letter> letters = new ArrayList<>();

    /** The life that has last begun a message, for each id. */
    private final Map<Integer, Life> lives = new HashMap<>();

    /** The token of the last run of each slot. */
    private final Map<Integer, Long> tokens = new HashMap<>();

    Judge(ActorsCluster cluster) {
        this.cluster = cluster;
        isOrderly = cluster.plan().isOrderly();
    }

    void started(int slot, long token) {
        Long before = tokens.put(slot, token);
        if (before != null) {
            cluster.count(before == token ? Count.WORKERS_RESTARTED : Count.MOVES);
        }
    }

    void sent(Letter letter) {
        letters.add(letter);
    }

    void begins(Life life, Letter letter) {
        cluster.simulation().trace().add(cluster.nowNanos() + letter.number);
        cluster.message(() -> life + " begins " + letter);
        Invariant.AT_MOST_ONCE.require(!letter.isBegun, () -> life + " begins " + letter + " again");
        Invariant.TRUE_END.require(!letter.isDropped, () -> life + " begins " + letter + ", which was dropped");
        long last = letter.sender.lastBegun[letter.id];
        Invariant.ORDER.require(last < letter.number, () -> life + " begins " + letter + " after " + last);
        Life before = lives.put(life.id, life);
        if (before != null && before != life) {
            boolean isOver = before.hasEnded() || !before.node.isRunning() || !before.run.isValid();
            Invariant.ONE_LIFE.require(
                    isOver && before.run.token <= life.run.token, () -> life + " begins a message beside " + before);
        }
        letter.isBegun = true;
        letter.sender.lastBegun[letter.id] = letter.number;
    }

    /** A node reports the end of a message: its sender, or a receiver that has lost the sender. */
    void ended(Node node, Letter letter, @Nullable Loss loss) {
        boolean isDropped = loss != null && loss.isDropped();
        Invariant.TRUE_END.require(loss != null || letter.isBegun, () -> letter + " ends as handled, but is not");
        Invariant.TRUE_END.require(!isDropped || !letter.isBegun, () -> letter + " was handled, but ends as " + loss);
        letter.isDropped |= isDropped;
        if (node != letter.sender) {
            cluster.tally().add(Count.MESSAGES_PASSED_ON, loss == null ? 1 : 0);
            return;
        }
        Invariant.ONE_END.require(!letter.hasEnded, () -> letter + " ends a second time");
        letter.hasEnded = true;
        letter.loss = loss;
        cluster.count(
                loss == null ? Count.MESSAGES_HANDLED : isDropped ? Count.MESSAGES_DROPPED : Count.MESSAGES_UNKNOWN);
        if (loss != null) {
            cluster.message(() -> letter + " ends as " + loss);
            boolean isFull = loss.reason() == Reason.OVERLOADED;
            cluster.tally().add(Count.BUFFERS_FULL, isFull ? 1 : 0);
            boolean mayFail = isFull
                    ? cluster.plan().has(ActorsPlan.Feature.SMALL_BUFFERS)
                    : isDropped
                            && letter.isAsk
                            && letter.isOfOverdue()
                            && !cluster.plan().answersAllAsks();
            Invariant.ALL_HANDLED.require(!isOrderly || mayFail, () -> letter + " ends as " + loss);
        }
    }

    void answered(Node node, Letter ask) {
        Invariant.REPLIES.require(node == ask.sender && !ask.isAnswered, () -> node + " gets another reply to " + ask);
        ask.isAnswered = true;
        cluster.count(Count.REPLIES);
    }

    void halted(Life life) {
        cluster.count(Count.LIVES_HALTED);
        for (Letter ask : life.asks) {
            Invariant.ASKS_IN_TIME.require(
                    cluster.nowNanos() - ask.sentNanos < PROMPT_NANOS
                            || !cluster.plan().isPrompt(),
                    () -> life + " is halted while it waits for " + ask);
        }
    }

    /** A node has stopped in order. */
    void closed(Node node) {
        for (Letter letter : letters) {
            Invariant.ONE_END.require(letter.sender != node || letter.hasEnded, () -> letter + " has not ended");
        }
    }

    /** Checks the messages of the nodes that live, when nothing waits any more. */
    void finish() {
        boolean forgets = cluster.plan().hasLongSilence();
        for (Letter letter : letters) {
            Node replier = letter.replier;
            if (letter.sender.isRunning()) {
                Invariant.ONE_END.require(letter.hasEnded, () -> letter + " has not ended");
                // Such an ask fails by its timeout.
                boolean isCutOff = !isOrderly && replier != null && (forgets || !replier.isRunning());
                Invariant.REPLIES.require(
                        !letter.isAsk || letter.isAnswered || letter.loss != null || isCutOff,
                        () -> letter + " has neither a reply nor a failure");
            }
            if (letter.loss != null && letter.isBegun) {
                cluster.count(Count.MESSAGES_UNKNOWN_BUT_HANDLED);
            }
        }
    }
}
