package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Contender;
import io.murmuration.benchmarks.store.Contenders;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.benchmarks.store.KubernetesRounds;
import io.murmuration.benchmarks.store.KubernetesRounds.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the API server of Kubernetes on nodes with {@code --etcd}, and on etcd. */
@Command(
        name = "kubernetes",
        description = "kube-apiserver creates, watches and lists config maps of 1 KiB in three nodes with --etcd, and "
                + "in three servers of etcd. Then a watch of the store from revision 1 must give them all.",
        mixinStandardHelpOptions = true)
final class KubernetesCommand implements Callable<Integer> {

    private static final String ETCD = "etcd";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rounds", description = "Rounds, each with fresh processes (default: ${DEFAULT-VALUE}).")
    private int rounds = 2;

    @Option(names = "--objects", description = "Config maps (default: ${DEFAULT-VALUE}).")
    private int objects = 10_000;

    @Option(
            names = "--warmup",
            paramLabel = "OBJECTS",
            description = "Config maps that are created first, and not measured (default: ${DEFAULT-VALUE}).")
    private int warmup;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || objects < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds and --objects must be at least 1");
        }
        Home home = Home.told();
        List<Contender> contenders = Contenders.ofEtcdApi(home, true, List.of(ETCD));
        Optional<String> missing = KubernetesRounds.missing()
                .or(() -> contenders.stream()
                        .flatMap(one -> one.missing().stream())
                        .findFirst());
        if (missing.isPresent()) {
            printing.say("kubernetes: " + missing.get());
            return SideBySide.MISSED;
        }
        KubernetesRounds run = new KubernetesRounds(rounds, objects, warmup, home, printing::say);
        int code = printing.print("kubernetes", figures(run.run(contenders)));
        return run.failures().isEmpty() ? code : SideBySide.MISSED;
    }

    static List<Figure> figures(List<Result> results) {
        List<Figure> figures = new ArrayList<>();
        List<String> measures = results.stream()
                .flatMap(result -> result.values().keySet().stream())
                .distinct()
                .toList();
        for (String measure : measures) {
            Map<Integer, Double> ours = byRound(results, Contenders.OURS, measure);
            Map<Integer, Double> theirs = byRound(results, ETCD, measure);
            Bound bound = measure.equals(KubernetesRounds.ALL) ? Bound.atMost(1) : null;
            EtcdResults.add(figures, Contenders.OURS, measure, ours, null);
            EtcdResults.add(figures, ETCD, measure, theirs, null);
            EtcdResults.add(
                    figures, Contenders.OURS + " to " + ETCD, measure, EtcdResults.divided(ours, theirs), bound);
        }
        return figures;
    }

    private static Map<Integer, Double> byRound(List<Result> results, String name, String measure) {
        Map<Integer, Double> byRound = new TreeMap<>();
        for (Result result : results) {
            Double value = result.values().get(measure);
            if (value != null && result.contender().equals(name)) {
                byRound.put(result.round(), value);
            }
        }
        return byRound;
    }
}
