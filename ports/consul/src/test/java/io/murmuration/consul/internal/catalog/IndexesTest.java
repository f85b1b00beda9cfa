package io.murmuration.consul.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexesTest {

    private static final String WEB = Indexes.service("web");

    private static Indexes readAt(long revision) {
        Indexes indexes = new Indexes(null);
        indexes.begin(revision);
        indexes.raise(List.of(WEB), revision, subject -> true);
        return indexes;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 7})
    void aNodeThatStartsAtALaterRevisionRepeatsNoIndexOfAnEarlierAnswer(long first) {
        Indexes running = readAt(first);
        List<Long> given = new ArrayList<>(List.of(running.of(WEB)));
        // A change of the members has the revision 0.
        for (long revision : new long[] {first + 1, 0, 0, 0, first + 2}) {
            running.raise(List.of(WEB), revision, subject -> true);
            given.add(running.of(WEB));
        }

        assertThat(given).isSorted().doesNotHaveDuplicates();
        for (long later = first + 3; later < first + 10; later++) {
            assertThat(readAt(later).of(WEB)).isNotIn(given);
        }
    }
}
