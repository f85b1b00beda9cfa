package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.FaultInjector.Committed;
import io.murmuration.lab.faults.FaultReport.Outage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class HistoryCheckerTest {

    private final FaultTimeline timeline = new FaultTimeline(moment -> {});
    private final long startNanos = System.nanoTime();

    private Recorder.Gap gap(long fromMillis, long toMillis) {
        return new Recorder.Gap(
                startNanos + TimeUnit.MILLISECONDS.toNanos(fromMillis),
                startNanos + TimeUnit.MILLISECONDS.toNanos(toMillis));
    }

    @Test
    void anOutageIsAssignedToTheFaultWithTheClosestStart() {
        List<Committed> faults = List.of(
                new Committed("pause", 0, 8_000),
                new Committed("kill-all", 10_000, 13_000),
                new Committed("cut-silent", 15_000, 19_000));

        List<Outage> outages =
                HistoryChecker.outages(List.of(gap(10_050, 22_000), gap(60_000, 60_500)), faults, timeline);

        assertThat(outages).extracting(Outage::kind).containsExactly("kill-all", "none");
        assertThat(outages.get(0).afterMillis()).isBetween(9_000L, 9_999L);
        assertThat(outages.get(1).afterMillis()).isZero();
    }
}
