package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.lab.stack.ScriptedClient.Answer;
import io.murmuration.services.catalog.InstanceCodec;
import java.time.Duration;
import java.util.List;

/**
 * A client that offers a service is cut off. Its instance leaves the catalogue when its session has
 * ended, and returns when the client is back.
 */
final class InstanceVanishes implements Scenario {

    private static final Duration TTL = Duration.ofSeconds(3);

    private record Times(double gone, double back) {}

    @Override
    public String name() {
        return "instance-vanishes";
    }

    @Override
    public String question() {
        return "An instance of a service vanishes and returns: does the catalogue follow?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 50, 500);
        List<Times> times = options.each(runs, i -> play(options.seed(i)));
        double gone = times.stream().mapToDouble(Times::gone).max().orElse(0);
        double back = times.stream().mapToDouble(Times::back).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("gone-after-s", gone)
                .figure("back-after-s", back)
                .require(gone <= 4.2, "the instance was there for another " + gone + " s")
                .require(back <= 10, "the instance was back after " + back + " s")
                .build();
    }

    private static Times play(long seed) {
        LockPlay play = new LockPlay(2, TTL, seed);
        play.recipes(1).offer("billing", 8080, TTL);
        play.await(() -> count(play) == 1, "the instance is not registered");
        play.cluster.run(TTL);
        long cut = play.cluster.nowNanos();
        play.cluster.cutOff(List.of(), List.of(1));
        play.await(() -> count(play) == 0, "the instance stays");
        double gone = play.secondsSince(cut, play.cluster.nowNanos());
        play.cluster.run(TTL);
        long healed = play.cluster.nowNanos();
        play.cluster.heal();
        play.await(() -> count(play) == 1, "the instance does not return");
        return new Times(gone, play.secondsSince(healed, play.cluster.nowNanos()));
    }

    /** Reads the catalogue as the other client; takes some time. */
    private static long count(LockPlay play) {
        Op.Range range = Op.Range.of(KeyRange.prefix(InstanceCodec.prefix("billing")));
        Answer answer = play.cluster.client(2).read(range, ReadMode.LINEARIZABLE, LockPlay.PATIENCE);
        play.cluster.runUntil(answer::hasEnded, LockPlay.PATIENCE);
        return answer.found().count();
    }
}
