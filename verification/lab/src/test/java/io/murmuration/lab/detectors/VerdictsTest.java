package io.murmuration.lab.detectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.simulation.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class VerdictsTest {

    private final Simulation simulation = new Simulation(1);
    private final Verdicts verdicts = new Verdicts(simulation, 4);

    @BeforeEach
    void allKnowAll() {
        for (int subject = 0; subject < 4; subject++) {
            verdicts.started(subject);
            for (int observer = 0; observer < 4; observer++) {
                verdicts.alive(observer, subject);
            }
        }
    }

    @Test
    void aFalseDeathLastsFromItsFirstHolderToItsLast() {
        verdicts.dead(0, 3);
        pass(1);
        verdicts.dead(1, 3);
        verdicts.alive(0, 3);
        pass(2);
        assertThat(verdicts.agreed()).isFalse();
        verdicts.alive(1, 3);
        pass(4);

        assertThat(verdicts.falseDeaths()).isEqualTo(1);
        assertThat(verdicts.heldDeadNanos()).isEqualTo(3 * Model.SECOND);
        assertThat(verdicts.agreed()).isTrue();
    }

    @Test
    void aVerdictThatIsReadLateIsNoFurtherDeath() {
        for (int seconds : new int[] {0, 9, 11}) {
            pass(seconds);
            verdicts.dead(0, 3);
            verdicts.alive(0, 3);
        }

        assertThat(verdicts.falseDeaths()).isEqualTo(2);
    }

    @Test
    void onlyAVerdictAboutTheOwnSideOfACutIsFalse() {
        verdicts.cut((observer, subject) -> observer < 2 != subject < 2);

        verdicts.dead(0, 3);
        assertThat(verdicts.falseDeaths()).isZero();
        verdicts.dead(2, 3);
        assertThat(verdicts.falseDeaths()).isEqualTo(1);
    }

    @Test
    void aCrashIsKnownToAllWhenNoRunningNodeHoldsTheMemberLive() {
        Verdicts.Crash crash = verdicts.crashed(3);
        pass(1);
        verdicts.suspect(0, 3);
        pass(1);
        verdicts.dead(0, 3);
        verdicts.dead(1, 3);
        pass(1);
        assertThat(crash.knownToAll).isEqualTo(Verdicts.NEVER);
        verdicts.crashed(2);

        assertThat(new long[] {crash.suspected, crash.declared, crash.knownToAll})
                .containsExactly(Model.SECOND, 2 * Model.SECOND, 3 * Model.SECOND);
        assertThat(verdicts.falseDeaths()).isZero();
    }

    private void pass(int seconds) {
        simulation.run(Duration.ofSeconds(seconds));
    }
}
