package io.murmuration.consul.internal.check;

import io.murmuration.consul.internal.call.Refusal;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An answer that sends a check elsewhere. The next request is the one that Go's client, and so
 * Consul, would send.
 *
 * @param location with a character for each byte
 */
public record Redirect(int status, String location) {

    /** The most bytes of a location. */
    static final int LONGEST = 4_096;

    private static final Pattern WITH_HOST = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*:|//");
    private static final Pattern NOT_ASCII = Pattern.compile("[\\x80-\\xff]");
    private static final Set<String> SECRET = Set.of(
            "authorization", "proxy-authorization", "www-authenticate", "proxy-authenticate", "cookie", "cookie2");
    private static final Set<String> OF_BODY =
            Set.of("content-type", "content-encoding", "content-language", "content-location");

    static boolean isStatus(int status) {
        return (status >= 301 && status <= 303) || status == 307 || status == 308;
    }

    /**
     * Returns the next request. It is not known yet whether the check may go there.
     *
     * @param first the check as it was registered
     * @param last the request that got this answer
     * @throws Refusal if no check can have this location
     */
    Probe follow(Probe first, Probe last) {
        Refusal.require(location.length() <= LONGEST, "its Location has more than " + LONGEST + " bytes");
        Probe.Http before = Objects.requireNonNull(last.http());
        boolean keepsBody = status >= 307;
        Map<String, List<String>> headers = new TreeMap<>(before.headers());
        Probe.Http http;
        Probe next;
        try {
            http = new Probe.Http(
                    resolve(before),
                    keepsBody || before.method().equals("HEAD") ? before.method() : "GET",
                    headers,
                    keepsBody ? before.body() : "",
                    before.skipsVerify(),
                    before.serverName(),
                    true);
            next = Probe.of(last.target(), last.timeout(), http);
        } catch (Refusal invalid) {
            throw new Refusal(400, "its Location is no URL with http or https");
        }
        boolean keepsSecrets = isWithin(next.host(), first.host());
        boolean keepsHost = !WITH_HOST.matcher(location).lookingAt();
        boolean keepsReferer =
                Objects.requireNonNull(first.http()).headers().keySet().stream().anyMatch("Referer"::equalsIgnoreCase);
        headers.keySet().removeIf(name -> {
            String small = name.toLowerCase(Locale.ROOT);
            return (!keepsSecrets && SECRET.contains(small))
                    || (!keepsBody && OF_BODY.contains(small))
                    || (!keepsHost && small.equals("host"))
                    || (!keepsReferer && small.equals("referer"));
        });
        if (!keepsReferer && (http.hasTls() || !before.hasTls())) {
            headers.put("Referer", List.of(before.origin() + before.pathAndQuery()));
        }
        return next;
    }

    private static boolean isWithin(String host, String domain) {
        return ("." + host).toLowerCase(Locale.ROOT).endsWith("." + domain.toLowerCase(Locale.ROOT));
    }

    /** {@link URI#resolve} has older rules, for a bare query, an empty path and double slashes. */
    private URI resolve(Probe.Http base) {
        String wanted = NOT_ASCII
                .matcher(location.split("#", 2)[0])
                .replaceAll(found ->
                        String.format(Locale.ROOT, "%%%02X", (int) found.group().charAt(0)));
        String scheme = base.url().getScheme() + ":";
        String root = scheme + "//" + base.url().getRawAuthority();
        String before;
        if (WITH_HOST.matcher(wanted).lookingAt()) {
            before = wanted.startsWith("//") ? scheme : "";
        } else if (wanted.startsWith("/")) {
            before = root;
        } else if (wanted.isEmpty() || wanted.startsWith("?")) {
            before = root + (wanted.isEmpty() ? base.pathAndQuery() : base.path());
        } else {
            before = root + base.path().substring(0, base.path().lastIndexOf('/') + 1);
        }
        URI url = Probe.url(before + wanted);
        return URI.create(url.getScheme() + "://" + url.getRawAuthority() + withoutDots(url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
    }

    private static String withoutDots(String path) {
        Deque<String> kept = new ArrayDeque<>();
        String[] parts = path.split("/", -1);
        for (int i = 1; i < parts.length; i++) {
            if (parts[i].equals("..")) {
                kept.pollLast();
            }
            if (!parts[i].equals(".") && !parts[i].equals("..")) {
                kept.add(parts[i]);
            } else if (i == parts.length - 1) {
                kept.add("");
            }
        }
        return "/" + String.join("/", kept);
    }
}
