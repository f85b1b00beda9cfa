package io.murmuration.benchmarks;

import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.Plan;
import io.murmuration.benchmarks.store.Rounds;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how many calls of a recipe succeed, beside other systems in the same run. */
abstract class RecipeCommand implements Callable<Integer> {

    @Command(
            name = "queue",
            description =
                    "Three durable servers and a client, each a process, beside others in turn: items that are put, "
                            + "worked on and acknowledged.",
            mixinStandardHelpOptions = true)
    static final class Queue extends RecipeCommand {

        Queue() {
            super("Queue", "256-byte items; a write is an item that is put and worked on", List.of(1, 16, 256));
        }
    }

    @Command(
            name = "counter",
            description = "Three durable servers and a client, each a process, beside others in turn: callers who add "
                    + "to one counter.",
            mixinStandardHelpOptions = true)
    static final class Counter extends RecipeCommand {

        Counter() {
            super("Counter", "a write adds one to the same counter", List.of(1, 64));
        }
    }

    private static final int MAX_IN_FLIGHT = 4096;

    @Mixin
    private SideBySide sideBySide = new SideBySide(5, 4, 10);

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours: zookeeper, by Curator's recipe, or none "
                    + "(default: ${DEFAULT-VALUE}).")
    private List<String> peers = Contenders.LOCK_PEERS;

    @Option(names = "--in-flight", split = ",", description = "Calls at once, 1 to 4096 (default: ${DEFAULT-VALUE}).")
    private List<Integer> inFlight;

    private final String recipe;
    private final String load;

    private RecipeCommand(String recipe, String load, List<Integer> inFlight) {
        this.recipe = recipe;
        this.load = load;
        this.inFlight = inFlight;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        sideBySide.check(peers, Contenders.LOCK_PEERS);
        sideBySide.require(
                !inFlight.isEmpty() && inFlight.stream().allMatch(n -> n >= 1 && n <= MAX_IN_FLIGHT),
                "--in-flight must be from 1 to " + MAX_IN_FLIGHT + ": " + inFlight);
        Plan plan = new Plan(
                sideBySide.rounds(),
                sideBySide.window(),
                sideBySide.warmUp(),
                inFlight,
                EnumSet.of(Plan.Part.WRITES),
                1);
        Home home = Home.told();
        SideBySide.Field field = sideBySide.field(home, peers);
        if (field.contenders().isEmpty()) {
            return SideBySide.MISSED;
        }
        Rounds run = new Rounds(plan, home, sideBySide::say);
        List<Contender> contenders =
                field.contenders().stream().map(each -> each.with(recipe)).toList();
        StoreResults results = new StoreResults(plan, Contenders.OURS, field.names(), run.run(contenders));
        return sideBySide.finish(
                field,
                new Comparison(
                        recipe.toLowerCase(Locale.ROOT),
                        load,
                        "linearizable read",
                        Contender::reads,
                        StoreTable.rows(results),
                        results.figures(),
                        Map.of(),
                        run.failures()));
    }
}
