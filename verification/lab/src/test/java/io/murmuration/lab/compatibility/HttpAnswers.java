package io.murmuration.lab.compatibility;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends requests to one endpoint and records what clients may rely on: routes, accepted parameters
 * and fields, statuses, and the fields of responses with their types.
 */
final class HttpAnswers {

    /** Fields and parameters whose values are constants. */
    private static final Set<String> WORDS =
            Set.of("autopilot", "done", "kind", "mode", "op", "outcome", "reason", "role", "state", "target", "type");

    /** The values of this metric's labels change with the release. */
    private static final String BUILD = "murmuration_build_info";

    private static final Pattern WORD = Pattern.compile("[a-z_-]+|[=!<>]+");
    private static final Pattern KNOWN = Pattern.compile("(?:there are|try) ([^:]+)$");
    private static final Pattern SAMPLE = Pattern.compile("(.+) [^ ]+");

    private final ObjectMapper mapper = new ObjectMapper();
    private final HttpClient client = HttpClient.newHttpClient();
    private final String base;
    private final Set<String> noted;

    /** Asks the endpoint at {@code base} and adds to {@code noted}. */
    HttpAnswers(String base, Set<String> noted) {
        this.base = base;
        this.noted = noted;
    }

    /** Sends a request without a body. */
    JsonNode ask(String method, String target) {
        return ask(method, target, "");
    }

    /** Sends a request and returns the answer, which is missing if it is not JSON. */
    JsonNode ask(String method, String target, String body) {
        String route = method + " " + path(target);
        HttpResponse<String> answer = send(request(method, target, body), BodyHandlers.ofString());
        int status = answer.statusCode();
        JsonNode json = parse(answer.body());
        noted.add(route + " " + status);
        answer.headers().firstValue("Retry-After").ifPresent(any -> noted.add(route + " " + status + " Retry-After"));
        answer.headers().map().keySet().stream()
                .map(header -> header.toLowerCase(Locale.ROOT))
                .filter(header -> header.startsWith("x-consul-"))
                .forEach(header -> noted.add(route + " " + status + " " + header));
        if (status < 300) {
            noted.add(route);
            noteAccepted(route, target);
            note(route + " takes", "", parse(body));
            note(route, "", json);
        } else {
            note(route + " " + status, "", json);
        }
        return json;
    }

    /** Notes all routes that the endpoint names, with the methods that each of them takes. */
    void askForRoutes() {
        for (String path : known(ask("GET", "/no/such/path"))) {
            HttpResponse<String> refused = send(request("PATCH", path, ""), BodyHandlers.ofString());
            for (String method :
                    refused.headers().firstValue("Allow").orElse("").split(", ", -1)) {
                noted.add(method + " " + path);
            }
        }
    }

    /** Notes how a request is refused that a web page of another site sends. */
    void askFromAnotherSite() {
        HttpRequest.Builder request = request("GET", "/members", "").header("Origin", "http://another.example");
        noted.add("GET /members from another site "
                + send(request, BodyHandlers.ofString()).statusCode());
    }

    /** Notes the figures of {@code GET /metrics} with their kinds and labels. */
    void askForMetrics() {
        HttpResponse<String> answer = send(request("GET", "/metrics", ""), BodyHandlers.ofString());
        noted.add("GET /metrics " + answer.statusCode());
        noted.add(
                "GET /metrics is " + answer.headers().firstValue("Content-Type").orElse("untyped"));
        for (String line : answer.body().split("\n", -1)) {
            Matcher sample = SAMPLE.matcher(line);
            if (!line.startsWith("#") && sample.matches()) {
                String series = sample.group(1);
                noted.add("GET /metrics " + (series.startsWith(BUILD) ? series.replaceAll("=\"[^\"]*\"", "") : series));
            }
        }
        askForKindsOfMetrics();
    }

    /** Notes only the names and kinds, as the labels depend on what the node has done so far. */
    void askForKindsOfMetrics() {
        send(request("GET", "/metrics", ""), BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .forEach(line -> noted.add("GET /metrics " + line.substring("# TYPE ".length())));
    }

    /** Notes the names of the labels of each metric, and returns the metrics. */
    String askForLabelsOfMetrics() {
        String metrics =
                send(request("GET", "/metrics", ""), BodyHandlers.ofString()).body();
        metrics.lines()
                .filter(line -> !line.startsWith("#") && line.contains("{"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')).replaceAll("=\"[^\"]*\"", ""))
                .forEach(series -> noted.add("GET /metrics " + series));
        return metrics;
    }

    /**
     * Reads and notes the events of a stream until {@code last} has come, or the stream is idle.
     *
     * @param meanwhile runs after the first event
     */
    void follow(String target, String last, Runnable meanwhile) {
        AtomicBoolean first = new AtomicBoolean(true);
        follow("GET", target, last, (event, data) -> {
            if (!event.equals(last) && first.getAndSet(false)) {
                meanwhile.run();
            }
        });
    }

    /** Does the same with any method, and gives each event with its data to {@code reader}. */
    void follow(String method, String target, String last, BiConsumer<String, JsonNode> reader) {
        String route = method + " " + path(target);
        HttpResponse<Stream<String>> answer = send(request(method, target, ""), BodyHandlers.ofLines());
        noted.add(route + " " + answer.statusCode());
        noted.add(route + " is " + answer.headers().firstValue("Content-Type").orElse("untyped"));
        noteAccepted(route, target);
        String event = "";
        JsonNode data = MissingNode.getInstance();
        try (Stream<String> lines = answer.body()) {
            for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
                String line = each.next();
                if (line.equals(": heartbeat")) {
                    return;
                } else if (line.startsWith("event: ")) {
                    event = line.substring("event: ".length());
                    noted.add(route + " event " + event);
                } else if (line.startsWith("id: ")) {
                    noted.add(route + " event " + event + " has an id");
                } else if (line.startsWith("data: ")) {
                    data = parse(line.substring("data: ".length()));
                    note(route + " event " + event, "", data);
                } else {
                    reader.accept(event, data);
                    if (event.equals(last)) {
                        return;
                    }
                }
            }
        }
    }

    /** Notes the parameters of a request that was accepted, and those that a refusal names. */
    private void noteAccepted(String route, String target) {
        if (!target.contains("?")) {
            return;
        }
        for (String parameter : target.substring(target.indexOf('?') + 1).split("&", -1)) {
            String name = parameter.split("=", 2)[0];
            noted.add(route + " ?" + (WORDS.contains(name) ? parameter : name));
        }
        String method = route.substring(0, route.indexOf(' '));
        HttpResponse<String> refused =
                send(request(method, target + "&no_such_parameter=1", ""), BodyHandlers.ofString());
        known(parse(refused.body())).forEach(name -> noted.add(route + " ?" + name));
    }

    private static List<String> known(JsonNode refusal) {
        Matcher names = KNOWN.matcher(refusal.path("error").asText());
        return names.find() ? List.of(names.group(1).split(", ", -1)) : List.of();
    }

    private void note(String start, String path, JsonNode json) {
        if (json.isObject()) {
            json.properties()
                    .forEach(field -> note(
                            start, path.isEmpty() ? field.getKey() : path + "." + field.getKey(), field.getValue()));
        } else if (json.isArray()) {
            json.forEach(each -> note(start, path + "[]", each));
        } else if (!path.isEmpty() && !path.contains(BUILD)) {
            boolean word = WORDS.contains(path.substring(path.lastIndexOf('.') + 1))
                    && WORD.matcher(json.asText()).matches();
            String type = json.getNodeType().name().toLowerCase(Locale.ROOT);
            noted.add(start + " " + path + (word ? " = " + json.asText() : " " + type));
        }
    }

    private JsonNode parse(String text) {
        try {
            return mapper.readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    private static String path(String target) {
        return target.split("\\?", 2)[0];
    }

    private HttpRequest.Builder request(String method, String target, String body) {
        return HttpRequest.newBuilder(URI.create(base + target))
                .timeout(Duration.ofSeconds(60))
                .method(method, BodyPublishers.ofString(body));
    }

    private <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> handler) {
        try {
            return client.send(request.build(), handler);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
