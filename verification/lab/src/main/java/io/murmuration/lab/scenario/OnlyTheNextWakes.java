package io.murmuration.lab.scenario;

import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Hundreds of clients wait for one lock, which is passed on again and again. Each hand-over must be
 * one entry of the log, and notify only the next holder: no herd effect.
 */
final class OnlyTheNextWakes implements Scenario {

    private static final int CLIENTS = 10;
    private static final Duration TTL = Duration.ofSeconds(60);

    @Override
    public String name() {
        return "only-the-next-waiter-wakes";
    }

    @Override
    public String question() {
        return "Hundreds wait for one lock: does each hand-over notify only the next holder, and take one commit?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int waiters = options.pick(100, 300, 2_000);
        LockPlay play = new LockPlay(CLIENTS, TTL, options.seed());
        List<ScriptedLock> queue = new ArrayList<>();
        for (int i = 0; i < waiters; i++) {
            queue.add(play.lock(1 + i % CLIENTS, "lock"));
        }
        play.cluster.run(Duration.ofSeconds(1));
        long wakeUpsBefore = wakeUps(queue);
        long entriesBefore = play.cluster.lastIndex(Math.max(1, play.cluster.leader()));
        long start = play.cluster.nowNanos();
        boolean inOrder = true;
        for (int i = 0; i + 1 < waiters; i++) {
            ScriptedLock next = queue.get(i + 1);
            play.release(1 + i % CLIENTS, queue.get(i));
            play.await(next::wasHeld, "the lock is not handed over");
            ScriptedLock afterNext = queue.get(Math.min(i + 2, waiters - 1));
            inOrder &= afterNext == next || !afterNext.wasHeld();
        }
        long handOvers = waiters - 1L;
        long wakeUps = wakeUps(queue) - wakeUpsBefore;
        long entries = play.cluster.lastIndex(Math.max(1, play.cluster.leader())) - entriesBefore;
        return new ScenarioResult.Builder(this)
                .figure("waiters", waiters)
                .figure("hand-overs", handOvers)
                .figure("wake-ups", wakeUps)
                .figure("entries", entries)
                .figure("hand-over-ms", Math.round((play.cluster.nowNanos() - start) / 1e4 / handOvers) / 100.0)
                .require(inOrder, "the order of the queue was violated")
                .require(wakeUps == handOvers, wakeUps + " wake-ups in " + handOvers + " hand-overs")
                .require(entries <= handOvers + handOvers / 5 + 20, entries + " entries for " + handOvers)
                .build();
    }

    private static long wakeUps(List<ScriptedLock> queue) {
        return queue.stream().mapToLong(ScriptedLock::wakeUps).sum();
    }
}
