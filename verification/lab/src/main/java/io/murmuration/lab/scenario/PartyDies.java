package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.lab.stack.ScriptedRecipes.Wait;
import java.time.Duration;
import java.util.List;

/**
 * Two of three parties wait at a barrier, and one of them is cut off. The other is told when its
 * session has ended, and can use the barrier again with others.
 */
final class PartyDies implements Scenario {

    private static final Duration TTL = Duration.ofSeconds(3);

    @Override
    public String name() {
        return "party-of-a-barrier-dies";
    }

    @Override
    public String question() {
        return "A party dies while it waits at a barrier: do the others learn of it, and who it was?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 50, 500);
        List<Double> seconds = options.each(runs, i -> play(options.seed(i)));
        double slowest = seconds.stream().mapToDouble(each -> each).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("told-after-s", slowest)
                .require(seconds.stream().allMatch(each -> each > 0), "a party was not told who is missing")
                .require(slowest <= 4.2, "a party was told after " + slowest + " s")
                .build();
    }

    private static double play(long seed) {
        LockPlay play = new LockPlay(4, TTL, seed);
        Wait dead = play.recipes(1).arrive("start", 3);
        Wait alive = play.recipes(2).arrive("start", 3);
        play.awaitRenewal(1);
        long start = play.cluster.nowNanos();
        play.cluster.cutOff(List.of(), List.of(1));
        play.await(alive::hasEnded, "the other party waits for ever");
        CoordinationException why = alive.failure();
        boolean told = why != null
                && why.reason() == Reason.BROKEN
                && String.valueOf(why.getMessage()).contains("client-1");
        List<Wait> again = List.of(
                play.recipes(2).arrive("start", 3),
                play.recipes(3).arrive("start", 3),
                play.recipes(4).arrive("start", 3));
        play.await(() -> again.stream().allMatch(Wait::hasEnded), "the barrier cannot be used again");
        boolean works = again.stream().allMatch(wait -> wait.failure() == null) && dead.failure() != null;
        return told && works ? play.secondsSince(start, alive.endedNanos()) : -1;
    }
}
