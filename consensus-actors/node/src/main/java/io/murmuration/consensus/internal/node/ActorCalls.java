package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Makes the calls of a core that runs in an actor.
 *
 * @param actor runs work in that actor
 */
record ActorCalls(GroupClient store, GroupClient group, Executor actor) implements GroupCalls {

    @Override
    public void readPause(Duration within, Then<String> then) {
        pass(
                new Kv(store.within(within))
                        .get(GroupAdmin.AUTOPILOT_PAUSED)
                        .thenApply(key -> key.map(each -> each.value().utf8()).orElse(null)),
                then);
    }

    @Override
    public void status(String endpoint, Duration within, Then<GroupStatus> then) {
        pass(new GroupAdmin(group.within(within)).status(endpoint), then);
    }

    @Override
    public void change(String endpoint, LongFunction<Request> request, Duration within, Then<Void> then) {
        pass(
                group.within(within)
                        .ask((core, deadline, now) -> core.askAt(endpoint, request, deadline, now))
                        .thenApply(done -> null),
                then);
    }

    private <T> void pass(CompletionStage<T> call, Then<T> then) {
        call.whenComplete((result, failure) ->
                actor.execute(() -> then.take(result, failure, group.timing().nowNanos())));
    }
}
