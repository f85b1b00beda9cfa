package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** A complete HTTP response. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Answer(int status, String contentType, byte[] body) implements Reply {

    static final String JSON = "application/json; charset=utf-8";

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    static Answer text(int status, String contentType, String body) {
        return new Answer(status, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a JSON response. It is encoded directly to bytes, as values may be large. */
    static Answer json(int status, JsonNode json) {
        try (ByteArrayBuilder bytes = new ByteArrayBuilder()) {
            MAPPER.writeValue(bytes, json);
            bytes.write('\n');
            return json(status, bytes.toByteArray());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns a JSON response that is encoded. */
    static Answer json(int status, byte[] encoded) {
        return new Answer(status, JSON, encoded);
    }

    static Answer error(int status, String message) {
        return json(status, JsonNodeFactory.instance.objectNode().put("error", message));
    }

    /**
     * Returns the response for a failure of the store, with its reason and outcome.
     *
     * @param waiting what the node is waiting for, which may be the cause; empty if nothing
     */
    static Answer failed(CoordinationException failure, String waiting) {
        return json(status(failure), failure(failure, waiting));
    }

    /** Returns the failure of a request whose response has begun. */
    static ObjectNode failure(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        return cause instanceof CoordinationException known
                ? failure(known, "")
                : JsonNodeFactory.instance.objectNode().put("error", String.valueOf(cause));
    }

    private static ObjectNode failure(CoordinationException failure, String waiting) {
        String message = String.valueOf(failure.getMessage());
        if (failure.reason() == Reason.PERMISSION_DENIED && message.contains(" may not ")) {
            message += ": `murmuration role grant` and `murmuration user grant` give rights";
        }
        boolean explains = !waiting.isEmpty() && !message.contains(waiting) && status(failure) >= 503;
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("error", explains ? message + " (this node is waiting: " + waiting + ")" : message);
        json.put("outcome", failure.outcome().name().toLowerCase(Locale.ROOT));
        json.put("reason", failure.reason().name().toLowerCase(Locale.ROOT));
        switch (failure.reason()) {
            case COMPACTED -> json.put("oldest_revision", failure.detail());
            case TOO_STALE -> json.put("age_ms", failure.detail());
            case STALE_VERSION -> json.put("current_version", failure.detail());
            case NOT_KEPT -> json.put("oldest_version", failure.detail());
            default -> {}
        }
        return json;
    }

    /** Returns the response for a request that has failed in any way. */
    static Answer failed(RuntimeException failure, String waiting) {
        if (failure instanceof CoordinationException known) {
            return failed(known, waiting);
        }
        return failure instanceof IllegalArgumentException
                ? refused(Reason.MALFORMED, String.valueOf(failure.getMessage()))
                : error(500, String.valueOf(failure.getCause()));
    }

    /** Returns the response for a request to the store that was rejected and changed nothing. */
    static Answer refused(Reason reason, String message) {
        return failed(CoordinationException.refused(reason, message), "");
    }

    private static int status(CoordinationException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            return 504;
        }
        return switch (failure.reason()) {
            case MALFORMED, TOO_LARGE, FUTURE_REVISION, MACHINE -> 400;
            case UNKNOWN_SESSION, NOT_KEPT -> 404;
            case COMPACTED, CHANGE_REFUSED, NOT_HOLDER, HELD_OTHERWISE, STALE_VERSION, BROKEN, DEADLOCK -> 409;
            case PERMISSION_DENIED -> 403;
            case UNSUPPORTED -> 501;
            case QUOTA -> 507;
            case DEADLINE -> 504;
            default -> 503;
        };
    }
}
