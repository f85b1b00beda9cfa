package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeLogTest {

    private final Map<Bytes, Version> keys = new TreeMap<>();
    private final ChangeLog log = new ChangeLog(keys::get);
    private final List<Change> changes = new ArrayList<>();

    private void put(Bytes key, long revision, int valueBytes) {
        byte[] value = new byte[valueBytes];
        Arrays.fill(value, (byte) revision);
        change(new KeyValue(key, Bytes.wrap(value), revision, revision, 1, revision % 3));
    }

    private void change(KeyValue made) {
        Version head = keys.get(made.key());
        Version now = Version.of(made);
        log.append(now, head);
        keys.put(made.key(), now);
        changes.add(new Change(made, head == null || !head.isLive() ? null : head.entry()));
    }

    private static Bytes key(int number) {
        return Bytes.of("/" + number);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 5_000, 100_000, 1_000_000})
    void droppedChangesLeaveMemoryWhateverTheirSize(int valueBytes) {
        for (int revision = 1; revision <= 1_000; revision++) {
            put(key(1), revision, valueBytes);
            changes.clear();
            if (revision > 3) {
                log.dropOldest(dropped -> {});
            }
        }

        assertThat(log.bytes()).isLessThan(300_000 + 10L * valueBytes);
    }

    /** Large values show it, since they leave a block with their change unless it is frozen. */
    @Test
    void blocksAreFrozenUntilEveryViewOfThemIsRead() {
        for (int revision = 1; revision <= 10; revision++) {
            put(key(1), revision, 100_000);
        }
        ChangeLog.View first = log.freeze(new TreeMap<>(keys)::get);
        long full = log.bytes();
        log.dropOldest(dropped -> {});
        log.dropOldest(dropped -> {});
        assertThat(log.bytes()).isEqualTo(full);

        assertThat(made(first)).hasSize(10);
        log.dropOldest(dropped -> {});
        assertThat(log.bytes()).isLessThan(full);

        ChangeLog.View unread = log.freeze(new TreeMap<>(keys)::get);
        assertThat(made(log.freeze(new TreeMap<>(keys)::get))).hasSize(7);
        log.dropOldest(dropped -> {});
        log.dropOldest(dropped -> {});
        assertThat(made(unread))
                .isEqualTo(changes.subList(3, 10).stream().map(Change::entry).toList());
    }

    private static List<KeyValue> made(ChangeLog.View view) {
        List<KeyValue> made = new ArrayList<>();
        while (view.next()) {
            made.add(view.made());
        }
        return made;
    }

    @Test
    void aRevisionIsReadWholeEvenIfItSpansBlocks() {
        put(key(0), 1, 10);
        for (int i = 0; i < 2_000; i++) {
            put(key(i), 2, 100);
        }
        put(key(0), 3, 10);

        int[] told = new int[4];
        assertThat(log.read(2, Long.MAX_VALUE, (revision, changed) -> told[(int) revision] = changed.size()))
                .isEqualTo(4);
        assertThat(told).containsExactly(0, 0, 2_000, 1);
    }

    /** Also while blocks are dropped and used again, and for a view that was taken before. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void everyChangeIsReadAsItWasMade(long seed) {
        Random random = new Random(seed);
        ChangeLog.View frozen = log.freeze(Map.<Bytes, Version>of()::get);
        List<Change> then = List.of();
        int oldest = 0;
        for (int revision = 1; revision <= 20_000; revision++) {
            Bytes key = key(random.nextInt(200));
            Version head = keys.get(key);
            if (head != null && head.isLive() && random.nextInt(5) == 0) {
                change(Version.deleted(key, revision));
            } else {
                put(key, revision, random.nextInt(20) == 0 ? random.nextInt(10_000) : random.nextInt(300));
            }
            if (revision > 3_000) {
                log.dropOldest(dropped -> {});
                oldest++;
            }
            if (random.nextInt(4_000) == 0) {
                assertThat(read(frozen)).as("seed " + seed + ", frozen").isEqualTo(then);
                frozen = log.freeze(new TreeMap<>(keys)::get);
                then = List.copyOf(changes.subList(oldest, changes.size()));
            }
        }

        assertThat(read(log.since(0))).as("seed " + seed).isEqualTo(changes.subList(oldest, changes.size()));
        assertThat(read(frozen)).as("seed " + seed + ", frozen").isEqualTo(then);
    }

    private static List<Change> read(ChangeLog.View view) {
        List<Change> read = new ArrayList<>();
        while (view.next()) {
            read.add(new Change(view.made(), view.replaced()));
        }
        return read;
    }
}
