package io.murmuration.consul.internal.call;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as Go writes them, such as {@code 10m0s} or {@code 1.5h}. */
public final class GoDuration {
    private static final int LONGEST = 64;
    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h)");
    private static final Map<String, Double> NANOS = Map.of("ns", 1.0, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3_600e9);
    private static final double MICROSECOND = 1e3;

    private GoDuration() {}

    /** Returns the duration; empty if the text is none. */
    public static Optional<Duration> parse(String text) {
        boolean isNegative = text.startsWith("-");
        String parts = isNegative || text.startsWith("+") ? text.substring(1) : text;
        if (parts.equals("0")) {
            return Optional.of(Duration.ZERO);
        } else if (parts.isEmpty() || parts.length() > LONGEST) {
            return Optional.empty();
        }
        double nanos = 0;
        Matcher part = PART.matcher(parts);
        for (int at = 0; at < parts.length(); at = part.end()) {
            if (!part.region(at, parts.length()).lookingAt()) {
                return Optional.empty();
            }
            nanos += Double.parseDouble(part.group(1)) * NANOS.getOrDefault(part.group(2), MICROSECOND);
        }
        return nanos >= 0x1p63
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(Math.round(isNegative ? -nanos : nanos)));
    }
}
