package io.murmuration.consul.internal.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.Refusal;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a node does for an HTTP or TCP check.
 *
 * @param target as it was registered: a URL, or a host and a port
 * @param http null for a TCP check
 */
public record Probe(
        String target,
        String host,
        int port,
        Duration timeout,
        @Nullable Http http) {

    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LONGEST_TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([\\w.-]*))(?::(\\d{1,5})?)?");
    private static final Pattern ORIGIN = Pattern.compile("(\\w+://)(?:([^/?#]*)@)?([^/?#]*)");
    private static final Pattern UNESCAPED = Pattern.compile("[ \"<>\\[\\]\\\\^`{|}]|%(?!\\p{XDigit}{2})");
    private static final Pattern WORD = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern LINE = Pattern.compile("[^\\x00-\\x08\\x0a-\\x1f\\x7f]*");

    /**
     * The request of an HTTP check.
     *
     * @param serverName that the certificate must have; empty = the host
     */
    public record Http(
            URI url,
            String method,
            Map<String, List<String>> headers,
            String body,
            boolean skipsVerify,
            String serverName,
            boolean followsRedirects) {

        boolean hasTls() {
            return "https".equalsIgnoreCase(url.getScheme());
        }

        /** Returns the host and port, without a user. */
        String authority() {
            return url.getRawAuthority().substring(url.getRawAuthority().lastIndexOf('@') + 1);
        }

        /** Returns {@code user:password} with a character for each byte; empty without a user. */
        String credentials() {
            int end = url.getRawAuthority().lastIndexOf('@');
            String raw = url.getRawAuthority().substring(0, Math.max(0, end));
            String both = end < 0 || raw.contains(":") ? raw : raw + ":";
            return URLDecoder.decode(both.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        }

        /** Returns the scheme, host and port. */
        String origin() {
            return url.getScheme() + "://" + authority();
        }

        String path() {
            return url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        }

        String pathAndQuery() {
            return path() + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        }
    }

    static Probe parse(Fields fields) {
        String url = fields.text("HTTP");
        String tcp = fields.text("TCP", CheckDefinition.NAME);
        Http http = url.isEmpty() ? null : http(url(url), fields);
        Duration timeout = fields.duration("Timeout");
        timeout = timeout.compareTo(Duration.ZERO) <= 0
                ? USUAL_TIMEOUT
                : timeout.compareTo(LONGEST_TIMEOUT) < 0 ? timeout : LONGEST_TIMEOUT;
        return of(http == null ? tcp : url, timeout, http);
    }

    static Probe of(String target, Duration timeout, @Nullable Http http) {
        String authority = http == null ? target : http.authority();
        Matcher at = HOST_AND_PORT.matcher(authority);
        Refusal.require(
                at.matches() && (http != null || at.group(3) != null),
                "Invalid check: " + Refusal.quoted(authority) + " is no host and port");
        int port = at.group(3) != null ? Integer.parseInt(at.group(3)) : http != null && http.hasTls() ? 443 : 80;
        Refusal.require(port > 0 && port <= 65_535, "Invalid check: the port must be from 1 to 65535");
        String host = at.group(1) != null ? at.group(1) : at.group(2).isEmpty() ? "localhost" : at.group(2);
        return new Probe(target, host, port, timeout, http);
    }

    static URI url(String text) {
        URI url;
        try {
            url = new URI(new URI(escaped(text)).toASCIIString());
        } catch (URISyntaxException e) {
            throw new Refusal(400, "Invalid check: HTTP is no URL: " + e.getReason());
        }
        Refusal.require(
                String.valueOf(url.getScheme()).matches("(?i)https?") && url.getRawAuthority() != null,
                "Invalid check: HTTP must begin with http:// or https://");
        return url;
    }

    private static Http http(URI url, Fields fields) {
        String method = fields.text("Method", CheckDefinition.NAME);
        Refusal.require(
                method.isEmpty() || WORD.matcher(method).matches(), "Invalid check: Method is no method of HTTP");
        String serverName = fields.text("TLSServerName", CheckDefinition.NAME);
        Refusal.require(serverName.matches("[\\w.:-]*"), "Invalid check: TLSServerName is no name of a host");
        return new Http(
                url,
                method.isEmpty() ? "GET" : method,
                headers(fields.object("Header")),
                fields.text("Body"),
                fields.isTrue("TLSSkipVerify"),
                serverName,
                !fields.isTrue("DisableRedirects"));
    }

    /** Escapes what Consul takes in a user, path or query, and {@link URI} does not. */
    private static String escaped(String url) {
        Matcher origin = ORIGIN.matcher(url);
        if (!origin.lookingAt()) {
            return url;
        }
        return origin.group(1)
                + (origin.group(2) == null ? "" : origin.group(2).replace("@", "%40") + "@")
                + origin.group(3)
                + UNESCAPED
                        .matcher(url.substring(origin.end()).split("#", 2)[0])
                        .replaceAll(found -> String.format(
                                Locale.ROOT, "%%%02X", (int) found.group().charAt(0)));
    }

    private static Map<String, List<String>> headers(JsonNode json) {
        Map<String, List<String>> headers = new TreeMap<>();
        json.fieldNames().forEachRemaining(name -> {
            List<String> values = new Fields(Json.object().set("Header", json.get(name))).texts("Header");
            Refusal.require(
                    WORD.matcher(name).matches()
                            && values.stream()
                                    .allMatch(value -> LINE.matcher(value).matches()),
                    "Invalid check: the header " + Refusal.quoted(name) + " has characters that HTTP does not allow");
            headers.put(name, values.stream().map(String::strip).toList());
        });
        return headers;
    }

    ObjectNode json() {
        ObjectNode json =
                Json.object().put(http == null ? "TCP" : "HTTP", target).put("Timeout", timeout.toNanos());
        if (http != null && !http.followsRedirects) {
            json.put("DisableRedirects", true);
        }
        return http == null
                ? json
                : json.put("Method", http.method)
                        .put("Body", http.body)
                        .put("TLSSkipVerify", http.skipsVerify)
                        .put("TLSServerName", http.serverName)
                        .set("Header", Json.of(http.headers));
    }

    /** Returns how an output begins. A password or a query may be secret, and is left out. */
    String shown() {
        return http == null
                ? "TCP connect " + target
                : "HTTP " + http.method + " " + http.origin() + http.url.getRawPath();
    }
}
