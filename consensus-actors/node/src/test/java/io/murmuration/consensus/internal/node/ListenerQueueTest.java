package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.CoordinationEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ListenerQueueTest {

    private final List<CoordinationEvent> told = new ArrayList<>();
    private boolean full;

    private void execute(Runnable work) {
        if (full) {
            throw new IllegalStateException("the executor is not initialized");
        }
        work.run();
    }

    @Test
    void anEventThatTheExecutorRejectedIsDeliveredWithTheNextOne() {
        ListenerQueue calls = new ListenerQueue(told::add, this::execute);
        CoordinationEvent first = new CoordinationEvent.Waiting("for one");
        CoordinationEvent next = new CoordinationEvent.Waiting("for another");

        full = true;
        calls.tell(first);
        assertThat(told).isEmpty();
        full = false;
        calls.tell(next);

        assertThat(told).containsExactly(first, next);
    }
}
