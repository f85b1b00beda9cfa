package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.client.Order;
import io.murmuration.consensus.exchange.Response;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Calls that take effect and complete in the order in which they were made. Writes in a row are
 * under way together, as one {@link Order}. A read is under way alone. The state belongs to the
 * client's thread.
 */
public final class OrderedCalls {

    /** As many as a client has under way by default. */
    private static final int MAX_WAITING = 65_536;

    private record Waiting(
            boolean writes, Supplier<CompletionStage<Response>> send, CompletableFuture<Response> answer) {}

    private record Sent(Waiting call, CompletableFuture<Response> response) {}

    private final Order order = new Order();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private boolean proceeding;

    /** Whether a write was refused because too many calls wait. All later ones are, too. */
    private boolean hasOverflowed;

    CompletionStage<Response> write(GroupClient client, Supplier<byte[]> encode) {
        return add(client, true, ask(encode));
    }

    /** A command that cannot be encoded fails in its turn, and so do the writes behind it. */
    private ClientActor.Ask ask(Supplier<byte[]> encode) {
        try {
            byte[] command = encode.get();
            return (core, deadline, now) -> core.command(order, command, deadline, now);
        } catch (CoordinationException malformed) {
            return (core, deadline, now) -> {
                order.failed(malformed);
                throw malformed;
            };
        }
    }

    CompletionStage<Response> read(GroupClient client, ClientActor.Ask ask) {
        return add(client, false, ask);
    }

    private CompletionStage<Response> add(GroupClient client, boolean writes, ClientActor.Ask ask) {
        long deadlineNanos = client.timing().nowNanos() + client.deadline().toNanos();
        ClientActor.Ask inTime = (core, fromNow, now) -> {
            if (deadlineNanos - now > 0) {
                return ask.on(core, deadlineNanos, now);
            }
            CoordinationException late = CoordinationException.refused(
                    Reason.DEADLINE, "the deadline passed while the call waited for earlier ones in its order");
            if (writes) {
                order.failed(late);
            }
            throw late;
        };
        CompletableFuture<Response> answer = new ClientFuture<>();
        client.client().accept(new ClientActor.Run(() -> {
            if (waiting.size() < MAX_WAITING && !(writes && hasOverflowed)) {
                waiting.add(new Waiting(writes, () -> client.ask(inTime), answer));
                proceed();
            } else {
                hasOverflowed |= writes;
                answer.completeExceptionally(CoordinationException.refused(
                        Reason.OVERLOADED,
                        "more than " + MAX_WAITING + " calls have waited in this order: wait for some, and write with"
                                + " a new one"));
            }
        }));
        return answer;
    }

    private void proceed() {
        if (proceeding) {
            return;
        }
        proceeding = true;
        try {
            boolean moved = true;
            while (moved) {
                moved = completeFirst() || sendNext();
            }
        } finally {
            proceeding = false;
        }
    }

    private boolean completeFirst() {
        Sent first = sent.peekFirst();
        if (first == null || !first.response.isDone()) {
            return false;
        }
        sent.remove();
        CompletionStage<Response> done = first.response;
        done.whenComplete((response, failure) -> {
            if (failure == null) {
                first.call.answer.complete(response);
            } else {
                first.call.answer.completeExceptionally(GroupClient.causeOf(failure));
            }
        });
        return true;
    }

    private boolean sendNext() {
        Waiting next = waiting.peekFirst();
        Sent last = sent.peekLast();
        if (next == null || (last != null && !(last.call.writes && next.writes))) {
            return false;
        }
        waiting.remove();
        CompletionStage<Response> response = next.send.get();
        sent.add(new Sent(next, response.toCompletableFuture()));
        response.whenComplete((done, failure) -> proceed());
        return true;
    }
}
