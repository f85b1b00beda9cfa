package io.murmuration.membership.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MemberMapTest {

    private static Member member(int number, long incarnation) {
        Attributes attributes = new Attributes(1, new Address("127.0.0.1", 7100), Map.of(), Tags.none(), 1, 1);
        return new Member(new NodeId("n" + number, 1), incarnation, MemberState.ALIVE, attributes);
    }

    @Test
    void itHoldsWhatATreeMapHoldsAndEarlierMapsStayAsTheyWere() {
        Random random = new Random(1);
        TreeMap<String, Member> expected = new TreeMap<>();
        MemberMap map = MemberMap.of(Map.of());
        for (int step = 0; step < 1_000; step++) {
            Member member = member(random.nextInt(60), step);
            boolean removes = random.nextInt(3) == 0;
            MemberMap next = removes ? map.without(member.name()) : map.with(member.name(), member);
            assertThat(map.values()).containsExactlyElementsOf(expected.values());
            expected.compute(member.name(), (name, before) -> removes ? null : member);
            map = next;
            assertThat(expected.equals(map) && map.equals(expected)).isTrue();
        }
        assertThat(map.firstKey()).isEqualTo(expected.firstKey());
        assertThat(map.lastKey()).isEqualTo(expected.lastKey());
        assertThat(map.subMap("n2", "n4")).isEqualTo(expected.subMap("n2", "n4"));
    }

    private static long bytesOfEvents(int members) {
        TreeMap<String, Member> all = new TreeMap<>();
        for (int i = 0; i < members; i++) {
            all.put("n" + i, member(i, 0));
        }
        MembershipView view = new MembershipView(1, 0, "n0", all, false);
        MembershipEvent[] events = new MembershipEvent[1_000];
        for (int i = 0; i < events.length; i++) {
            events[i] = new MembershipEvent.MemberUp(i + 1L, member(i % members, 1));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (MembershipEvent event : events) {
            view = view.apply(event);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void anEventAmongFortyTimesTheMembersAllocatesLessThanFourTimesAsMuch() {
        assertThat(bytesOfEvents(1_000)).isLessThan(4 * bytesOfEvents(25));
    }
}
