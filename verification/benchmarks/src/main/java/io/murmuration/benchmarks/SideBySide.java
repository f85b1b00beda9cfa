package io.murmuration.benchmarks;

import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Options, texts and exit codes that all comparisons with other systems share. */
final class SideBySide {

    static final int MISSED = 1;
    private static final int OK = 0;
    private static final List<String> NO_PEERS = List.of("none");

    @Spec(Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--peers-only", description = "Leave ours out.")
    private boolean peersOnly;

    @Option(names = "--rounds", description = "Rounds, each with fresh clusters (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--seconds", description = "Length of a window (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--warmup", description = "Seconds of load before the first window (default: ${DEFAULT-VALUE}).")
    private int warmup;

    @Option(names = "--json", paramLabel = "FILE", description = "Write one JSON object there.")
    private @Nullable Path json;

    @Option(names = "--plot", paramLabel = "FILE.png", description = "Draw the medians and ranges there.")
    private @Nullable Path plot;

    /** Starts with the usual values of the command. */
    SideBySide(int rounds, int seconds, int warmup) {
        this.rounds = rounds;
        this.seconds = seconds;
        this.warmup = warmup;
    }

    /**
     * The contenders.
     *
     * @param missing a line for each one that is not installed, with the command that installs it
     */
    record Field(List<Contender> contenders, List<String> missing) {

        List<String> names() {
            return contenders.stream().map(Contender::name).toList();
        }
    }

    int rounds() {
        return rounds;
    }

    Duration window() {
        return Duration.ofSeconds(seconds);
    }

    Duration warmUp() {
        return Duration.ofSeconds(warmup);
    }

    Optional<Path> plot() {
        return Optional.ofNullable(plot);
    }

    /** Rejects what cannot be measured, before anything starts. */
    void check(List<String> peers, List<String> known) {
        require(rounds >= 1, "--rounds must be at least 1: " + rounds);
        require(seconds >= 1, "--seconds must be at least 1: " + seconds);
        require(warmup >= 0, "--warmup must be at least 0: " + warmup);
        require(
                peers.equals(NO_PEERS) || known.containsAll(peers),
                "--peers must be some of " + String.join(", ", known) + ", or none: " + String.join(", ", peers));
    }

    void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    /** Returns ours, if wanted, and those of {@code peers} that are installed. */
    Field field(Home home, List<String> peers) {
        return field(Contenders.of(home, withOurs(), peers.equals(NO_PEERS) ? List.of() : peers));
    }

    boolean withOurs() {
        return !peersOnly;
    }

    /** Returns those of these contenders that are installed. */
    Field field(List<Contender> wanted) {
        List<Contender> contenders = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (Contender contender : wanted) {
            contender
                    .missing()
                    .ifPresentOrElse(
                            what -> missing.add(contender.name() + " is left out: " + what),
                            () -> contenders.add(contender));
        }
        missing.forEach(this::say);
        if (contenders.isEmpty()) {
            say(spec.name() + ": nothing to measure");
        }
        return new Field(contenders, missing);
    }

    /** Prints progress to the error stream. */
    void say(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }

    /**
     * Prints the result and returns the exit code: 1 if a limit does not hold or something was not
     * measured.
     */
    int finish(Field field, Comparison comparison) throws IOException {
        print(field, comparison);
        if (json != null) {
            Files.writeString(json, json(field, comparison) + "\n");
        }
        return comparison.holds() ? OK : MISSED;
    }

    private void print(Field field, Comparison comparison) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(rounds + " rounds, each contender in each with fresh processes, another first each time; " + warmup
                + " s of warm-up, windows of " + seconds + " s; " + comparison.load());
        for (Contender contender : field.contenders()) {
            out.println(contender.name() + ": " + contender.version());
            out.println("  durable: " + contender.durability());
            out.println("  " + comparison.trait() + ": " + comparison.traitOf().apply(contender));
        }
        field.missing().forEach(out::println);
        for (List<String> table :
                List.of(RateTable.lines(comparison.rows()), FigureTable.lines(comparison.figures()))) {
            out.println();
            table.forEach(out::println);
        }
        out.flush();
    }

    String json(Field field, Comparison comparison) {
        Map<String, Object> top = FigureTable.head(comparison.benchmark(), comparison.holds());
        top.put("rounds", rounds);
        top.put("window_seconds", seconds);
        top.put("warm_up_seconds", warmup);
        top.put(
                "contenders",
                field.contenders().stream()
                        .map(contender -> fields(contender, comparison))
                        .toList());
        top.put("missing", field.missing());
        top.put("failures", comparison.failures());
        top.put("cells", RateTable.objects(comparison.rows()));
        top.putAll(comparison.more());
        top.put(
                "figures",
                comparison.figures().stream().map(FigureTable::fields).toList());
        return FigureTable.text(top);
    }

    private static Map<String, Object> fields(Contender contender, Comparison comparison) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", contender.name());
        fields.put("version", contender.version());
        fields.put("durable", contender.durability());
        fields.put(comparison.trait().replace(' ', '_'), comparison.traitOf().apply(contender));
        return fields;
    }
}
