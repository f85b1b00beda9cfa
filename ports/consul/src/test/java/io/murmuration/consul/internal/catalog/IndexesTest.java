package io.murmuration.consul.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexesTest {

    private static final String WEB = Indexes.service("web");

    private static Indexes readAt(long revision, long content) {
        Indexes indexes = new Indexes(null);
        indexes.begin(revision);
        indexes.count(WEB, content, 1);
        indexes.raise(List.of(WEB), revision);
        return indexes;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 7, 1_798_286_400_000_000L})
    void indexesRiseAndANodeWithOtherContentRepeatsNone(long first) {
        Indexes running = readAt(first, 1);
        List<Long> given = new ArrayList<>(List.of(running.of(WEB)));
        // A change of the members has the revision 0.
        for (long revision : new long[] {first + 1, 0, 0, 0, first + 2}) {
            running.count(WEB, 1, 1);
            running.raise(List.of(WEB), revision);
            given.add(running.of(WEB));
        }

        assertThat(given).isSorted().doesNotHaveDuplicates().allMatch(index -> index < 1L << 53);
        for (long later = first; later < first + 10; later++) {
            assertThat(readAt(later, -1).of(WEB)).isNotIn(given);
        }
    }
}
