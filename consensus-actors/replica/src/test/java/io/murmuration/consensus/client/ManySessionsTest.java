package io.murmuration.consensus.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.session.SessionState;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work of a client with many sessions. */
class ManySessionsTest {

    private final ClientRig rig = new ClientRig("a", "b");

    @BeforeEach
    void aLeads() {
        rig.settleOn("a");
    }

    @Test
    void aResponseRenewsOnlyItsOwnSession() {
        open(10_000);
        long used = open(10_000);
        rig.pass(100);

        rig.core.command(used, ClientRig.BODY, rig.in(1_000), rig.now);
        rig.answerDone("a", rig.last());
        rig.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, rig.in(1_000), rig.now);
        rig.answerDone("a", rig.last());

        assertThat(rig.renewed).containsExactly(used);
    }

    @Test
    void aTickCostsTheSameWithTenTimesTheSessions() {
        long few = bytesOfTicks(1_000);
        long many = bytesOfTicks(9_000);

        assertThat(many).isLessThan(2 * few);
    }

    private long bytesOfTicks(int moreSessions) {
        for (int session = 0; session < moreSessions; session++) {
            open(600_000);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        rig.pass(5_000);
        return threads.getCurrentThreadAllocatedBytes() - before + 100_000;
    }

    @Test
    void eachSessionIsLostAtItsOwnTimeWithoutATick() {
        List<Long> ends = new ArrayList<>();
        for (int session = 0; session < 100; session++) {
            ends.add(rig.core.validUntil(open(100_000 - 900 * session)));
        }

        for (int lost = 0; lost < 100; lost++) {
            rig.states.clear();
            rig.now = ends.get(99 - lost) - 1;
            rig.core.cancelWatch(0, rig.now);
            assertThat(rig.states).isEmpty();
            rig.core.cancelWatch(0, ++rig.now);
            assertThat(rig.states).containsExactly(SessionState.LOST);
        }
    }

    private long open(long ttlMillis) {
        long session = rig.core.openSession(ttlMillis, rig.in(1_000), rig.now).session();
        rig.answerDone("a", rig.last());
        return session;
    }
}
