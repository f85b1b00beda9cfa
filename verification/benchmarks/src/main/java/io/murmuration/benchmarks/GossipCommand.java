package io.murmuration.benchmarks;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.consensus.Murmuration;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the processor time of idle members that have no consensus. */
@Command(
        name = "gossip",
        description = "Idle members without consensus, all in this process and each with a UDP port: "
                + "their processor time together.",
        mixinStandardHelpOptions = true)
final class GossipCommand implements Callable<Integer> {

    private static final int USUAL_NODES = 60;
    private static final int MAX_NODES = 600;
    private static final double MAX_PERCENT = 6;
    private static final int WINDOWS = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--nodes", description = "Members; the limit holds for the default (default: ${DEFAULT-VALUE}).")
    private int nodes = USUAL_NODES;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Idle time in which the JVM compiles (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds = 180;

    @Option(names = "--seconds", description = "Length of each of three measurements (default: ${DEFAULT-VALUE}).")
    private int seconds = 20;

    @Override
    public Integer call() throws InterruptedException {
        if (nodes < 1 || nodes > MAX_NODES || warmUpSeconds < 0 || seconds < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes must be from 1 to " + MAX_NODES + ", --warmup at least 0 and --seconds at least 1: "
                            + nodes + ", " + warmUpSeconds + ", " + seconds);
        }
        List<ActorSystem<Void>> systems = new ArrayList<>();
        try {
            List<Address> seeds = List.of();
            for (int i = 1; i <= nodes; i++) {
                systems.add(create("n" + i));
                Membership member = Membership.get(systems.get(i - 1));
                member.join(seeds).toCompletableFuture().join();
                seeds = List.of(
                        member.view().member(member.self().name()).orElseThrow().address());
            }
            printing.say("gossip: " + nodes + " members have joined; warm-up, " + warmUpSeconds + " s");
            TimeUnit.SECONDS.sleep(warmUpSeconds);
            return printing.print("gossip", measure(systems));
        } finally {
            systems.forEach(ActorSystem::terminate);
        }
    }

    private static ActorSystem<Void> create(String name) {
        return Murmuration.createSystem(ConfigFactory.parseMap(Map.of(
                "akka.actor.provider", "local",
                "murmuration.consensus.role", "client", // needs no directory; it is not started
                "murmuration.membership.cluster-name", "bench",
                "murmuration.membership.name", name,
                "murmuration.membership.bind.port", "0")));
    }

    private List<Figure> measure(List<ActorSystem<Void>> systems) throws InterruptedException {
        List<Double> percent = new ArrayList<>();
        for (int i = 0; i < WINDOWS; i++) {
            Duration before = processorTime();
            TimeUnit.SECONDS.sleep(seconds);
            percent.add(processorTime().minus(before).toMillis() / 10.0 / seconds);
        }
        double seen = systems.stream()
                .mapToInt(system -> Membership.get(system).view().live().size())
                .min()
                .orElseThrow();
        String subject = nodes + " members";
        Bound limit = nodes == USUAL_NODES ? Bound.atMost(MAX_PERCENT) : null;
        return List.of(
                new Figure(subject, "idle CPU, % of a processor", Spread.of(percent), limit),
                new Figure(
                        subject, "live members in the smallest view", Spread.of(List.of(seen)), Bound.atLeast(nodes)));
    }

    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
