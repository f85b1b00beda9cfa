package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.Tags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The routes that a node answers by itself. */
final class NodeRoutes {

    static final int MOST_BODY_BYTES = 8_192;

    static final long NODE_SECONDS = 5;

    private static final long STORE_SECONDS = 3;

    private static final String NOT_STORED = "the member is removed, but the store has not recorded that yet. Its"
            + " external instances return to rotation if the running members end first. Keep this node running"
            + " until 'service list' shows them as critical, or deregister them later";

    private static final String NO_STORE = "the member is removed, but this node does not use the store. Repeat that at"
            + " a node that does, to be sure that its external instances leave rotation";

    private final ManagedNode node;
    private final ConsensusReadiness consensus;
    private final Supplier<List<Metric>> endpoint;

    /** @param endpoint returns the metrics of the endpoint itself */
    NodeRoutes(ManagedNode node, Supplier<List<Metric>> endpoint) {
        this.node = node;
        this.consensus = new ConsensusReadiness(node);
        this.endpoint = endpoint;
    }

    Answer members(Request request) throws InterruptedException, ExecutionException, TimeoutException {
        return Answer.json(200, MembersJson.view(node.view(), await(node.watched())));
    }

    Answer remove(Request query) throws InterruptedException, TimeoutException {
        try {
            String name = query.required("name");
            query.refuseOthers();
            Member gone = await(node.remove(name));
            ObjectNode json = MembersJson.plain(gone);
            tellCatalogue(gone).ifPresent(why -> json.put("warning", why));
            return Answer.json(200, json);
        } catch (IllegalArgumentException e) {
            return Answer.error(400, String.valueOf(e.getMessage()));
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return Answer.error(409, String.valueOf(cause.getMessage()));
        }
    }

    /** No event shows the removal of a member that had left. Returns what is still open. */
    private Optional<String> tellCatalogue(Member gone) throws InterruptedException {
        Optional<ClusterStore> store = node.store();
        if (store.isEmpty()) {
            return node.view().members().stream()
                    .flatMap(each -> NodeAdvertisement.of(each).stream())
                    .findAny()
                    .map(ofStore -> NO_STORE);
        }
        try {
            store.get()
                    .services()
                    .external()
                    .removed(gone)
                    .toCompletableFuture()
                    .get(STORE_SECONDS, TimeUnit.SECONDS);
            return Optional.empty();
        } catch (ExecutionException | TimeoutException triedAgainLater) {
            return Optional.of(NOT_STORED);
        }
    }

    Answer tags(Request request) throws IOException, InterruptedException, ExecutionException, TimeoutException {
        request.refuseConditions();
        byte[] body = request.exchange().getRequestBody().readNBytes(MOST_BODY_BYTES + 1);
        if (body.length > MOST_BODY_BYTES) {
            return Answer.error(413, "the body has more than " + MOST_BODY_BYTES + " bytes");
        }
        Tags tags;
        try {
            tags = parse(WrittenJson.read("the body", body));
        } catch (IllegalArgumentException e) {
            return Answer.error(400, String.valueOf(e.getMessage()));
        }
        return Answer.json(200, MembersJson.plain(await(node.updateTags(tags))));
    }

    private static Tags parse(JsonNode json) {
        if (!json.isObject()) {
            throw new IllegalArgumentException("tags are one JSON object of strings, such as {\"role\":\"billing\"}");
        }
        Map<String, String> tags = new TreeMap<>();
        for (Map.Entry<String, JsonNode> tag : json.properties()) {
            if (!tag.getValue().isTextual()) {
                throw new IllegalArgumentException("tag '" + tag.getKey() + "' must be a string: " + tag.getValue());
            }
            tags.put(tag.getKey(), tag.getValue().textValue());
        }
        return new Tags(tags);
    }

    /** The node leaves when the response has been sent. */
    Answer leave(Request request) {
        request.refuseConditions();
        return Answer.json(202, object().put("leaving", node.view().self()));
    }

    Answer metrics(Request request) throws InterruptedException, ExecutionException, TimeoutException {
        return Answer.text(200, MetricsText.CONTENT_TYPE, MetricsText.of(allMetrics()));
    }

    private List<Metric> allMetrics() throws InterruptedException, ExecutionException, TimeoutException {
        List<Metric> metrics = new ArrayList<>(await(node.metrics()));
        metrics.addAll(endpoint.get());
        return metrics;
    }

    Answer stats(Request request) throws InterruptedException, ExecutionException, TimeoutException {
        MembershipView view = node.view();
        ObjectNode json = object().put("self", view.self()).put("version", view.version());
        ObjectNode figures = json.putObject("figures");
        for (Metric metric : allMetrics()) {
            for (Metric.Sample sample : metric.samples()) {
                StringBuilder key = new StringBuilder(metric.name()).append(sample.suffix());
                sample.labels().values().forEach(label -> key.append('.').append(label));
                boolean whole = sample.value() == Math.rint(sample.value()) && Math.abs(sample.value()) < 1e15;
                if (whole) {
                    figures.put(key.toString(), (long) sample.value());
                } else {
                    figures.put(key.toString(), sample.value());
                }
            }
        }
        return Answer.json(200, json);
    }

    Answer live(Request request) {
        return Answer.json(200, object().put("live", true));
    }

    Answer ready(Request request) throws InterruptedException {
        Optional<String> problem;
        try {
            problem = consensus.notReady(request.flag("agreement"));
        } catch (IllegalArgumentException e) {
            return Answer.error(400, String.valueOf(e.getMessage()));
        }
        return problem.map(
                        reason -> Answer.json(503, object().put("ready", false).put("reason", reason)))
                .orElseGet(() -> Answer.json(200, object().put("ready", true)));
    }

    private static <T> T await(CompletionStage<T> stage)
            throws InterruptedException, ExecutionException, TimeoutException {
        return stage.toCompletableFuture().get(NODE_SECONDS, TimeUnit.SECONDS);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
