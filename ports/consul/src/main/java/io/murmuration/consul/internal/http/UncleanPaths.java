package io.murmuration.consul.internal.http;

import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Refusal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Paths with a double slash or a part of dots. Consul redirects them, so its clients read the key
 * {@code a} as {@code /a}, too. With escapes, a path still names any key.
 */
final class UncleanPaths {

    private UncleanPaths() {}

    /**
     * Returns the answer to a request; empty if its path is clean.
     *
     * @param path with its escapes, as is the query
     */
    static Optional<Answer> answer(String method, String path, String query) {
        if (path.startsWith("/v1/") && !path.contains("//") && !path.contains("/.") && !path.equals("/v1/kv")) {
            return Optional.empty();
        }
        String clean = clean(path);
        if (clean.equals(path) || !clean.startsWith("/v1/")) {
            return Optional.empty();
        }
        // After a redirect, clients lose the value of a write, or delete more than they have named.
        return Optional.of(
                method.equals("GET")
                        ? Answer.text(301, "Moved Permanently")
                                .with("Location", query.isEmpty() ? clean : clean + "?" + query)
                        : Answer.text(
                                400,
                                "Invalid URL path: write it as " + Refusal.quoted(clean)
                                        + ", or escape the slashes of the name as %2F"));
    }

    private static String clean(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add(part);
            }
        }
        String clean = "/" + String.join("/", parts);
        return path.endsWith("/") || clean.equals("/v1/kv") ? clean + "/" : clean;
    }
}
