package io.murmuration.management.internal.http;

import static io.murmuration.management.internal.http.StoreRoutes.await;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.topic.TopicList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The routes of durable topics. */
final class DurableTopicRoutes {

    private static final int PAGE = 200;

    private final StuckSubscribers stalls;

    DurableTopicRoutes(StuckSubscribers stalls) {
        this.stalls = stalls;
    }

    /** Lists one topic, or a page of all. */
    Answer list(ClusterStore store, Parameters query) throws InterruptedException {
        Optional<String> name = query.text("name");
        String after = query.text("after").orElse("");
        query.refuseOthers();
        List<DurableTopic.Report> topics = name.isPresent()
                ? Stream.of(await(store.coordination().topic(name.get()).report()))
                        .filter(topic ->
                                topic.last() > 0 || !topic.subscribers().isEmpty())
                        .toList()
                : await(new TopicList(store.kv(), ReadMode.LINEARIZABLE).after(after, PAGE + 1));
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("more", topics.size() > PAGE);
        ArrayNode all = json.putArray("topics");
        topics.stream().limit(PAGE).forEach(topic -> write(topic, all.addObject()));
        return Answer.json(200, json);
    }

    private void write(DurableTopic.Report topic, ObjectNode json) {
        json.put("name", topic.name())
                .put("first", topic.first())
                .put("last", topic.last())
                .put("messages", topic.messages());
        ArrayNode subscribers = json.putArray("subscribers");
        for (DurableTopic.SubscriberReport each : topic.subscribers()) {
            subscribers
                    .addObject()
                    .put("name", each.name())
                    .put("position", each.position())
                    .put("lag", each.lag())
                    .put("failures", each.failures())
                    .put("stuck", stalls.why(topic, each, System.nanoTime()));
        }
    }

    /** Lets a subscriber go on after the message for which it fails. */
    static Answer skip(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        String subscriber = query.required("subscriber");
        query.refuseOthers();
        OptionalLong skipped = await(store.coordination().topic(name).skip(subscriber));
        ObjectNode json =
                JsonNodeFactory.instance.objectNode().put("name", name).put("subscriber", subscriber);
        json.put("skipped", skipped.isPresent());
        skipped.ifPresent(position -> json.put("position", position));
        return Answer.json(200, json);
    }
}
