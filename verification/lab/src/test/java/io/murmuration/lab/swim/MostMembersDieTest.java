package io.murmuration.lab.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.swim.SwimSettings;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The survivors find out however many members have died, though most observers died with them. */
@Tag("lab")
@Tag("simulations")
class MostMembersDieTest {

    private static final Duration WITHIN = Duration.ofSeconds(12);

    @ParameterizedTest(name = "{1} of {0} survive, seed {2}")
    @CsvSource({"5,2,1", "10,2,2", "30,3,1", "30,3,2", "30,3,3", "60,3,1", "60,20,2", "100,2,1", "300,4,1"})
    void twoOrMoreSurvivorsHoldAllOthersDeadWithinThirteenSeconds(int nodes, int survivors, long seed) {
        SwimCluster cluster = formed(seed, nodes, 0.01);

        for (int i = survivors; i < nodes; i++) {
            cluster.crash(i);
        }
        boolean known =
                cluster.simulation().runUntil(() -> onlyTheFirstAreLive(cluster, survivors), WITHIN.plusSeconds(1));

        assertThat(known)
                .as("node 0 holds %s", cluster.core(0).view().live().size())
                .isTrue();
        assertThat(cluster.falseAlarms().deaths()).isZero();
    }

    /** Jobs that come and are killed one after the other observe each other. */
    @Test
    void shortLivedJobsDoNotStayAliveInTheView() {
        SwimCluster cluster = SwimCluster.of(7, 63, SwimSettings.lan(), VirtualNetwork.Conditions.lan(0.01));
        cluster.startAll(3, Duration.ofSeconds(1));
        cluster.simulation().run(Duration.ofSeconds(20));

        for (int job = 3; job < 63; job++) {
            cluster.start(job);
            cluster.simulation().run(Duration.ofSeconds(2));
            cluster.crash(job);
            assertThat(cluster.core(0).view().live().size()).isLessThanOrEqualTo(3 + 5);
        }

        assertThat(cluster.simulation().runUntil(() -> onlyTheFirstAreLive(cluster, 3), WITHIN))
                .isTrue();
    }

    private static boolean onlyTheFirstAreLive(SwimCluster cluster, int survivors) {
        for (int i = 0; i < survivors; i++) {
            if (cluster.core(i).view().live().size() != survivors) {
                return false;
            }
        }
        return true;
    }

    private static SwimCluster formed(long seed, int nodes, double loss) {
        SwimCluster cluster = SwimCluster.of(seed, nodes, SwimSettings.lan(), VirtualNetwork.Conditions.lan(loss));
        cluster.startAll(nodes, Duration.ofSeconds(1));
        cluster.simulation().run(Duration.ofSeconds(30));
        return cluster;
    }
}
