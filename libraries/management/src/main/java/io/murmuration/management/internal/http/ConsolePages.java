package io.murmuration.management.internal.http;

import com.sun.net.httpserver.HttpExchange;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The files of the web console, which are part of this archive. Everybody may read them. */
final class ConsolePages {

    private static final String FOLDER = "/io/murmuration/management/console/";
    private static final String HTML = "text/html; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final String STYLE = "text/css; charset=utf-8";

    /** The folder of the library for charts, in its webjar. The version is also in the pom. */
    private static final String CHARTS = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private record Source(String resource, String type) {}

    /** The files, by the paths at which they are served. */
    private static final Map<String, Source> SOURCES = new TreeMap<>(Map.of(
            "/console", new Source(FOLDER + "index.html", HTML),
            "/console/console.css", new Source(FOLDER + "console.css", STYLE),
            "/console/icon.svg", new Source(FOLDER + "icon.svg", "image/svg+xml"),
            "/console/uplot.css", new Source(CHARTS + "uPlot.min.css", STYLE),
            "/console/uplot.js", new Source(CHARTS + "uPlot.esm.js", SCRIPT)));

    static {
        for (String name : List.of("api.js", "console.js", "dom.js", "overview.js", "state.js", "views.js")) {
            SOURCES.put("/console/" + name, new Source(FOLDER + name, SCRIPT));
        }
    }

    static final Set<String> PATHS = SOURCES.keySet();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(byte[] content, String tag) {}

    private final Map<String, Page> pages = new ConcurrentHashMap<>();

    /** Redirects from {@code /}. */
    static @Nullable Answer redirect(Request request) throws IOException {
        request.exchange().getResponseHeaders().set("Location", "console");
        request.exchange().sendResponseHeaders(302, -1);
        return null;
    }

    /** Sends a file. */
    @Nullable
    Answer send(Request request) throws IOException {
        HttpExchange exchange = request.exchange();
        String path = request.path();
        Page page = page(path);
        var headers = exchange.getResponseHeaders();
        headers.set("ETag", page.tag());
        headers.set("Cache-Control", "no-cache");
        headers.set("Content-Type", sourceOf(path).type());
        headers.set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'; base-uri 'none'");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Referrer-Policy", "no-referrer");
        if (page.tag().equals(exchange.getRequestHeaders().getFirst("If-None-Match"))) {
            exchange.sendResponseHeaders(304, -1);
            return null;
        }
        if (Request.isHead(exchange)) {
            headers.set("Content-Length", Integer.toString(page.content().length));
            exchange.sendResponseHeaders(200, -1);
            return null;
        }
        exchange.sendResponseHeaders(200, page.content().length);
        exchange.getResponseBody().write(page.content());
        return null;
    }

    private static Source sourceOf(String path) {
        return Objects.requireNonNull(SOURCES.get(path));
    }

    private static String tag(byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return '"' + Long.toHexString(sum.getValue()) + '"';
    }

    private Page page(String path) throws IOException {
        Page known = pages.get(path);
        if (known != null) {
            return known;
        }
        String file = sourceOf(path).resource();
        try (InputStream in = ConsolePages.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new FileNotFoundException(file);
            }
            byte[] content = in.readAllBytes();
            Page read = new Page(content, tag(content));
            pages.put(path, read);
            return read;
        }
    }
}
