package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Eight clients wait for a lock, and eight take part in an election with priorities. Holders
 * release it or are cut off, and some waiters cancel. The next holder must always be the first of
 * those still waiting, in the election by priority first.
 */
final class NextInLine implements Scenario {

    private static final int CLIENTS = 8;
    private static final Duration TTL = Duration.ofSeconds(2);

    /** A waiting client. */
    private record Waiter(int client, int priority, ScriptedLock claim) {}

    @Override
    public String name() {
        return "the-next-in-line-wins";
    }

    @Override
    public String question() {
        return "Holders release or disappear, and waiters cancel: is the next holder always the first in the queue?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 60, 600);
        List<Integer> locks = options.each(runs, i -> play(options.seed(i), false));
        List<Integer> elections = options.each(runs, i -> play(options.seed(i), true));
        int handOvers = locks.stream().mapToInt(Math::abs).sum()
                + elections.stream().mapToInt(Math::abs).sum();
        boolean inOrder =
                locks.stream().allMatch(each -> each > 0) && elections.stream().allMatch(each -> each > 0);
        return new ScenarioResult.Builder(this)
                .figure("runs", 2 * runs)
                .figure("hand-overs", handOvers)
                .figure("in-order", inOrder)
                .require(inOrder, "the order of the queue was violated")
                .build();
    }

    /** Returns the number of holders, negative if one of them was not the next in the queue. */
    private static int play(long seed, boolean election) {
        LockPlay play = new LockPlay(CLIENTS, TTL, seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<Waiter> waiting = new ArrayList<>();
        for (int client = 1; client <= CLIENTS; client++) {
            int priority = election ? random.nextInt(3) : 0;
            waiting.add(new Waiter(client, priority, play.claim(client, request(play, client, priority, election))));
        }
        Waiter holder = waiting.remove(0);
        waiting.sort(Comparator.comparingInt(waiter -> -waiter.priority()));
        int holders = 1;
        List<Integer> cut = new ArrayList<>();
        while (!waiting.isEmpty()) {
            if (waiting.size() > 2 && random.nextInt(3) == 0) {
                Waiter gone = waiting.remove(random.nextInt(waiting.size()));
                play.release(gone.client(), gone.claim());
                play.cluster.run(Duration.ofMillis(100));
            }
            if (random.nextInt(3) == 0) {
                cut.add(holder.client());
                play.cluster.cutOff(List.of(), cut);
            } else {
                play.release(holder.client(), holder.claim());
            }
            Waiter next = waiting.remove(0);
            play.await(() -> next.claim().wasHeld() || anyHeld(waiting), "there is no next holder");
            if (!next.claim().wasHeld() || anyHeld(waiting)) {
                return -holders;
            }
            holders++;
            holder = next;
        }
        return holders;
    }

    private static boolean anyHeld(List<Waiter> waiting) {
        return waiting.stream().anyMatch(waiter -> waiter.claim().wasHeld());
    }

    private static Acquire request(LockPlay play, int client, int priority, boolean election) {
        long session = play.session(client);
        return election
                ? Acquire.candidate("office", priority, Bytes.of("client-" + client), session, play.owner())
                : Acquire.exclusive("lock", session, play.owner());
    }
}
