package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import io.murmuration.failuredetector.PauseMeter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class AlarmTest {

    private static final Duration TICK = Duration.ofMillis(20);
    private static final long MILLI = 1_000_000;

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final ManualTime time = ManualTime.get(kit.system());
    private final AtomicLong clock = new AtomicLong();
    private final AtomicInteger rings = new AtomicInteger();
    private final Alarm alarm = new Alarm(clock::get, PauseMeter.Settings.standard(), rings::incrementAndGet);

    @BeforeEach
    void start() {
        alarm.start(kit.system().scheduler());
    }

    @AfterEach
    void stop() {
        alarm.stop();
        kit.shutdownTestKit();
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            clock.addAndGet(TICK.toNanos());
            time.timePasses(TICK);
        }
    }

    @Test
    void theActorIsWokenOnceAndOnlyAtItsDeadline() {
        alarm.set(0, 100 * MILLI);

        pass(4);
        assertThat(rings).hasValue(0);
        assertThat(alarm.ranNanos()).isEqualTo(80 * MILLI);

        pass(5);
        assertThat(rings).hasValue(1);
    }

    @Test
    void theTimeUntilAnActorWakesIsNoTimeInWhichItRan() {
        alarm.set(0, 20 * MILLI);

        pass(10);

        assertThat(alarm.ranNanos()).isEqualTo(20 * MILLI);
    }

    @Test
    void aPauseOfTheProcessWakesTheActorAtOnce() {
        alarm.set(0, 3_600_000 * MILLI);
        pass(1);

        clock.addAndGet(500 * MILLI);
        time.timePasses(TICK);

        assertThat(rings).hasValue(1);
        assertThat(alarm.ranNanos()).isEqualTo(20 * MILLI);
    }

    @Test
    void aStoppedAlarmIsSilent() {
        alarm.set(0, 0);
        alarm.stop();

        pass(2);

        assertThat(rings).hasValue(0);
    }
}
