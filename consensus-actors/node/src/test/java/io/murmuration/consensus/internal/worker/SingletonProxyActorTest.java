package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.PostStop;
import io.murmuration.consensus.WorkerEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SingletonProxyActorTest {

    private final List<WorkerEvent> events = new ArrayList<>();
    private final BehaviorTestKit<Object> proxy =
            BehaviorTestKit.create(SingletonProxyActor.create(new SingletonProxyActor.Plan<>(
                    "billing",
                    String.class,
                    WorkerSettings.<String>usual("bills").withBuffer(2).withListener(events::add))));

    @Test
    void aNodeThatStopsReportsTheMessagesThatItStillHasAndThoseItHasJustDropped() {
        List.of("first", "second", "one too many").forEach(proxy::run);

        proxy.signal(PostStop.instance());

        assertThat(events)
                .containsExactly(
                        new WorkerEvent.Dropped(
                                "billing", 1, "no node runs the worker at the moment, and the buffer is full"),
                        new WorkerEvent.Dropped(
                                "billing", 2, "this node has stopped while they waited for the worker"));
    }

    @Test
    void anEmptyProxyStopsSilently() {
        proxy.signal(PostStop.instance());

        assertThat(events).isEmpty();
    }
}
