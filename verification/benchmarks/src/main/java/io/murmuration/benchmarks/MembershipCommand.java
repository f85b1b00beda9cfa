package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.membership.Contender;
import io.murmuration.benchmarks.membership.Measure;
import io.murmuration.benchmarks.membership.MembershipRounds;
import io.murmuration.benchmarks.membership.MembershipRounds.Result;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures membership beside that of others. */
@Command(
        name = "membership",
        description = "How soon all members know that a node has joined, was killed, is silent or has left, "
                + "and their idle traffic, beside serf, scalecube-cluster and Akka Cluster (up to 30 nodes).",
        mixinStandardHelpOptions = true)
final class MembershipCommand implements Callable<Integer> {

    private static final List<String> PEERS =
            Contender.PEERS.stream().map(Contender::label).toList();
    private static final int MIN_NODES = 3;
    private static final int MAX_NODES = 200;
    private static final int MAX_PROCESSES = 30;
    private static final int MAX_ROUNDS = 100;
    private static final int USUAL_PROCESSES = 10;
    private static final double MAX_CRASH_MILLIS = 200;
    private static final double MAX_SUSPICION_MILLIS = 1_500;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(
            names = "--peers",
            split = ",",
            description = "What to measure beside ours: serf, scalecube, akka, or none (default: all).")
    private @Nullable List<String> peers;

    @Option(
            names = "--nodes",
            split = ",",
            description = "Nodes that stay and observe (default: 10,30,60; with --processes 10).")
    private @Nullable List<Integer> nodes;

    @Option(
            names = "--rounds",
            description = "Rounds, each with three joins, a leave, a kill and a cut (default: ${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(
            names = "--idle",
            paramLabel = "SECONDS",
            description = "How long idle traffic is counted (default: one period of serf's full exchange, "
                    + "30 s up to 32 nodes and 60 s up to 64).")
    private int idleSeconds;

    @Option(
            names = "--processes",
            description = "Ours only, without and with Raft: every node is a process with a heap of 256 MB.")
    private boolean processes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Integer> sizes = nodes != null ? nodes : processes ? List.of(USUAL_PROCESSES) : List.of(10, 30, 60);
        int most = processes ? MAX_PROCESSES : MAX_NODES;
        if (sizes.isEmpty() || sizes.stream().anyMatch(size -> size < MIN_NODES || size > most)) {
            throw refusal("--nodes must be from " + MIN_NODES + " to " + most + ": " + sizes);
        }
        if (rounds < 1 || rounds > MAX_ROUNDS) {
            throw refusal("--rounds must be from 1 to " + MAX_ROUNDS + ": " + rounds);
        }
        if (idleSeconds < 0) {
            throw refusal("--idle must be at least 0: " + idleSeconds);
        }
        MembershipRounds.Plan plan = new MembershipRounds.Plan(
                contenders(), sizes.stream().distinct().toList(), rounds, processes, Duration.ofSeconds(idleSeconds));
        List<Result> results = new MembershipRounds(plan, Home.told(), printing::say).run();
        return printing.print("membership", figures(results, processes));
    }

    private List<Contender> contenders() {
        if (processes) {
            if (peers != null) {
                throw refusal("--processes measures no peers: leave out --peers");
            }
            return List.of(Contender.OURS, Contender.WITH_RAFT);
        }
        List<String> named = Objects.requireNonNullElse(peers, PEERS);
        if (!named.equals(List.of("none")) && !PEERS.containsAll(named)) {
            throw refusal("--peers must be from " + PEERS + ", or none: " + named);
        }
        List<Contender> contenders =
                new ArrayList<>(List.of(Contender.OURS, Contender.MEMBERS_ONLY, Contender.WITH_CRASH_PORT));
        Contender.PEERS.stream().filter(peer -> named.contains(peer.label())).forEach(contenders::add);
        return List.copyOf(contenders);
    }

    private ParameterException refusal(String why) {
        return new ParameterException(spec.commandLine(), why);
    }

    static List<Figure> figures(List<Result> results, boolean processes) {
        List<Figure> figures = new ArrayList<>();
        for (int size : results.stream().map(Result::nodes).distinct().toList()) {
            String prefix = size + (processes ? " processes: " : " nodes: ");
            List<Result> all =
                    results.stream().filter(result -> result.nodes() == size).toList();
            for (Measure measure : Measure.values()) {
                List<Result> some = all.stream()
                        .filter(result -> result.measured().containsKey(measure))
                        .toList();
                for (Result result : some) {
                    Spread spread = Spread.of(values(result, measure));
                    Bound bound = bound(result, measure, processes);
                    figures.add(new Figure(prefix + result.contender().label(), measure.words(), spread, bound));
                }
                figures.addAll(ratios(prefix, some, measure));
            }
            all.stream()
                    .filter(result -> !result.complete())
                    .map(result -> prefix + result.contender().label())
                    .forEach(subject -> figures.add(
                            new Figure(subject, "runs that failed", Spread.of(List.of(1.0)), Bound.atMost(0))));
        }
        return figures;
    }

    private static @Nullable Bound bound(Result result, Measure measure, boolean processes) {
        if (Contender.PEERS.contains(result.contender())) {
            return null;
        }
        if (measure == Measure.CRASH && processes && result.nodes() == USUAL_PROCESSES) {
            return Bound.atMost(MAX_CRASH_MILLIS);
        }
        return measure == Measure.SUSPICION ? Bound.atMost(MAX_SUSPICION_MILLIS) : null;
    }

    /** Divides each of our values by the median of the best peer. */
    private static List<Figure> ratios(String prefix, List<Result> results, Measure measure) {
        Optional<Result> best = results.stream()
                .filter(result -> Contender.PEERS.contains(result.contender()))
                .min(Comparator.comparingDouble(result -> median(result, measure)));
        List<Figure> ratios = new ArrayList<>();
        for (Result ours : results) {
            if (best.isPresent() && !Contender.PEERS.contains(ours.contender())) {
                double divisor = median(best.get(), measure);
                Spread spread = Spread.of(values(ours, measure).stream()
                        .map(value -> value / divisor)
                        .toList());
                String subject = prefix + ours.contender().label() + " / "
                        + best.get().contender().label();
                ratios.add(new Figure(subject, measure.words() + ", ratio", spread, Bound.atMost(1)));
            }
        }
        return ratios;
    }

    private static double median(Result result, Measure measure) {
        return Spread.of(values(result, measure)).median();
    }

    private static List<Double> values(Result result, Measure measure) {
        return result.measured().getOrDefault(measure, List.of());
    }
}
