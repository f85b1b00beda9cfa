package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.transport.EventLoop;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Sends a request, and waits for its result. */
public final class BlockingCall {

    private BlockingCall() {}

    /**
     * Returns the result of a request.
     *
     * @throws IllegalStateException on a thread of the node, before anything is sent
     */
    public static <T> T of(Supplier<? extends CompletionStage<T>> request) throws InterruptedException {
        if (EventLoop.runsThisThread()) {
            IllegalStateException refused = new IllegalStateException(
                    "a callback of this node makes a blocking call, whose result only the thread that runs the"
                            + " callback can deliver: use the call that returns a future, or run the callback"
                            + " elsewhere with an Async method such as thenAcceptAsync");
            // The exception may end in a future at which nobody looks.
            LoggerFactory.getLogger(BlockingCall.class).error("blocking call on a thread of the node refused", refused);
            throw refused;
        }
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted before the request was sent");
        }
        try {
            return request.get().toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw reasonOf(failed);
        }
    }

    /** Returns why a request has failed, with the stack trace of the thread that has waited. */
    public static CoordinationException reasonOf(ExecutionException failed) {
        CoordinationException why = GroupClient.reasonOf(new CompletionException(failed.getCause()));
        return new CoordinationException(why.outcome(), why.reason(), String.valueOf(why.getMessage()), why.detail());
    }
}
