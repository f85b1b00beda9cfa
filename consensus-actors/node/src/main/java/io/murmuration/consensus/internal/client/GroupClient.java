package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.wire.GroupId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one group, from any thread.
 *
 * @param ordered keeps the order of commands and queries; null if they may overtake each other
 */
public record GroupClient(
        long group,
        Consumer<ClientActor.Command> client,
        Duration deadline,
        Timing timing,
        @Nullable OrderedCalls ordered) {

    public GroupClient(long group, Consumer<ClientActor.Command> client, Duration deadline, Timing timing) {
        this(group, client, deadline, timing, null);
    }

    /** Returns a client with an order of its own. */
    public GroupClient inOrder() {
        return new GroupClient(group, client, deadline, timing, new OrderedCalls());
    }

    /** Returns a client of another group. */
    public GroupClient of(String name) {
        return new GroupClient(GroupId.of(name), client, deadline, timing);
    }

    public GroupClient within(Duration changed) {
        return new GroupClient(group, client, Timing.bounded(changed), timing, ordered);
    }

    public CompletionStage<Response> ask(ClientActor.Ask ask) {
        return ask(deadline, ask);
    }

    CompletionStage<Response> ask(Duration within, ClientActor.Ask ask) {
        CompletableFuture<Response> answer = new ClientFuture<>();
        client.accept(new ClientActor.Call(group, ask, within.toNanos(), answer));
        return answer;
    }

    /** Sends a request whose response has a body, and decodes that. */
    public <T> CompletionStage<T> body(ClientActor.Ask ask, Function<Response.Done, T> decode) {
        return ask(ask).thenApply(response -> decode.apply(done(response)));
    }

    /** Runs a command once, in the client's own session. */
    public <T> CompletionStage<T> command(Supplier<byte[]> encode, Function<byte[], T> decode) {
        return ordered == null
                ? send(encode, ClientCore::command, done -> decode.apply(done.body()))
                : ordered.write(this, encode)
                        .thenApply(response -> decode.apply(done(response).body()));
    }

    public <T> CompletionStage<T> query(ReadMode mode, Supplier<byte[]> encode, Function<byte[], T> decode) {
        return read(mode, encode, done -> decode.apply(done.body()));
    }

    /** Does the same, and decodes the whole response. In an order, every read is linearizable. */
    public <T> CompletionStage<T> read(ReadMode mode, Supplier<byte[]> encode, Function<Response.Done, T> decode) {
        return ordered == null
                ? send(encode, (core, query, deadline, now) -> core.query(mode, query, deadline, now), decode)
                : ordered.read(
                                this,
                                (core, deadline, now) -> core.query(ReadMode.LINEARIZABLE, encode.get(), deadline, now))
                        .thenApply(response -> decode.apply(done(response)));
    }

    /** Starts a request of these bytes at a core, and returns its id. */
    @FunctionalInterface
    public interface Sending {

        long send(ClientCore core, byte[] request, long deadlineNanos, long nowNanos);
    }

    /**
     * Encodes a request, sends it, and decodes the response. If the request cannot be encoded, the
     * stage has failed.
     */
    public <T> CompletionStage<T> send(Supplier<byte[]> encode, Sending sending, Function<Response.Done, T> decode) {
        byte[] request;
        try {
            request = encode.get();
        } catch (CoordinationException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
        return body((core, deadline, now) -> sending.send(core, request, deadline, now), decode);
    }

    static Response.Done done(Response response) {
        if (response instanceof Response.Done done) {
            return done;
        }
        throw new CoordinationException(
                Outcome.UNKNOWN, Reason.UNSUPPORTED, "the response has an unexpected type: " + response, 0);
    }

    /** Returns the failure of a stage without the wrapper that later stages add. */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause == null ? failure : cause;
    }

    /** Returns why a request failed, from the failure of its stage. */
    public static CoordinationException reasonOf(Throwable failure) {
        Throwable cause = causeOf(failure);
        if (cause instanceof CoordinationException known) {
            return known;
        }
        return new CoordinationException(Outcome.UNKNOWN, Reason.UNAVAILABLE, "the request failed: " + cause, 0);
    }
}
