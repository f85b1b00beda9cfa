package io.murmuration.consul.internal.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.internal.client.GroupClient;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The answer to a request. */
public record Answer(int status, Map<String, String> headers, Body body) {
    public static final Answer DONE = text(200, "");

    private static final Logger LOG = LoggerFactory.getLogger(Answer.class);

    public static Answer json(JsonNode json) {
        return json(Body.of(Json.write(json)));
    }

    public static Answer json(Body body) {
        return new Answer(200, Map.of("Content-Type", "application/json"), body);
    }

    public static Answer text(int status, String text) {
        return text(status, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns bytes that no browser takes for a page. */
    public static Answer text(int status, byte[] text) {
        return new Answer(
                status,
                Map.of("Content-Type", "text/plain; charset=utf-8", "X-Content-Type-Options", "nosniff"),
                Body.of(text));
    }

    /**
     * Returns what Consul answers after such a failure. Its clients know some by their first words.
     */
    public static Answer failed(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        if (cause instanceof Refusal refusal) {
            return text(refusal.status(), String.valueOf(refusal.getMessage()));
        } else if (cause instanceof CoordinationException refused) {
            String why = String.valueOf(refused.getMessage());
            return switch (refused.reason()) {
                case PERMISSION_DENIED -> text(403, "Permission denied: " + why);
                case MALFORMED, CHANGE_REFUSED -> text(400, why);
                case TOO_LARGE -> text(413, why);
                case OVERLOADED -> text(429, why);
                case NO_QUORUM -> text(500, "No cluster leader: " + why);
                default -> text(500, why);
            };
        }
        LOG.error("request at Consul's port failed", cause);
        return text(500, "the request has failed: see the log of the node");
    }

    public Answer with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new Answer(status, more, body);
    }

    public Answer withStatus(int other) {
        return new Answer(other, headers, body);
    }

    /** Returns this answer with the index by which its client waits for a change. */
    public Answer at(long index) {
        return with("X-Consul-Index", Long.toString(Math.max(1, index)));
    }
}
