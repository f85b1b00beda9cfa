package io.murmuration.consensus.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.LockState;
import io.murmuration.consensus.lock.LockEntry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerLocationTest {

    private final List<String> told = new ArrayList<>();

    private final WorkerLocation workerLocation = new WorkerLocation("n1", new WorkerLocation.Listener() {
        @Override
        public void at(LockEntry holder) {
            told.add("at " + holder.token());
        }

        @Override
        public void nowhere(long token) {
            told.add("nowhere " + token);
        }
    });

    private static LockEntry entry(long ticket, long token) {
        return entry(ticket, token, "n2");
    }

    private static LockEntry entry(long ticket, long token, String node) {
        return entry(ticket, token, node, 0);
    }

    private static LockEntry entry(long ticket, long token, String node, int priority) {
        return new LockEntry(
                LockSpace.ELECTIONS,
                List.of("office"),
                priority,
                ticket,
                token == 0 ? LockState.WAITING : LockState.HELD,
                LockMode.EXCLUSIVE,
                0,
                0,
                1,
                token,
                1,
                Bytes.of("me"),
                node,
                250,
                0,
                0,
                0,
                Bytes.of("here"));
    }

    @Test
    void aNewLeaderIsReportedOnce() {
        workerLocation.look(List.of());
        workerLocation.look(List.of(entry(5, 5), entry(6, 0)));
        workerLocation.look(List.of(entry(5, 5), entry(6, 0), entry(7, 0)));
        workerLocation.look(List.of(entry(6, 8), entry(7, 0)));

        assertThat(told).containsExactly("at 5", "at 8");
    }

    @Test
    void thisNodeIsNotReportedButEndsThePreviousLocation() {
        workerLocation.look(List.of(entry(5, 5)));
        workerLocation.look(List.of(entry(6, 8, "n1")));

        assertThat(told).containsExactly("at 5", "nowhere 7");
    }

    @Test
    void aStandInIsNoLocation() {
        workerLocation.look(List.of(entry(5, 5)));
        workerLocation.look(List.of(entry(7, 8, "n2", WorkerLocation.STAND_IN), entry(6, 0)));
        workerLocation.look(List.of(entry(6, 9)));

        assertThat(told).containsExactly("at 5", "nowhere 8", "at 9");
    }

    @Test
    void theEndOfLeadershipIsReportedAndAnOldLeaderNeverAgain() {
        workerLocation.look(List.of(entry(5, 5)));
        workerLocation.look(List.of(entry(6, 0)));
        workerLocation.look(List.of(entry(5, 5)));

        assertThat(told).containsExactly("at 5", "nowhere 5");
    }
}
