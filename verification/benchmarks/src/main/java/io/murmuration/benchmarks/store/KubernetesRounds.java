package io.murmuration.benchmarks.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Has an API server of Kubernetes create, watch and list objects in three servers of a store. */
public final class KubernetesRounds {

    /** The measures that cover the whole work of the API server. */
    public static final String ALL = "created, watched and listed, s";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OBJECTS = "/api/v1/namespaces/load/configmaps";
    private static final String UNMEASURED = "/api/v1/namespaces/default/configmaps";
    private static final String PREFIX = "/registry/configmaps/load";
    private static final int WRITERS = 16;
    private static final int PAGE = 500;
    private static final int DATA_BYTES = 1024;
    private static final long PATIENCE_SECONDS = 120;

    private final int objects;
    private final int warmup;
    private final Rota rota;
    private final Consumer<String> progress;

    /** The values of one contender in one round, by their measures with units. */
    public record Result(String contender, int round, Map<String, Double> values) {}

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public KubernetesRounds(int rounds, int objects, int warmup, Home home, Consumer<String> progress) {
        this.objects = objects;
        this.warmup = warmup;
        this.rota = new Rota("kubernetes", rounds, home, progress);
        this.progress = progress;
    }

    /** What is missing to run it, with the command that installs it. */
    public static Optional<String> missing() {
        return Programs.find(ApiServer.PROGRAM).isPresent()
                ? Optional.empty()
                : Optional.of("no program " + ApiServer.PROGRAM + " on the PATH: micromamba create -p DIR -c "
                        + "conda-forge kubernetes-server=1.34.3");
    }

    /** Runs all rounds. A contender that fails is left out of that round; see {@link #failures}. */
    public List<Result> run(List<Contender> contenders) throws IOException, InterruptedException {
        return rota.run(contenders, this::measure);
    }

    /** What could not be measured, and why. */
    public List<String> failures() {
        return rota.failures();
    }

    private Result measure(Rota.Turn turn) throws IOException, InterruptedException {
        progress.accept(turn.who() + "starting");
        Map<String, Double> values = new LinkedHashMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS + 1);
        try (Cluster cluster = Cluster.idle(turn.contender(), turn.site(), turn.children())) {
            long begun = System.nanoTime();
            try (ApiServer server = new ApiServer(turn.site(), rota.freePort(), turn.children())) {
                server.awaitReady();
                values.put("start of the API server, s", since(begun));
                server.post("/api/v1/namespaces", "{\"metadata\":{\"name\":\"load\"}}");
                create(server, threads, UNMEASURED, warmup);
                work(server, threads, values);
                begun = System.nanoTime();
                await(threads.submit(() -> replay(turn.site())), "a watch of the store from revision 1");
                values.put("watch of the store from revision 1, s", since(begun));
            }
            values.put("processor time of 3 servers, s", cluster.processorTime().toMillis() / 1e3);
            cluster.memoryMib(ResidentMemory::peakKib)
                    .ifPresent(mib -> values.put("peak memory of 3 servers, MiB", mib));
        } finally {
            threads.shutdownNow();
        }
        values.forEach((measure, value) ->
                progress.accept(String.format(Locale.ROOT, "%s%s: %.2f", turn.who(), measure, value)));
        return new Result(turn.contender().name(), turn.round(), values);
    }

    private void work(ApiServer server, ExecutorService threads, Map<String, Double> values)
            throws IOException, InterruptedException {
        // From the cache as it is: with etcd 3.4 that learns of the newest revision only by events.
        InputStream events = server.get(OBJECTS + "?watch=true&resourceVersion=0");
        Future<?> watched = threads.submit(() -> watch(events));
        long begun = System.nanoTime();
        create(server, threads, OBJECTS, objects);
        await(watched, "the watch");
        values.put("created and watched, s", since(begun));
        long listing = System.nanoTime();
        list(server, PAGE);
        list(server, 0);
        values.put("listed in pages and at once, s", since(listing));
        values.put(ALL, since(begun));
    }

    private static void create(ApiServer server, ExecutorService threads, String path, int count)
            throws IOException, InterruptedException {
        List<Future<?>> created = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            created.add(threads.submit(creation(server, path, i)));
        }
        for (Future<?> each : created) {
            await(each, "the creation of an object");
        }
    }

    private static Callable<Integer> creation(ApiServer server, String path, int number) {
        return () -> {
            String data = "x".repeat(DATA_BYTES);
            server.post(path, "{\"metadata\":{\"name\":\"m" + number + "\"},\"data\":{\"x\":\"" + data + "\"}}");
            return number;
        };
    }

    /** Reads events of the API server until all objects were added. */
    private int watch(InputStream body) throws IOException {
        try (MappingIterator<JsonNode> events = JSON.readerFor(JsonNode.class).readValues(body)) {
            for (int seen = 0; seen < objects; seen++) {
                JsonNode event = events.hasNextValue() ? events.nextValue() : JSON.missingNode();
                if (!event.path("type").asText().equals("ADDED")) {
                    throw new IOException("it ended after " + seen + " objects with: " + event);
                }
            }
        }
        return objects;
    }

    /** @param limit objects of a page; 0 for all */
    private void list(ApiServer server, int limit) throws IOException, InterruptedException {
        int found = 0;
        String next = "";
        do {
            try (InputStream body = server.get(OBJECTS + "?limit=" + limit + "&continue=" + next)) {
                JsonNode page = JSON.readTree(body);
                found += page.path("items").size();
                next = page.path("metadata").path("continue").asText();
            }
        } while (!next.isEmpty());
        if (found != objects) {
            throw new IOException("a list has " + found + " of " + objects + " objects");
        }
    }

    /** Asks the store, since the API server would answer from its cache. */
    private int replay(Site site) throws IOException, InterruptedException {
        String request = JSON.writeValueAsString(Map.of(
                "create_request",
                Map.of("key", base64(PREFIX + "/"), "range_end", base64(PREFIX + "0"), "start_revision", 1)));
        InputStream body = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + site.address(0) + "/v3/watch"))
                                .POST(HttpRequest.BodyPublishers.ofString(request))
                                .build(),
                        BodyHandlers.ofInputStream())
                .body();
        int seen = 0;
        try (MappingIterator<JsonNode> answers = JSON.readerFor(JsonNode.class).readValues(body)) {
            while (seen < objects) {
                JsonNode answer = answers.hasNextValue() ? answers.nextValue() : JSON.missingNode();
                if (!answer.has("result") || answer.path("result").has("canceled")) {
                    throw new IOException("it ended after " + seen + " objects with: " + answer);
                }
                seen += answer.path("result").path("events").size();
            }
        }
        return seen;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void await(Future<?> work, String what) throws IOException, InterruptedException {
        try {
            work.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(what + " failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(what + " has not ended within " + PATIENCE_SECONDS + " s", e);
        }
    }

    private static double since(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
