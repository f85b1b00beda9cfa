package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link Server} to the clock and the client of its node.
 *
 * @param thread of the server
 * @param waker has {@link Server#work} called on it soon
 */
public record StoreCalls(GroupClient store, Executor thread, Runnable waker) implements Server.Effects {

    @Override
    public long nowNanos() {
        return store.timing().nowNanos();
    }

    @Override
    public void wake() {
        waker.run();
    }

    @Override
    public void call(
            ClientActor.Ask ask,
            Duration within,
            @Nullable Consumer<Response> done,
            Consumer<CoordinationException> failed) {
        store.within(within).ask(ask).whenComplete((response, failure) -> {
            if (failure != null) {
                thread.execute(() -> failed.accept(GroupClient.reasonOf(failure)));
            } else if (done != null) {
                thread.execute(() -> done.accept(response));
            }
        });
    }
}
