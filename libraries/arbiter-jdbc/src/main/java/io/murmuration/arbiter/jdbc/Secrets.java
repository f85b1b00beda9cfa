package io.murmuration.arbiter.jdbc;

import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes passwords out of the messages of drivers and pools, which may quote any part of a URL. */
final class Secrets {

    private static final Pattern URL = Pattern.compile("jdbc:\\S+");
    private static final Pattern NAMED = Pattern.compile("(?i)(?:pass|pwd|secret|token|key|credential)\\w*=([^&]+)");
    private static final Pattern BEFORE_HOST = Pattern.compile("//[^:/@]*:([^=]*)@");
    private static final int CAUSES = 5;

    private final List<String> secrets = new ArrayList<>();

    Secrets(String url) {
        for (Pattern place : List.of(NAMED, BEFORE_HOST)) {
            place.matcher(url).results().map(found -> found.group(1)).forEach(secret -> {
                secrets.add(secret);
                // A driver may have split the URL inside the password.
                secrets.addAll(List.of(secret.split("[:/?;,@()]", -1)));
            });
        }
        secrets.removeIf(String::isEmpty);
        secrets.sort(Comparator.comparingInt(String::length).reversed());
    }

    /** Returns what an exception and its causes say, on one line. */
    String text(Throwable error) {
        StringBuilder all = new StringBuilder();
        Throwable each = error;
        for (int depth = 0; each != null && depth < CAUSES; depth++, each = each.getCause()) {
            String message = each.getMessage() == null ? each.getClass().getSimpleName() : each.getMessage();
            if (all.indexOf(message) < 0) {
                all.append(depth == 0 ? "" : "; ").append(message);
            }
        }
        String text = all.toString();
        for (String secret : secrets) {
            text = text.replaceAll("(?<!\\p{Alnum})" + Pattern.quote(secret) + "(?!\\p{Alnum})", "***");
        }
        return URL.matcher(text)
                .replaceAll(url -> Matcher.quoteReplacement(Arbiters.shown(url.group())))
                .replaceAll("\\s+", " ");
    }
}
