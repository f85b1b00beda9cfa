package io.murmuration.lab.scenario;

import io.murmuration.config.rollout.Rollout;
import io.murmuration.config.rollout.Rollout.Prepared;
import io.murmuration.config.rollout.RolloutCodec;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Txn;
import io.murmuration.lab.stack.ScriptedRecipes.Used;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Two documents get new contents, first on one client by a rollout, then on all. No client ever has
 * one new and one old document, and all have the new ones from the same revision on.
 */
final class PreparedChange implements Scenario {

    private static final int CLIENTS = 5;
    private static final Duration TTL = Duration.ofSeconds(3);

    @Override
    public String name() {
        return "prepared-change-becomes-active";
    }

    @Override
    public String question() {
        return "A prepared change of two documents becomes active: everywhere at one revision, and never half of it?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 50, 500);
        List<Boolean> whole = options.each(runs, i -> play(options.seed(i)));
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("clients", CLIENTS)
                .require(whole.stream().allMatch(each -> each), "a client had a mix, or another revision")
                .build();
    }

    private static boolean play(long seed) {
        LockPlay play = new LockPlay(CLIENTS, TTL, seed);
        publish(play, "old", ConfigEdit.ANY);
        play.cluster.run(Duration.ofSeconds(1));
        List<List<Used>> seen = new ArrayList<>();
        for (int client = 1; client <= CLIENTS; client++) {
            seen.add(play.recipes(client).follow("limits", "prices"));
        }
        play.await(() -> seen.stream().allMatch(each -> !each.isEmpty()), "a client has no documents");
        prepare(play);
        play.await(() -> newest(seen.get(0)).equals(both("new")), "the rollout does not reach its client");
        play.cluster.run(TTL);
        boolean onlyOne = seen.stream().skip(1).allMatch(each -> newest(each).equals(both("old")));
        publish(play, "new", 1);
        play.await(() -> seen.stream().allMatch(each -> newest(each).equals(both("new"))), "it does not become active");
        boolean oneRevision = seen.stream()
                        .skip(1)
                        .map(each -> each.get(each.size() - 1).revision())
                        .distinct()
                        .count()
                == 1;
        boolean neverMixed = seen.stream()
                .flatMap(List::stream)
                .allMatch(used -> used.contents().values().stream().distinct().count() == 1);
        return onlyOne && oneRevision && neverMixed;
    }

    private static Map<String, String> newest(List<Used> seen) {
        return seen.get(seen.size() - 1).contents();
    }

    private static Map<String, String> both(String content) {
        return new TreeMap<>(Map.of("limits", content, "prices", content));
    }

    private static void publish(LockPlay play, String content, long expected) {
        play.recipes(1)
                .publish(Publication.by(
                        "test",
                        ConfigEdit.set("limits", content).expecting(expected),
                        ConfigEdit.set("prices", content).expecting(expected)));
    }

    private static void prepare(LockPlay play) {
        Bytes content = Bytes.of("new");
        List<Prepared> documents = List.of(new Prepared("limits", 1, content), new Prepared("prices", 1, content));
        Rollout rollout = new Rollout("limits", Target.nodes("client-1"), documents, "test", Instant.EPOCH);
        play.recipes(1)
                .commit(new Txn(
                        List.of(),
                        List.of(
                                Op.put(Rollout.key("limits"), RolloutCodec.encode(rollout)),
                                Op.put(Rollout.key("prices"), RolloutCodec.encodeName("limits"))),
                        List.of()));
    }
}
