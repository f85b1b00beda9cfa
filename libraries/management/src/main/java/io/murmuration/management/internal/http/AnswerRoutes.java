package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.consensus.api.Reason;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Topic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client answer the queries of a topic for this node: it gets them in a stream, one at a
 * time, and sends each answer in a request. Thread-safe.
 */
final class AnswerRoutes {

    /** Each takes one of the 16 threads of Akka's blocking dispatcher while its client works. */
    static final int MAX_CLIENTS = 8;

    private final ManagedNode node;
    private final Map<String, Client> byTopic = new HashMap<>();

    AnswerRoutes(ManagedNode node) {
        this.node = node;
    }

    Route.EventsOfNode serve(Request request) {
        Topic topic = node.membership().topic(request.required("name"));
        request.refuseOthers();
        return events -> {
            try {
                return open(topic, new Client(events));
            } catch (IllegalStateException taken) {
                TopicRoutes.fail(events, Reason.HELD_OTHERWISE, taken);
                return () -> {};
            }
        };
    }

    private synchronized AutoCloseable open(Topic topic, Client client) {
        if (byTopic.size() >= MAX_CLIENTS) {
            throw new IllegalStateException(
                    MAX_CLIENTS + " clients answer queries at this node, the maximum: end one of them");
        }
        Membership.Listening listening;
        synchronized (client) {
            listening = topic.answer(client);
            client.events.tell("serving", TopicRoutes.about("serving", topic, node));
        }
        byTopic.put(topic.name(), client);
        return () -> {
            synchronized (this) {
                byTopic.remove(topic.name());
                listening.close();
            }
            client.close();
        };
    }

    Answer answer(Request request) throws IOException {
        String name = request.required("name");
        long id = Parameters.id("id", request.required("id"));
        boolean failed = request.flag("failed");
        request.refuseOthers();
        byte[] payload = TopicRoutes.payload(request);
        Client client;
        synchronized (this) {
            client = byTopic.get(name);
        }
        return client != null && client.answer(id, payload, failed)
                ? Answer.json(200, JsonNodeFactory.instance.objectNode().put("name", name))
                : Answer.refused(Reason.NOT_KEPT, "no query of this name and id waits for an answer");
    }

    /** The handler that stands for one stream. */
    private static final class Client implements Topic.Handler {

        private final EventStream events;
        private long id = ThreadLocalRandom.current().nextLong();
        private @Nullable CompletableFuture<byte[]> waiting;
        private boolean closed;

        Client(EventStream events) {
            this.events = events;
        }

        @Override
        public byte @Nullable [] answer(Topic.Message query) throws IOException, InterruptedException {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            synchronized (this) {
                if (closed) {
                    return null;
                }
                waiting = answer;
                events.tell("query", TopicRoutes.json("query", query).put("id", StoreJson.hex(++id)));
            }
            try {
                return answer.get(Topic.MAX_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof IOException why ? why : new IOException(failed);
            } catch (TimeoutException nobodyWaits) {
                answer.cancel(false);
                return null;
            }
        }

        synchronized boolean answer(long of, byte[] payload, boolean failed) {
            if (waiting == null || of != id) {
                return false;
            }
            return failed
                    ? waiting.completeExceptionally(new IOException(new String(payload, StandardCharsets.UTF_8)))
                    : waiting.complete(payload);
        }

        synchronized void close() {
            closed = true;
            if (waiting != null) {
                waiting.completeExceptionally(new IOException("the client that answers has disconnected"));
            }
        }
    }
}
