package io.murmuration.security.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class BoundedMapTest {

    @Test
    void readingKeepsAnEntryIfTheLeastRecentlyUsedGoes() {
        Map<String, Integer> map = BoundedMap.leastRecentlyUsed(2);
        map.put("a", 1);
        map.put("b", 2);

        assertThat(map.get("a")).isEqualTo(1);
        map.put("c", 3);

        assertThat(map.keySet()).containsExactly("a", "c");
    }

    @Test
    void neitherReadingNorWritingKeepsAnEntryIfTheFirstGoes() {
        Map<String, Integer> map = BoundedMap.firstInFirstOut(2);
        map.put("a", 1);
        map.put("b", 2);

        map.put("a", 4);
        assertThat(map.get("a")).isEqualTo(4);
        map.put("c", 3);

        assertThat(map.keySet()).containsExactly("b", "c");
    }
}
