package io.murmuration.benchmarks.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.benchmarks.load.MemberHost.News;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class ReportsTest {

    private final Reports reports = new Reports();

    @Test
    void allKnowWhenTheLastObserverFirstSaysSo() throws Exception {
        reports.add(News.FAILED, 1, 9, 10);
        reports.add(News.FAILED, 2, 9, 30);
        reports.add(News.FAILED, 1, 9, 40);
        reports.add(News.FAILED, 8, 9, 50);

        assertThat(reports.last(News.FAILED, 9, List.of(1, 2), Duration.ZERO)).isEqualTo(30);
        assertThat(reports.first(News.FAILED, 9)).hasValue(10);
    }

    @Test
    void anObserverThatHasNotReportedSinceTheEventIsNamed() {
        reports.add(News.FAILED, 2, 9, 10);
        reports.clear(9);
        reports.add(News.FAILED, 1, 9, 20);
        reports.add(News.SUSPECTED, 2, 9, 20);

        assertThatThrownBy(() -> reports.last(News.FAILED, 9, List.of(1, 2), Duration.ZERO))
                .hasMessageContaining("nodes [2] have not reported FAILED of n9");
    }

    @Test
    void theLogOfSerfBecomesNews() {
        List<String> log = List.of(
                "    2026/12/25 21:50:53 [INFO] serf: EventMemberJoin: n12 127.0.0.1",
                "    2026/12/25 21:50:54 [INFO] agent: Received event: member-join",
                "    2026/12/25 21:50:57 [INFO] memberlist: Suspect n12 has failed, no acks received",
                "    2026/12/25 21:51:01 [INFO] serf: EventMemberFailed: n12 127.0.0.1",
                "    2026/12/25 21:51:04 [INFO] serf: EventMemberLeave: n13 127.0.0.1");
        for (int i = 0; i < log.size(); i++) {
            SerfHost.read(log.get(i), 1, i, reports);
        }

        assertThat(reports.first(News.UP, 12)).hasValue(0);
        assertThat(reports.first(News.SUSPECTED, 12)).hasValue(2);
        assertThat(reports.first(News.FAILED, 12)).hasValue(3);
        assertThat(reports.first(News.LEFT, 13)).hasValue(4);
    }

    @Test
    void trafficIsThatOfLoopbackInOneDirection() {
        String devices = """
                 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets
                 wlo:      7       1    0    0    0     0          0         0        7       1
                    lo:12345678901    42    0    0    0     0          0         0 12345678901    42
                """;

        assertThat(Network.Traffic.of(devices)).hasValue(new Network.Traffic(12_345_678_901L, 42));
    }

    @Test
    void idleTimeCoversOneExchangeOfSerf() {
        assertThat(List.of(10, 32, 33, 64, 65))
                .extracting(nodes -> MembershipRounds.exchange(nodes).toSeconds())
                .containsExactly(30L, 30L, 60L, 60L, 90L);
    }
}
