package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.membership.Clocks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Measures round trips: between two members, or from this node to all others. */
record RttRoute(ManagedNode node) {

    Answer measure(Request request) throws InterruptedException {
        Optional<String> from = request.text("from");
        Optional<String> to = request.text("to");
        request.refuseOthers();
        if (from.isPresent() && to.isEmpty()) {
            throw new IllegalArgumentException("parameter 'from' needs 'to'");
        }
        Clocks clocks = node.membership().clocks();
        String origin = from.orElse(node.view().self());
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("from", origin);
        if (to.isPresent()) {
            Duration rtt = await(clocks.rtt(origin, to.get()));
            return Answer.json(200, json.put("to", to.get()).put("rtt_ms", millis(rtt)));
        }
        ArrayNode members = json.putArray("members");
        for (Clocks.Reading reading : await(clocks.nearest(Integer.MAX_VALUE))) {
            members.addObject()
                    .put("name", reading.member())
                    .put("rtt_ms", millis(reading.rtt()))
                    .put("skew_ms", millis(reading.skew()));
        }
        return Answer.json(200, json);
    }

    /** Needs no time-out: each measurement ends by itself. */
    private static <T> T await(CompletionStage<T> measured) throws InterruptedException {
        try {
            return measured.toCompletableFuture().get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw CoordinationException.refused(
                    cause instanceof IllegalArgumentException ? Reason.MALFORMED : Reason.UNAVAILABLE,
                    String.valueOf(cause.getMessage()));
        }
    }

    private static double millis(Duration time) {
        return TimeUnit.MICROSECONDS.convert(time) / 1_000.0;
    }
}
