package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.Publication;
import io.murmuration.lab.stack.ScriptedRecipes.Used;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Eight clients use a flag, which changes from false to true. One of them is cut off meanwhile.
 * Each sees the change once, at the same revision, and none goes back.
 */
final class FlagChanges implements Scenario {

    private static final int CLIENTS = 8;
    private static final Duration TTL = Duration.ofSeconds(3);

    @Override
    public String name() {
        return "flag-changes-everywhere";
    }

    @Override
    public String question() {
        return "A flag changes from false to true: does every client see it, once and at the same revision?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 50, 500);
        List<Double> millis = options.each(runs, i -> play(options.seed(i)));
        double slowest = millis.stream().mapToDouble(each -> each).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("clients", CLIENTS)
                .figure("seen-after-ms", slowest)
                .require(millis.stream().allMatch(each -> each > 0), "a client saw something else")
                .require(slowest <= 500, "a client that was reachable saw it after " + slowest + " ms")
                .build();
    }

    private static double play(long seed) {
        LockPlay play = new LockPlay(CLIENTS, TTL, seed);
        publish(play, "false");
        play.cluster.run(Duration.ofSeconds(1));
        List<List<Used>> seen = new ArrayList<>();
        for (int client = 1; client <= CLIENTS; client++) {
            seen.add(play.recipes(client).follow("flag"));
        }
        play.await(() -> seen.stream().allMatch(each -> !each.isEmpty()), "a client does not know the flag");
        play.cluster.cutOff(List.of(), List.of(CLIENTS));
        long start = play.cluster.nowNanos();
        publish(play, "true");
        play.await(() -> seen.stream().limit(CLIENTS - 1).allMatch(each -> each.size() == 2), "the flag is not seen");
        double millis = (play.cluster.nowNanos() - start) / 1e6;
        play.cluster.run(TTL);
        play.cluster.heal();
        play.await(() -> seen.stream().allMatch(each -> each.size() == 2), "the client that was cut off misses it");
        boolean same =
                seen.stream().map(each -> each.get(1).revision()).distinct().count() == 1;
        boolean expected = seen.stream()
                .allMatch(each -> each.stream()
                        .flatMap(used -> Stream.ofNullable(used.contents().get("flag")))
                        .toList()
                        .equals(List.of("false", "true")));
        return same && expected ? millis : -1;
    }

    private static void publish(LockPlay play, String value) {
        play.recipes(1).publish(Publication.by("test", ConfigEdit.set("flag", value)));
    }
}
