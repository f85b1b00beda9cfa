package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Topic;
import io.murmuration.membership.member.NodeId;
import java.io.IOException;
import java.time.Duration;

/** Sends events and queries to the members, and follows events: the topics of membership. */
final class TopicRoutes {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ManagedNode node;

    TopicRoutes(ManagedNode node) {
        this.node = node;
    }

    Answer publish(Request request) throws IOException {
        Topic topic = audience(request);
        request.refuseOthers();
        return topic.tryPublish(payload(request))
                ? Answer.json(200, about("sent", topic, node).put("members", topic.members()))
                : Answer.refused(Reason.OVERLOADED, "the send queue of this node is full: try again in a moment");
    }

    Route.EventsOfNode follow(Request request) {
        Topic topic = node.membership().topic(request.required("name"));
        request.refuseOthers();
        return events -> {
            // Events wait for this lock, so none comes before the line that says that all will.
            Follower follower = new Follower(events);
            synchronized (follower) {
                Membership.Listening listening = topic.subscribe(follower);
                events.tell("following", about("following", topic, node));
                return listening;
            }
        };
    }

    private static final class Follower implements Topic.Listener {

        private final EventStream events;

        Follower(EventStream events) {
            this.events = events;
        }

        @Override
        public synchronized void onMessage(Topic.Message message) {
            events.tell("event", json("event", message));
        }

        @Override
        public synchronized void onGap(NodeId sender) {
            events.tell("gap", typed("gap").put("sender", sender.name()));
        }
    }

    Route.EventsOfNode query(Request request) throws IOException {
        Topic topic = audience(request);
        Duration timeout = request.millis("timeout_ms").orElse(TIMEOUT);
        request.refuseOthers();
        if (timeout.isZero() || timeout.compareTo(Topic.MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException("timeout_ms must be 1 to " + Topic.MAX_TIMEOUT.toMillis());
        }
        byte[] payload = payload(request);
        return events -> {
            topic.query(payload, timeout).whenComplete((answers, failure) -> {
                if (answers != null) {
                    events.end("answers", json(topic, answers));
                } else {
                    fail(events, Reason.OVERLOADED, GroupClient.causeOf(failure));
                }
            });
            return () -> {};
        };
    }

    private ObjectNode json(Topic topic, Topic.Answers answers) {
        ObjectNode json = about("answers", topic, node);
        ArrayNode answered = json.putArray("answers");
        answers.responses()
                .forEach((member, bytes) ->
                        StoreJson.put(answered.addObject().put("member", member), "payload", Bytes.wrap(bytes)));
        ArrayNode errors = json.putArray("errors");
        answers.errors()
                .forEach((member, why) ->
                        errors.addObject().put("member", member).put("error", why));
        answers.silent().forEach(json.putArray("silent")::add);
        return json;
    }

    private Topic audience(Request request) {
        Topic topic = node.membership().topic(request.required("name"));
        for (String tag : request.texts("tag")) {
            int equals = tag.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("parameter 'tag' must be KEY=VALUE, not '" + tag + "'");
            }
            topic = topic.tagged(tag.substring(0, equals), tag.substring(equals + 1));
        }
        return topic;
    }

    /** Returns the body, which is an event, a query or an answer. */
    static byte[] payload(Request request) throws IOException {
        byte[] body = request.exchange().getRequestBody().readNBytes(Topic.MAX_BYTES + 1);
        if (body.length > Topic.MAX_BYTES) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "the body has more than " + Topic.MAX_BYTES + " bytes, the limit of a payload");
        }
        return body;
    }

    /** Ends a stream whose request had no effect. */
    static void fail(EventStream events, Reason reason, Throwable why) {
        CoordinationException failure = CoordinationException.refused(reason, String.valueOf(why.getMessage()));
        events.end("failed", Answer.failure(failure).put("type", "failed"));
    }

    static ObjectNode about(String type, Topic topic, ManagedNode node) {
        return typed(type).put("name", topic.name()).put("self", node.view().self());
    }

    static ObjectNode json(String type, Topic.Message message) {
        ObjectNode json = typed(type)
                .put("name", message.topic())
                .put("sender", message.sender().name())
                .put("lamport_time", message.time());
        StoreJson.put(json, "payload", Bytes.wrap(message.bytes()));
        return json;
    }

    private static ObjectNode typed(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }
}
