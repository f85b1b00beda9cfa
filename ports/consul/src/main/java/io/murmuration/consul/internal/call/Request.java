package io.murmuration.consul.internal.call;

import io.murmuration.consensus.api.Bytes;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A whole request.
 *
 * @param path without its escapes
 * @param headers returns the value for a name, or null
 * @param tls null without TLS
 * @param gone completed if the client leaves before its answer, or the port closes
 */
public record Request(
        String method,
        Bytes path,
        Map<String, List<String>> parameters,
        Function<String, @Nullable String> headers,
        Bytes body,
        InetAddress client,
        @Nullable SSLSession tls,
        CompletableFuture<Void> gone) {
    private static final Pattern HASH = Pattern.compile("\\d{1,18}");
    private static final Duration USUAL_WAIT = Duration.ofMinutes(5);
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

    /**
     * How long a query waits whose index is beyond all that this node knows. It comes from a node
     * that is ahead, or from a store that is no more: its client must neither spin nor miss a
     * change.
     */
    private static final Duration FOREIGN_WAIT = Duration.ofSeconds(5);

    /** Returns the same request, which waits no longer when {@code due} is completed. */
    public Request until(CompletableFuture<Void> due) {
        return new Request(method, path, parameters, headers, body, client, tls, due);
    }

    /** Returns a header; empty if there is none. */
    public String header(String name) {
        return Objects.requireNonNullElse(headers.apply(name), "");
    }

    public boolean has(String parameter) {
        return parameters.containsKey(parameter);
    }

    /** Returns the first value of a parameter; empty if there is none. */
    public String text(String parameter) {
        return parameters.getOrDefault(parameter, List.of("")).get(0);
    }

    /** Returns whether a parameter is there, without a value or with a true one. */
    public boolean isOn(String parameter) {
        return switch (text(parameter)) {
            case "" -> has(parameter);
            case "1", "t", "T", "true", "True", "TRUE" -> true;
            case "0", "f", "F", "false", "False", "FALSE" -> false;
            default ->
                throw new Refusal(400, "Invalid value for ?" + parameter + ": " + Refusal.quoted(text(parameter)));
        };
    }

    /** Returns a parameter as an unsigned number of 64 bits; 0 if there is none. */
    public long number(String parameter) {
        try {
            return has(parameter) ? Long.parseUnsignedLong(text(parameter)) : 0;
        } catch (NumberFormatException e) {
            throw new Refusal(400, "Invalid " + parameter + ": " + Refusal.quoted(text(parameter)));
        }
    }

    /** Returns the index of the answer that the client has; 0 if it does not want to wait. */
    public long index() {
        // The hash of an answer about a single instance is its index. Any other one is out of date.
        String name = has("hash") && HASH.matcher(text("hash")).matches() ? "hash" : "index";
        long index = text(name).isEmpty() ? 0 : number(name);
        return index < 0 ? Long.MAX_VALUE : index;
    }

    /**
     * Returns how long to wait for a change.
     *
     * @param isForeign whether this node cannot have given the index
     */
    public Duration patience(boolean isForeign) {
        Duration wait = text("wait").isEmpty()
                ? Duration.ZERO
                : GoDuration.parse(text("wait")).orElseThrow(() -> new Refusal(400, "Invalid wait time"));
        Duration wanted = wait.isZero() || wait.isNegative() ? USUAL_WAIT : wait;
        Duration most = isForeign ? FOREIGN_WAIT : LONGEST_WAIT;
        return wanted.compareTo(most) < 0 ? wanted : most;
    }

    /** Returns the body as a JSON object. */
    public Fields fields() {
        return new Fields(Json.read(body.toArray()));
    }
}
