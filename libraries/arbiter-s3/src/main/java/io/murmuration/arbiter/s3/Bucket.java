package io.murmuration.arbiter.s3;

import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What {@code s3://BUCKET/PREFIX?endpoint=URL&region=NAME&path-style=false} says.
 *
 * @param prefix empty, or with a slash at its end
 * @param endpoint null for Amazon's
 * @param region null for that which the SDK finds
 * @param pathStyle whether requests name the bucket in the path, and not in the host
 */
record Bucket(
        String name,
        String prefix,
        @Nullable URI endpoint,
        @Nullable String region,
        boolean pathStyle) {

    private static final Pattern URL = Pattern.compile(
            "s3://([A-Za-z0-9._-]{3,255})((?:/(?!\\.\\.?(?:[/?]|$))[A-Za-z0-9._-]+){0,32})/?(?:\\?(.*))?");

    /** Servers of others accept this region, unless they have been given one. */
    private static final String USUAL_REGION = "us-east-1";

    /** Messages quote no part of the URL, as any may be a misplaced secret. */
    static Bucket parse(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw invalid(url, "write s3://BUCKET/PREFIX, with letters, digits, dots, hyphens and underscores");
        }
        Map<String, String> options = new TreeMap<>();
        for (String option :
                parts.group(3) == null ? new String[0] : parts.group(3).split("&", -1)) {
            String[] pair = option.split("=", 2);
            if (!option.matches("endpoint=.+|region=[A-Za-z0-9_-]+|path-style=(true|false)")
                    || options.put(pair[0], pair[1]) != null) {
                throw invalid(url, "its options are endpoint=URL, region=NAME and path-style=false, each once");
            }
        }
        String given = options.get("endpoint");
        URI endpoint = given == null ? null : endpoint(url, given);
        String region = options.get("region");
        String pathStyle = options.get("path-style");
        return new Bucket(
                parts.group(1),
                (parts.group(2) + "/").substring(1),
                endpoint,
                region == null && endpoint != null ? USUAL_REGION : region,
                pathStyle == null ? endpoint != null : Boolean.parseBoolean(pathStyle));
    }

    private static URI endpoint(String url, String given) {
        String advice = "write the endpoint as https://HOST:PORT or http://HOST:PORT";
        URI endpoint;
        try {
            endpoint = new URI(URLDecoder.decode(given, StandardCharsets.UTF_8));
        } catch (URISyntaxException | IllegalArgumentException quotesIt) {
            throw invalid(url, advice);
        }
        if (endpoint.getHost() == null || !endpoint.toString().matches("https?://[^@?#]+")) {
            throw invalid(url, advice);
        }
        return endpoint;
    }

    private static IllegalArgumentException invalid(String url, String advice) {
        return new IllegalArgumentException("the arbiter " + Arbiters.shown(url) + " has an invalid URL: " + advice
                + ". Credentials go where the AWS SDK finds them, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }

    String locate(String file) {
        return "s3://" + name + "/" + prefix + file + (endpoint == null ? "" : " at " + endpoint);
    }
}
