package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortageTest {

    private static final long START = 1_800_000_000_000L;
    private static final long STATE = 7;
    private static final long DAY_MILLIS = 86_400_000;

    private static Shortage measured(boolean isTick, long state) {
        return new Shortage(new Shortage.Need(9, 9, 9, 0, 0, 0), isTick, state, 0, 0, 0);
    }

    @Test
    void aChangeOfTheStateCountsAtOnceAfterALongWait() {
        Shortage stored = measured(false, STATE).after(Shortage.NONE, START);
        long now = START;
        for (int day = 0; day < 5; day++) {
            now += DAY_MILLIS;
            stored = measured(false, STATE).after(stored.at(now, STATE, Long.MAX_VALUE), now);
        }

        assertThat(stored.at(now + 1_000, STATE, Long.MAX_VALUE).needsRoom()).isTrue();
        assertThat(stored.at(now + 1_000, STATE + 1, Long.MAX_VALUE).needsRoom())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 864000, 7", "false, 1, 864000, 16", "true, 0, 864000, 16", "true, 0, 3600, 34"})
    void theRunsWithoutRoomInADayAreFew(boolean isTick, long change, long periodSeconds, int expected) {
        long state = STATE;
        Shortage stored = measured(isTick, state).after(Shortage.NONE, START);
        int runs = 0;

        for (long now = START; now < START + DAY_MILLIS; now += 1_000) {
            state += change;
            Shortage read = stored.at(now, state, periodSeconds * 1_000);
            if (!read.needsRoom()) {
                runs++;
                stored = measured(isTick, state).after(read, now);
            }
        }

        assertThat(runs).isEqualTo(expected);
    }

    @Test
    void aRaisedQuotaOfAnotherTypeIsFoundWithinTenMinutesAfterALongWait() {
        Shortage stored = new Shortage(new Shortage.Need(9, 9, 0, 5, 9, 100), true, STATE, START, 20, 0);

        assertThat(stored.at(START + 599_000, STATE, DAY_MILLIS).needsRoom()).isTrue();
        assertThat(stored.at(START + 600_000, STATE, DAY_MILLIS).needsRoom()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "700000, false"})
    void aClockThatWasAheadProlongsNoPause(long aheadMillis, boolean waits) {
        Shortage stored = measured(false, STATE).after(Shortage.NONE, START + aheadMillis);

        assertThat(stored.at(START, STATE, Long.MAX_VALUE).needsRoom()).isEqualTo(waits);
    }
}
