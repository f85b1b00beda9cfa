package io.murmuration.lab.deploy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of a core with the client of its node.
 *
 * @param runs whether that core still takes results
 */
record StoreCalls(Calls calls, BooleanSupplier runs) implements GroupCalls {

    /** The pause is not in the store here, but its read needs a majority. */
    @Override
    public void readPause(Duration within, Then<String> then) {
        byte[] query = StoreCodec.encode(Op.Range.of(Bytes.of(PAUSE)));
        calls.read(query, within.toNanos(), response -> pass(calls.host.world.isPaused() ? "" : null, then));
    }

    @Override
    public void status(String endpoint, Duration within, Then<GroupStatus> then) {
        calls.askAt(
                endpoint,
                Request.DescribeGroup::new,
                within.toNanos(),
                response -> pass(response instanceof Response.Group group ? group.status() : null, then));
    }

    @Override
    public void change(String endpoint, LongFunction<Request> request, Duration within, Then<Void> then) {
        calls.askAt(endpoint, request, within.toNanos(), response -> pass(null, then));
    }

    private <T> void pass(@Nullable T result, Then<T> then) {
        if (runs.getAsBoolean()) {
            then.take(result, calls.failure, calls.host.now());
        }
    }
}
