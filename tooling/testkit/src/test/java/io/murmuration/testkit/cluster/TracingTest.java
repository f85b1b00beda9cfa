package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.membership.WireMessage;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.junit.MurmurationTest;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The context of OpenTelemetry follows a message from node to node. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class TracingTest {

    record Hop(String how) implements WireMessage {}

    private final SdkTracerProvider sdk =
            SdkTracerProvider.builder().addSpanProcessor(new Recorder()).build();
    private final Tracer tracer = sdk.get("test");
    private final Map<String, ReadableSpan> spans = new LinkedHashMap<>();

    private final class Recorder implements SpanProcessor {

        @Override
        public void onStart(Context parent, ReadWriteSpan span) {
            spans.put(span.getName(), span);
        }

        @Override
        public boolean isStartRequired() {
            return true;
        }

        @Override
        public void onEnd(ReadableSpan span) {}

        @Override
        public boolean isEndRequired() {
            return false;
        }
    }

    @AfterEach
    void close() {
        sdk.close();
    }

    @SuppressWarnings("try") // the scope only has to be open
    private <T> T inSpan(Node node, String name, Supplier<T> work) {
        Span span = tracer.spanBuilder(name + " at " + node.name()).startSpan();
        try (Scope scope = span.makeCurrent()) {
            return work.get();
        } finally {
            span.end();
        }
    }

    /** The nodes are chosen by their tags. */
    private Entities<Hop> durable(Node node, String where) {
        return node.coordination()
                .entities(EntityType.durable(
                                where,
                                Hop.class,
                                1,
                                String.class,
                                () -> "",
                                (entity, state, hop) -> inSpan(node, hop.how(), () -> next(node, hop)))
                        .withTag("place", where));
    }

    private Effect next(Node node, Hop hop) {
        if (hop.how().equals("reminded")) {
            worker(node).tell(new Hop("worker"));
        }
        return switch (hop.how()) {
            case "told" -> Effect.none().send(durable(node, "third").entity("b"), new Hop("stored"));
            case "stored" -> Effect.none().remind("r", Duration.ofSeconds(5), new Hop("reminded"));
            default -> Effect.none();
        };
    }

    private ActorRef<Hop> worker(Node node) {
        Behavior<Hop> behavior = Behaviors.receiveMessage(hop -> inSpan(node, hop.how(), Behaviors::same));
        return node.coordination()
                .singleton(SingletonWorker.of("worker", Hop.class, token -> behavior)
                        .withTag("place", "first"));
    }

    @Test
    void oneTraceHasTheSpansOfThreeNodes(Cluster cluster) {
        List<String> places = List.of("first", "second", "third");
        for (int i = 0; i < 3; i++) {
            Node node = cluster.node(i + 1);
            cluster.await(node.membership().updateTags(new Tags(Map.of("place", places.get(i)))));
            durable(node, "second");
            durable(node, "third");
            worker(node);
        }
        EntityRef<Hop> first = durable(cluster.node(1), "second").entity("a");

        inSpan(cluster.node(1), "request", () -> {
            first.tell(new Hop("told"));
            return "";
        });
        cluster.await("the worker has got its message", () -> spans.size() == 5);

        assertThat(spans.keySet())
                .containsExactly(
                        "request at node-1",
                        "told at node-2",
                        "stored at node-3",
                        "reminded at node-3",
                        "worker at node-1");
        List<ReadableSpan> chain = List.copyOf(spans.values());
        for (int i = 1; i < chain.size(); i++) {
            assertThat(chain.get(i).getParentSpanContext().getSpanId())
                    .as(chain.get(i).getName())
                    .isEqualTo(chain.get(i - 1).getSpanContext().getSpanId());
        }

        first.tell(new Hop("untraced"));
        cluster.await("it is handled", () -> spans.size() == 6);
        assertThat(spans.get("untraced at node-2").getParentSpanContext().isValid())
                .isFalse();
    }
}
