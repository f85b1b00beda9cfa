package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortageTest {

    private static final long START = 1_800_000_000_000L;
    private static final long STATE = 7;
    private static final long DAY_MILLIS = 86_400_000;

    @ParameterizedTest
    @CsvSource({"false, 7, 864000, 8", "false, 8, 864000, 17", "true, 7, 864000, 17", "true, 7, 3600, 35"})
    void theRunsWithoutRoomInADayAreFew(boolean isTick, long state, long periodSeconds, int expected) {
        Shortage measured = new Shortage(9, 9, 9, isTick, STATE, 0, 0);
        Shortage stored = measured.after(Shortage.NONE, START);
        int runs = 0;

        for (long now = START; now < START + DAY_MILLIS; now += 1_000) {
            Shortage read = stored.at(now, state, periodSeconds * 1_000);
            if (!read.needsRoom()) {
                runs++;
                stored = measured.after(read, now);
            }
        }

        assertThat(runs).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "700000, false"})
    void aClockThatWasAheadProlongsNoPause(long aheadMillis, boolean waits) {
        Shortage stored = new Shortage(9, 9, 9, false, STATE, 0, 0).after(Shortage.NONE, START + aheadMillis);

        assertThat(stored.at(START, STATE, Long.MAX_VALUE).needsRoom()).isEqualTo(waits);
    }
}
