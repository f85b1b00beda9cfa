package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.agent.cli.AwaitedEvent.Event;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A party of a double barrier. Its node keeps it for as long as the connection is open, which ends
 * with this process.
 */
final class BarrierParty {

    private final NodeClient client;
    private final String what;

    /** Up to two events of the node, and then an empty entry or why the connection ended. */
    private final LinkedBlockingQueue<Received> events = new LinkedBlockingQueue<>();

    private record Received(Optional<Event> event, Optional<RuntimeException> failure) {}

    /** @param path of the request to enter */
    BarrierParty(NodeClient client, String path, String what) {
        this.client = client;
        this.what = what;
        Daemons.start("barrier", () -> read(path));
    }

    private void read(String path) {
        Optional<RuntimeException> failure = Optional.empty();
        try {
            client.followUntil("POST", path, (type, data) -> {
                events.add(new Received(Optional.of(new Event(type, data)), Optional.empty()));
                return !type.equals("inside");
            });
        } catch (RuntimeException ended) {
            failure = Optional.of(ended);
        }
        events.add(new Received(Optional.empty(), failure));
    }

    private @Nullable Event next() {
        try {
            Received next = events.take();
            if (next.failure().isPresent()) {
                throw next.failure().get();
            }
            return next.event().orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    /** Waits until all parties have entered; returns the data of the event. */
    JsonNode awaitAll(@Nullable Duration timeout) {
        return AwaitedEvent.await("all parties have entered " + what, timeout, this::next);
    }

    /** Leaves, and waits until all parties have. */
    void leave(String id, @Nullable Duration timeout) {
        client.ask("POST", AwaitedEvent.limited(new RequestPath("/barriers/leave").with("id", id), timeout));
        AwaitedEvent.await("all parties have left " + what, timeout, this::next);
    }
}
