package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import java.time.Duration;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The calls to one group that the cores of this package ask for. Each ends once, in time. */
public interface GroupCalls {

    /** In place of an endpoint: the call goes to whichever replica leads. */
    String LEADER = "";

    /** The key of the store that {@link #readPause} reads. */
    String PAUSE = "murmuration/autopilot/paused";

    /** The input that ends a call. It comes later, on the thread of the core. */
    interface Then<T> {

        /** Takes the result, which is null if the call has failed. */
        void take(@Nullable T result, @Nullable Throwable failure, long nowNanos);
    }

    /** Reads from the store, linearizably, why the autopilot is paused: null if it is not. */
    void readPause(Duration within, Then<String> then);

    /** Asks a replica for the status of the group. */
    void status(String endpoint, Duration within, Then<GroupStatus> then);

    /** Asks a replica to change the voters or the leader. */
    void change(String endpoint, LongFunction<Request> request, Duration within, Then<Void> then);
}
