package io.murmuration.lab.detectors;

import io.murmuration.lab.swim.PauseModel;
import java.time.Duration;
import java.util.BitSet;
import java.util.Locale;

/** Faults. They come on top of 1 % loss and the {@link PauseModel#standard ordinary pauses}. */
public enum Scenario {
    LOSS_1("1 % of all packets are lost, and processes pause as usual: also in all other scenarios"),
    LOSS_5("5 % of all packets are lost"),
    LOSS_10("10 % of all packets are lost"),
    LOSS_20("20 % of all packets are lost"),
    ONE_WAY("5 % of all links lose everything in one direction"),
    DEAF("2 % of the nodes receive nothing for 30 s, every 150 s"),
    PAUSES("every node pauses 60 times an hour, median 1 s, sigma 0.8"),
    FEW_PAUSE("10 % of the nodes pause 360 times an hour, median 1.5 s, sigma 0.6"),
    STARVED("5 % of the nodes run for about 50 ms between stalls, median 1 s, sigma 0.7"),
    MASS_CRASH("half of the nodes crash at once and start a minute later, every 150 s"),
    MASS_JOIN("half of the nodes start at once"),
    ROLLING_RESTART("one node after the other is killed and starts 3 s later"),
    SPLIT("a third of the nodes is cut off for 20 or 60 s, every 150 s");

    private final String description;

    Scenario(String description) {
        this.description = description;
    }

    /** Returns the name on the command line, such as {@code mass-crash}. */
    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns what happens. */
    public String description() {
        return description;
    }

    void begin(Trial trial) {
        switch (this) {
            case LOSS_1 -> trial.loss(0.01);
            case LOSS_5 -> trial.loss(0.05);
            case LOSS_10 -> trial.loss(0.10);
            case LOSS_20 -> trial.loss(0.20);
            case ONE_WAY -> oneWay(trial);
            case DEAF -> trial.eachRound(() -> deaf(trial));
            case PAUSES -> trial.pauses(trial.all(), new PauseModel(Duration.ofSeconds(1), 0.8, 60));
            case FEW_PAUSE -> trial.pauses(trial.some(0.1), new PauseModel(Duration.ofMillis(1_500), 0.6, 360));
            case STARVED -> trial.pauses(trial.some(0.05), new PauseModel(Duration.ofSeconds(1), 0.7, 72_000));
            case MASS_CRASH -> trial.eachRound(() -> massCrash(trial));
            case MASS_JOIN -> massJoin(trial);
            case ROLLING_RESTART -> rollingRestart(trial);
            case SPLIT -> trial.eachRound(() -> split(trial));
        }
    }

    private static void oneWay(Trial trial) {
        for (int from = 0; from < trial.nodes(); from++) {
            for (int to = 0; to < from; to++) {
                double draw = trial.random.nextDouble();
                if (draw < 0.025) {
                    trial.network.cut(from, to);
                } else if (draw < 0.05) {
                    trial.network.cut(to, from);
                }
            }
        }
    }

    /** A deaf member is rightly held dead. Those whom it does not hear are not. */
    private static void deaf(Trial trial) {
        BitSet deaf = trial.some(0.02);
        deaf.stream().forEach(to -> trial.all().stream().forEach(from -> trial.network.cut(from, to)));
        trial.healAfter(Duration.ofSeconds(30), (observer, subject) -> deaf.get(subject));
    }

    private static void split(Trial trial) {
        BitSet third = trial.some(1 / 3.0);
        trial.network.isolate(1, third.stream().toArray());
        Duration length = Duration.ofSeconds(trial.round() % 2 == 0 ? 20 : 60);
        trial.healAfter(length, (observer, subject) -> third.get(observer) != third.get(subject));
    }

    private static void massCrash(Trial trial) {
        BitSet half = trial.some(0.5);
        half.stream().forEach(trial::measuredCrash);
        trial.after(Duration.ofMinutes(1), () -> trial.startTogether(half));
    }

    private static void massJoin(Trial trial) {
        BitSet late = trial.all();
        late.clear(0, MASS_JOIN.founders(trial.nodes()));
        trial.startTogether(late);
    }

    /** Returns how many nodes run before the faults begin. */
    int founders(int nodes) {
        return this == MASS_JOIN ? nodes / 2 : nodes;
    }

    /** Every node but the seeds restarts once, which ends before the faults do. */
    private static void rollingRestart(Trial trial) {
        Duration step = trial.length().minusSeconds(30).dividedBy(trial.nodes());
        for (int i = Cluster.SEEDS; i < trial.nodes(); i++) {
            int node = i;
            trial.after(step.multipliedBy(node), () -> {
                trial.crash(node);
                trial.after(Duration.ofSeconds(3), () -> trial.start(node));
            });
        }
    }
}
