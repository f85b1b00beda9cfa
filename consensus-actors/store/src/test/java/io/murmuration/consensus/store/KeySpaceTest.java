package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.command.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySpaceTest {

    @Test
    void compactedVersionsAreNotReferencedAnyMore() {
        KeySpace keys = new KeySpace(Bounds.INITIAL);
        Bytes key = Bytes.of("/a");
        for (int i = 1; i <= 100; i++) {
            keys.put(key, Bytes.of("value " + i), 0);
            keys.finish();
        }
        assertThat(keys.get(key, 50)).isNotNull();

        keys.compact(80);

        assertThat(keys.get(key, 78))
                .as("older than the version that the oldest kept change replaced")
                .isNull();
        assertThat(keys.get(key, 80)).isNotNull();
        assertThat(keys.historyBytes()).isBetween(20L * 128, 23L * 200);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void currentKeysEqualThoseAtTheNewestRevision(long seed) {
        Random random = new Random(seed);
        KeySpace keys = new KeySpace(new Bounds(Bounds.INITIAL.quotaBytes(), 200_000));
        for (int step = 0; step < 20_000; step++) {
            boolean growing = step / 5_000 % 2 == 0;
            Bytes key = key(random.nextInt(3_000));
            Version there = keys.get(key);
            if (random.nextInt(10) < (growing ? 7 : 2)) {
                keys.put(key, Bytes.of("v" + step), 0);
            } else if (there != null) {
                keys.delete(there);
            }
            keys.finish();
            if (random.nextInt(50) == 0) {
                KeyRange range = new KeyRange(key, random.nextInt(4) == 0 ? null : key(random.nextInt(3_000)));
                String moment = "seed " + seed + ", step " + step;
                for (boolean descending : new boolean[] {false, true}) {
                    List<Version> newest = found(keys, range, keys.revision(), descending);
                    assertThat(found(keys, range, KeySpace.NOW, descending))
                            .as(moment)
                            .isEqualTo(newest);
                    assertThat(keys.count(range)).as(moment).isEqualTo(newest.size());
                }
                assertThat(keys.liveKeys()).as(moment).isEqualTo(keys.count(KeyRange.ALL));
            }
        }
        assertThat(keys.compactedBelow()).as("compacted automatically").isGreaterThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theNextChangeOfAKeySkipsAllOtherRevisionsAndNoneOfItsOwn(long seed) {
        Random random = new Random(seed);
        KeySpace keys = new KeySpace(new Bounds(Bounds.INITIAL.quotaBytes(), 200_000));
        Map<Bytes, TreeSet<Long>> changes = new HashMap<>();
        for (int step = 0; step < 10_000; step++) {
            Bytes key = key(random.nextInt(1 + random.nextInt(300)));
            Version there = keys.get(key);
            if (there == null || random.nextBoolean()) {
                keys.put(key, Bytes.of("v"), 0);
            } else {
                keys.delete(there);
            }
            keys.finish();
            changes.computeIfAbsent(key, first -> new TreeSet<>()).add(keys.revision());

            Bytes asked = key(random.nextInt(300));
            long from = random.nextLong(keys.compactedBelow(), keys.revision() + 2);
            SortedSet<Long> since = changes.getOrDefault(asked, new TreeSet<>()).tailSet(from);
            assertThat(keys.nextChange(asked, from))
                    .as("seed " + seed + ", step " + step)
                    .isEqualTo(since.isEmpty() ? keys.revision() + 1 : since.size() > 16 ? from : since.first());
        }
        assertThat(keys.compactedBelow()).as("compacted automatically").isGreaterThan(5_000);
    }

    @Test
    void deletedKeysOfAQueueAreNotVisited() {
        KeySpace keys = new KeySpace(Bounds.INITIAL);
        for (int i = 0; i < 20_000; i++) {
            keys.put(key(i), Bytes.EMPTY, 0);
        }
        keys.finish();
        keys.live(new KeyRange(key(0), key(19_990))).forEach(keys::delete);
        keys.finish();
        assertThat(found(keys, KeyRange.ALL, 1, false)).hasSize(20_000);
        TreeTest.clearDeletedSubtrees(keys.freeze().keys().root());

        assertThat(found(keys, KeyRange.ALL, KeySpace.NOW, false)).hasSize(10);
        assertThat(found(keys, KeyRange.ALL, KeySpace.NOW, true)).hasSize(10);
        Output children = new Output(128);
        ChildSearch.write(keys, KeySpace.NOW, Bytes.of("/q"), Sight.ALL, children);
        assertThat(children.size()).isEqualTo(1 + 4 + 10 * (2 + 6 + 1));
    }

    private static List<Version> found(KeySpace keys, KeyRange range, long asOf, boolean descending) {
        List<Version> found = new ArrayList<>();
        keys.scan(range, asOf, descending, found::add);
        return found;
    }

    private static Bytes key(int number) {
        return Bytes.of("/q/" + (100_000 + number));
    }
}
