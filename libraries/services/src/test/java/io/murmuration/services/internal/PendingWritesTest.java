package io.murmuration.services.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PendingWritesTest {

    private static final Duration SPACING = Duration.ofMillis(250);
    private static final long SECOND = 1_000_000_000L;

    private final PendingWrites writes = new PendingWrites(0);

    private static Bytes bytes(int number) {
        return Bytes.of("key" + number);
    }

    /** 10,000 instances on 100 nodes, of which 100 change their health each second. */
    @Test
    void aHundredChangesASecondInTheWholeClusterCostLessThan50Transactions() {
        for (int nodes : List.of(1, 4, 10, 50, 100, 200)) {
            int transactions = 0;
            int seconds = 60;
            Duration spacing = PendingWrites.spacing(SPACING, nodes);
            for (int node = 0; node < nodes; node++) {
                PendingWrites own = new PendingWrites(0);
                for (long now = 0; now < seconds * SECOND; now += SECOND / 1_000) {
                    long change = now / (SECOND / 100);
                    if (now % (SECOND / 100) == 0 && change % nodes == node) {
                        own.change(bytes((int) change), Bytes.EMPTY);
                    }
                    if (own.waitNanos(now) == 0) {
                        own.written(own.take(now, spacing));
                        transactions++;
                    }
                }
            }
            assertThat(transactions / seconds).as(nodes + " nodes").isLessThan(50);
        }
    }

    @Test
    void registrationsDoNotWaitAndOnlyTheNewestValueIsWritten() {
        writes.change(bytes(1), Bytes.of("a"));
        writes.written(writes.take(0, SPACING));
        writes.change(bytes(1), Bytes.of("b"));
        assertThat(writes.waitNanos(0)).isEqualTo(SPACING.toNanos());
        writes.urgent(bytes(2), Bytes.of("c"), null);
        writes.change(bytes(1), Bytes.of("d"));
        assertThat(writes.waitNanos(0)).isZero();
        assertThat(writes.take(0, SPACING))
                .extracting(PendingWrites.Write::value)
                .containsExactly(Bytes.of("d"), Bytes.of("c"));
        assertThat(writes.waitNanos(SECOND)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void largeValuesAreSpreadOverTransactionsAndNoneIsLost() {
        Bytes large = Bytes.wrap(new byte[20 << 10]);
        for (int i = 0; i < 60; i++) {
            writes.urgent(bytes(i), large, null);
        }

        // The 26th value is the one that passes 512 KiB.
        for (int expected : List.of(26, 26, 8)) {
            assertThat(writes.waitNanos(0)).isZero();
            List<PendingWrites.Write> batch = writes.take(0, SPACING);
            assertThat(batch).hasSize(expected);
            writes.written(batch);
        }
        assertThat(writes.size()).isZero();
    }

    @Test
    void afterARefusalDeletionsAndBriefValuesGoAheadOnceAndTheWholeValuesFollow() {
        AtomicBoolean written = new AtomicBoolean();
        Bytes whole = Bytes.of("whole");
        Bytes brief = Bytes.of("brief");
        writes.urgent(bytes(1), whole, () -> written.set(true));
        writes.urgent(bytes(2), null, null);
        writes.refused(writes.take(0, SPACING), key -> true, 0);

        for (Bytes expected : new Bytes[] {null, brief}) {
            assertThat(writes.waitNanos(0)).isZero();
            List<PendingWrites.Write> ahead = writes.takeAhead(key -> brief);
            assertThat(ahead).extracting(PendingWrites.Write::value).containsExactly(expected);
            writes.written(ahead);
        }
        assertThat(written).isTrue();
        assertThat(writes.waitNanos(0)).isEqualTo(SECOND);
        writes.refused(writes.take(SECOND, SPACING), key -> true, SECOND);
        assertThat(writes.hasAhead()).isFalse();
        assertThat(writes.take(2 * SECOND, SPACING))
                .extracting(PendingWrites.Write::value)
                .containsExactly(whole);
    }

    @Test
    void aKeyThatNeedsRoomDoesNotHoldUpTheBriefValueOfAStoredOne() {
        Bytes value = Bytes.of("value");
        writes.urgent(bytes(1), value, null);
        writes.urgent(bytes(2), value, null);
        writes.refused(writes.take(0, SPACING), bytes(2)::equals, 0);

        List<PendingWrites.Write> stored = writes.takeAhead(key -> value);
        writes.written(stored);
        List<PendingWrites.Write> added = writes.takeAhead(key -> value);
        writes.refused(added, bytes(2)::equals, 0);

        assertThat(stored).extracting(PendingWrites.Write::key).containsExactly(bytes(2));
        assertThat(added).extracting(PendingWrites.Write::key).containsExactly(bytes(1));
        assertThat(writes.waitNanos(0)).isEqualTo(SECOND);
    }

    @Test
    void whatFailedIsWrittenAgainLaterUnlessItWasReplaced() {
        AtomicBoolean written = new AtomicBoolean();
        for (int i = 0; i < 200; i++) {
            writes.urgent(bytes(i), Bytes.of("old"), i == 5 ? () -> written.set(true) : null);
        }
        List<PendingWrites.Write> batch = writes.take(0, SPACING);
        assertThat(batch).hasSize(PendingWrites.MOST);
        writes.change(bytes(5), Bytes.of("new"));
        writes.failed(batch, 0);
        assertThat(written).isFalse();
        assertThat(writes.waitNanos(0)).isEqualTo(SECOND);

        while (writes.size() > 0) {
            List<PendingWrites.Write> next = writes.take(SECOND, SPACING);
            next.stream()
                    .filter(write -> write.key().equals(bytes(5)))
                    .forEach(write -> assertThat(write.value()).isEqualTo(Bytes.of("new")));
            writes.written(next);
        }
        assertThat(written).isTrue();
    }
}
