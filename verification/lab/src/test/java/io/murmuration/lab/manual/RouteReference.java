package io.murmuration.lab.manual;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the tables of the HTTP endpoint from the comments in the source of {@code Routes}. */
final class RouteReference {

    private static final String SOURCE =
            "libraries/management/src/main/java/io/murmuration/management/internal/http/Routes.java";

    private static final Pattern SECTION =
            Pattern.compile("(?ms)^ {4}(?:/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/\\s+)?private void (of\\w+)(.*?)^ {4}}$");
    private static final Pattern ROUTE =
            Pattern.compile("(?m)((?:^ +//.*\\n)*)^ +(\\w+)\\(\\s*(?:\"([A-Z]+)\",\\s*)?\"(/[^\"]*)\"");
    private static final Pattern PARAMETERS = Pattern.compile("([a-z0-9_\\[\\],. ]+): (.*)");
    private static final List<String> STREAMS = List.of("events", "follow", "watch");

    private RouteReference() {}

    static String of(Documents documents) throws IOException {
        Markdown page = new Markdown();
        Matcher section = SECTION.matcher(documents.read(SOURCE));
        while (section.find()) {
            if (section.group(1) == null) {
                throw new AssertionError("Routes." + section.group(2) + " needs a Javadoc that begins with a heading");
            }
            String about = plain(section.group(1)).replaceAll("\\{@code ([^}]*)}", "`$1`");
            page.heading(2, about.substring(0, about.indexOf('.')));
            page.paragraph(about.substring(about.indexOf('.') + 1));
            List<List<String>> rows = new ArrayList<>();
            for (Matcher route = ROUTE.matcher(section.group(3)); route.find(); ) {
                rows.add(row(route));
            }
            page.table(List.of("request", "parameters", "what it does"), rows);
        }
        return page.toString();
    }

    private static List<String> row(Matcher route) {
        String request = (route.group(3) == null ? "GET" : route.group(3)) + " " + route.group(4);
        String comment = plain(route.group(1));
        if (comment.isEmpty()) {
            throw new AssertionError(request + " needs a comment above its line in Routes");
        }
        Matcher parameters = PARAMETERS.matcher(comment);
        boolean takes = parameters.matches();
        return List.of(
                Markdown.code(request) + (STREAMS.contains(route.group(2)) ? " (stream)" : ""),
                takes ? Markdown.code(parameters.group(1).replace(", ", "`, `")) : "",
                Markdown.text(takes ? parameters.group(2) : comment));
    }

    private static String plain(String comment) {
        return comment.replaceAll("(?m)^ +(//|\\*)", "").replaceAll("\\s+", " ").strip();
    }
}
