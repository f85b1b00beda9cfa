package io.murmuration.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.swim.SimulationReport;
import io.murmuration.lab.swim.SimulationReport.Times;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class SimulationTextTest {

    private static SimulationReport report(long heal, long ownSideFailures, boolean digestsEqual) {
        return new SimulationReport(
                1_000,
                7,
                0.01,
                10,
                "default",
                251.4,
                2_345,
                new Times(5, 612, 480),
                new Times(20, 2_100, 1_400),
                new Times(20, 6_800, 5_200),
                new Times(20, 7_900, 5_300),
                new Times(20, 900, 700),
                1,
                2,
                31,
                0,
                2.714,
                258.4,
                heal,
                ownSideFailures,
                true,
                digestsEqual,
                44,
                "b0038c3d817287aa",
                4_205_336,
                61.25);
    }

    @Test
    void figuresAreAlignedAndShownWithTheBaseline() {
        assertThat(String.join("\n", SimulationText.of(report(1_286, 0, true)))).isEqualTo("""
                        1,000 nodes, 1 % loss, pauses default, 251.4 node-hours, seed 7

                        virtual time until                count  median ms  worst ms
                        every node sees every other           1                2,345
                        all see a new member                  5        480       612
                        a crashed member is suspected        20      1,400     2,100
                        all running nodes see it as dead     20      5,200     6,800
                        paused nodes see it as dead, too     20      5,300     7,900
                        all see it restarted                 20        700       900
                        both sides of a partition merge       1                1,286

                        live members declared dead                    1
                          by a fixed time-out of 5 s                 44
                        live members suspected                       31
                        members declared dead by their own side       0
                        members reported failed after they left       0
                        packets per second and node                2.71
                        bytes per second and node                   258

                        trace b0038c3d817287aa, 4,205,336 events, 61.3 s
                        all views are equal at the end""");
    }

    @Test
    void violationsAreInTheLastLine() {
        assertThat(SimulationText.of(report(-1, 0, true)))
                .contains("both sides of a partition merge       1                    -")
                .last()
                .isEqualTo("VIOLATED: something did not happen in time (-)");
        assertThat(SimulationText.of(report(1, 2, false)))
                .last()
                .isEqualTo("VIOLATED: the views differ at the end; members were declared dead by their own side");
    }
}
