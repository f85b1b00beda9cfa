package io.murmuration.lab.detectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Holds the models to what Serf and Akka Cluster 2.8.5 did with their defaults on loopback: medians
 * of three kills of one further node, and of three windows of traffic.
 */
@Tag("lab")
class CalibrationTest {

    private static final int SEEDS = 15;

    @ParameterizedTest
    @CsvSource({
        "MEMBERLIST, 10, 7.333, 7.396, 25", // The model is faster than Serf was.
        "MEMBERLIST, 30, 7.678, 8.061, 10",
        "MEMBERLIST, 60, 8.893, 9.213, 10",
        "AKKA, 10, 3.865, 4.632, 10",
        "AKKA, 30, 3.853, 5.796, 15",
        "AKKA, 60, 4.142, 6.280, 20"
    })
    void aCrashIsKnownAsSoonAsMeasured(Detector detector, int nodes, double first, double all, int percent) {
        List<Verdicts.Crash> crashes = new ArrayList<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            Cluster.Site site = Cluster.Site.of(seed, nodes + 1, 0);
            Cluster cluster = started(site, detector);
            site.simulation().run(Duration.ofSeconds(30));
            cluster.crash(nodes);
            crashes.add(site.verdicts().crashed(nodes));
            site.simulation().run(Duration.ofSeconds(20));
        }

        assertThat(Trial.median(crashes.stream().mapToLong(crash -> crash.declared)))
                .isCloseTo(first, withinPercentage(percent));
        assertThat(Trial.median(crashes.stream().mapToLong(crash -> crash.knownToAll)))
                .isCloseTo(all, withinPercentage(percent));
    }

    /** Serf's first exchanges of state, after 30 s, fit the figures of 60 nodes only. */
    @ParameterizedTest
    @CsvSource({
        "MEMBERLIST, 10, 20, 10, 2.00, 267, 5",
        "MEMBERLIST, 30, 20, 10, 2.00, 268, 5",
        "MEMBERLIST, 60, 70, 120, 2.30, 357, 10",
        "AKKA, 10, 30, 30, 48.3, 8694, 5",
        "AKKA, 30, 30, 30, 54.5, 9984, 15", // Akka sent more with more nodes, the model does not.
        "AKKA, 60, 30, 30, 69.7, 11889, 35"
    })
    void anIdleNodeSendsAsMuchAsMeasured(ArgumentsAccessor measured) {
        int nodes = measured.getInteger(1);
        int seconds = measured.getInteger(3);
        Cluster.Site site = Cluster.Site.of(1, nodes, 0);
        Cluster cluster = started(site, measured.get(0, Detector.class));
        site.simulation().run(Duration.ofSeconds(measured.getInteger(2)));
        double packets = (double) cluster.packets();
        double bytes = (double) cluster.bytes();

        site.simulation().run(Duration.ofSeconds(seconds));

        assertThat((cluster.packets() - packets) / nodes / seconds)
                .isCloseTo(measured.getDouble(4), withinPercentage(measured.getInteger(6)));
        assertThat((cluster.bytes() - bytes) / nodes / seconds)
                .isCloseTo(measured.getDouble(5), withinPercentage(measured.getInteger(6)));
    }

    private static Cluster started(Cluster.Site site, Detector detector) {
        Cluster cluster = detector.cluster(site, detector.defaultTimeout(site.nodes()));
        for (int node = 0; node < site.nodes(); node++) {
            site.verdicts().started(node);
            cluster.start(node);
        }
        return cluster;
    }
}
