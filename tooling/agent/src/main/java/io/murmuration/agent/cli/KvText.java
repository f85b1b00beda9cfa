package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.security.text.ShownText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/** Formats the management endpoint's responses about the store as text. */
final class KvText {

    /** Prefix of a value whose bytes are not UTF-8. */
    static final String BASE64 = "base64:";

    /** The leader refuses writes other than those of locks beyond the rest of the quota. */
    private static final int RESERVED_PART_OF_QUOTA = 16;

    private KvText() {}

    /** Returns the bytes of a field. */
    static byte[] bytes(JsonNode json, String name) {
        JsonNode binary = json.path(name + "_base64");
        return binary.isTextual()
                ? Base64.getDecoder().decode(binary.asText())
                : json.path(name).asText().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns whether {@code typed} is base64 as {@link #shown} returns it. Text that begins with
     * the prefix is also shown as base64, so no two keys look the same.
     */
    static boolean isBinary(String typed) {
        if (!typed.startsWith(BASE64)) {
            return false;
        }
        try {
            String shown = typed.substring(BASE64.length());
            byte[] bytes = Base64.getDecoder().decode(shown);
            String text = new String(bytes, StandardCharsets.UTF_8);
            boolean isText = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
            return Base64.getEncoder().encodeToString(bytes).equals(shown) && (!isText || text.startsWith(BASE64));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns a field as one line, without characters that cannot be seen. */
    static String shown(JsonNode json, String name) {
        return ShownText.one(text(json, name));
    }

    /** Returns a field for a {@link TextTable}. Bytes that are not UTF-8 are shown as base64. */
    static String text(JsonNode json, String name) {
        boolean text = !json.has(name + "_base64");
        if (!text || json.path(name).asText().startsWith(BASE64)) {
            return BASE64 + Base64.getEncoder().encodeToString(bytes(json, name));
        }
        return json.path(name).asText();
    }

    static String pair(JsonNode entry) {
        return shown(entry, "key") + " = " + shown(entry, "value");
    }

    static List<String> entries(JsonNode reading, boolean keysOnly) {
        List<String> lines = new ArrayList<>();
        for (JsonNode entry : reading.path("entries")) {
            lines.add(keysOnly ? shown(entry, "key") : pair(entry));
        }
        return lines;
    }

    static List<String> children(JsonNode answer) {
        List<String> lines = new ArrayList<>();
        for (JsonNode child : answer.path("children")) {
            lines.add(shown(child, "name") + (child.path("has_children").asBoolean() ? "/" : ""));
        }
        return lines;
    }

    static List<String> status(JsonNode status) {
        List<String> lines = new ArrayList<>();
        lines.add("revision " + status.path("revision").asText() + ", readable from "
                + status.path("oldest_revision").asText());
        lines.add(status.path("keys").asText() + " keys, " + size(status));
        long counters = status.path("counters").asLong();
        if (counters > 0) {
            lines.add(format(
                    "%,d counters of sequential keys, %,d of these bytes",
                    counters, status.path("counter_bytes").asLong()));
        }
        lines.add(format(
                "history %,d of at most %,d bytes",
                status.path("history_bytes").asLong(),
                status.path("history_limit_bytes").asLong()));
        lines.add("hash " + status.path("hash").asText());
        return lines;
    }

    /** Returns the size of all keys, and its limit. The rest of the quota is for locks. */
    private static String size(JsonNode status) {
        long quota = status.path("quota_bytes").asLong();
        long reserve = quota / RESERVED_PART_OF_QUOTA;
        return format(
                "%,d of at most %,d bytes; %,d more are in reserve",
                status.path("live_bytes").asLong(), quota - reserve, reserve);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
    private static String format(String pattern, Object... figures) {
        return String.format(Locale.ROOT, pattern, figures);
    }

    static List<String> txn(JsonNode answer) {
        List<String> lines = new ArrayList<>();
        boolean held = answer.path("succeeded").asBoolean();
        lines.add((held ? "then" : "else") + ", revision "
                + answer.path("revision").asText());
        for (JsonNode result : answer.path("results")) {
            if (result.has("put")) {
                lines.add("put " + shown(result.path("put"), "key") + before(result.path("put")));
            } else if (result.has("delete")) {
                lines.add("deleted " + result.path("delete").path("count").asText());
            } else {
                lines.add("got " + result.path("get").path("count").asText());
                entries(result.path("get"), false).forEach(line -> lines.add("  " + line));
            }
        }
        return lines;
    }

    private static String before(JsonNode json) {
        return json.has("previous") ? " (was " + shown(json.path("previous"), "value") + ")" : "";
    }

    /** Returns the lines for an event of a watch: one for each key. */
    static List<String> watched(JsonNode event) {
        List<String> lines = new ArrayList<>();
        for (JsonNode change : event.path("changes")) {
            boolean delete = "delete".equals(change.path("type").asText());
            lines.add(String.format(Locale.ROOT, "%8d  ", event.path("revision").asLong())
                    + (delete ? "delete  " + shown(change, "key") : "put     " + pair(change))
                    + before(change));
        }
        return lines;
    }
}
