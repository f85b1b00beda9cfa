package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.EntityRounds;
import io.murmuration.benchmarks.store.EntityRounds.Part;
import io.murmuration.benchmarks.store.EntityRounds.Quantity;
import io.murmuration.benchmarks.store.EntityRounds.Results;
import io.murmuration.benchmarks.store.EntityRounds.Schedule;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures entities and a singleton beside those of Akka Cluster. */
@Command(
        name = "entities",
        description = "Entities and a singleton on three processes, beside Akka Cluster's: asks a second, heap, "
                + "time until all ids answer after kill -9, and messages lost in an orderly stop.",
        mixinStandardHelpOptions = true)
final class EntitiesCommand implements Callable<Integer> {

    /** Two nodes must keep all ids after the kill, and each keeps 100,000 by default. */
    private static final int MAX_IDS = 150_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--only", split = ",", description = "What to measure (default: ${DEFAULT-VALUE}), or saves.")
    private List<String> only = List.of("heap", "asks", "kill", "stop");

    @Option(names = "--peers", description = "What to measure beside ours: akka, or none (default: ${DEFAULT-VALUE}).")
    private String peers = "akka";

    @Option(
            names = "--database",
            paramLabel = "JDBC_URL",
            description = "For saves: the PostgreSQL of Akka's journal. Its schema murmuration_benchmark is replaced.")
    private String database = "";

    @Option(names = "--rounds", description = "Rounds, each with new processes (default: ${DEFAULT-VALUE}).")
    private int rounds = 1;

    @Option(names = "--ids", description = "Entities for heap and kill (default: ${DEFAULT-VALUE}).")
    private int ids = 100_000;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Asks that are not counted, in which the JVMs compile (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds = 60;

    @Option(names = "--windows", description = "Measurements of each load in a round (default: ${DEFAULT-VALUE}).")
    private int windows = 5;

    @Option(names = "--window", paramLabel = "MILLIS", description = "The length of each (default: ${DEFAULT-VALUE}).")
    private int windowMillis = 2_000;

    @Override
    public Integer call() throws IOException, InterruptedException {
        check(rounds >= 1 && windows >= 1, "--rounds and --windows must be at least 1: " + rounds + ", " + windows);
        check(ids >= 1 && ids <= MAX_IDS, "--ids must be 1 to " + MAX_IDS + ": " + ids);
        check(warmUpSeconds >= 0, "--warmup must be at least 0: " + warmUpSeconds);
        check(windowMillis >= 100 && windowMillis <= 60_000, "--window must be 100 to 60000: " + windowMillis);
        check(List.of("akka", "none").contains(peers), "--peers must be akka or none: " + peers);
        check(
                !only.contains("saves") || peers.equals("none") || !database.isEmpty(),
                "saves beside Akka need --database");
        Schedule schedule = new Schedule(
                parts(), ids, Duration.ofSeconds(warmUpSeconds), windows, Duration.ofMillis(windowMillis), database);
        Results results = new EntityRounds(schedule, Home.told(), printing::say).run(rounds, peers.equals("akka"));
        return printing.print("entities", figures(results));
    }

    private Set<Part> parts() {
        Set<Part> parts = EnumSet.allOf(Part.class);
        parts.removeIf(part -> !only.contains(part.name().toLowerCase(Locale.ROOT)));
        check(parts.size() == Set.copyOf(only).size(), "--only must be from heap, asks, kill, stop, saves: " + only);
        return parts;
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    static List<Figure> figures(Results results) {
        List<Figure> figures = new ArrayList<>();
        results.ours().forEach((quantity, ours) -> {
            String subject = quantity.subject();
            boolean loss = quantity == Quantity.ENTITIES_LOST || quantity == Quantity.SINGLETON_LOST;
            // The median of several rounds would hide a loss in one of them.
            List<Double> values = loss ? List.of(ours.stream().reduce(0.0, Double::sum)) : ours;
            figures.add(new Figure(subject, quantity.unit(), Spread.of(values), loss ? bound(quantity) : null));
            List<Double> akka = results.akka().get(quantity);
            if (akka != null) {
                figures.add(new Figure(subject, "Akka: " + quantity.unit(), Spread.of(akka), null));
                figures.add(new Figure(subject, "ours / Akka's", Spread.ofRatios(ours, akka), bound(quantity)));
            }
        });
        return figures;
    }

    private static Bound bound(Quantity quantity) {
        return switch (quantity) {
            case ENTITIES_1, SINGLETON_1 -> Bound.atLeast(0.83);
            case ENTITIES_256, SINGLETON_256 -> Bound.atLeast(1.5);
            case SAVES_1 -> Bound.atLeast(1);
            case SAVES_256 -> Bound.atLeast(2);
            case HEAP -> Bound.atMost(1);
            case KILL -> Bound.atMost(0.25);
            case ENTITIES_LOST, SINGLETON_LOST -> Bound.atMost(0);
        };
    }
}
